package workload

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// A Bank moves money between accounts, and reads all balances. Its properties are:
//
//   - "wrong total": the balances of a read do not add up to those at the start.
//   - "negative balance": a read finds one.
//   - "wrong balance": the transfers that succeeded, and any of unknown outcome, can't have led to a final balance.
//     Or transfers that succeed after healing change nothing.
//   - "replicas differ": two servers have different balances at the end.
type Bank[C any] struct {
	// Accounts are the balances that the system has when Run is called. There are at least two.
	Accounts map[string]int64
	// Transfer has to refuse an amount above the balance, with an error of checker.Failed.
	Transfer func(ctx context.Context, c C, from, to string, amount int64) error
	// Read returns all balances as of one moment.
	Read func(ctx context.Context, c C) (map[string]int64, error)
}

type (
	balances = map[string]int64
	bankOp   = checker.Operation[checker.BankOp, balances]
)

func total(b balances) (sum int64) {
	for _, balance := range b {
		sum += balance
	}
	return sum
}

func (l Bank[C]) begin(r *run[C]) ending[C] {
	r.need(l.Transfer != nil && l.Read != nil, "a Bank", "Transfer and Read")
	r.need(len(l.Accounts) >= 2 && slices.Min(slices.Collect(maps.Values(l.Accounts))) >= 0 && total(l.Accounts) > 0,
		"a Bank", "at least two Accounts, some money, and no debts")
	l.Accounts = maps.Clone(l.Accounts)
	var h checker.History[checker.BankOp, balances]
	read := func(c *client[C]) (balances, error) {
		return do(c, &h, checker.BankOp{Kind: checker.Read}, func(ctx context.Context, conn C) (balances, error) {
			found, err := l.Read(ctx, conn)
			return maps.Clone(found), err
		})
	}
	transfer := func(c *client[C], from, to string, amount int64) error {
		op := checker.BankOp{Kind: checker.Transfer, From: from, To: to, Amount: amount}
		_, err := do(c, &h, op, func(ctx context.Context, conn C) (balances, error) {
			return nil, l.Transfer(ctx, conn, from, to, amount)
		})
		return err
	}
	accounts := slices.Sorted(maps.Keys(l.Accounts))
	anyKind, anyAccount := r.mix("bank", "transfer", "read"), rapid.SampledFrom(accounts)
	anyAmount := rapid.Int64Range(1, max(total(l.Accounts)/int64(len(accounts)), 1))
	r.start(func(c *client[C]) func() {
		return func() {
			if sim.Draw(r.w, anyKind, "op") == "read" {
				read(c)
				return
			}
			from, to := sim.Draw(r.w, anyAccount, "from"), sim.Draw(r.w, anyAccount, "to")
			if to == from {
				to = accounts[(slices.Index(accounts, from)+1)%len(accounts)]
			}
			transfer(c, from, to, sim.Draw(r.w, anyAmount, "amount"))
		}
	})
	reads := kindOf("read", &h, func(op checker.BankOp, _ balances) bool { return op.Kind == checker.Read })
	// inspect waits for final balances that are right, and other than the old ones. It returns them if they are right.
	inspect := func(old balances) balances {
		right := func(ops []bankOp, final []balances) bool {
			return holds(func(f *findings) { l.checkFinal(f, ops, r.Servers, final) })
		}
		final := settle(r, reads, read, func(final []balances) bool {
			return right(h.Operations(), final) && (old == nil || !maps.Equal(final[0], old))
		})
		f, ops := r.verdict.of(&h), h.Operations()
		for _, op := range ops {
			if op.In.Kind == checker.Read && op.Outcome == checker.OutcomeOK {
				l.checkRead(f, op)
			}
		}
		l.checkFinal(f, ops, r.Servers, final)
		if final == nil || !right(ops, final) {
			return nil
		}
		return final[0]
	}
	transfers := kindOf("transfer", &h, func(op checker.BankOp, _ balances) bool { return op.Kind == checker.Transfer })
	// pay moves the least amount between an account and the richest of the others.
	pay := func(account string) func(*client[C]) error {
		return func(c *client[C]) error {
			now, err := read(c)
			if err != nil {
				return err
			}
			others := slices.DeleteFunc(slices.Clone(accounts), func(a string) bool { return a == account })
			richest := slices.MaxFunc(others, func(a, b string) int { return cmp.Compare(now[a], now[b]) })
			if now[account] > now[richest] {
				return transfer(c, account, richest, 1)
			}
			return transfer(c, richest, account, 1)
		}
	}
	resume := func() {
		for _, account := range accounts[:min(len(accounts), mostPaid)] { // a crash may have left any one locked
			if !r.insist(transfers, pay(account)) {
				return
			}
		}
		if all := total(l.Accounts); all < math.MaxInt64/2 { // this has to be refused
			r.through(r.Servers[r.writable], func(c *client[C]) error {
				return transfer(c, accounts[0], accounts[1], all+1)
			})
		}
		// Transfers of unknown outcome can explain nearly any balance, so see that a new one has an effect.
		old := inspect(nil)
		for range idleTransfers {
			if old == nil || !r.insistOnce(transfers, pay(accounts[0])) { // two payments could cancel out
				return
			}
			if now := inspect(old); now == nil || !maps.Equal(now, old) {
				return
			}
		}
		r.verdict.of(&h).add(wrongBalance, nil, "%d transfers have succeeded after healing, but the balances stay %v",
			idleTransfers, old)
	}
	return ending[C]{inspect: func() { inspect(nil) }, resume: resume, reading: readingOf(reads, read)}
}

const (
	wrongBalance = "wrong balance"
	// mostPaid is how many accounts take part in a transfer after healing.
	mostPaid = 16
	// idleTransfers is how many transfers in a row must change nothing to be a violation. One is not enough, because
	// an earlier transfer may take effect late, and undo it.
	idleTransfers = 3
	// mostSums limits the balances that canReach lists for one account.
	mostSums = 1 << 12
)

// checkRead checks the balances of a read that has succeeded.
func (l Bank[C]) checkRead(f *findings, op bankOp) {
	const found = "a read at %v finds %v"
	if got, want := total(op.Out), total(l.Accounts); got != want {
		f.addAbout(fmt.Sprint("total ", got), "wrong total", []int{op.ID}, found+", which is %d in all; want %d",
			when(op.Return), op.Out, got, want)
	}
	for _, a := range slices.Sorted(maps.Keys(op.Out)) {
		if op.Out[a] < 0 {
			f.addAbout("account "+a, "negative balance", []int{op.ID}, found, when(op.Return), op.Out)
		}
	}
}

// checkFinal compares the final balances with each other, and with the transfers.
func (l Bank[C]) checkFinal(f *findings, ops []bankOp, servers []string, final []balances) {
	if final == nil {
		return
	}
	for i, found := range final {
		if !maps.Equal(found, final[0]) {
			f.addAbout("server "+servers[i], replicasDiffer, nil, "after the faults ended, %s has %v, but %s has %v",
				servers[0], final[0], servers[i], found)
		}
	}
	certain, unsure := maps.Clone(l.Accounts), make(map[string][]int64)
	for _, op := range ops {
		switch in := op.In; {
		case in.Kind != checker.Transfer:
		case op.Outcome == checker.OutcomeOK:
			certain[in.From] -= in.Amount
			certain[in.To] += in.Amount
		case op.Outcome == checker.OutcomeUnknown:
			unsure[in.From] = append(unsure[in.From], -in.Amount)
			unsure[in.To] = append(unsure[in.To], in.Amount)
		}
	}
	for _, a := range slices.Sorted(maps.Keys(l.Accounts)) {
		// A balance that is right on any server only differs between replicas.
		if slices.ContainsFunc(final, func(b balances) bool { return canReach(b[a]-certain[a], unsure[a]) }) {
			continue
		}
		const has = "account %s has %d after the faults ended, but "
		found := final[0][a]
		if least, most := bounds(certain[a], unsure[a]); found < least || found > most {
			f.addAbout("account "+a, wrongBalance, nil, has+"its transfers only allow %d to %d", a, found, least, most)
		} else {
			f.addAbout("account "+a, wrongBalance, nil, has+"the successful transfers leave %d, "+
				"and no combination of the %d with an unknown outcome explains the difference",
				a, found, certain[a], len(unsure[a]))
		}
	}
}

// bounds returns the least and the most that some of the amounts can make of a balance.
func bounds(balance int64, amounts []int64) (least, most int64) {
	least, most = balance, balance
	for _, amount := range amounts {
		least, most = least+min(amount, 0), most+max(amount, 0)
	}
	return least, most
}

// canReach reports whether some of the amounts may add up to a sum. If there are too many sums to list, they may.
func canReach(sum int64, amounts []int64) bool {
	if least, most := bounds(0, amounts); sum < least || sum > most {
		return false
	}
	sums := []int64{0}
	for _, amount := range amounts {
		if slices.Contains(sums, sum) || len(sums) > mostSums {
			return true
		}
		for _, s := range sums {
			sums = append(sums, s+amount)
		}
		slices.Sort(sums)
		sums = slices.Compact(sums)
	}
	return slices.Contains(sums, sum)
}

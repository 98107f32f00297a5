package checker

import (
	"maps"
	"math"
	"slices"
)

// An audit looks for a read of a bank that no transfers explain, whichever of them took effect. It
// can't say that a history is legal, which takes a search.
type audit struct {
	initial     map[string]int64
	accounts    []string // sorted
	p           *part
	ops         []*Operation[BankOp, BankResult]
	reads       []int32
	mayOverflow bool // the initial balances are so large that a balance may wrap around
}

func (a *audit) op(i int32) *Operation[BankOp, BankResult] { return a.ops[a.p.ops[i]] }

func auditBank(initial map[string]int64, p *part, ops []*Operation[BankOp, BankResult]) *clash {
	a := &audit{initial: initial, accounts: slices.Sorted(maps.Keys(initial)), p: p, ops: ops}
	a.mayOverflow = exceedsMaxAudited(initial)
	for i := range int32(p.len()) {
		if a.op(i).In.Kind != Read {
			continue
		}
		if bad := a.impossible(i); bad != nil {
			bad.alone = true
			return bad
		}
		a.reads = append(a.reads, i)
	}
	for _, account := range a.accounts {
		if bad := a.outOfReach(account); bad != nil {
			return bad
		}
	}
	return nil
}

// impossible checks a read against what all transfers keep: the accounts, their total, and that no
// account is overdrawn.
func (a *audit) impossible(read int32) *clash {
	balances := a.op(read).Out.Balances
	var total, want int64
	for _, account := range a.accounts {
		balance, ok := balances[account]
		if !ok {
			return blame(read, ClassImpossible, "it lacks the account %s", textOf(account))
		}
		total += balance
		want += a.initial[account]
	}
	if len(balances) > len(a.accounts) {
		return blame(read, ClassImpossible, "it has an account that the bank does not have")
	}
	if total != want {
		return blame(read, ClassImpossible, "its total is %d, but transfers keep the total at %d", total, want)
	}
	if a.mayOverflow {
		return nil
	}
	for _, account := range a.accounts {
		if balances[account] < min(0, a.initial[account]) {
			return blame(read, ClassImpossible, "no transfer may overdraw the account %s", textOf(account))
		}
	}
	return nil
}

// maxAudited bounds the amounts that an audit adds up, so that no sum overflows.
const maxAudited = math.MaxInt / 8

// exceedsMaxAudited reports whether the balances, taken without their signs, add up to more than maxAudited.
func exceedsMaxAudited(balances map[string]int64) bool {
	money := int64(0)
	for _, balance := range balances {
		if balance < -maxAudited || balance > maxAudited {
			return true
		}
		if money += max(balance, -balance); money > maxAudited {
			return true
		}
	}
	return false
}

// outOfReach takes an account for a counter, and finds a read of it that is certainly too low or too high.
func (a *audit) outOfReach(account string) *clash {
	if a.mayOverflow {
		return nil
	}
	amount, sum := make([]int, a.p.len()), make([]int, a.p.len())
	moved := int64(0)
	for i := range int32(a.p.len()) {
		o := a.op(i)
		if o.In.Kind == Read {
			sum[i] = int(o.Out.Balances[account] - a.initial[account])
			continue
		}
		if out := o.known(); o.In.Amount < 0 || out != nil && !out.OK {
			continue // it was refused
		}
		if o.In.Amount > maxAudited-moved {
			return nil
		}
		moved += o.In.Amount
		if o.In.To == account {
			amount[i] += int(o.In.Amount)
		}
		if o.In.From == account {
			amount[i] -= int(o.In.Amount)
		}
	}
	read, bound := firstOutOfBounds(a.p, amount, sum, a.reads)
	if read == none {
		return nil
	}
	side := "most"
	if sum[read] < bound {
		side = "least"
	}
	return blame(read, ClassImpossible, "the transfers until then leave the account %s with %d at %s",
		textOf(account), a.initial[account]+int64(bound), side)
}

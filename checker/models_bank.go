package checker

import (
	"fmt"
	"maps"
	"math/bits"
)

// A BankOp is the input of [Bank]: a [Transfer] of Amount between two accounts, or a [Read] of all
// balances.
type BankOp struct {
	Kind   Kind   `json:"kind"`
	From   string `json:"from,omitempty"`
	To     string `json:"to,omitempty"`
	Amount int64  `json:"amount,omitempty"`
}

func (o *BankOp) kind() Kind { return o.Kind }

// String returns the operation as a call, such as "transfer(a -> b, 3)".
func (o BankOp) String() string {
	if o.Kind == Read {
		return "read()"
	}
	return fmt.Sprintf("%s(%s -> %s, %d)", o.Kind, o.From, o.To, o.Amount)
}

// A BankResult is the output of [Bank].
type BankResult struct {
	OK       bool             `json:"ok,omitempty"`       // the transfer was made, not refused
	Balances map[string]int64 `json:"balances,omitempty"` // what a read found
}

// Bank returns the model of accounts between which money moves. A transfer is refused exactly if its
// amount is negative or above the balance, or if one of its accounts does not exist. Record a
// transfer that was aborted for another reason with [Failed].
func Bank(initial map[string]int64) Model[map[string]int64, BankOp, BankResult] {
	initial = maps.Clone(initial)
	m := Model[map[string]int64, BankOp, BankResult]{
		Name:  "bank",
		Init:  func() map[string]int64 { return initial },
		Step:  stepBank,
		Equal: maps.Equal[map[string]int64, map[string]int64],
		Hash: func(s map[string]int64) uint64 {
			var h uint64
			for account, balance := range s { // a sum: the order does not matter
				h += mix(hashString(account) ^ mix(uint64(balance)))
			}
			return h
		},
		Reads: func(in BankOp, out *BankResult) bool {
			return in.Kind == Read || in.From == in.To || in.Amount == 0 || out != nil && !out.OK
		},
		Answer: func(s map[string]int64, in BankOp) BankResult {
			if in.Kind == Read {
				return BankResult{Balances: s}
			}
			return BankResult{OK: canTransfer(s, in)}
		},
		Describe: func(in BankOp, out *BankResult) string {
			switch {
			case out == nil:
				return in.String() + " -> ?"
			case in.Kind == Read:
				return fmt.Sprintf("%v -> %v", in, out.Balances)
			}
			return fmt.Sprintf("%v -> %v", in, out.OK)
		},
		distance: transfersNeeded,
	}
	decide := func(p *part, ops []*Operation[BankOp, BankResult]) ([]int32, *clash, bool) {
		bad := auditBank(initial, p, ops)
		return nil, bad, bad != nil
	}
	m.shape = &shape[BankOp, BankResult]{
		family: famBank, kinds: []Kind{Transfer, Read}, code: m.code(), decide: decide}
	return m
}

func stepBank(s map[string]int64, in BankOp, out *BankResult) (map[string]int64, bool) {
	if in.Kind != Transfer {
		return s, in.Kind == Read && (out == nil || maps.Equal(s, out.Balances))
	}
	can := canTransfer(s, in)
	if agrees := out == nil || out.OK == can; !agrees || !can {
		return s, agrees
	}
	next := maps.Clone(s)
	next[in.From] -= in.Amount
	next[in.To] += in.Amount
	return next, true
}

func canTransfer(s map[string]int64, in BankOp) bool {
	balance, from := s[in.From]
	_, to := s[in.To]
	return from && to && in.Amount >= 0 && balance >= in.Amount
}

// transfersNeeded guesses how many transfers lead from s to the balances that a read has found. One
// transfer settles two accounts at best, and large differences are likely to take more than small ones.
func transfersNeeded(s map[string]int64, in BankOp, out *BankResult) int {
	if in.Kind != Read {
		return 0
	}
	digits := 0
	for account, balance := range s {
		off := balance - out.Balances[account]
		digits += bits.Len64(uint64(max(off, -off)))
	}
	return digits / 2
}

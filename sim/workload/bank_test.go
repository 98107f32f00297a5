package workload

import (
	"testing"

	"github.com/terrella-go/terrella/checker"
)

// A transfer of unknown outcome has moved its whole amount or nothing.
func TestBalanceBetweenThePossibleOnes(t *testing.T) {
	bank := Bank[int]{Accounts: balances{"x": 20, "y": 0}}
	ops := []bankOp{
		{In: checker.BankOp{Kind: checker.Transfer, From: "x", To: "y", Amount: 10}},
		{In: checker.BankOp{Kind: checker.Transfer, From: "x", To: "y", Amount: 5}, Outcome: checker.OutcomeUnknown},
		{In: checker.BankOp{Kind: checker.Transfer, From: "y", To: "x", Amount: 3}, Outcome: checker.OutcomeUnknown},
	}
	for y := range int64(21) {
		var f findings
		bank.checkFinal(&f, ops, []string{"a"}, []balances{{"x": 20 - y, "y": y}})
		possible := y == 7 || y == 10 || y == 12 || y == 15
		if wrong := f.noted[subject{wrongBalance, "account y"}]; wrong == possible {
			t.Errorf("a balance of %d: got %v; it is possible: %v", y, f.list, possible)
		}
	}
}

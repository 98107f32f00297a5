package workload

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/checker"
)

// randomSwaps returns the history of a register that sometimes refuses a swap for no reason. Operations overlap, and
// some have an unknown outcome.
func randomSwaps(rng *rand.Rand) (ops []registerOperation) {
	value, found := "", []string(nil)
	for i := range 4 + rng.IntN(8) {
		at := uint64(1000 + 100*i)
		op := registerOperation{ID: i, Client: i, In: registerOp{Kind: checker.Write, Value: fmt.Sprint("value-", i)}}
		op.Call.Order, op.Return.Order = at-20*rng.Uint64N(8)-1-uint64(i), at+20*rng.Uint64N(8)+1+uint64(i)
		switch choice := rng.IntN(3); {
		case choice == 0:
			op.In, op.Out.Value = registerOp{Kind: checker.Read}, value
		case choice == 1 && len(found) > 0:
			op.In.Kind, op.In.Old = checker.CAS, found[max(len(found)-1-rng.IntN(2), 0)]
			if op.Out.OK = op.In.Old == value && rng.IntN(2) == 0; !op.Out.OK {
				op.Outcome, op.Err = checker.OutcomeFailed, errOtherValue.Error()
			}
		}
		if op.In.Kind != checker.Read && op.Outcome == checker.OutcomeOK {
			if rng.IntN(5) == 0 {
				op.Outcome = checker.OutcomeUnknown
			}
			if op.Outcome == checker.OutcomeOK || rng.IntN(2) == 0 {
				value, found = op.In.Value, append(found, op.In.Value)
			}
		}
		ops = append(ops, op)
	}
	return ops
}

// The checker's search, given refusals as answers, is the reference.
func TestRefusalsAgreeWithTheSearch(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	illegal, caught := 0, 0
	for range 5000 {
		ops := randomSwaps(rng)
		alarm := !holds(func(f *findings) { checkRefusals(f, ops) })
		answered := slices.Clone(ops)
		for i := range answered {
			if answered[i].Outcome == checker.OutcomeFailed {
				answered[i].Outcome, answered[i].Err = checker.OutcomeOK, ""
			}
		}
		switch result := checker.Check(checker.Register(""), answered, checker.Config{}); {
		case result.Verdict == checker.Illegal:
			if illegal++; alarm {
				caught++
			}
		case alarm || result.Verdict != checker.Ok:
			t.Fatalf("the alarm is %v, and the search says %v, for %+v", alarm, result, ops)
		}
	}
	t.Logf("%d of %d illegal histories are caught", caught, illegal)
	if illegal == 0 || caught < illegal*9/10 {
		t.Error("want at least nine in ten")
	}
}

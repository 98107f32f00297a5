package checker

import "testing"

// Many writes time out while a cluster has no leader. The search must not try each subset of them
// before it takes back an earlier choice.
func TestManyUnknownWrites(t *testing.T) {
	for want, read := range map[Verdict]int{Ok: 1, Illegal: 0} {
		var ops []Operation[Op[int], OpResult[int]]
		add := func(call, ret uint64, outcome Outcome, in Op[int], out int) {
			ops = append(ops, Operation[Op[int], OpResult[int]]{
				ID: len(ops), Client: len(ops), Call: Stamp{Order: call}, Return: Stamp{Order: ret},
				Outcome: outcome, In: in, Out: OpResult[int]{Value: out},
			})
		}
		add(1, 2, OutcomeOK, Op[int]{Kind: Write, Value: 1}, 0) // a value that is written twice rules zones out
		add(3, 5, OutcomeOK, Op[int]{Kind: Write, Value: 1}, 0)
		add(4, 6, OutcomeOK, Op[int]{Kind: Write, Value: 2}, 0)
		for i := range 100 {
			add(uint64(10+i), 200, OutcomeUnknown, Op[int]{Kind: Write, Value: 10 + i}, 0)
		}
		add(201, 202, OutcomeOK, Op[int]{Kind: Read}, read)
		got := Check(Register(0), ops, Config{Steps: 100_000})
		if got.Verdict != want || got.Parts[0].Algorithm != BySearch {
			t.Errorf("a read of %d: got %v, want %v by search", read, got, want)
		}
	}
}

package checker

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
)

func TestAgreeStackAndMultiset(t *testing.T) {
	agreeOp(t, renamed(Stack[int](), "unique values"), pick(unique, Put, Take))
	agreeOp(t, renamed(Stack[int](), "few values"), pick(few, Put, Take))
	agreeOp(t, Multiset[int](), pick(few, Add, Remove, Contains))
}

func priorities(n int) func(*prng.Stream, iop) iop {
	return func(r *prng.Stream, in iop) iop {
		in.Priority = int64(r.IntN(n))
		return in
	}
}

func TestAgreePriorityQueue(t *testing.T) {
	m := PriorityQueue[int]()
	agreeOp(t, renamed(m, "unique values"), with(pick(unique, Put, Take), priorities(5)))
	agreeOp(t, renamed(m, "equal priorities"), with(pick(unique, Put, Take), priorities(2)))
	agreeOp(t, renamed(m, "few values"), with(pick(few, Put, Take), priorities(3)))
}

// The model lets a take of unknown outcome remove one value of the lowest priority, not any of them.
// No verdict may depend on that.
func TestAgreeUncertainTakesOfEqualPriority(t *testing.T) {
	m := PriorityQueue[int]()
	rc := recipe[Heap[int], iop, ires]{
		m, with(pick(unique, Put, Take), priorities(2)), anyResult(7), answered(m), false}
	var anyChoice func(ops []Operation[iop, ires], optional []int) bool
	anyChoice = func(ops []Operation[iop, ires], optional []int) bool {
		i := slices.IndexFunc(ops, func(o Operation[iop, ires]) bool {
			return o.In.Kind == Take && o.Outcome == OutcomeUnknown
		})
		if i < 0 {
			return naive(m, ops, optional...)
		}
		ops = slices.Clone(ops)
		for v := range len(ops) {
			ops[i].Outcome, ops[i].Out = OutcomeOK, ires{v + 1, true}
			if anyChoice(ops, append(slices.Clip(optional), ops[i].ID)) {
				return true
			}
		}
		return false
	}
	for i := range histories(t) / 4 {
		ops := rc.history(prng.Seed(uint64(i)).Name("ties").Stream())
		if got := Check(m, ops, Config{}); (got.Verdict == Ok) != anyChoice(ops, nil) {
			t.Fatalf("history %d: wrongly %s\n%s", i, got.Verdict, rc.dump(ops))
		}
	}
}

func TestAgreeLog(t *testing.T) {
	m := Log[int]()
	rc := recipe[List[int], iop, LogResult[int]]{
		model: m, in: pick(few, Read, Append, Append), right: answered(m),
		out: func(r *prng.Stream, in iop) LogResult[int] {
			if in.Kind == Append {
				return LogResult[int]{Index: r.IntN(4)}
			}
			return LogResult[int]{Values: make([]int, r.IntN(2))}
		},
	}
	rc.agree(t)
}

func lockInput(kinds ...Kind) func(*prng.Stream, int) LockOp {
	return func(r *prng.Stream, _ int) LockOp {
		return LockOp{Kind: kinds[r.IntN(len(kinds))], Holder: string('a' + rune(r.IntN(2)))}
	}
}

func TestAgreeFencedLock(t *testing.T) {
	rc := recipe[LockState, LockOp, LockResult]{
		model: FencedLock(), in: lockInput(Acquire, Release), right: answered(FencedLock()),
		out: func(r *prng.Stream, _ LockOp) LockResult { return LockResult{r.Chance(2, 3), r.Uint64N(3)} },
	}
	rc.agree(t)
}

func TestAgreeLease(t *testing.T) {
	rc := recipe[LeaseState, LockOp, LeaseResult]{
		model: Lease(), in: lockInput(Acquire, Acquire, Renew, Release),
		out: func(r *prng.Stream, _ LockOp) LeaseResult {
			from := time.Duration(r.IntN(20))
			return LeaseResult{true, from, from + time.Duration(r.IntN(5))}
		},
		right: func(s LeaseState, in LockOp) (LeaseState, LeaseResult) {
			out := LeaseResult{true, s.Until + 1, s.Until + 4}
			if next, ok := stepLease(s, in, &out); ok {
				return next, out
			}
			return s, LeaseResult{}
		},
	}
	rc.agree(t)
}

func TestAgreeUniqueIDs(t *testing.T) {
	next := 0
	rc := recipe[bool, iop, ires]{
		model: UniqueIDs[int](), in: pick(unique, NewID),
		out: func(r *prng.Stream, _ iop) ires { return ires{Value: next - r.IntN(2)} },
		right: func(bool, iop) (bool, ires) {
			next++
			return true, ires{Value: next}
		},
	}
	rc.agree(t)
}

func TestAgreeBank(t *testing.T) {
	m := Bank(map[string]int64{"a": 3, "b": 2})
	rc := recipe[map[string]int64, BankOp, BankResult]{
		model: m, right: answered(m),
		in: func(r *prng.Stream, _ int) BankOp {
			if r.Chance(1, 2) {
				return BankOp{Kind: Read}
			}
			account := func() string { return string("aabbc"[r.IntN(5)]) }
			return BankOp{Kind: Transfer, From: account(), To: account(), Amount: int64(r.IntN(4))}
		},
		out: func(r *prng.Stream, _ BankOp) BankResult {
			balances := maps.Clone(m.Init())
			balances["a"] += int64(r.IntN(3))
			return BankResult{r.Chance(1, 2), balances}
		},
	}
	rc.agree(t)
}

package checker

import (
	"strings"
	"testing"
	"time"
)

// A turn is an operation and its answer; nil stands for an unknown outcome.
type turn[In, Out any] struct {
	in  In
	out *Out
}

// inTurns returns a history in which no operations overlap.
func inTurns[In, Out any](turns ...turn[In, Out]) []Operation[In, Out] {
	ops := make([]Operation[In, Out], len(turns))
	for i, t := range turns {
		ops[i] = Operation[In, Out]{ID: i, Client: i, In: t.in, Outcome: OutcomeUnknown,
			Call: Stamp{Order: uint64(2 * i)}, Return: Stamp{Order: uint64(2*i + 1)}}
		if t.out != nil {
			ops[i].Out, ops[i].Outcome = *t.out, OutcomeOK
		}
	}
	return ops
}

// rules checks histories by what their names begin with: "ok" or something else.
func rules[S, In, Out any](t *testing.T, m Model[S, In, Out], all map[string][]turn[In, Out]) {
	t.Helper()
	for name, turns := range all {
		want := Illegal
		if strings.HasPrefix(name, "ok") {
			want = Ok
		}
		if r := Check(m, inTurns(turns...), Config{}); r.Verdict != want {
			t.Errorf("%s: %s, want %s", name, r, want)
		}
	}
}

func TestLeaseRules(t *testing.T) {
	type step = turn[LockOp, LeaseResult]
	do := func(kind Kind, holder string, from, until time.Duration) step {
		return step{LockOp{Kind: kind, Holder: holder}, &LeaseResult{true, from, until}}
	}
	first, lost := do(Acquire, "a", 0, 10), step{in: LockOp{Kind: Acquire, Holder: "b"}}
	rules(t, Lease(), map[string][]step{
		"ok after the end":         {first, do(Acquire, "b", 10, 20)},
		"ok after a release":       {first, do(Release, "a", 0, 0), do(Acquire, "b", 3, 13)},
		"ok to refuse":             {{LockOp{Kind: Acquire, Holder: "a"}, &LeaseResult{}}},
		"ok to renew a lost grant": {first, lost, do(Renew, "b", 11, 21)},
		"overlap":                  {first, do(Acquire, "b", 9, 19)},
		"renewal by another":       {first, do(Renew, "b", 10, 20)},
		"renewal that shortens":    {first, do(Renew, "a", 1, 9)},
		"release by another":       {first, do(Release, "b", 0, 0)},
		"end before the start":     {do(Acquire, "a", 5, 4)},
		"overlap after a time-out": {first, lost, do(Acquire, "b", 2, 12)},
		"overlap after a time-out and its release": {
			first, lost, do(Release, "b", 0, 0), do(Acquire, "c", 2, 12)},
	})
}

func TestFencedLockRules(t *testing.T) {
	type step = turn[LockOp, LockResult]
	do := func(kind Kind, holder string, token uint64) step {
		return step{LockOp{Kind: kind, Holder: holder}, &LockResult{true, token}}
	}
	first, release := do(Acquire, "a", 5), do(Release, "a", 0)
	rules(t, FencedLock(), map[string][]step{
		"ok with a higher token": {first, release, do(Acquire, "b", 9)},
		"ok without a token":     {first, release, do(Acquire, "b", 0)},
		"ok after a lost answer": {{in: first.in}, release},
		"the same token":         {first, release, do(Acquire, "b", 5)},
		"two holders":            {first, do(Acquire, "b", 6)},
		"release by another":     {first, do(Release, "b", 0)},
		"refusal of a free lock": {{first.in, &LockResult{}}},
	})
}

func TestBankRules(t *testing.T) {
	type step = turn[BankOp, BankResult]
	move := func(to string, amount int64, ok bool) step {
		return step{BankOp{Transfer, "a", to, amount}, &BankResult{OK: ok}}
	}
	read := func(a, b int64) step {
		return step{BankOp{Kind: Read}, &BankResult{Balances: map[string]int64{"a": a, "b": b}}}
	}
	lost := step{in: move("b", 2, true).in}
	rules(t, Bank(map[string]int64{"a": 5, "b": 0}), map[string][]step{
		"ok to move all":        {move("b", 5, true), move("b", 1, false), read(0, 5)},
		"ok to refuse nonsense": {move("c", 1, false), move("b", -1, false), read(5, 0)},
		"ok to happen late":     {lost, read(5, 0), read(3, 2)},
		"overdraft":             {move("b", 6, true)},
		"refusal without cause": {move("b", 5, false)},
		"made twice":            {lost, read(1, 4)},
		"undone":                {lost, read(3, 2), read(5, 0)},
	})
}

func TestLogRules(t *testing.T) {
	type step = turn[iop, LogResult[int]]
	add := func(key string, v, index int) step {
		return step{iop{Kind: Append, Key: key, Value: v}, &LogResult[int]{Index: index}}
	}
	read := func(values ...int) step { return step{iop{Kind: Read}, &LogResult[int]{Values: values}} }
	rules(t, Log[int](), map[string][]step{
		"ok in order":    {add("", 7, 1), add("", 8, 0), read(7, 8)},
		"ok in two logs": {add("", 7, 1), add("other", 8, 1), read(7)},
		"gap":            {add("", 7, 1), add("", 8, 3)},
		"lost end":       {add("", 7, 0), add("", 8, 0), read(7)},
		"swapped":        {add("", 7, 0), add("", 8, 0), read(8, 7)},
	})
}

// An operation of another model is a mistake of the test, not of the system.
func TestKindsOfOtherModels(t *testing.T) {
	for _, r := range []Result{
		Check(Log[int](), inTurns(turn[iop, LogResult[int]]{in: iop{Kind: Write}}), Config{}),
		Check(Bank(nil), inTurns(turn[BankOp, BankResult]{in: BankOp{Kind: Add}}), Config{}),
		Check(FencedLock(), inTurns(turn[LockOp, LockResult]{in: LockOp{Kind: Renew}}), Config{}),
	} {
		if r.Verdict != Unknown || !strings.Contains(r.String(), "has no operation") {
			t.Error(r)
		}
	}
}

// Long histories of unique values need no search.
func TestCollectionsNeedNoSearch(t *testing.T) {
	for _, r := range []Result{
		Check(Stack[int](), collectionHistory(Stack[int](), 20, 2000), Config{Steps: 1}),
		Check(PriorityQueue[int](), collectionHistory(PriorityQueue[int](), 20, 2000), Config{Steps: 1}),
	} {
		if r.Verdict != Ok || r.Parts[0].Algorithm != ByDecrease {
			t.Errorf("%s, by %s", r, r.Parts[0].Algorithm)
		}
	}
}

// A right index spares the search. A wrong one changes no verdict.
func TestIndex(t *testing.T) {
	var ops []Operation[iop, LogResult[int]]
	for i := range 30 {
		ops = append(ops, Operation[iop, LogResult[int]]{ID: i, Client: i, Return: Stamp{Order: 1},
			In: iop{Kind: Append, Value: i}, Out: LogResult[int]{Index: 30 - i}})
	}
	for want, index := range map[Algorithm]func(iop, *LogResult[int]) (uint64, bool){
		ByHint:   func(_ iop, out *LogResult[int]) (uint64, bool) { return uint64(out.Index), true },
		BySearch: func(in iop, _ *LogResult[int]) (uint64, bool) { return uint64(in.Value), true },
	} {
		m := Log[int]()
		m.shape = nil // as for a model without an algorithm of its own
		m.Index = index
		if r := Check(m, ops, Config{}); r.Verdict != Ok || r.Parts[0].Algorithm != want {
			t.Errorf("%s by %s, want Ok by %s", r, r.Parts[0].Algorithm, want)
		}
	}
}

// The algorithm of a ready model assumes its initial state, so it does not apply to another.
func TestChangedInitOfReadyModels(t *testing.T) {
	counter := Counter()
	counter.Init = func() int { return 100 }
	firstRead := []Operation[iop, ires]{{In: iop{Kind: Read}, Out: ires{Value: 100}}}
	if r := Check(counter, firstRead, Config{}); r.Verdict != Ok {
		t.Error(r)
	}
	balances := map[string]int64{"a": 5}
	bank := Bank(nil)
	bank.Init = func() map[string]int64 { return balances }
	read := Operation[BankOp, BankResult]{In: BankOp{Kind: Read}, Out: BankResult{Balances: balances}}
	if r := Check(bank, []Operation[BankOp, BankResult]{read}, Config{}); r.Verdict != Ok {
		t.Error(r)
	}
}

// Searches let one state stand for all that are equal to it, so equal states have to act alike.
func TestEqualHeapsLoseTheSameValue(t *testing.T) {
	m := PriorityQueue[int]()
	afterUncertainTake := func(values ...int) Heap[int] {
		s := m.Init()
		for _, v := range values {
			s, _ = m.Step(s, iop{Kind: Put, Value: v}, nil)
		}
		s, _ = m.Step(s, iop{Kind: Take}, nil)
		return s
	}
	if a, b := afterUncertainTake(1, 2, 3), afterUncertainTake(3, 2, 1); !m.Equal(a, b) {
		t.Errorf("%s and %s are left", m.DescribeState(a), m.DescribeState(b))
	}
}

package checker

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// A weather says which operations of a history time out, and what becomes of them.
type weather struct {
	name      string
	ops       int
	clients   int
	timeouts  int
	burst     int    // how many operations in a row time out
	effective uint64 // of four that time out, how many take effect
	late      bool   // some of them do so long after their timeouts
	retries   bool   // a client repeats an operation that has timed out
}

var weathers = []weather{
	{name: "scattered", ops: 2500, clients: 5, timeouts: 50, burst: 1, effective: 2},
	{name: "many", ops: 2500, clients: 5, timeouts: 200, burst: 1, effective: 2},
	{name: "all take effect", ops: 1000, clients: 5, timeouts: 100, burst: 1, effective: 4},
	{name: "late", ops: 1000, clients: 5, timeouts: 50, burst: 1, effective: 2, late: true},
	{name: "bursts", ops: 300, clients: 3, timeouts: 60, burst: 12, effective: 2},
	{name: "long bursts that take effect", ops: 300, clients: 3, timeouts: 90, burst: 30, effective: 4},
	{name: "short", ops: 120, clients: 3, timeouts: 50, burst: 5, effective: 1, late: true},
	{name: "retries", ops: 300, clients: 3, timeouts: 50, burst: 5, effective: 2, retries: true},
}

// stormy returns the history of a correct object in some weather.
func stormy[S, In, Out any](
	m Model[S, In, Out], input func(*prng.Stream, int) In, w weather, r *prng.Stream,
) []Operation[In, Out] {
	timesOut := make([]bool, w.ops)
	for left := w.timeouts; left > 0; {
		for i, end := r.IntN(w.ops), left-w.burst; i < w.ops-10 && left > max(end, 0); i++ {
			if !timesOut[i] {
				timesOut[i] = true
				left--
			}
		}
	}
	var ops []Operation[In, Out]
	states := map[any]S{}
	apply := func(o *Operation[In, Out]) {
		var key any
		if m.Key != nil {
			key = m.Key(o.In, nil)
		}
		if _, ok := states[key]; !ok {
			states[key] = m.Init()
		}
		states[key], o.Out = answered(m)(states[key], o.In)
	}
	type client struct {
		op, phase int
		retries   bool
	}
	clients := make([]client, w.clients)
	delayed := map[uint64][]int{}
	for now, finished := uint64(1), 0; finished < w.ops; now++ {
		for _, i := range delayed[now] {
			apply(&ops[i])
		}
		n := r.IntN(w.clients)
		c := &clients[n]
		switch {
		case c.phase == 0 && len(ops) == w.ops:
			continue
		case c.phase == 0:
			in := input(r, len(ops))
			if c.retries {
				in = ops[c.op].In
			}
			c.op = len(ops)
			c.retries = w.retries && timesOut[c.op]
			ops = append(ops, Operation[In, Out]{ID: c.op, Client: n, In: in, Call: Stamp{Order: now}})
		case c.phase == 2:
			ops[c.op].Return.Order = now
			finished++
		case !timesOut[c.op]:
			apply(&ops[c.op])
		default:
			ops[c.op].Outcome = OutcomeUnknown
			if !r.Chance(w.effective, 4) {
				break
			}
			if w.late && r.Chance(1, 2) {
				at := now + 1 + r.Uint64N(600)
				delayed[at] = append(delayed[at], c.op)
			} else {
				apply(&ops[c.op])
			}
		}
		c.phase = (c.phase + 1) % 3
	}
	return ops
}

// A spoiler gives an operation an answer that no timeout can explain. It returns false if the
// operation does not lend itself to that.
type spoiler[In, Out any] func(o *Operation[In, Out], earlier []Operation[In, Out]) bool

// weatherAll checks that a correct object is Ok in each weather, and that one wrong answer in the
// middle or at the end makes it Illegal.
func weatherAll[S, In, Out any](
	t *testing.T, m Model[S, In, Out], input func(*prng.Stream, int) In, spoil spoiler[In, Out],
) {
	t.Run(m.Name, func(t *testing.T) {
		t.Parallel()
		for _, w := range weathers {
			if testing.Short() && w.ops > 300 {
				continue
			}
			ops := stormy(m, input, w, prng.Seed(1).Name(m.Name).Stream())
			if r := Check(m, ops, Config{}); r.Verdict != Ok {
				t.Errorf("%s: a correct object is %s", w.name, r)
			}
			for _, at := range []int{w.ops * 6 / 10, w.ops - 1} {
				wrong := slices.Clone(ops)
				for wrong[at].Outcome != OutcomeOK || !spoil(&wrong[at], wrong[:at]) {
					at--
				}
				if r := Check(m, wrong, Config{}); r.Verdict != Illegal {
					t.Errorf("%s: with a wrong answer to #%d, the history is %s", w.name, at, r)
				}
			}
		}
	})
}

func between(low, high int) func(*prng.Stream, int) int {
	return func(r *prng.Stream, _ int) int { return low + r.IntN(high-low+1) }
}

// repeats returns a spoiler that gives an operation of some kind the first answer to its kind, if
// that has a value and is long ago.
func repeats(kind Kind) spoiler[iop, ires] {
	return func(o *Operation[iop, ires], earlier []Operation[iop, ires]) bool {
		first := slices.IndexFunc(earlier, func(e Operation[iop, ires]) bool {
			return e.In.Kind == kind && e.Outcome == OutcomeOK && e.Out.Value != 0
		})
		if o.In.Kind != kind {
			return false
		}
		o.Out = earlier[first].Out
		return true
	}
}

// invents returns a spoiler that gives an operation of some kind a value that nobody has written.
func invents(kind Kind) spoiler[iop, ires] {
	return func(o *Operation[iop, ires], _ []Operation[iop, ires]) bool {
		if o.In.Kind == kind {
			o.Out = ires{-1 << 20, true}
		}
		return o.In.Kind == kind
	}
}

var ticketMachine = Sequential("ticket machine", 0, func(sold, count int) (int, int) { return sold + count, sold + 1 })

func TestTimeoutsOfOwnModels(t *testing.T) {
	weatherAll(t, ticketMachine, between(1, 10), func(o *Operation[int, int], _ []Operation[int, int]) bool {
		o.Out /= 2
		return true
	})
	weatherAll(t, Sequential("own counter", 0, count), between(0, 2),
		func(o *Operation[int, int], _ []Operation[int, int]) bool {
			if o.In == 0 {
				o.Out /= 2
			}
			return o.In == 0
		})
	register := Sequential("own register", 0, func(value int, in iop) (int, ires) {
		if in.Kind == Write {
			return in.Value, ires{}
		}
		return value, ires{Value: value}
	})
	weatherAll(t, register, pick(unique, Read, Write), repeats(Read))
}

func TestTimeoutsOfReadyModels(t *testing.T) {
	weatherAll(t, Counter(), pick(between(1, 1000), Add, Read), repeats(Read))
	weatherAll(t, renamed(Counter(), "all signs"), pick(between(-5, 5), Add, Read), invents(Read))
	weatherAll(t, Register(0), pick(between(0, 4), Read, Write, CAS), invents(Read))
	weatherAll(t, KeyValue[int](), pick(unique, Read, Read, Write, Write, Delete), repeats(Read))
	weatherAll(t, Queue[int](), pick(unique, Put, Take), repeats(Take))
	weatherAll(t, Stack[int](), pick(unique, Put, Take), repeats(Take))
	weatherAll(t, PriorityQueue[int](), with(pick(unique, Put, Take), priorities(5)), repeats(Take))
	weatherAll(t, Log[int](), pick(unique, Append, Read),
		func(o *Operation[iop, LogResult[int]], _ []Operation[iop, LogResult[int]]) bool {
			o.Out.Values = o.Out.Values[:len(o.Out.Values)/2]
			return o.In.Kind == Read
		})
	weatherAll(t, GrowingSet[int](), pick(between(1, 1000), Add, Read),
		func(o *Operation[iop, []int], _ []Operation[iop, []int]) bool {
			o.Out = o.Out[len(o.Out)/2:]
			return o.In.Kind == Read
		})
}

func TestTimeoutsOfLocks(t *testing.T) {
	weatherAll(t, FencedLock(), lockInput(Acquire, Release),
		func(o *Operation[LockOp, LockResult], _ []Operation[LockOp, LockResult]) bool {
			if o.Out.Token == 0 {
				return false
			}
			o.Out.Token = 1
			return true
		})
}

func bankInput(r *prng.Stream, _ int) BankOp {
	if r.Chance(1, 2) {
		return BankOp{Kind: Read}
	}
	const accounts = "abcde"
	from := r.IntN(len(accounts))
	to := (from + 1 + r.IntN(len(accounts)-1)) % len(accounts)
	return BankOp{Transfer, accounts[from : from+1], accounts[to : to+1], int64(1 + r.IntN(20))}
}

var fiveAccounts = Bank(map[string]int64{"a": 200, "b": 200, "c": 200, "d": 200, "e": 200})

// changesBalances returns a spoiler that adds to the balances of the accounts a and b in a read.
func changesBalances(a, b int64) spoiler[BankOp, BankResult] {
	return func(o *Operation[BankOp, BankResult], _ []Operation[BankOp, BankResult]) bool {
		if o.In.Kind != Read {
			return false
		}
		o.Out.Balances = maps.Clone(o.Out.Balances)
		o.Out.Balances["a"] += a
		o.Out.Balances["b"] += b
		return true
	}
}

func TestTimeoutsOfBanks(t *testing.T) {
	weatherAll(t, renamed(fiveAccounts, "money vanishes"), bankInput, changesBalances(-1, 0))
	weatherAll(t, renamed(fiveAccounts, "an overdraft"), bankInput, changesBalances(-1001, 1001))
}

// A wrong total needs no search, and its explanation no other operation.
func TestWrongTotalStandsAlone(t *testing.T) {
	ops := stormy(fiveAccounts, bankInput, weathers[0], prng.Seed(1).Stream())
	at := len(ops) / 2
	for ops[at].Outcome != OutcomeOK || !changesBalances(3, 0)(&ops[at], nil) {
		at++
	}
	e := Explain(Check(fiveAccounts, ops, Config{Steps: 1}))
	if e.Verdict != Illegal || !slices.Equal(e.Suspects, []int{at}) {
		t.Errorf("want #%d as the only suspect of\n%s", at, e)
	}
}

// The explanation of a search names the wrong answer, and not an earlier one that timeouts explain.
func TestExplanationGetsPastTimeouts(t *testing.T) {
	w := weather{ops: 400, clients: 3, timeouts: 50, burst: 5, effective: 2}
	ops := stormy(ticketMachine, between(1, 10), w, prng.Seed(1).Stream())
	at := 300
	for ops[at].Outcome != OutcomeOK {
		at++
	}
	ops[at].Out = 1
	e := Explain(Check(ticketMachine, ops, Config{}))
	if want := fmt.Sprintf(": %d -> 1:", ops[at].In); !strings.Contains(e.Summary, want) {
		t.Errorf("want %q in the summary of\n%s", want, e)
	}
}

// Each take of unknown outcome excuses one missing value, and no more.
func TestTakesThatTimeOutExcuseOneValueEach(t *testing.T) {
	const timeouts = 100
	history := func(values int) (ops []Operation[iop, ires]) {
		add := func(in iop, outcome Outcome) {
			at := uint64(2 * len(ops))
			ops = append(ops, Operation[iop, ires]{
				ID: len(ops), In: in, Outcome: outcome, Call: Stamp{Order: at}, Return: Stamp{Order: at + 1}})
		}
		for v := range values {
			add(iop{Kind: Put, Value: v, Priority: int64(v % 7)}, OutcomeOK)
		}
		for range timeouts {
			add(iop{Kind: Take}, OutcomeUnknown)
		}
		add(iop{Kind: Take}, OutcomeOK) // it finds nothing
		return ops
	}
	for values, want := range map[int]Verdict{timeouts: Ok, timeouts + 1: Illegal} {
		ops, noSearch := history(values), Config{Steps: 1}
		for _, r := range []Result{
			Check(Queue[int](), ops, noSearch),
			Check(Stack[int](), ops, noSearch),
			Check(PriorityQueue[int](), ops, noSearch),
		} {
			if r.Verdict != want {
				t.Errorf("%s with %d values: %s, want %s", r.Model, values, r.Verdict, want)
			}
		}
	}
}

// The searches that take turns share the bounds.
func TestTimeoutsKeepToTheBounds(t *testing.T) {
	ops := stormy(ticketMachine, between(1, 10), weathers[1], prng.Seed(1).Stream())
	ops[len(ops)-1].Out = 1
	for _, steps := range []int64{1000, 30_000, 200_000} {
		r := Check(ticketMachine, ops, Config{Steps: steps})
		if r.Verdict != Unknown || r.Parts[0].Steps > steps {
			t.Errorf("with %d steps: %s", steps, r)
		}
	}
}

// The explanation of a value that came too often has all its puts, or it would look like a phantom.
func TestRetriedPutsExcuseOneTakeEach(t *testing.T) {
	put, take := iop{Kind: Put, Value: 7}, Operation[iop, ires]{In: iop{Kind: Take}, Out: ires{7, true}}
	ops := []Operation[iop, ires]{{In: put, Outcome: OutcomeUnknown}, {In: put}, take, take, take}
	for i := range ops {
		ops[i].ID, ops[i].Call.Order, ops[i].Return.Order = i, uint64(2*i), uint64(2*i+1)
	}
	noSearch := Config{Steps: 1}
	if r := Check(Queue[int](), ops[:4], noSearch); r.Verdict != Ok {
		t.Errorf("with two takes: %s", r)
	}
	if e := Explain(Check(Queue[int](), ops, noSearch)); e.Class != ClassDuplicate || len(e.Suspects) != len(ops) {
		t.Errorf("with three takes: %s", e)
	}
}

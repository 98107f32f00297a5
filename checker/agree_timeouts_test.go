package checker

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// frontiersAgree runs the guesser and the refuter on their own, since the general search would leave
// them no small history. The guesser has to find an order for each legal one, and the model has to
// accept it. The refuter may miss an illegal history, but must not refute a legal one.
func frontiersAgree[S, In, Out any](m Model[S, In, Out], ops []Operation[In, Out], want Verdict) error {
	j, err := validJob(m, refsTo(ops), Config{})
	if err != nil {
		return err
	}
	const work, bytes = 1 << 26, 1 << 28
	allFound := true
	for _, p := range j.parts {
		team := newTeam(&j.m, p, j.ops)
		team.join()
		if illegal, _ := team.refuter.run(work, bytes); illegal {
			if want == Ok {
				return errors.New("the refuter refutes a legal history")
			}
			prefix := newShrinker(j, p)
			prefix.endAt(p.ret[team.refuter.gates[team.refuter.passed].op] + 1)
			if newSearch(&j.m, prefix.part(), j.ops).run(j.c, nil) != Illegal {
				return errors.New("the refuter blames a return up to which the history is legal")
			}
		}
		found, _ := team.guesser.run(work, bytes)
		if allFound = allFound && found; !found {
			continue
		}
		if err := verify(&j.m, p, j.ops, team.guesser.order()); err != nil {
			return fmt.Errorf("the order of the guesser: %w", err)
		}
	}
	if allFound != (want == Ok) {
		return fmt.Errorf("the guesser has found an order: %t, but the history is %s", allFound, want)
	}
	return nil
}

// agreeInStorms compares the checker with the search over all orders, on histories that are longer
// than those of a recipe and in which more operations time out. In most of them, one operation gets
// the answer of another, or loses its effect, so that they are close to legal.
func agreeInStorms[S, In, Out any](t *testing.T, m Model[S, In, Out], length int, input func(*prng.Stream, int) In) {
	t.Run(m.Name, func(t *testing.T) {
		t.Parallel()
		rc := recipe[S, In, Out]{model: m}
		n, legal := histories(t)/8, 0
		if testing.Short() {
			n /= 2
		}
		for i := range n {
			r := prng.Seed(uint64(i)).Name(m.Name).Stream()
			w := weather{ops: length + 7, clients: 1 + r.IntN(3), timeouts: 2 + r.IntN(length/2-1)}
			w.burst = 1 + r.IntN(3)
			w.effective = 1 + r.Uint64N(4)
			w.late = r.Chance(1, 3)
			w.retries = r.Chance(1, 3)
			ops := stormy(m, input, w, r)[:length]
			a, b := &ops[r.IntN(len(ops))], &ops[r.IntN(len(ops))]
			if r.Chance(1, 2) {
				a.Out = b.Out
			} else if a.Outcome == OutcomeUnknown || r.Chance(1, 2) {
				a.Outcome = OutcomeFailed
			}
			want := Illegal
			if naive(m, ops) {
				want = Ok
				legal++
			}
			got := Check(m, ops, Config{})
			if got.Verdict != want {
				t.Fatalf("history %d: %v, want %s\n%s", i, got, want, rc.dump(ops))
			}
			if err := frontiersAgree(m, ops, want); err != nil {
				t.Fatalf("history %d: %v\n%s", i, err, rc.dump(ops))
			}
			if want == Illegal && i%4 == 0 {
				rc.checkExplanation(t, got, ops)
			}
		}
		if legal < n/20 || legal > n-n/20 {
			t.Errorf("of %d histories %d are legal: too lopsided to show anything", n, legal)
		}
	})
}

func TestAgreeInStorms(t *testing.T) {
	// The state of a list depends on the order of all operations, so there are far more states to try.
	const long, short = 14, 9
	agreeInStorms(t, ticketMachine, long, between(1, 4))
	agreeInStorms(t, Sequential("own counter", 0, count), long, between(-1, 2))
	agreeInStorms(t, Counter(), long, pick(between(1, 4), Add, Read))
	agreeInStorms(t, Register(0), long, pick(few, Read, Write, CAS))
	agreeInStorms(t, Queue[int](), short, pick(unique, Put, Take))
	agreeInStorms(t, renamed(Queue[int](), "few values"), short, pick(few, Put, Take))
	agreeInStorms(t, Stack[int](), short, pick(unique, Put, Take))
	agreeInStorms(t, PriorityQueue[int](), short, with(pick(unique, Put, Take), priorities(3)))
	agreeInStorms(t, Log[int](), short, pick(unique, Append, Read))
	agreeInStorms(t, renamed(logWithoutIndices(), "no indices"), short, pick(few, Append, Read))
	agreeInStorms(t, GrowingSet[int](), short, pick(between(1, 5), Add, Read))
	agreeInStorms(t, Bank(map[string]int64{"a": 15, "b": 10, "c": 0, "d": -3}), long, bankInput)
}

// These models have integers in their states, by which the ceiling of the refuter goes.
func TestAgreeUnderCeilings(t *testing.T) {
	const length = 12
	agreeInStorms(t, ownBank(3, false), length, moves(3, 3))
	agreeInStorms(t, ownBank(4, true), length, moves(4, 100))
	agreeInStorms(t, bankOfMaps, length, moves(3, 3))
	agreeInStorms(t, warehouse, length, orders(60))
	agreeInStorms(t, arithmetic("overflows", math.MaxInt32-2, func(s, in int) int { return s + in }),
		length, between(-2, 3))
	agreeInStorms(t, arithmetic("gains that grow", 1, func(s, in int) int { return s*(3-2*in) + in }),
		length, between(0, 3))
	agreeInStorms(t, arithmetic("rare leaps", 0, func(s, in int) int {
		if mix(uint64(s*8+in))%4 == 0 {
			return s + 5*in - 12
		}
		return s + in%3 - 1
	}), length, between(0, 4))
}

// arithmetic returns a model of one integer. The input 0 reads it, and other inputs change it.
func arithmetic(name string, initial int, change func(s, in int) int) Model[int, int, int] {
	return Sequential(name, initial, func(s, in int) (int, int) {
		if in == 0 {
			return s, s
		}
		return change(s, in), 0
	})
}

// logWithoutIndices is a log that reports only every third index.
func logWithoutIndices() Model[List[int], iop, LogResult[int]] {
	m := Log[int]()
	answer := m.Answer
	m.Answer = func(s List[int], in iop) LogResult[int] {
		out := answer(s, in)
		if out.Index%3 != 0 {
			out.Index = 0
		}
		return out
	}
	return m
}

// The refuter may miss an illegal history, so the comparisons above would also pass if it refuted none.
func TestRefuterCountsWhatIsSpent(t *testing.T) {
	for name, c := range map[string]struct {
		timeouts, reads []int
		illegal         bool
	}{
		"each addition once":         {[]int{1, 10}, []int{10, 11}, false},
		"one addition twice":         {[]int{1, 10}, []int{10, 20}, true},
		"more than all of them":      {[]int{1, 2, 3}, []int{3, 10}, true},
		"less than an earlier read":  {[]int{1, 2, 3}, []int{3, 2}, true},
		"a sum out of reach":         {[]int{1, 2, 3, 4}, []int{12}, true},
		"a rise that is used up":     {[]int{1, 2, 3, -1, -2, -3}, []int{3, 0, 3, 0, 1}, true},
		"either way to the same sum": {[]int{1, 2, 3}, []int{3, 4}, false},
	} {
		var ops []Operation[int, int]
		for _, amount := range c.timeouts {
			ops = append(ops, Operation[int, int]{In: amount, Outcome: OutcomeUnknown})
		}
		for _, sum := range c.reads {
			ops = append(ops, Operation[int, int]{Out: sum})
		}
		for i := range ops {
			ops[i].ID, ops[i].Call.Order, ops[i].Return.Order = i, uint64(2*i), uint64(2*i+1)
		}
		j, err := validJob(Sequential("counter", 0, count), refsTo(ops), Config{})
		if err != nil {
			t.Fatal(err)
		}
		team := newTeam(&j.m, j.parts[0], j.ops)
		team.join()
		if illegal, _ := team.refuter.run(1<<20, 1<<20); illegal != c.illegal {
			t.Errorf("%s: illegal is %t", name, illegal)
		}
	}
}

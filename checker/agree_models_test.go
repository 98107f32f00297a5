package checker

import (
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
)

type (
	iop  = Op[int]
	ires = OpResult[int]
)

// answered is the right behaviour of a model that has Answer and takes its own answers.
func answered[S, In, Out any](m Model[S, In, Out]) func(S, In) (S, Out) {
	return func(s S, in In) (S, Out) {
		out := m.Answer(s, in)
		next, _ := m.Step(s, in, &out)
		return next, out
	}
}

func anyResult(values int) func(*prng.Stream, iop) ires {
	return func(r *prng.Stream, _ iop) ires { return ires{r.IntN(values), r.Chance(1, 2)} }
}

// pick makes inputs of the given kinds; value gives the value of the nth operation.
func pick(value func(r *prng.Stream, n int) int, kinds ...Kind) func(*prng.Stream, int) iop {
	return func(r *prng.Stream, n int) iop {
		k := kinds[r.IntN(len(kinds))]
		in := iop{Kind: k, Value: value(r, n)}
		switch k {
		case Read, Take:
			in.Value = 0
		case CAS:
			in.Old = value(r, max(n-1, 0))
		}
		return in
	}
}

func unique(_ *prng.Stream, n int) int { return n + 1 }
func few(r *prng.Stream, _ int) int    { return r.IntN(3) }
func named(r *prng.Stream, in iop) iop { in.Key = string('a' + rune(r.IntN(2))); return in }

type inputs = func(r *prng.Stream, n int) iop

func with(in inputs, more func(*prng.Stream, iop) iop) inputs {
	return func(r *prng.Stream, n int) iop { return more(r, in(r, n)) }
}

func renamed[S, In, Out any](m Model[S, In, Out], name string) Model[S, In, Out] {
	m.Name += ", " + name
	return m
}

func agreeOp[S any](t *testing.T, m Model[S, iop, ires], in func(*prng.Stream, int) iop) {
	rc := recipe[S, iop, ires]{m, in, anyResult(7), answered(m), false}
	rc.agree(t)
}

func TestAgreeRegister(t *testing.T) {
	agreeOp(t, renamed(Register(0), "unique values"), pick(unique, Read, Read, Write))
	agreeOp(t, renamed(Register(0), "few values"), pick(few, Read, Read, Write))
	agreeOp(t, renamed(Register(0), "compare-and-set, unique"), func(r *prng.Stream, n int) iop {
		in := pick(unique, Read, Read, Write, CAS, CAS)(r, n)
		if in.Kind == CAS {
			in.Old = r.IntN(n + 1)
		}
		return in
	})
	agreeOp(t, renamed(Register(0), "compare-and-set, few"), pick(few, Read, Write, CAS))
	kv := KeyValue[int]()
	agreeOp(t, renamed(kv, "unique values"), with(pick(unique, Read, Write, Write, CAS), named))
	agreeOp(t, renamed(kv, "few values"), with(pick(few, Read, Write, CAS, Delete), named))
}

func TestAgreeCollections(t *testing.T) {
	agreeOp(t, renamed(Set[int](), "few values"), pick(few, Add, Remove, Contains))
	agreeOp(t, renamed(Set[int](), "one value"), pick(one, Add, Remove, Contains, Contains))
	agreeOp(t, renamed(Queue[int](), "unique values"), pick(unique, Put, Take))
	agreeOp(t, renamed(Queue[int](), "few values"), pick(few, Put, Take))
}

func TestAgreeSequential(t *testing.T) {
	counter := Sequential("counter", 0, func(n, add int) (int, int) { return n + add, n + add })
	rc := recipe[int, int, int]{
		model: counter,
		in:    func(r *prng.Stream, _ int) int { return r.IntN(4) - 1 },
		out:   func(r *prng.Stream, _ int) int { return r.IntN(4) },
		right: answered(counter),
	}
	rc.agree(t)
	rare := rc
	rare.model = renamed(Sequential("counter", 0, count), "read at times")
	rare.right = answered(rare.model)
	rare.agree(t)
}

// count adds without an answer, or reads.
func count(n, add int) (after, answer int) {
	if add == 0 {
		return n, n
	}
	return n + add, 0
}

// TestCountersStayCheap checks that increments at the same time need no exponential search, also if
// one of them was lost.
func TestCountersStayCheap(t *testing.T) {
	const clients = 40
	read := Operation[int, int]{ID: clients, Out: clients - 1}
	read.Call.Order, read.Return.Order = 2, 2
	ops := []Operation[int, int]{read}
	for c := range clients {
		ops = append(ops, Operation[int, int]{ID: c, Client: c, In: 1, Return: Stamp{Order: 1}})
	}
	r := Check(Sequential("counter", 0, count), ops, Config{Steps: 100_000})
	if r.Verdict != Illegal {
		t.Errorf("%s, want Illegal", r)
	}
}

func TestAgreeLock(t *testing.T) {
	rc := recipe[string, Op[string], OpResult[string]]{
		model: Lock(),
		in: func(r *prng.Stream, _ int) Op[string] {
			kind := []Kind{Acquire, Acquire, Release}[r.IntN(3)]
			return Op[string]{Kind: kind, Value: string('a' + rune(r.IntN(3)))}
		},
		out: func(r *prng.Stream, _ Op[string]) OpResult[string] {
			return OpResult[string]{OK: r.Chance(1, 2)}
		},
		right: answered(Lock()),
	}
	rc.agree(t)
}

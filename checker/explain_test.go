package checker

import (
	"slices"
	"strings"
	"testing"
)

// script builds operations from their calls and returns: each at its place in time.
func script(ops ...Operation[iop, ires]) []Operation[iop, ires] {
	for i := range ops {
		ops[i].ID, ops[i].Client = i, i
	}
	return ops
}

func at(call, ret uint64, in iop, out ires) Operation[iop, ires] {
	return Operation[iop, ires]{In: in, Out: out, Call: Stamp{Order: call}, Return: Stamp{Order: ret}}
}

func TestClasses(t *testing.T) {
	write := func(v int) iop { return iop{Kind: Write, Value: v} }
	read, take := iop{Kind: Read}, iop{Kind: Take}
	put := func(v int) iop { return iop{Kind: Put, Value: v} }
	val := func(v int) ires { return ires{v, true} }
	in := func(kind Kind, v int) iop { return iop{Kind: kind, Value: v} }
	cas := func(old, v int) iop { return iop{Kind: CAS, Old: old, Value: v} }
	register := func(ops ...Operation[iop, ires]) Result {
		return Check(Register(0), script(ops...), Config{})
	}
	queue := func(ops ...Operation[iop, ires]) Result {
		return Check(Queue[int](), script(ops...), Config{})
	}
	for _, tt := range []struct {
		class Class
		r     Result
		left  []int
	}{
		{ClassStale, register(at(1, 2, write(1), ires{}), at(3, 4, write(2), ires{}),
			at(5, 6, read, val(2)), at(7, 8, read, val(1))), []int{0, 1, 3}},
		{ClassLostWrite, register(at(1, 2, write(1), ires{}), at(3, 4, write(2), ires{}),
			at(7, 8, read, val(1))), []int{0, 1, 2}},
		{ClassPhantom, register(at(1, 2, write(1), ires{}), at(3, 4, read, val(1)),
			at(7, 8, read, val(9))), []int{2}},
		{ClassFuture, register(at(1, 2, write(1), ires{}), at(3, 4, read, val(5)),
			at(7, 8, write(5), ires{})), []int{1, 2}},
		{ClassDoubleSwap, register(at(1, 2, write(1), ires{}), at(3, 6, cas(1, 2), val(0)),
			at(4, 7, cas(1, 3), val(0))), []int{0, 1, 2}},
		{ClassDuplicate, queue(at(1, 2, put(1), ires{}), at(3, 4, put(2), ires{}),
			at(5, 6, take, val(1)), at(7, 8, take, val(1))), []int{0, 2, 3}},
		{ClassReordered, queue(at(1, 2, put(1), ires{}), at(3, 4, put(2), ires{}),
			at(5, 6, take, val(2)), at(7, 8, take, val(1))), []int{0, 1, 2, 3}},
		{ClassLostWrite, queue(at(1, 2, put(1), ires{}), at(3, 4, put(2), ires{}),
			at(5, 6, take, val(2))), []int{0, 1, 2}},
		{ClassFalseEmpty, queue(at(1, 2, put(1), ires{}), at(3, 4, put(2), ires{}),
			at(5, 6, take, ires{})), []int{0, 2}},
		{ClassStale, Check(Set[int](), script(at(1, 2, in(Add, 1), val(0)),
			at(3, 4, in(Remove, 1), val(0)), at(5, 6, in(Contains, 1), val(0))), Config{}),
			[]int{0, 1, 2}},
	} {
		e := Explain(tt.r)
		var left []int
		for _, o := range e.Ops {
			left = append(left, o.ID)
		}
		if e.Class != tt.class || !strings.HasPrefix(tt.r.String(), string(tt.class)) ||
			!slices.Equal(left, tt.left) {
			t.Errorf("%s with operations %v, want %s with %v\n%s", e.Class, left, tt.class, tt.left, e)
		}
	}
}

func TestMutualExclusionClass(t *testing.T) {
	acquire := func(order uint64, holder string, ok bool) Operation[Op[string], OpResult[string]] {
		return Operation[Op[string], OpResult[string]]{ID: int(order), Client: int(order),
			In: Op[string]{Kind: Acquire, Value: holder}, Out: OpResult[string]{OK: ok},
			Call: Stamp{Order: 2 * order}, Return: Stamp{Order: 2*order + 1}}
	}
	r := Check(Lock(), []Operation[Op[string], OpResult[string]]{
		acquire(0, "a", true), acquire(1, "b", false), acquire(2, "b", true),
	}, Config{})
	e := Explain(r)
	if e.Class != ClassMutex || len(e.Ops) != 2 || e.State != "held by a" {
		t.Errorf("%s", e)
	}
}

// TestLongLock checks that explanations of long histories are short: those of locks, and the texts
// of all.
func TestLongLock(t *testing.T) {
	var h History[Op[string], OpResult[string]]
	do := func(client int, kind Kind, holder string) {
		h.Do(client, Op[string]{Kind: kind, Value: holder}, func() (OpResult[string], error) {
			return OpResult[string]{OK: true}, nil
		})
	}
	for i := range 200 {
		holder := string('a' + rune(i%5))
		do(i%5, Acquire, holder)
		if i < 199 {
			do(i%5, Release, holder)
		}
	}
	do(0, Acquire, "a")
	e := Explain(Check(Lock(), h.Operations(), Config{}))
	if len(e.Ops) != 2 || e.Class != ClassMutex {
		t.Errorf("%s", e)
	}
	m, lock := Lock(), Lock()
	m.Step = func(s string, in Op[string], out *OpResult[string]) (string, bool) {
		return lock.Step(s, in, out) // now nothing is known of the model
	}
	e = Explain(Check(m, h.Operations(), Config{}))
	if text := e.String(); len(e.Suspects) < 300 || len(strings.Split(text, "\n")) > 20 ||
		!strings.Contains(text, "acquire(a) -> true cannot come next") {
		t.Errorf("%d operations: %s", len(e.Suspects), text)
	}
}

// TestCircle checks that the edges of a clash between clusters make a circle.
func TestCircle(t *testing.T) {
	ops := registerHistory(10, 2000, 5, true)
	e := Explain(Check(Register(0), ops, Config{}))
	if len(e.Edges) < 2 || len(e.Ops) > 6 {
		t.Fatalf("%s", e)
	}
	for i, d := range e.Edges {
		if next := e.Edges[(i+1)%len(e.Edges)]; d.To != next.From {
			t.Errorf("edge %d leads to #%d, the next begins at #%d\n%s", i, d.To, next.From, e)
		}
	}
}

func TestBounds(t *testing.T) {
	ops := registerHistory(10, 2000, 5, true)
	for _, c := range []Config{{Steps: 5000, Use: BySearch}, {Bytes: 10_000, Use: BySearch}} {
		r, again := Check(Register(0), ops, c), Check(Register(0), ops, c)
		a, b := r.Parts[0], again.Parts[0]
		if r.Verdict != Unknown || a.Steps != b.Steps || a.Bytes != b.Bytes {
			t.Errorf("%+v: %s after %d and %d steps", c, r.Verdict, a.Steps, b.Steps)
		}
		var fake fakeT
		r.Require(&fake)
		if len(fake.errors) != 1 ||
			!strings.Contains(fake.errors[0], "of 2000 operations put in order") ||
			!strings.Contains(fake.errors[0], "what would help") {
			t.Errorf("an undecided history must fail the test and say how far it got: %q", fake.errors)
		}
	}
}

func TestChangedModel(t *testing.T) {
	m := Register(0)
	m.Step = func(s int, _ iop, _ *ires) (int, bool) { return s, true } // anything goes
	r := Check(m, script(at(1, 2, iop{Kind: Read}, ires{Value: 9})), Config{})
	if r.Verdict != Ok || r.Parts[0].Algorithm != BySearch {
		t.Errorf("a model with another Step was judged as a register: %s", r)
	}
}

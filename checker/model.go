package checker

import (
	"fmt"
	"reflect"
)

// A Model says what an object does if its operations come one at a time. Init and Step are
// required; the other fields make checks faster and explanations better.
//
// S is the state. Step returns a new state and leaves the old one unchanged. All functions depend
// on their arguments alone: several goroutines may call them at the same time.
type Model[S, In, Out any] struct {
	// Name is the name of the object in reports.
	Name string

	// Init returns the initial state; if Key is set, that of one key.
	Init func() S

	// Step returns the state after an operation, and whether the object in state s may answer in
	// with *out. A nil out stands for an unknown answer.
	Step func(s S, in In, out *Out) (S, bool)

	// Equal compares states. Nil means == for comparable types and [reflect.DeepEqual] for others.
	Equal func(a, b S) bool

	// Hash returns equal numbers for equal states. Nil means a hash of the whole value if Equal is
	// nil too. Otherwise it means no hash, which is slow.
	Hash func(s S) uint64

	// Key names the independent part of the object that an operation uses. Each key is checked on
	// its own. Keys must be comparable. Nil means one part.
	Key func(in In, out *Out) any

	// Reads reports whether an operation with this output leaves every state unchanged.
	Reads func(in In, out *Out) bool

	// Index returns the position at which the system says that an operation took effect, such as
	// a commit index. A read may share the index of the write before it. If all operations with an
	// answer have one, that order is tried before a search. A wrong index only costs time.
	Index func(in In, out *Out) (index uint64, ok bool)

	// Answer returns what the object in state s answers to in, for explanations.
	Answer func(s S, in In) Out

	// Describe returns the text of an operation. A nil out stands for an unknown answer.
	Describe func(in In, out *Out) string

	// DescribeState returns the text of a state.
	DescribeState func(s S) string

	shape *shape[In, Out]
	// distance guesses how many operations have to come before one with this answer can. It may be nil.
	distance func(s S, in In, out *Out) int
	stuck    *clash // what it means that no order explains an answer; nil if that is not known
}

// Sequential makes a model from a function that returns the state after an operation, and the
// answer.
func Sequential[S, In any, Out comparable](
	name string, init S, apply func(s S, in In) (S, Out),
) Model[S, In, Out] {
	return Model[S, In, Out]{
		Name: name,
		Init: func() S { return init },
		Step: func(s S, in In, out *Out) (S, bool) {
			next, got := apply(s, in)
			return next, out == nil || *out == got
		},
		Answer: func(s S, in In) Out {
			_, out := apply(s, in)
			return out
		},
	}
}

// filled returns m with defaults for the fields that have one.
func (m Model[S, In, Out]) filled() (Model[S, In, Out], error) {
	if m.Init == nil || m.Step == nil {
		return m, fmt.Errorf("checker: model %q lacks Init or Step", m.Name)
	}
	if m.Name == "" {
		m.Name = reflect.TypeFor[S]().String()
	}
	if m.Equal == nil {
		if reflect.TypeFor[S]().Comparable() && reflect.TypeFor[S]().Kind() != reflect.Interface {
			m.Equal = func(a, b S) bool { return any(a) == any(b) }
		} else {
			m.Equal = func(a, b S) bool { return reflect.DeepEqual(a, b) }
		}
		if m.Hash == nil {
			m.Hash = hashOf[S]
		}
	}
	if m.Hash == nil {
		m.Hash = func(S) uint64 { return 0 }
	}
	if m.Reads == nil {
		m.Reads = func(In, *Out) bool { return false }
	}
	if m.Describe == nil {
		m.Describe = describeOperation[In, Out]
	}
	if m.DescribeState == nil {
		m.DescribeState = func(s S) string { return fmt.Sprintf("%v", s) }
	}
	if m.shape != nil && m.shape.code != m.code() {
		// The caller has changed the Init or the Step of a ready model: its shape is not known any more.
		m.shape = nil
	}
	return m, nil
}

func describeOperation[In, Out any](in In, out *Out) string {
	if out == nil {
		return fmt.Sprintf("%v -> ?", in)
	}
	return fmt.Sprintf("%v -> %s", in, visible(fmt.Sprint(*out)))
}

// modelCode has the addresses of the functions that say what a model allows.
type modelCode struct{ init, step uintptr }

func (m Model[S, In, Out]) code() modelCode {
	return modelCode{reflect.ValueOf(m.Init).Pointer(), reflect.ValueOf(m.Step).Pointer()}
}

// A family is a kind of object for which an algorithm better than search is known.
type family uint8

const (
	famNone family = iota
	famRegister
	famElement // one element of a set
	famQueue
	famStack
	famPriority // shape.decide judges it
	famUnique   // one ID
	famLock     // it has no algorithm, but explanations get shorter
	famSum      // shape.decide judges it: each read depends on all that was added
	famBank     // shape.decide finds wrong sums, and leaves the rest to the search
)

// A shape tells the fast algorithms what the operations of a ready model mean.
type shape[In, Out any] struct {
	family family
	kinds  []Kind    // the operations that the model has
	code   modelCode // the functions that the shape describes
	// reader returns a function that translates operations. It numbers the values: equal values get
	// equal numbers, and the initial value of a register is 0.
	reader func() func(in *In, out *Out) act
	decide func(p *part, ops []*Operation[In, Out]) (order []int32, bad *clash, fits bool)
}

// only returns m as a ready model that has these kinds of operations, and no algorithm of its own.
func (m Model[S, In, Out]) only(kinds ...Kind) Model[S, In, Out] {
	m.shape = &shape[In, Out]{kinds: kinds, code: m.code()}
	return m
}

// A verb is what an operation did, as far as its output says.
type verb uint8

const (
	vNone      verb = iota // nothing that matters
	vRead                  // observed value a
	vWrite                 // wrote value a
	vSwap                  // replaced value a by value b
	vSwapFail              // observed that the value was not a
	vPut                   // put value a into a collection
	vTake                  // took value a from it
	vTakeEmpty             // found it empty
	vTakeAny               // took something, found it empty, or never happened
	vSeen                  // observed that the element was there
	vUnseen                // observed that it was not
)

// An act is an operation in the terms of its family.
type act struct {
	verb verb
	a, b int32
}

// An interner numbers values in the order of their first appearance.
type interner[V comparable] map[V]int32

func (n interner[V]) id(v V) int32 {
	id, ok := n[v]
	if !ok {
		id = int32(len(n))
		n[v] = id
	}
	return id
}

package checker

import (
	"fmt"
	"strings"
)

// Set returns the model of a set: [Add] succeeds if the element is new, [Remove] and [Contains] if
// it is there. The state is whether one element is there.
func Set[V comparable]() Model[bool, Op[V], OpResult[V]] {
	m := Model[bool, Op[V], OpResult[V]]{
		Name: "set",
		Init: func() bool { return false },
		Step: func(s bool, in Op[V], out *OpResult[V]) (bool, bool) {
			switch in.Kind {
			case Add:
				return true, out == nil || out.OK == !s
			case Remove:
				return false, out == nil || out.OK == s
			case Contains:
				return s, out == nil || out.OK == s
			}
			return s, false
		},
		Key: func(in Op[V], _ *OpResult[V]) any { return in.Value },
		Reads: func(in Op[V], out *OpResult[V]) bool {
			return in.Kind == Contains || out != nil && !out.OK
		},
		Answer: func(s bool, in Op[V]) OpResult[V] {
			return OpResult[V]{OK: s != (in.Kind == Add)}
		},
		Describe: describeOp[V],
		DescribeState: func(s bool) string {
			if s {
				return "present"
			}
			return "absent"
		},
	}
	reader := func() func(*Op[V], *OpResult[V]) act { return elementAct[V] }
	m.shape = &shape[Op[V], OpResult[V]]{
		family: famElement, kinds: []Kind{Add, Remove, Contains},
		code: m.code(), reader: reader}
	return m
}

// elementAct translates an operation on one element of a set.
func elementAct[V comparable](in *Op[V], out *OpResult[V]) act {
	switch {
	case in.Kind == Add && (out == nil || out.OK):
		return act{verb: vPut}
	case in.Kind == Remove && (out == nil || out.OK):
		return act{verb: vTake}
	case out == nil:
		return act{}
	case in.Kind == Add || in.Kind == Contains && out.OK:
		return act{verb: vSeen}
	}
	return act{verb: vUnseen}
}

// Multiset returns the model of a set that holds an element any number of times: [Add] adds one
// more, [Remove] and [Contains] succeed if there is one. The state is the count of one element.
func Multiset[V comparable]() Model[int, Op[V], OpResult[V]] {
	return Model[int, Op[V], OpResult[V]]{
		Name: "multiset",
		Init: func() int { return 0 },
		Step: func(n int, in Op[V], out *OpResult[V]) (int, bool) {
			switch in.Kind {
			case Add:
				return n + 1, true
			case Remove:
				return max(n-1, 0), out == nil || out.OK == (n > 0)
			case Contains:
				return n, out == nil || out.OK == (n > 0)
			}
			return n, false
		},
		Key: func(in Op[V], _ *OpResult[V]) any { return in.Value },
		Reads: func(in Op[V], out *OpResult[V]) bool {
			return in.Kind == Contains || in.Kind == Remove && out != nil && !out.OK
		},
		Answer: func(n int, in Op[V]) OpResult[V] {
			return OpResult[V]{OK: in.Kind == Add || n > 0}
		},
		Describe: describeOp[V],
	}.only(Add, Remove, Contains)
}

// A List is the state of [Queue], [Stack] and [Log]: an immutable sequence of values.
type List[V comparable] struct{ seq seq[V] }

// Values returns the values, oldest first.
func (l List[V]) Values() []V { return l.seq.values() }

// Queue returns the model of a first-in, first-out queue: [Put] and [Take]. A Take that finds the
// queue empty returns false in OpResult.OK.
func Queue[V comparable]() Model[List[V], Op[V], OpResult[V]] {
	return sequence("queue", famQueue, seq[V].popFront)
}

// Stack returns the model of a last-in, first-out stack: [Put] and [Take]. A Take that finds the
// stack empty returns false in OpResult.OK.
func Stack[V comparable]() Model[List[V], Op[V], OpResult[V]] {
	return sequence("stack", famStack, seq[V].pop)
}

// sequence returns the model of a list to whose end values are put.
func sequence[V comparable](
	name string, f family, take func(seq[V]) (seq[V], V),
) Model[List[V], Op[V], OpResult[V]] {
	m := Model[List[V], Op[V], OpResult[V]]{
		Name: name,
		Init: func() List[V] { return List[V]{} },
		Step: func(s List[V], in Op[V], out *OpResult[V]) (List[V], bool) {
			switch {
			case in.Kind == Put:
				return List[V]{s.seq.push(in.Value)}, true
			case in.Kind != Take:
				return s, false
			case s.seq.n == 0:
				return s, out == nil || !out.OK
			}
			rest, v := take(s.seq)
			return List[V]{rest}, out == nil || out.OK && out.Value == v
		},
		Equal: func(a, b List[V]) bool { return a.seq.equal(b.seq) },
		Hash:  func(s List[V]) uint64 { return s.seq.hash() },
		Reads: foundEmpty[V],
		Answer: func(s List[V], in Op[V]) OpResult[V] {
			if in.Kind == Put || s.seq.n == 0 {
				return OpResult[V]{}
			}
			_, v := take(s.seq)
			return OpResult[V]{v, true}
		},
		Describe:      describeOp[V],
		DescribeState: func(s List[V]) string { return describeList(s.seq.values()) },
	}
	m.shape = &shape[Op[V], OpResult[V]]{
		family: f, kinds: []Kind{Put, Take},
		code: m.code(), reader: queueReader[V]}
	return m
}

func foundEmpty[V comparable](in Op[V], out *OpResult[V]) bool {
	return in.Kind == Take && out != nil && !out.OK
}

func queueReader[V comparable]() func(in *Op[V], out *OpResult[V]) act {
	ids := interner[V]{}
	return func(in *Op[V], out *OpResult[V]) act {
		switch {
		case in.Kind == Put:
			return act{verb: vPut, a: ids.id(in.Value)}
		case out == nil:
			return act{verb: vTakeAny}
		case !out.OK:
			return act{verb: vTakeEmpty}
		}
		return act{verb: vTake, a: ids.id(out.Value)}
	}
}

// describeList returns the text of a list, without the middle of a long one.
func describeList[V any](values []V) string {
	const ends = 5
	texts := func(values []V) string {
		var all []string
		for _, v := range values {
			all = append(all, textOf(v))
		}
		return strings.Join(all, " ")
	}
	if len(values) <= 2*ends {
		return "[" + texts(values) + "]"
	}
	head, tail := texts(values[:ends]), texts(values[len(values)-ends:])
	return fmt.Sprintf("[%s … %s] (%d values)", head, tail, len(values))
}

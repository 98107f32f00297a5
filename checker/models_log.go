package checker

import (
	"fmt"
	"slices"
)

// A LogResult is the output of [Log].
type LogResult[V comparable] struct {
	Index  int `json:"index,omitzero"`   // where a value was appended, from 1; 0 if it is not known
	Values []V `json:"values,omitempty"` // what a read found: the whole log, oldest first
}

// Log returns the model of append-only logs: [Append] of Op.Value, and [Read] of the whole log.
// Op.Key tells several logs apart.
func Log[V comparable]() Model[List[V], Op[V], LogResult[V]] {
	m := Model[List[V], Op[V], LogResult[V]]{
		Name: "log",
		Init: func() List[V] { return List[V]{} },
		Step: func(s List[V], in Op[V], out *LogResult[V]) (List[V], bool) {
			switch in.Kind {
			case Append:
				next := List[V]{s.seq.push(in.Value)}
				return next, out == nil || out.Index == 0 || out.Index == next.seq.n
			case Read:
				return s, out == nil || len(out.Values) == s.seq.n && slices.Equal(out.Values, s.Values())
			}
			return s, false
		},
		Equal: func(a, b List[V]) bool { return a.seq.equal(b.seq) },
		Hash:  func(s List[V]) uint64 { return s.seq.hash() },
		Key:   func(in Op[V], _ *LogResult[V]) any { return in.Key },
		Reads: func(in Op[V], _ *LogResult[V]) bool { return in.Kind == Read },
		Answer: func(s List[V], in Op[V]) LogResult[V] {
			if in.Kind == Append {
				return LogResult[V]{Index: s.seq.n + 1}
			}
			return LogResult[V]{Values: s.Values()}
		},
		Describe: func(in Op[V], out *LogResult[V]) string {
			switch {
			case out == nil:
				return in.String() + " -> ?"
			case in.Kind == Read:
				return in.String() + " -> " + describeList(out.Values)
			case out.Index == 0:
				return in.String()
			}
			return fmt.Sprintf("%v -> %d", in, out.Index)
		},
		DescribeState: func(s List[V]) string { return describeList(s.Values()) },
	}
	m.shape = &shape[Op[V], LogResult[V]]{
		family: famSum, kinds: []Kind{Append, Read}, code: m.code(), decide: decideLog[V]}
	return m
}

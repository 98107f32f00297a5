package checker

import (
	"cmp"
	"slices"
)

// A Heap is the state of [PriorityQueue]: an immutable priority queue.
type Heap[V comparable] struct{ pile pile[V] }

// PriorityQueue returns the model of a queue from which [Take] removes a value of the lowest
// Op.Priority. If several have it, it may remove any of them.
func PriorityQueue[V comparable]() Model[Heap[V], Op[V], OpResult[V]] {
	m := Model[Heap[V], Op[V], OpResult[V]]{
		Name: "priority queue",
		Init: func() Heap[V] { return Heap[V]{} },
		Step: func(s Heap[V], in Op[V], out *OpResult[V]) (Heap[V], bool) {
			switch {
			case in.Kind == Put:
				return Heap[V]{s.pile.insert(pileItem[V]{in.Priority, in.Value})}, true
			case in.Kind != Take:
				return s, false
			case s.pile.n == 0:
				return s, out == nil || !out.OK
			case out != nil && !out.OK:
				return s, false
			}
			// A take of unknown outcome can wait until others have taken their values of the same
			// priority. So it need not try each of them.
			var taken V
			if out != nil {
				taken = out.Value
			} else {
				taken = s.pile.root.first().value
			}
			rest, ok := s.pile.takeMin(taken)
			return Heap[V]{rest}, ok
		},
		Equal: func(a, b Heap[V]) bool { return a.pile.equal(b.pile) },
		Hash:  func(s Heap[V]) uint64 { return s.pile.hash },
		Reads: foundEmpty[V],
		Answer: func(s Heap[V], in Op[V]) OpResult[V] {
			if in.Kind == Put || s.pile.n == 0 {
				return OpResult[V]{}
			}
			return OpResult[V]{s.pile.root.item.value, true}
		},
		Describe: describeOp[V],
		DescribeState: func(s Heap[V]) string {
			values := make([]V, 0, s.pile.n)
			for _, item := range s.pile.items() {
				values = append(values, item.value)
			}
			return describeList(values)
		},
	}
	m.shape = &shape[Op[V], OpResult[V]]{family: famPriority, kinds: []Kind{Put, Take},
		code: m.code(), reader: queueReader[V], decide: decidePriority[V]}
	return m
}

func decidePriority[V comparable](
	p *part, ops []*Operation[Op[V], OpResult[V]],
) ([]int32, *clash, bool) {
	acts, read := make([]act, p.len()), queueReader[V]()
	for i, op := range p.ops {
		acts[i] = read(&ops[op].In, ops[op].known())
	}
	priorityOf := func(put int32) int64 { return ops[p.ops[put]].In.Priority }
	priority := func(e *entry) int64 { return priorityOf(e.put) }
	decide := func(p *part, acts []act) ([]int32, *clash, bool) {
		order, bad, fits := byPriority(p, acts, priority)
		return delayUncertainTakes(p, acts, order, priorityOf), bad, fits
	}
	hides := func(put, other int32) bool { return priorityOf(put) < priorityOf(other) }
	return withRepeatedValues(p, acts, func(p *part, acts []act) ([]int32, *clash, bool) {
		return byDeadlines(p, acts, decide, hides)
	})
}

// delayUncertainTakes moves each take of unknown outcome to just before the first take that its
// value is in the way of. The model does not let it choose among values of one priority, and by
// then the others are gone.
func delayUncertainTakes(p *part, acts []act, order []int32, priorityOf func(put int32) int64) []int32 {
	priority := make([]int64, len(acts)) // by value
	var waiting []int32
	delayed := order[:0]
	for _, op := range order {
		a := acts[op]
		switch {
		case a.verb == vPut:
			priority[a.a] = priorityOf(op)
		case p.ret[op] == never:
			waiting = append(waiting, op)
			continue
		default:
			waiting = slices.DeleteFunc(waiting, func(take int32) bool {
				inTheWay := a.verb == vTakeEmpty || priority[acts[take].a] < priority[a.a]
				if inTheWay {
					delayed = append(delayed, take)
				}
				return inTheWay
			})
		}
		delayed = append(delayed, op)
	}
	return delayed
}

// byPriority decides a priority queue with unique values. See queue.go for the terms.
//
// A less urgent value never hinders a more urgent one. So values are placed in the order of their
// priority. Each is put as late as it can be, and taken at the first gap in which no more urgent
// value is present.
func byPriority(
	p *part, acts []act, priority func(*entry) int64,
) (order []int32, bad *clash, fits bool) {
	c, bad, fits := collect(p, acts)
	if !fits || bad != nil {
		return nil, bad, fits
	}
	slices.SortStableFunc(c.entries, func(a, b entry) int {
		return cmp.Compare(priority(&a), priority(&b))
	})
	covered := newCover(c.end + 1)
	ops := make([]timed, 0, p.len())
	var equal []group // when the values of one priority are present; they don't hinder each other
	cover := func() {
		for _, g := range equal {
			covered.add(g.from, g.to)
		}
		equal = equal[:0]
	}
	for i := range c.entries {
		e := &c.entries[i]
		if i > 0 && priority(e) != priority(&c.entries[i-1]) {
			cover()
		}
		put := timed{e.put, moment(e.putRet-1, momentBegin)}
		if e.take == none {
			ops, equal = append(ops, put), append(equal, group{e.putRet, c.end + 1})
			continue
		}
		at := covered.next(e.takeCall)
		switch {
		case at >= e.takeRet:
			return nil, jumped(c.entries[:i], e, priority), true
		case at < e.putRet:
			put.moment = moment(at, momentEnd)
		default:
			equal = append(equal, group{e.putRet, at})
		}
		ops = append(ops, put, timed{e.take, moment(at, momentEnd)})
	}
	cover()
	placed, bad := placeEmpties(p, &c, covered)
	if bad != nil {
		return nil, bad, true
	}
	return sortTimed(append(ops, placed...)), nil, true
}

// jumped names the more urgent values whose cores overlap the take of e.
func jumped(before []entry, e *entry, priority func(*entry) int64) *clash {
	bad := &clash{class: ClassReordered, text: "a more urgent value was present throughout"}
	bad.add(e)
	for i := range before {
		o := &before[i]
		if priority(o) < priority(e) && o.putRet < e.takeRet && o.takeCall > e.takeCall {
			bad.add(o)
		}
	}
	return bad
}

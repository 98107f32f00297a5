package checker

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/checker/internal/minheap"
)

// fifo decides a queue with unique values in which all operations happened.
//
// The takes that found it empty cut the history. Each needs a gap in which no value was certainly
// present. Values with a core lie on one side of such a gap; the others fit wherever their latest
// call is. Between two cuts, a value may leave next if no other must be put, or taken, before it.
// If no value may, there are two of which each must go before the other.
func fifo(p *part, acts []act) (order []int32, bad *clash, fits bool) {
	c, bad, fits := collect(p, acts)
	if !fits || bad != nil {
		return nil, bad, fits
	}
	cuts, bad := placeEmpties(p, &c, coverCores(&c))
	if bad != nil {
		return nil, bad, true
	}
	slices.SortStableFunc(cuts, func(a, b timed) int { return cmp.Compare(a.moment, b.moment) })
	slices.SortFunc(c.entries, func(a, b entry) int { return cmp.Compare(a.section(), b.section()) })
	entries := c.entries
	for i := 0; i <= len(cuts); i++ {
		n := len(entries)
		if i < len(cuts) {
			gap := int32(cuts[i].moment / momentsPerGap)
			n, _ = slices.BinarySearchFunc(entries, gap, func(e entry, gap int32) int {
				if e.section() <= gap {
					return -1
				}
				return 1
			})
		}
		if order, bad = drain(entries[:n], order); bad != nil {
			return nil, bad, true
		}
		if i < len(cuts) {
			order = append(order, cuts[i].op)
		}
		entries = entries[n:]
	}
	return order, nil, true
}

// section is a rank: the entry belongs before the cut at gap g exactly if its section is at most g.
func (e *entry) section() int32 { return max(e.putCall, e.takeCall) }

// drain finds the order in which the entries went through the queue and appends their operations to
// order.
func drain(entries []entry, order []int32) ([]int32, *clash) {
	byCall := make([]int32, len(entries))
	for i := range byCall {
		byCall[i] = int32(i)
	}
	byPutRet, byTakeRet := slices.Clone(byCall), slices.Clone(byCall)
	sortBy := func(list []int32, rank func(e *entry) int32) {
		slices.SortFunc(list, func(a, b int32) int {
			return cmp.Compare(rank(&entries[a]), rank(&entries[b]))
		})
	}
	sortBy(byCall, func(e *entry) int32 { return e.putCall })
	sortBy(byPutRet, func(e *entry) int32 { return e.putRet })
	sortBy(byTakeRet, func(e *entry) int32 { return e.takeRet })
	gone := make([]bool, len(entries))
	// open has the entries whose put may come next, by the call of their take.
	open := minheap.New(func(i, j int32) int {
		a, b := &entries[i], &entries[j]
		return cmp.Or(cmp.Compare(a.takeCall, b.takeCall), cmp.Compare(a.putCall, b.putCall))
	})
	ops := make([]timed, 0, 2*len(entries))
	var putAt, takeAt int32
	for range entries {
		for gone[byPutRet[0]] {
			byPutRet = byPutRet[1:]
		}
		for gone[byTakeRet[0]] {
			byTakeRet = byTakeRet[1:]
		}
		first, second := byPutRet[0], byTakeRet[0]
		for len(byCall) > 0 && entries[byCall[0]].putCall < entries[first].putRet {
			open.Push(byCall[0])
			byCall = byCall[1:]
		}
		next := open.Pop()
		if entries[next].takeCall > entries[second].takeRet {
			return nil, overtaken(&entries[first], &entries[second])
		}
		gone[next] = true
		e := &entries[next]
		putAt = max(putAt, e.putCall)
		takeAt = max(takeAt, e.takeCall, putAt)
		ops = append(ops, timed{e.put, int64(putAt)})
		if e.take != none {
			ops = append(ops, timed{e.take, int64(takeAt)})
		}
	}
	return append(order, sortTimed(ops)...), nil
}

// overtaken explains why no entry may go next: the put of x ended before the put of y began, but
// the take of y ended before that of x began.
func overtaken(x, y *entry) *clash {
	bad := &clash{class: ClassReordered, text: "what was put in first was not taken first"}
	bad.ops = []int32{x.put, y.put, y.take}
	bad.edges = []tie{{x.put, y.put, EdgeBefore}, {y.put, y.take, EdgeSameValue}}
	if x.take == none {
		bad.class, bad.text = ClassLostWrite, "what was put in first was passed over"
		bad.edges = append(bad.edges, tie{y.take, x.put, EdgeObserves})
		return bad
	}
	bad.ops = append(bad.ops, x.take)
	bad.edges = append(bad.edges, tie{y.take, x.take, EdgeBefore}, tie{x.take, x.put, EdgeSameValue})
	return bad
}

package checker

import "slices"

// A refuter shows that a part is illegal, by following more orders than there are. Where two ways
// lead to one state, it goes on as if only the uncertain operations of both had been spent. The cost
// of a position is the least number of uncertain operations on a way to it. No order has more of them
// than were called, which keeps the states of a counter finite. A ceiling (frontier_bounds.go) keeps
// them close to the states that real orders reach.
//
// So for each position of a real order, the frontier has one with the same state that costs no more
// and has spent no more. If the frontier runs empty, there is no such order.
type refuter struct {
	*stateTable
	ceiling  *ceiling
	passed   int // gates
	frontier []position

	// These describe the search at the next gate.
	found  []reached
	index  positionIndex
	todo   agenda[int32]
	parked []int32 // indices into found: the positions that were above the ceiling when their turn came
	common bitset  // what all positions of the frontier have spent
}

type reached struct {
	position
	expanded bool // the moves from it were tried, and it has not changed since
	parked   bool // it is in refuter.parked
}

// positionBytes is the memory of a position in a search, with its index and its place on the agenda.
const positionBytes = 192

func newRefuter(t *stateTable) *refuter {
	c := newCeiling(t.course, t.read(0))
	t.computed = func(state, next, column int32) {
		if int(next) == len(c.readings) {
			c.readings = append(c.readings, t.read(next))
		}
		c.note(state, next, column)
	}
	return &refuter{stateTable: t, ceiling: c, frontier: []position{t.start()}}
}

func (r *refuter) memory() int64 {
	return r.bytes + int64(len(r.found))*positionBytes + int64(len(r.recent))*knownStepBytes
}

// run goes on until its work reaches a limit, and reports whether the part is illegal. If more is
// false, more work would not change that.
func (r *refuter) run(work, bytes int64) (illegal, more bool) {
	r.maxRecent = int(min(bytes/2/knownStepBytes, 1<<24)) // it takes the same steps again at each gate
	for ; r.passed < len(r.gates); r.passed++ {
		g := &r.gates[r.passed]
		if len(r.found) == 0 {
			r.enter(g)
		}
		for {
			if r.memory() > bytes {
				return false, false
			}
			if !r.affords(work) {
				return false, true
			}
			if _, n, ok := r.todo.pop(); ok {
				r.expand(n, g)
			} else if !r.unpark(g) {
				break
			}
		}
		if r.leave(g); len(r.frontier) == 0 {
			return true, false
		}
		r.ceiling.pass(g, r.frontier)
	}
	return false, false
}

// enter begins the search at a gate.
func (r *refuter) enter(g *gate) {
	least := r.frontier[0].cost
	r.common = r.frontier[0].spent
	for _, p := range r.frontier {
		least = min(least, p.cost)
		if !r.common.within(p.spent, none) {
			r.common = r.common.and(p.spent)
		}
	}
	r.ceiling.update(g)
	r.index.clear()
	r.todo.clear(least)
	for _, p := range r.frontier {
		r.work++
		r.reach(p, none, g)
	}
}

// unpark puts the positions back on the agenda that the latest steps have brought under the ceiling.
// It reports whether there were any.
func (r *refuter) unpark(g *gate) bool {
	r.ceiling.update(g)
	before := len(r.parked)
	r.work += int64(before) + int64(g.called)
	r.parked = slices.DeleteFunc(r.parked, func(n int32) bool {
		p := &r.found[n]
		p.parked = !r.ceiling.admits(&p.position)
		if !p.parked {
			r.todo.push(p.cost, n)
		}
		return !p.parked
	})
	return len(r.parked) < before
}

// leave makes the next frontier of the positions that pass a gate.
func (r *refuter) leave(g *gate) {
	r.frontier = r.frontier[:0]
	for _, p := range r.found {
		if p.done&g.bit != 0 && r.ceiling.admits(&p.position) {
			p.done &^= g.bit
			r.frontier = append(r.frontier, p.position)
		}
	}
	r.found = r.found[:0]
	r.parked = r.parked[:0]
}

// expand tries the moves from position n.
func (r *refuter) expand(n int32, g *gate) {
	p := &r.found[n]
	if p.expanded || p.parked {
		return
	}
	if !r.ceiling.admits(&p.position) {
		p.parked = true
		r.parked = append(r.parked, n)
		return
	}
	p.expanded = true
	from := p.position
	if o := r.freeRead(&from, g); o != nil {
		r.reach(position{from.done | 1<<o.slot, from.state, from.cost, from.spent}, none, g)
		return
	}
	for i := range g.open {
		o := &g.open[i]
		if next := r.afterKnown(&from, o); next != none {
			r.reach(position{from.done | 1<<o.slot, next, from.cost, from.spent}, none, g)
		}
	}
	if from.cost == g.called {
		return // every way to this position takes all uncertain operations
	}
	for i := range r.stocks {
		op, bit := r.draw(&r.stocks[i], from.spent, g)
		if op == none {
			r.work++
			continue
		}
		if next := r.afterUncertain(&from, int32(i)); next != none {
			r.reach(position{from.done, next, from.cost + 1, from.spent}, bit, g)
		}
	}
}

// reach notes a position that has also spent bit, which may be none.
func (r *refuter) reach(p position, bit int32, g *gate) {
	n := r.index.at(p.done, p.state)
	if *n == none {
		*n = int32(len(r.found))
		p.spent = p.spent.with(bit)
		r.found = append(r.found, reached{position: p})
	} else if !r.merge(&r.found[*n], p, bit) {
		return
	}
	if p.done&g.bit == 0 {
		r.todo.push(r.found[*n].cost, *n)
	}
}

// merge lets old stand for p too, and reports whether that has changed it.
func (r *refuter) merge(old *reached, p position, bit int32) bool {
	switch {
	case old.spent.within(p.spent, bit):
		if old.cost <= p.cost {
			return false
		}
	case old.expanded:
		// Giving up one bit at a time would repeat the moves from here for each of them.
		old.spent = r.common
	default:
		old.spent = old.spent.and(p.spent.with(bit))
	}
	old.cost = min(old.cost, p.cost)
	old.expanded = false
	return true
}

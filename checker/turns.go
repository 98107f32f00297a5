package checker

import "sort"

// A team is the searches that take turns on a part. The general search begins, and is alone unless
// it takes long on a part with uncertain operations. frontier.go describes the other two.
type team[S, In, Out any] struct {
	search  *search[S, In, Out]
	guesser *guesser // nil before its first turn, and when it has given up
	refuter *refuter // nil before its first turn, and when it has given up
	joined  bool     // the other two have had their first turn

	share   int64   // the steps that each search may have taken at the end of this turn
	retired int64   // the steps of the searches that have given up
	guessed []int32 // the longest order of the guesser, when it has given up

	refutedAt int32 // the rank of the return that the refuter has shown to be impossible, or 0
}

func newTeam[S, In, Out any](m *Model[S, In, Out], p *part, ops []*Operation[In, Out]) *team[S, In, Out] {
	// Where the general search rarely steps back, it takes a few steps for each operation.
	return &team[S, In, Out]{search: newSearch(m, p, ops), share: 8*int64(p.len()) + firstRound}
}

func (t *team[S, In, Out]) steps() int64 {
	steps := t.search.steps + t.retired
	if t.guesser != nil {
		steps += t.guesser.work / stepWork
	}
	if t.refuter != nil {
		steps += t.refuter.work / stepWork
	}
	return steps
}

func (t *team[S, In, Out]) bytes() int64 {
	bytes := t.search.failed.bytes
	if t.guesser != nil {
		bytes += t.guesser.memory()
	}
	if t.refuter != nil {
		bytes += t.refuter.memory()
	}
	return bytes
}

// run searches until the part is decided, all runs together have reached the bounds, or over, if it
// is set, says that the result is not needed. For Ok it returns the order.
func (t *team[S, In, Out]) run(bounds Config, over func() bool) (Verdict, []int32) {
	for t.search.present[tryUnknown] {
		if t.joined && t.guesser == nil && t.refuter == nil {
			break
		}
		if verdict, order := t.turn(bounds, over); verdict != Unknown {
			return verdict, order
		}
		if t.share >= bounds.Steps || over != nil && over() {
			break
		}
		t.share += min(t.share/2, bounds.Steps-t.share)
	}
	bounds.Steps -= t.steps() - t.search.steps
	bounds.Bytes -= t.bytes() - t.search.failed.bytes
	return t.runSearch(bounds, over)
}

// turn lets each search go on until it has taken its share.
func (t *team[S, In, Out]) turn(bounds Config, over func() bool) (Verdict, []int32) {
	// limit returns the steps that a search may have taken, if it has taken own so far.
	limit := func(own, share int64) int64 { return min(share, own+bounds.Steps-t.steps(), maxSteps) }
	share := t.share
	if t.joined {
		share /= 4 // it rarely succeeds once it has lost its way among the uncertain operations
	}
	own := Config{Steps: limit(t.search.steps, share), Bytes: bounds.Bytes / 8}
	if verdict, order := t.runSearch(own, over); verdict != Unknown || t.steps() >= bounds.Steps {
		return verdict, order
	}
	if !t.joined {
		t.join()
	}
	if g := t.guesser; g != nil {
		share := t.share
		if t.refuter != nil && t.refuter.passed < len(g.saved) && g.level > 2 {
			share /= 4 // it is stuck at a gate that the refuter has yet to come to
		}
		found, more := g.run(limit(g.work/stepWork, share)*stepWork, bounds.Bytes/2)
		// The guesser lets one state stand for all that are equal to it. If Model.Equal overlooks a
		// difference that matters, its order may not replay, and the general search has to decide.
		if s := t.search; found && verify(s.m, s.p, s.ops, g.order()) == nil {
			return Ok, g.order()
		}
		if !more {
			t.retired += g.work / stepWork
			t.guesser = nil
		}
		if !more && !found {
			t.guessed = g.order()
		}
	}
	if r := t.refuter; r != nil {
		illegal, more := r.run(limit(r.work/stepWork, t.share)*stepWork, bounds.Bytes/8*3)
		if illegal {
			t.refutedAt = t.search.p.ret[r.gates[r.passed].op]
			return Illegal, nil
		}
		if !more {
			t.retired += r.work / stepWork
			t.refuter = nil
		}
	}
	return Unknown, nil
}

// maxSteps keeps the work of a search within an int64.
const maxSteps = 1 << 56

func (t *team[S, In, Out]) runSearch(bounds Config, over func() bool) (Verdict, []int32) {
	verdict := t.search.run(bounds, over)
	if verdict != Ok {
		return verdict, nil
	}
	return Ok, t.search.order()
}

// join makes the guesser and the refuter, if they can handle the part.
func (t *team[S, In, Out]) join() {
	t.joined = true
	s := t.search
	c := newCourse(s.m, s.p, s.ops)
	if c == nil {
		return
	}
	timedOut := func(op int32) int32 {
		end := s.op(op).Call.Order
		if !s.op(op).Pending {
			end = s.op(op).Return.Order
		}
		return int32(sort.Search(len(c.gates), func(i int) bool { return s.op(c.gates[i].op).Return.Order > end }))
	}
	t.guesser = newGuesser(newStateTable(s.m, s.p, s.ops, c), timedOut)
	t.refuter = newRefuter(newStateTable(s.m, s.p, s.ops, c))
}

// guessedOrder returns the longest order of the guesser.
func (t *team[S, In, Out]) guessedOrder() []int32 {
	if t.guesser != nil {
		return t.guesser.order()
	}
	return t.guessed
}

// unexplained returns the first operation to return that no order found so far gets past.
func (t *team[S, In, Out]) unexplained() int32 {
	p := t.search.p
	guessed := stuckAt(p, t.guessedOrder())
	if p.ret[guessed] > t.search.furthest {
		return guessed
	}
	return p.events[t.search.furthest] >> 1
}

// longestOrder returns an order that comes as far in an illegal part as a short search does.
func (j *job[S, In, Out]) longestOrder(p *part) []int32 {
	t := newTeam(&j.m, p, j.ops)
	t.search.keepBest = true
	bounds := j.boundsOf(p, j.c)
	if t.search.present[tryUnknown] { // with a part that is certainly illegal, nothing else ends the guesser
		bounds.Steps = min(j.c.Steps, shrinkBounds.Steps/4+100*int64(p.len()))
	}
	t.run(bounds, nil)
	best, guessed := t.search.best, t.guessedOrder()
	if len(guessed) > 0 && p.ret[stuckAt(p, guessed)] > p.ret[stuckAt(p, best)] {
		return guessed
	}
	return best
}

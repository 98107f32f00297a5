package follow

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/trace"
)

// A gap is a usual hop that the value did not take.
type gap struct {
	*usual
	due time.Duration // how long after the hop before it the others take it
}

// findGap returns the first hop that is missing, or nil. The reads at the end of a path are often the test's own, and
// list a value whether or not it has arrived. So they count only if nothing is missing before them.
func (q *inquiry) findGap(hops []*usual, taken map[hop][]*carrier) *gap {
	// To ask for a value does not pass it on, and neither does the receipt for it. What the test does with an id
	// is a check, even in a protocol whose reads look like writes.
	way := slices.DeleteFunc(slices.Clone(hops), func(u *usual) bool {
		return u.kind != Message || u.sample.OnlyReads() || u.receipt || u.from == action.Tester && !q.survey.used[u.hop]
	})
	work := slices.DeleteFunc(slices.Clone(way), func(u *usual) bool { return u.sample.checks })
	for len(work) > 0 && work[len(work)-1].sample.reads() {
		work = work[:len(work)-1]
	}
	// That a read lists the value in the twin is no sign of a loss, unless the check says that it is lost.
	if g := q.firstGap(work, taken); g != nil || q.itself && q.said != trace.Missing {
		return g
	}
	return q.firstGap(way, taken)
}

// findFaintGap looks for a gap on weaker evidence, which is enough if the failure is about the value. The hops
// may be those that have ceased, a commit that was never answered does not count, and a missing log line does.
func (q *inquiry) findFaintGap(hops []*usual) *gap {
	if g := q.findGap(hops, q.taken()); g != nil {
		return g
	}
	var doubted []*carrier
	for _, c := range q.sure {
		if end := c.ending; end != nil && end.reply == nil && !end.logged && c.writes() && c.done() {
			doubted = append(doubted, c)
		}
	}
	for _, c := range doubted {
		c.doubted = true
	}
	if g := q.findGap(hops, q.taken()); g != nil {
		return g
	}
	for _, c := range doubted {
		c.doubted = false
	}
	return q.findUndone(hops, q.taken())
}

// findUndone returns a log line or a write that is missing on the last node that got the value, or nil. Where a
// consumer sends nothing on, these are the only signs of its work.
func (q *inquiry) findUndone(hops []*usual, taken map[hop][]*carrier) *gap {
	var arrival *usual
	var undone *gap
	for _, u := range hops {
		switch {
		case u.kind == Message:
			if taken[u.hop] != nil && !u.sample.OnlyReads() && !u.sample.checks && !u.receipt && !u.sample.acknowledges() {
				arrival, undone = u, nil
			}
		case undone == nil && arrival != nil && u.from == arrival.to && taken[u.hop] == nil && u.sample.Place != "" &&
			len(u.times) >= 2:
			undone = &gap{u, u.delay - arrival.delay}
		}
	}
	return undone
}

// firstGap returns the first hop of a way that is missing. If the value has taken the last hop, it may just have gone
// another way. Then the failure has to be about it, and nearly all values that came as far have to take the hop.
func (q *inquiry) firstGap(way []*usual, taken map[hop][]*carrier) *gap {
	if len(way) == 0 {
		return nil
	}
	last := way[len(way)-1]
	var before time.Duration
	has := make(map[string]bool) // the roles that have got the value so far
	for i, u := range way {
		// A hop is not missing if its receiver has passed the value on all the same, unless it had the value before.
		passedOn := !has[u.to] &&
			slices.ContainsFunc(way[i+1:], func(v *usual) bool { return v.from == u.to && taken[v.hop] != nil })
		switch {
		case taken[u.hop] != nil:
			has[u.to], has[u.from] = true, true
		case passedOn:
		case taken[last.hop] == nil || q.misses(u) && u.precedes(last):
			return &gap{u, max(u.delay-before, 0)}
		}
		before = u.delay
	}
	return nil
}

// misses reports whether the failure can be about a hop that the value has skipped. For a read it has to say that the value is lost.
func (q *inquiry) misses(u *usual) bool {
	return q.said == trace.Missing || q.blamed() && !u.answer
}

// precedes reports whether nine in ten of the values that took a later hop took this one too.
func (u *usual) precedes(later *usual) bool {
	both := 0
	for _, value := range later.takers {
		if _, ok := slices.BinarySearch(u.takers, value); ok {
			both++
		}
	}
	return 10*both >= 9*len(later.takers)
}

package faults

import (
	"iter"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// recentCalls are the latest calls of one kind on one node. They let a plan say which call a storm has struck.
type recentCalls struct {
	calls [32]recentCall
	n     int           // ever added
	known time.Duration // from then on no call is missing
}

type recentCall struct {
	reached
	target *target
}

func (r *recentCalls) add(c *reached, t *target) {
	slot := &r.calls[r.n%len(r.calls)]
	if r.n >= len(r.calls) {
		r.skip(slot.at)
	}
	*slot = recentCall{*c, t}
	r.n++
}

// skip notes that a call is not kept.
func (r *recentCalls) skip(at time.Duration) { r.known = max(r.known, at+1) }

// moment returns that of the latest call. It reports false if too many calls have come in one instant.
func (r *recentCalls) moment(c *reached, t *target, others []*site.Stack, edge Edge) (When, bool) {
	backward := func(yield func(*recentCall) bool) {
		for i := r.n - 1; i >= max(0, r.n-len(r.calls)); i-- {
			if !yield(&r.calls[i%len(r.calls)]) {
				return
			}
		}
	}
	return momentOf(c, t, others, edge, backward, r.known)
}

// momentOf says when a call came, as a plan does: it is the nth such call after some time. Backward yields the call and
// those before it, and lacks none from the time known on.
//
// The name of a site has no lines, so it may fit a header and a body that are written in turn. Counting begins in
// the longest pause since the last call of this very site. So the fault finds the same line when all comes a bit
// earlier or later.
func momentOf(
	c *reached, t *target, others []*site.Stack, edge Edge, backward iter.Seq[*recentCall], known time.Duration,
) (When, bool) {
	w := When{Event: c.Kind, Of: c.Node, Named: t.subject, Edge: edge}
	if !c.stack.Standard || t.subject == "" { // else the request says more
		copy(w.In[:], c.stack.Name(others, len(w.In)))
	}
	best, longest := w, time.Duration(-1)
	count, first := 0, c.at // so many calls fit, from first on
	pause := func(from time.Duration) {
		if first-from > longest {
			best.Nth, best.At, longest = count, roundest(from, first), first-from
		}
	}
	for earlier := range backward {
		if !earlier.matches(&w) {
			continue
		}
		if count > 0 {
			pause(max(earlier.at+1, known))
			if earlier.target == t && longest >= 0 {
				return best, true
			}
		}
		count, first = count+1, earlier.at
	}
	pause(known)
	return best, longest >= 0 && count > 0
}

// roundest returns the time from one to another that is shortest to write, at most a second before the latter.
func roundest(from, to time.Duration) time.Duration {
	unit := time.Second
	for unit > 1 && to.Truncate(unit) < from {
		unit /= 10
	}
	return to.Truncate(unit)
}

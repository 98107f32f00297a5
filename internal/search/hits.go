package search

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// This file tells which faults of a world have fallen into the window of a known bug.

// hitsIn returns the faults that were injected within the bug's window before a world failed, in order. It calls stops
// only if it needs the result of [Known.placeStops].
func (b Bug) hitsIn(o *pool.Outcome, stops func() []faults.Hit) []faults.Hit {
	isLate := func(hit faults.Hit) bool { return hit.At > o.Failure.At }
	early := slices.DeleteFunc(slices.Clone(o.Hits), isLate)
	hits := b.inWindow(early)
	if hits == nil && slices.ContainsFunc(early, b.mayHaveStopped) {
		hits = b.inWindow(stops())
	}
	if hits == nil && b.isOwnWorld(o.Case) { // a window may lack the very call that its fault has met
		hits = append(hits, slices.DeleteFunc(early, func(hit faults.Hit) bool { return !b.Cause.Matches(hit.Fault) })...)
	}
	slices.SortStableFunc(hits, func(a, b faults.Hit) int { return cmp.Compare(a.At, b.At) })
	return hits
}

// inWindow returns the hits within the bug's window, as it was saved or as it is after edits.
func (b Bug) inWindow(all []faults.Hit) []faults.Hit {
	hits := hitsWithin(b.Cause, all)
	if hits == nil && b.Relocate != nil {
		return hitsWithin(b.Relocate(), all)
	}
	return hits
}

func hitsWithin(cause *plan.Cause, all []faults.Hit) (hits []faults.Hit) {
	for _, c := range cause.Forms() {
		for _, hit := range all {
			if c.Matches(hit.Fault) && samebug.InWindow(c, hit) {
				hits = append(hits, hit)
			}
		}
	}
	return hits
}

// isOwnWorld reports whether a case has the seed and the faults of the bug's file.
func (b Bug) isOwnWorld(c plan.Case) bool {
	return c.Given && c.Seed == b.Plan.Seed && slices.Equal(faults.Texts(c.Faults), faults.Texts(b.Plan.Faults))
}

// mayHaveStopped reports whether a hit is a graceful stop of the bug's class, on a node that has lately been in its
// window. It goes by coarse keys, which survive more edits.
func (b Bug) mayHaveStopped(hit faults.Hit) bool {
	if kind := hit.Fault.Spec(); !kind.Ending || !kind.Gradual {
		return false
	}
	for _, c := range b.Cause.Forms() {
		for _, site := range c.Sites {
			isSite := func(at faults.Place) bool { return at.Key == site.Key }
			if c.Matches(hit.Fault) && slices.ContainsFunc(hit.Before, isSite) {
				return true
			}
		}
	}
	return false
}

// placeStops returns the graceful stops of a failing world, each at the call that would have come next without it.
//
// Windows consist of such calls. The call that does come next belongs to the shutdown or to the following process, so
// each stop takes a run in which it has no effect.
func (k Known) placeStops(p pool.Pool, t pool.Task, o *pool.Outcome) (placed []faults.Hit) {
	var stops []string
	for _, hit := range o.Hits {
		mayBeKnown := slices.ContainsFunc(k, func(b Bug) bool { return b.mayHaveStopped(hit) })
		if mayBeKnown && hit.At <= o.Failure.At {
			stops = append(stops, hit.Fault.String())
		}
	}
	t = unobserved(t)
	t.Hits = faults.AllClasses
	for _, stop := range slices.Compact(stops) {
		t.Window = stop
		if idle := pool.Run(p, t); idle != nil {
			isOther := func(hit faults.Hit) bool { return hit.Fault.String() != stop }
			placed = append(placed, slices.DeleteFunc(idle.Hits, isOther)...)
		}
	}
	return placed
}

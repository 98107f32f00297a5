package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// This file tells which faults of a world have fallen into the window of a known bug.

// hitsIn returns the faults that were injected within the bug's window before a world failed, in order. Next is
// [preventedCall] for that world.
func (b Bug) hitsIn(o *pool.Outcome, next func(faults.Hit) faults.Place) []faults.Hit {
	isLate := func(hit faults.Hit) bool { return hit.At > o.Failure.At }
	early := slices.DeleteFunc(slices.Clone(o.Hits), isLate)
	hits := b.inWindow(early)
	if hits == nil {
		hits = b.stopsInWindow(early, next)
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

// stopsInWindow returns the graceful stops that have come between two calls of the bug's window. The hit of such a stop
// names the next call of its node, which belongs to the shutdown or to the following process, and so to no window.
func (b Bug) stopsInWindow(all []faults.Hit, next func(faults.Hit) faults.Place) (hits []faults.Hit) {
	for _, hit := range all {
		if kind := hit.Fault.Spec(); !kind.Ending || !kind.Gradual || hit.Before == nil {
			continue
		}
		moved := hit
		moved.Place, moved.Before = hit.Before[0], hit.Before[1:]
		if b.inWindow([]faults.Hit{moved}) == nil {
			continue
		}
		moved.Place, moved.Before = next(hit), hit.Before
		if b.inWindow([]faults.Hit{moved}) != nil {
			hits = append(hits, hit)
		}
	}
	return hits
}

// preventedCall returns the site that the node of a hit calls next in a run where the fault does nothing.
func preventedCall(p pool.Pool, t pool.Task, hit faults.Hit) faults.Place {
	t = unobserved(t)
	t.Window, t.Hits = hit.Fault.String(), hit.Fault.Class()
	if o := pool.Run(p, t); o != nil {
		for _, idle := range slices.Backward(o.Hits) { // those of single nodes come last
			if idle.Line() == hit.Line() {
				return idle.Place
			}
		}
	}
	return faults.Place{}
}

// harmsMore reports whether a fault at a call of another task harms values that it would spare where the bug's window
// has opened. That task then has a bug of its own, which has only struck at the same time.
func (b Bug) harmsMore(p pool.Pool, t pool.Task, o *pool.Outcome, hit faults.Hit) bool {
	forms := b.Cause.Forms()
	isOfOtherTask := func(at faults.Place) bool { return at.Concurrent && at.Path == hit.Place.Path }
	i := slices.IndexFunc(forms, func(c *plan.Cause) bool {
		return c.Matches(hit.Fault) && slices.ContainsFunc(c.Sites, isOfOtherTask)
	})
	if i < 0 || o.Failure.Harmed == nil {
		return false
	}
	t = asPlanned(unobserved(forOtherFaults(t)), o.Detail().Case)
	t.Faults = faultsUntil(o.Detail(), hit.At, func(faults.Fault) bool { return false })
	own := slices.IndexFunc(t.Faults, func(f faults.Fault) bool { return f.String() == hit.Fault.String() })
	surveying := t
	surveying.Window = hit.Fault.String()
	idle := pool.Run(p, surveying)
	if own < 0 || idle == nil || idle.Window == nil {
		return false
	}
	isOpening := func(at faults.Hit) bool { return at.Place.Key == forms[i].Sites[0].Key }
	opening := slices.IndexFunc(idle.Window.Earlier, isOpening)
	if opening < 0 {
		return false
	}
	harmed := valuesIn(p, t, o.Failure.Key)
	t.Faults = slices.Clone(t.Faults)
	t.Faults[own] = idle.Window.Earlier[opening].Fault
	return !valuesIn(p, t, o.Failure.Key).Includes(harmed)
}

// faultsUntil returns the settings of a run, the faults that had begun by some time, and those that are needed anyway.
func faultsUntil(d *results.Detail, at time.Duration, isNeeded func(faults.Fault) bool) (list []faults.Fault) {
	for i, f := range d.Case.Faults {
		order := slices.Index(d.Begun, i)
		isEarly := order >= 0 && d.Began[order] <= at
		if f.Spec().Setting || isEarly || isNeeded(f) {
			list = append(list, f)
		}
	}
	return list
}

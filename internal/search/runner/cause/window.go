package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

const (
	// otherLucks is how many more schedules and outcomes of power failures are tried where a window
	// seems to open.
	otherLucks = 3
	// windowRuns is how many runs the search for windows gets, even if they are beyond its budget.
	windowRuns = 16
)

// A windowSearch moves the faults of a minimized failure from call site to call site.
type windowSearch struct {
	*Inquiry
	same func(*results.Failure) bool
	runs int
	work time.Duration // that is left
}

// Cause returns the guilty fault of a minimized failure, and the sites at which it leads to the same
// failure. Of several faults the last is guilty, unless it may come at any time. Then an earlier one
// is, such as the failed sync whose harm a crash only shows. It returns nil if there are no faults,
// or too many.
func (q *Inquiry) Cause(same func(*results.Failure) bool, work time.Duration) (best *plan.Cause) {
	d := q.Smallest.Detail()
	if !q.Smallest.Case.Given || len(d.Begun) > MaxFaults {
		return nil
	}
	s := &windowSearch{Inquiry: q, same: same, work: work}
	var classes []string
	found := false
	for k, i := range slices.Backward(d.Begun) {
		if d.Began[k] > q.Smallest.Failure.At {
			continue
		}
		if classes = append(classes, d.Case.Faults[i].Class()); found || best != nil && s.spent() {
			continue
		}
		var c *plan.Cause
		if c, found = s.window(i); best == nil || found {
			best = c
		}
	}
	if best != nil {
		slices.Sort(classes)
		best.With = slices.DeleteFunc(slices.Compact(classes), func(class string) bool { return class == best.Class })
	}
	return best
}

func (s *windowSearch) spent() bool { return s.Late() || s.runs >= windowRuns && s.work <= 0 }

func (s *windowSearch) run(c plan.Case, how worker.Options) *pool.Outcome {
	how.Unaccept = true
	how.Brief = true
	o := s.Do(pool.Task{Case: c, Options: how})
	s.runs, s.work = s.runs+1, s.work-time.Duration(s.Test.Cost(o))
	return o
}

// fails reports whether the failure occurs with another fault in place of the i-th.
func (s *windowSearch) fails(i int, at faults.Hit, luck uint64) bool {
	c := s.Smallest.Case.Clone()
	if c.Faults[i] = at.Fault; luck != 0 {
		c.Luck, c.FIFO = c.Luck+luck, false
	}
	if luck == 0 {
		return s.same(s.run(c, worker.Options{}).Failure)
	}
	// With another timing, the fault may wait for a later call, and so fall into the window that is known already.
	o := s.run(c, worker.Options{Hits: at.Fault.Class()})
	own := slices.IndexFunc(o.Hits, func(hit faults.Hit) bool { return hit.Fault.String() == at.Fault.String() })
	return s.same(o.Failure) && (own < 0 || o.Hits[own].Place.Is(at.Place))
}

// failsIn reports whether that holds in at least so many of the other lucks.
func (s *windowSearch) failsIn(least, i int, at faults.Hit) bool {
	for luck := uint64(otherLucks); least > 0 && luck >= uint64(least); luck-- {
		if s.fails(i, at, luck) {
			least--
		}
	}
	return least == 0
}

// window returns the cause that the i-th fault would be, and whether it is harmless at some earlier
// site. It goes one site at a time, since a leap could land in the window of another bug with the
// same symptom.
func (s *windowSearch) window(i int) (_ *plan.Cause, opens bool) {
	f := s.Smallest.Case.Faults[i]
	idle := s.run(s.Smallest.Case, worker.Options{Window: f.String()})
	w := idle.Window
	if w == nil {
		return nil, false
	}
	if f.Spec().Layer == faults.Point {
		return &plan.Cause{Class: f.Class(), Sites: []faults.Place{w.Struck.Place}, Exact: true}, true
	}
	cause := &plan.Cause{Class: f.Class()}
	if f.Kind != cause.Class {
		cause.Kind = f.Kind
	}
	// If a known bug gives the very same failure without this fault, the fault would seem to do harm anywhere.
	if s.same(idle.Failure) && idle.Failure.Message == s.Smallest.Failure.Message {
		cause.Sites, cause.Stray = []faults.Place{w.Struck.Place}, true
		return cause, false
	}
	var opening *faults.Hit
	cause.Sites, opening, opens = s.earlierSites(i, w)
	hasNoEarlier := len(w.Earlier) < faults.WindowSites && len(cause.Sites) == len(w.Earlier)
	if first := s.firstOfRepeats(i, opening); first != nil {
		cause.Sites, opening = slices.Insert(cause.Sites, 0, first.Place), first
	}
	for _, at := range w.Later {
		if s.spent() {
			break
		}
		if s.fails(i, at, 0) {
			cause.Sites, opening = append(cause.Sites, at.Place), cmp.Or(opening, &at)
		} else if opening != nil || at.At > w.Struck.At+f.For { // a fault that lasts may have harmed a later call
			break
		}
	}
	if opening == nil {
		cause.Sites = []faults.Place{w.Struck.Place}
		cause.Stray = f.Spec().Ending && cause.Placed() // any other fault lasts, and may be harmless if it begins later
		return cause, opens
	}
	cause.Exact = (opens || hasNoEarlier) && s.failsIn(otherLucks-1, i, *opening)
	// The site at which the fault has struck may be harmless, and may come before the one that opens the window.
	cause.Sites = cause.Sites[slices.IndexFunc(cause.Sites, opening.Place.Is):]
	seen := make(map[string]bool) // a site may come on both sides
	cause.Sites = slices.DeleteFunc(cause.Sites, func(at faults.Place) (again bool) {
		again, seen[at.ID] = seen[at.ID], true
		return again
	})
	markConcurrent(cause.Sites, slices.Concat(w.Earlier, w.Later), opening.Task)
	return cause, opens
}

// earlierSites returns the sites of a window up to the one where the i-th fault has struck, and the first at which it
// does harm. It reports whether it has come to a harmless one.
func (s *windowSearch) earlierSites(i int, w *faults.Window) (sites []faults.Place, opening *faults.Hit, opens bool) {
	f := s.Smallest.Case.Faults[i]
	for n, at := range w.Earlier {
		if s.spent() {
			break
		}
		isStruck := n == 0 && at.Place.Is(w.Struck.Place)
		switch {
		case isStruck && f.Kills(): // the process may have died in the middle of this call, where no moved fault falls
			opening = &at
		case s.fails(i, at, 0), opening != nil && s.failsIn(1, i, at):
			opening = &at
		case isStruck && f.Spec().Ending && at.At > w.Struck.At: // the stop has come before this call, which is too late
		default:
			return sites, opening, true
		}
		sites = slices.Insert(sites, 0, at.Place)
	}
	return sites, opening, false
}

// firstOfRepeats returns the earliest call before an opening at which the i-th fault still does harm, or nil. The site
// that really opens a window may have been called again within it, and any other would seem to open it then.
func (s *windowSearch) firstOfRepeats(i int, opening *faults.Hit) *faults.Hit {
	if opening == nil {
		return nil
	}
	var first *faults.Hit
	for _, at := range opening.Repeats {
		if s.spent() || !s.fails(i, at, 0) {
			break
		}
		first = &at
	}
	return first
}

// markConcurrent marks the sites of a window that belong to another task than the one that opens it.
func markConcurrent(sites []faults.Place, hits []faults.Hit, task string) {
	for _, hit := range hits {
		if i := slices.IndexFunc(sites, hit.Place.Is); i >= 0 {
			sites[i].Concurrent = hit.Task != task
		}
	}
}

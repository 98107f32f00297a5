package search

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A program that fails all the time must not use up a search, and its most frequent bug must not hide
// the others. So this file chooses the failures that are worth minimizing.

// A Bug is a failure that has been through the pipeline.
type Bug struct {
	*samebug.Failure
	// Swept says that a sweep has found it.
	Swept bool
}

// Known has the bugs of a test in the order in which they were found.
type Known []Bug

// MaxBugs is how many failures a search minimizes: for a test under go test, and for each of its
// checks in a campaign.
const MaxBugs = 16

// A Novelty says how likely a failure is to be a new bug. The most likely comes first.
type Novelty int

const (
	NewSymptom Novelty = iota
	NewSite            // a sweep has found a known symptom at another site
	Repetition         // a storm has found a known symptom
	Frequent           // enough failures with its symptom have been minimized
	Explained          // its outcome shows that it is a known bug
)

// Triage judges a failing world by its outcome alone. Unless the symptom is new, it also returns the
// index of the bug for which the world counts if it is not minimized.
func (k Known) Triage(o *results.Outcome) (n Novelty, like int) {
	symptom, swept := samebug.Of(o.Failure), o.Sweep != nil
	var alike []*samebug.Failure // storms and sweeps find different bugs, so each has its own count
	for i, bug := range k {
		if !samebug.CoversSymptom(bug.Failure, symptom) {
			continue
		}
		if bug.Site.Line == symptom.Site.Line && bug.Explains(o) {
			return Explained, i
		}
		if n == NewSymptom {
			n, like = Repetition, i
		}
		if bug.Swept == swept {
			alike = append(alike, bug.Failure)
		}
	}
	switch {
	case enough(alike):
		return Frequent, like
	case n == Repetition && swept:
		return NewSite, like
	}
	return n, like
}

// enough reports whether a search should stop minimizing the failures of a symptom. It goes on while
// they turn out to be new bugs, but has to leave time for other symptoms.
func enough(minimized []*samebug.Failure) bool {
	const maxRepeated, most = 3, 12
	return len(minimized)-len(samebug.Group(minimized)) >= maxRepeated || len(minimized) >= most
}

// Subtract runs a failing world without the faults that fall into the windows of known bugs with its
// symptom. If the symptom then goes away, it returns the index of the bug that explains it. Otherwise it
// returns -1, and a world that still fails. This takes two runs for each bug, where minimizing takes
// hundreds.
func (k Known) Subtract(p pool.Pool, o *pool.Outcome) (explains int, rest *pool.Outcome) {
	for i, bug := range k {
		if bug.Cause == nil || !samebug.CoversSymptom(bug.Failure, samebug.Of(o.Failure)) {
			continue
		}
		cause := cmp.Or(bug.Cause.Stronger, bug.Cause)
		again := pool.Run(p, pool.Task{Case: o.Case, Options: worker.Options{Hits: cause.Class}})
		if again == nil || again.Failure == nil { // its report will say that it does not repeat
			break
		}
		fewer, changed := withoutCause(again, cause)
		if !changed {
			continue
		}
		next := pool.Run(p, pool.Task{Case: fewer})
		if next == nil || next.Died {
			break
		}
		if !samebug.CoversSymptom(bug.Failure, samebug.Of(next.Failure)) {
			return i, nil
		}
		o = next
	}
	return -1, o
}

// withoutCause returns the case of a world without the faults that were injected into a window.
func withoutCause(o *pool.Outcome, cause *plan.Cause) (c plan.Case, changed bool) {
	c, all := o.Case, o.Detail().Case.Faults
	c.Given = true
	c.Faults = slices.DeleteFunc(slices.Clone(all), func(f faults.Fault) bool {
		return slices.ContainsFunc(o.Hits, func(hit faults.Hit) bool {
			return samebug.InWindow(cause, hit) && hit.Fault.String() == f.String()
		})
	})
	return c, len(c.Faults) < len(all)
}

// Windows returns the causes of the known bugs that have the symptom of a failure. Minimizing has to
// keep clear of them, or it would slip to the bug that is easiest to reach.
func (k Known) Windows(f *results.Failure) (causes []*plan.Cause) {
	for _, bug := range k {
		if bug.Cause != nil && bug.Cause.HasWindow() && samebug.CoversSymptom(bug.Failure, samebug.Of(f)) {
			causes = append(causes, bug.Cause.Forms()...)
		}
	}
	return causes
}

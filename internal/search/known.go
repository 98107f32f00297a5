package search

import (
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// A program that fails all the time must not use up a search, and its most frequent bug must not hide
// the others. So this file chooses the failures that are worth minimizing.

// A Bug is a failure that has been through the pipeline.
type Bug struct {
	*results.Failure
	// Swept says that a sweep has found it.
	Swept bool
	// IsAccepted says that it does not fail the test, and so must not hide a later failure of its world.
	IsAccepted bool
	// NeedsNoFault says that it was minimized to a world without faults.
	NeedsNoFault bool
	// File names an accepted bug. Limit says which values it may name in one world.
	File  string
	Limit results.Limit
	// Plan is the case of that file.
	Plan plan.Case
	// Twins, unless it is nil, limits a bug that needs no fault to the values that it names without faults.
	Twins *Twins
	// NewSteady, unless it is nil, returns what [NewSteadyValues] does. The bug covers none of those values.
	NewSteady func(key uint64, known results.Values) results.Values
	// Relocate, unless it is nil, returns the cause as it is after the edits since the bug was saved, or nil.
	Relocate func() *plan.Cause
	// Telltales, unless it is nil, returns what [Telltales] does. The bug explains no run that lacks one of them.
	Telltales func() []string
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
	symptom, swept := o.Failure, o.Sweep != nil
	var alike []*results.Failure // storms and sweeps find different bugs, so each has its own count
	for i, bug := range k {
		if !samebug.CoversSymptom(bug.Failure, symptom) {
			continue
		}
		if bug.Site.Line == symptom.Site.Line && samebug.Explains(bug.Failure, o) {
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
func enough(minimized []*results.Failure) bool {
	const maxRepeated, most = 3, 12
	return len(minimized)-len(samebug.Group(minimized)) >= maxRepeated || len(minimized) >= most
}

// Judge returns the index of the bug for which a failing world counts. If it may have a new bug, Judge returns -1, and
// the world without the faults of known bugs, which is the one to minimize.
func (k Known) Judge(p pool.Pool, o *pool.Outcome) (like int, rest *pool.Outcome) {
	novelty, like := k.Triage(&o.Outcome)
	if novelty != Explained && o.Sweep == nil { // the outcome of a sweep has said all about its one fault
		r := k.Subtract(p, pool.Task{Case: o.Case}, o)
		switch {
		case r.Met == nil:
		case !samebug.CoversSymptom(k[r.Met[0]].Failure, r.Failure):
			return r.Met[len(r.Met)-1], nil
		default:
			if plain := pool.Run(p, pool.Task{Case: r.PlainCase()}); plain != nil && plain.Failure != nil {
				o = plain
			}
		}
	}
	if novelty >= Frequent {
		return like, nil
	}
	return -1, o
}

// Windows returns the causes of the known bugs that have the symptom of a failure. Minimizing has to
// keep clear of them, or it would slip to the bug that is easiest to reach.
func (k Known) Windows(f *results.Failure) (causes []*plan.Cause) {
	for _, bug := range k {
		if bug.Cause != nil && bug.Cause.HasWindow() && samebug.CoversSymptom(bug.Failure, f) {
			causes = append(causes, bug.Cause.Forms()...)
		}
	}
	return causes
}

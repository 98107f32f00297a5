package search

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A Remainder is what is left of a failing world without its known bugs.
type Remainder struct {
	// Outcome is the last run. It has passed, or has failed in a way that no known bug explains.
	*pool.Outcome
	// Task is for that run, and says what it has left out.
	Task pool.Task
	// Met has the indexes of the bugs that were left out, in order.
	Met []int
}

// maxSubtracted is how often a world runs again to get past known bugs.
const maxSubtracted = 16

// Subtract takes the known bugs out of the failing world of a task, one at a time. The world runs again without the
// faults that fell into the window of a bug, so a second bug with the same symptom still fails it. That takes three
// runs for each bug, where minimizing takes hundreds.
func (k Known) Subtract(p pool.Pool, t pool.Task, o *pool.Outcome) Remainder {
	r := Remainder{Outcome: o, Task: t}
	for r.Failure != nil && !r.SpoilsProcess() && len(r.Met) < maxSubtracted {
		bug, without := k.explain(p, r)
		if bug < 0 {
			break
		}
		next := pool.Run(p, without)
		if next == nil || next.Died {
			break
		}
		r = Remainder{next, without, append(r.Met, bug)}
	}
	return r
}

// explain returns the index of a bug that explains the failure of a run, and the task that leaves it out. The index
// is -1 if there is none.
func (k Known) explain(p pool.Pool, r Remainder) (int, pool.Task) {
	surveyed := sync.OnceValue(func() *pool.Outcome {
		t := unobserved(r.Task)
		t.Hits = faults.AllClasses
		return pool.Run(p, t)
	})
	for i, bug := range k {
		if !samebug.CoversSymptom(bug.Failure, r.Failure) || bug.Cause == nil && !bug.NeedsNoFault {
			continue
		}
		o, without := surveyed(), r.Task
		if o == nil || o.Failure == nil { // its report will say that it does not repeat
			break
		}
		if bug.NeedsNoFault {
			if slices.Contains(without.Waived, r.Failure.Key) || !bug.suffices(p, r.Task, o, -1) {
				continue
			}
			without.Waived = append(slices.Clip(without.Waived), r.Failure.Key)
			return i, without
		}
		hits := bug.hitsIn(o)
		if hits == nil || !bug.suffices(p, r.Task, o, hits[len(hits)-1].At) {
			continue
		}
		for _, hit := range hits {
			without.Withheld = append(slices.Clip(without.Withheld), hit.Fault.String())
		}
		return i, without
	}
	return -1, r.Task
}

// unobserved returns a task for the same run that takes no notes.
func unobserved(t pool.Task) pool.Task {
	t.Steps, t.Compare = nil, nil
	t.Record, t.Cover, t.Brief = false, false, false
	t.ListCallSites = nil
	return t
}

// hitsIn returns the faults that were injected within the bug's window before a world failed, in order.
func (b Bug) hitsIn(o *pool.Outcome) []faults.Hit {
	hits := hitsWithin(b.Cause, o)
	if hits == nil && b.Relocate != nil {
		hits = hitsWithin(b.Relocate(), o)
	}
	slices.SortStableFunc(hits, func(a, b faults.Hit) int { return cmp.Compare(a.At, b.At) })
	return hits
}

func hitsWithin(cause *plan.Cause, o *pool.Outcome) (hits []faults.Hit) {
	for _, c := range cause.Forms() {
		for _, hit := range o.Hits {
			if hit.Fault.Class() == c.Class && hit.At <= o.Failure.At && samebug.InWindow(c, hit) {
				hits = append(hits, hit)
			}
		}
	}
	return hits
}

// suffices reports whether a world still shows the bug without the faults that begin after some time, unless the bug
// needs them. If not, the world has another bug, such as one in the recovery from the known fault.
func (b Bug) suffices(p pool.Pool, t pool.Task, o *pool.Outcome, after time.Duration) bool {
	d := o.Detail()
	var needed []faults.Fault
	for i, f := range d.Case.Faults {
		order := slices.Index(d.Begun, i)
		isEarly := order >= 0 && d.Began[order] <= after
		isOfCause := slices.ContainsFunc(b.Cause.Forms(), func(c *plan.Cause) bool { return c.Needs(f.Class()) })
		if f.Spec().Setting || isEarly || isOfCause {
			needed = append(needed, f)
		}
	}
	if len(needed) == len(d.Case.Faults) {
		return true
	}
	t = unobserved(t)
	t.Given, t.Faults = true, needed
	fewer := pool.Run(p, t)
	return fewer != nil && samebug.CoversSymptom(b.Failure, fewer.Failure)
}

// PlainCase returns a case for the last run that lists its faults, and so needs no option to leave any out.
func (r Remainder) PlainCase() plan.Case {
	c := r.Task.Case
	c.Given = true
	c.Faults = slices.DeleteFunc(slices.Clone(r.Detail().Case.Faults), func(f faults.Fault) bool {
		return slices.Contains(r.Task.Withheld, f.String())
	})
	return c
}

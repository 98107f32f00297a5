package pipeline

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A Location says where the triggering fault of a failure does harm.
type Location struct {
	// Cause is nil if the failure needs no fault.
	Cause *plan.Cause
	// AcceptedBy is the accepted file that has this symptom and this cause, or "".
	AcceptedBy string

	notes []string
}

// causeShare says that the search for a cause gets a quarter of the budget.
const causeShare = 4

// locate finds the cause of a minimized failure. That may show that minimizing has slipped to an accepted
// bug, so it also returns the reduction to go on with.
func (v *investigation) locate(r Result) (Reduction, Location) {
	if r.Brief || r.Reduction.acceptedBy != "" {
		return r.Reduction, Location{AcceptedBy: r.Reduction.acceptedBy}
	}
	v.Observer.Stage("moving the fault to other calls")
	if r.Reduction.wide != nil && r.Reduction.outcome != nil {
		return r.Reduction, v.locateNarrowed(r)
	}
	at := v.compareWithAccepted(r, v.causeOf(r, r.Smallest()))
	if at.AcceptedBy != "" {
		if o, cause := v.beforeSlip(r, at.Cause); o != nil {
			unmoved := r.Reduction
			unmoved.outcome, unmoved.finished = o, false
			r.Reduction = v.confirmSmaller(r, unmoved)
			at = v.compareWithAccepted(r, cause)
		}
	}
	if at.AcceptedBy == "" && at.Cause != nil {
		at.Cause.Stronger = v.strongerCause(r, at.Cause)
	}
	return r.Reduction, at
}

// locateNarrowed is locate for a failure that minimizing has given a new fault. The cause gets the fault that the world
// really had as its stronger form, so that an accepted file covers that world.
func (v *investigation) locateNarrowed(r Result) Location {
	if v.Host.Late() || len(r.Smallest().Detail().Begun) == 0 {
		return Location{}
	}
	wide := v.Host.Run(pool.Task{Case: *r.Reduction.wide})
	if wide.Failure != nil && len(wide.Detail().Begun) == 0 {
		note := fmt.Sprintf("The failure needs no fault: it also occurs without any, in a run of %d operations.\n"+
			"Minimizing has added the delay, which gives fewer operations the same timing.", len(wide.Case.Ops))
		return Location{notes: []string{note}}
	}
	cause := v.causeOf(r, r.Smallest())
	at := v.compareWithAccepted(r, cause)
	if cause == nil {
		return at
	}
	// A fault of the same class is either within the window of the cause, or may belong to another bug.
	hit := v.firstHarm(r)
	if hit == nil || hit.Fault.Class() == cause.Class {
		return at
	}
	cause.Stronger = causeAt(hit)
	// The wide fault's whole window covers more worlds, but only if nothing suggests that it is another bug's.
	window := v.causeOf(r, wide)
	if explains(window, hit) && !samebug.Apart(v.want.With(cause), v.want.With(window)) {
		cause.Stronger = window
	}
	at.notes = append(at.notes, fmt.Sprintf("Minimizing has chosen the fault at one call. The world had first failed "+
		"after %q.", hit.Fault.What()))
	return at
}

// firstHarm returns the fault after which the first run fails without any further fault, or nil if it needs none. A
// world is the same until the first fault that is left out, so a bisection finds it.
func (v *investigation) firstHarm(r Result) *faults.Hit {
	first := r.First.Detail()
	run := func(begun int) *pool.Outcome {
		c := r.First.Case
		c.Given, c.Faults = true, nil
		for i, f := range first.Case.Faults {
			if f.Spec().Setting || slices.Contains(first.Begun[:begun], i) {
				c.Faults = append(c.Faults, f)
			}
		}
		return v.Host.Run(pool.Task{Case: c, Options: worker.Options{Brief: true, Hits: faults.AllClasses}})
	}
	var hits []faults.Hit
	needed := sort.Search(len(first.Begun)+1, func(begun int) bool {
		if v.Host.Late() {
			return false
		}
		o := run(begun)
		fails := samebug.Reproduces(v.want, o.Failure)
		if fails {
			hits = o.Hits
		}
		return fails
	})
	for _, hit := range hits {
		if needed > 0 && hit.Fault.String() == first.Case.Faults[first.Begun[needed-1]].String() {
			return &hit
		}
	}
	return nil
}

// explains reports whether a fault is of the class of a cause, and within its window. The cause may be nil.
func explains(cause *plan.Cause, hit *faults.Hit) bool {
	return cause != nil && cause.Class == hit.Fault.Class() && samebug.InWindow(cause, *hit)
}

// causeAt returns the cause that covers a fault only at the site where it was injected, or nil if hit is nil.
func causeAt(hit *faults.Hit) *plan.Cause {
	if hit == nil {
		return nil
	}
	return &plan.Cause{Class: hit.Fault.Class(), Sites: []faults.Place{hit.Place}}
}

// causeOf returns the cause of a run, or nil if it does not show the failure or needs no fault.
func (v *investigation) causeOf(r Result, o *pool.Outcome) *plan.Cause {
	if !samebug.Reproduces(v.want, o.Failure) {
		return nil
	}
	q := v.inquiry(r)
	q.Smallest = o
	// The window of one bug may end where the window of another begins, and both may fail the same check. A window
	// may also end where it opens again for the next value, and would then take in whatever lies between.
	isSame := func(f *results.Failure) bool {
		return samebug.Reproduces(v.want, f) && samebug.SharesDetail(o.Failure, f) && f.Harmed.Includes(o.Failure.Harmed)
	}
	return q.Cause(isSame, r.Budget/causeShare)
}

// edgeSchedules is how many further schedules strongerCause tries.
const edgeSchedules = 6

// strongerCause returns the cause of a failure with the kind of fault that has found it, or nil if
// minimizing has kept its class. Without it, an accepted file would not cover its own world.
func (v *investigation) strongerCause(r Result, weaker *plan.Cause) *plan.Cause {
	i := r.trigger(weaker)
	if i < 0 {
		return causeAt(v.firstHarm(r))
	}
	class := r.start().Faults[i].Class()
	if class == weaker.Class {
		return nil
	}
	c := r.Smallest().Case.Strengthened(weaker.Class, class)
	run := func() *pool.Outcome { return v.Host.Run(pool.Task{Case: c, Options: worker.Options{Unaccept: true}}) }
	o := run()
	// A rounded time may lie on the edge of the window, where the schedule decides whether a fault does harm.
	for left := edgeSchedules; left > 0 && !samebug.Reproduces(v.want, o.Failure) && !v.Host.Late(); left-- {
		c.Luck, c.FIFO = c.Luck+1, false
		o = run()
	}
	stronger := v.causeOf(r, o)
	if stronger == nil || stronger.Class != class {
		return nil
	}
	return stronger
}

// trigger returns the index of the fault in the first run that the triggering fault of the minimized run
// has come from, or -1. It is of that class or a stronger one, and begins at about the same time.
func (r *Result) trigger(cause *plan.Cause) int {
	var began time.Duration
	small := r.Smallest().Detail()
	for k, i := range small.Begun {
		if small.Case.Faults[i].Class() == cause.Class {
			began = small.Began[k]
		}
	}
	first := r.First.Detail()
	nearest, least := -1, time.Duration(math.MaxInt64)
	for k, i := range first.Begun {
		if gap := (first.Began[k] - began).Abs(); gap < least && first.Case.Faults[i].Includes(cause.Class) {
			nearest, least = i, gap
		}
	}
	return nearest
}

package pipeline

import (
	"math"
	"time"

	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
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
	if r.Brief {
		return r.Reduction, Location{}
	}
	v.Observer.Stage("moving the fault to other calls")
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

// causeOf returns the cause of a run, or nil if it does not show the failure or needs no fault.
func (v *investigation) causeOf(r Result, o *pool.Outcome) *plan.Cause {
	if !v.want.ReproducedBy(o.Failure) {
		return nil
	}
	q := v.inquiry(r)
	q.Smallest = o
	return q.Cause(v.want.ReproducedBy, r.Budget/causeShare)
}

// strongerCause returns the cause of a failure with the kind of fault that has found it, or nil if
// minimizing has kept its class. Without it, an accepted file would not cover its own world.
func (v *investigation) strongerCause(r Result, weaker *plan.Cause) *plan.Cause {
	i := r.trigger(weaker)
	if i < 0 {
		return nil
	}
	class := r.start().Faults[i].Class()
	if class == weaker.Class {
		return nil
	}
	c := r.Smallest().Case.Strengthened(weaker.Class, class)
	stronger := v.causeOf(r, v.Host.Run(pool.Task{Case: c, Options: worker.Options{Unaccept: true}}))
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

package pipeline

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/shrink"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A search for preemptions needs about fewestScheduleRuns for its bisection and its proof.
const fewestScheduleRuns, mostScheduleRuns = 40, 2000

// minimizeSchedule returns the failure with only the preemptions that it needs, or else as it is. It uses what
// minimizing has left of its budget.
func (v *investigation) minimizeSchedule(r Result) Reduction {
	left := int64(r.forMinimizing()) - r.Reduction.used.Work
	if !v.mayBeRace(r) || left < fewestScheduleRuns*v.Test.Cost(r.Smallest()) {
		return r.Reduction
	}
	v.Observer.Step("minimizing the schedule")
	s := shrink.ScheduleSearch{Run: v.trySchedule, Budget: shrink.Cost{Runs: mostScheduleRuns, Work: left}}
	c, found := s.Minimize(r.Smallest().Case)
	if !found {
		return r.Reduction
	}
	smaller := r.Reduction
	smaller.used = shrink.Cost{Runs: smaller.used.Runs + s.Used().Runs, Work: smaller.used.Work + s.Used().Work}
	smaller.outcome = v.Host.Run(pool.Task{Case: c, Options: worker.Options{Check: true, RecordTriggers: true}})
	if !samebug.Reproduces(v.want, smaller.outcome.Failure) {
		return r.Reduction
	}
	smaller = v.confirmSmaller(r, smaller)
	if smaller.outcome == nil {
		return r.Reduction
	}
	return smaller
}

// mayBeRace reports whether a minimized failure may depend on a preemption that its plan does not name already.
func (v *investigation) mayBeRace(r Result) bool {
	c := r.Smallest().Case
	if r.Reduction.outcome == nil || v.want.Property == pool.DataRace {
		return false
	}
	isHold := func(f faults.Fault) bool { return f.Kind == faults.Hold }
	if c.FIFO || c.Script != nil || slices.ContainsFunc(c.Faults, isHold) {
		return false
	}
	return !v.File(&r).InAllSchedules()
}

func (v *investigation) trySchedule(c plan.Case, turns int) shrink.ScheduleResult {
	if v.Host.Late() {
		return shrink.ScheduleResult{}
	}
	o := v.Host.Run(pool.Task{Case: c, Options: worker.Options{Brief: true, ListTurns: turns}})
	res := shrink.ScheduleResult{Fails: samebug.Reproduces(v.want, o.Failure), Passes: o.Passed(), Work: v.Test.Cost(o)}
	if res.Fails {
		res.Turns = slices.DeleteFunc(o.Turns, func(t plan.Turn) bool { return t.Step > o.Failure.Step })
	}
	return res
}

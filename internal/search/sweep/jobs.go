package sweep

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A request may leave work for later in a timer, or in a queue that is not read. If a fault loses
// or repeats that work, the data is right until the work is due. So a world that has passed runs
// again, and goes on to the last job of its request.

// untilJob returns that world for the outcome of an injection, if there is one.
func (r *requestPlan) untilJob(in *injection, o *pool.Outcome) []*injection {
	if in.depth != 1 || !in.mayHarmJob() {
		return nil
	}
	if !o.Passed() || slices.ContainsFunc(o.Accepted, func(a results.Accepted) bool { return a.Occurred }) {
		return nil // the job would only show the same damage again
	}
	for _, listed := range slices.Backward(r.list) {
		if listed.Purpose != results.Job || listed.Single != in.scenario.Opening {
			continue
		}
		job := *listed
		firstSkip := slices.IndexFunc(job.Steps, func(step plan.Step) bool { return step.Skip > 0 })
		job.Steps = slices.Concat(in.scenario.Steps, job.Steps[firstSkip:])
		later := r.injection(&job, max(in.rank, elsewhere))
		later.fault, later.key, later.line, later.depth, later.sites = in.fault, in.key, in.line, in.depth, in.sites
		return []*injection{later}
	}
	return nil
}

// mayHarmJob reports whether the world of an injection has one request, whose later work it may lose
// or repeat.
func (in *injection) mayHarmJob() bool {
	switch s := in.scenario; {
	case s.Purpose == results.Race:
		first, second := s.Steps[len(s.Steps)-2], s.Steps[len(s.Steps)-1]
		return first.Request == second.Request && !second.OtherValue && in.isAtWrite
	case s.Purpose != results.Alone && s.Purpose != results.WithRetry:
		return false
	case in.fault.Effect == faults.Fails, in.fault.Effect == faults.ResponseLost:
		return in.isAtWrite
	}
	return in.fault.Effect == faults.ProcessKilled
}

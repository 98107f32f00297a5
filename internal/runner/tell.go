package runner

import (
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/cause"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/trace/story"
)

// toldSteps is the length of the longest run that is recorded for its story.
const toldSteps = 5_000_000

// tell records a world that fails, and tells its story. The failure file is the one to name in the
// command that repeats the run. The story is nil if the world is too long, or does not fail when it
// is recorded. Always says that the failure is known to occur in all schedules.
func (r *Runner) tell(o *pool.Outcome, file string, known story.Known, always bool) (*trace.Run, *story.Story) {
	if o.Steps > toldSteps || o.Failure.Machine || r.late() {
		return nil, nil
	}
	run := r.record(o.Case, file)
	if run.Failure == "" {
		return run, nil
	}
	c := o.Detail().Case
	if len(c.Faults) > 0 || !always {
		known.Passing = r.neighbour(o, c)
	}
	known.Operations = c.Operations()
	s := story.Of(run, known)
	s.Keep(run)
	return run, s
}

// neighbour returns a run that passes and is almost the same as one that fails, or nil.
func (r *Runner) neighbour(o *pool.Outcome, c plan.Case) *trace.Run {
	r.doing("looking for a similar run that passes")
	for _, one := range cause.Twins(c, o.Failure) {
		if r.late() {
			return nil
		}
		if other := r.do(pool.Task{Case: one, How: pool.How{Record: true}}); other.Passed() {
			return decoded(other.Trace(trace.Meta{}))
		}
	}
	return nil
}

// inAllSchedules reports whether the failure of a file has occurred in each of several schedules that were tried.
func inAllSchedules(f *plan.File) bool {
	rate := f.Rate(plan.Schedules)
	return rate.Of > 1 && rate.Fails == rate.Of && !f.Edited()
}

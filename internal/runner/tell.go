package runner

import (
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/cause"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/report"
	"github.com/terrella-go/terrella/internal/runner/trial"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/trace/story"
)

// toldSteps is the length of the longest run that is recorded for its story.
const toldSteps = 5_000_000

// tell records a world that fails, and tells its story. The failure file is the one to name in the
// command that repeats the run. The story is nil if the world is too long, or does not fail when it
// is recorded. Always says that the failure is known to occur in all schedules. Runs limits the search for its twin.
func (r *Runner) tell(o *pool.Outcome, file string, known story.Known, always bool, runs int) (*trace.Run, *story.Story) {
	if o.Steps > toldSteps || o.Failure.Machine || r.late() {
		return nil, nil
	}
	run := r.record(o.Case, file)
	if run.Failure == "" {
		return run, nil
	}
	if len(o.Detail().Case.Faults) > 0 || !always {
		known.Passing = r.twin(o, runs)
	}
	s := story.Of(run, known)
	s.Keep(run)
	return run, s
}

// tellAgain is tell for a failure that is replayed.
func (r *Runner) tellAgain(o *pool.Outcome, file string, known story.Known, always bool) (*trace.Run, *story.Story) {
	return r.tell(o, file, known, always, cause.TwinRunsAgain(o.Detail()))
}

// known returns what a saved failure adds to the story of its run. If suspect lines are asked for, it looks for them now.
func (r *Runner) known(t *trial.Trial, suspects bool) story.Known {
	k, o := t.Known(), t.Shown()
	if suspects && !o.Failure.Machine {
		r.doing("looking for a suspect line")
		s := &search{runner: r, want: o.Failure}
		s.Add(r.doUnless)
		parts, why := s.inquiry(&failure{first: o, smallest: o}).Explain()
		found := report.Known(&plan.File{Parts: parts})
		k.Lines, k.NoSuspect = found.Lines, why
	}
	return k
}

// twin returns a run that passes and is almost the same as one that fails, or nil.
func (r *Runner) twin(o *pool.Outcome, runs int) *trace.Run {
	r.doing("looking for a similar run that passes")
	var nearest *pool.Outcome
	cause.FindTwin(o.Detail(), o.Failure, runs, func(one plan.Case) bool {
		if r.late() {
			return false
		}
		other := r.do(pool.Task{Case: one, How: pool.How{Record: true}})
		if other.Passed() {
			nearest = other
		}
		return other.Passed()
	})
	if nearest == nil {
		return nil
	}
	return decoded(nearest.Trace(trace.Meta{}))
}

// inAllSchedules reports whether the failure of a file has occurred in each of several schedules that were tried.
func inAllSchedules(f *plan.File) bool {
	rate := f.Rate(plan.Schedules)
	return rate.Of > 1 && rate.Fails == rate.Of && !f.Edited()
}

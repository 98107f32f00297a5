package pipeline

import (
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/cause"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/trial"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// An Explanation is a failing world as it was recorded, and what that shows.
type Explanation struct {
	Run   *trace.Run   // nil if the world is too long to be recorded
	Story *story.Story // nil then, and also if the world does not fail when it is recorded

	twin     *plan.Twin // nil if no similar run passes
	timedOut bool       // the test had no time left to record the world
}

func (v *investigation) explain(r Result) Explanation {
	v.Observer.Stage("writing the report")
	if run := r.lastReplay().recorded; run != nil {
		v.Remember(r.First.Case, run)
	}
	file := v.File(&r)
	return v.compare(r.Smallest(), r.Saved.Name, report.Known(file), cause.TwinSearch{Always: file.InAllSchedules()})
}

// Explain runs the last stage alone, for a failure that has no file.
func (p *Pipeline) Explain(o *pool.Outcome) Explanation {
	return p.compare(o, "", story.Known{}, cause.TwinSearch{Replay: true})
}

// ExplainSaved runs the last stage alone, for a saved failure that has occurred again in a trial.
func (p *Pipeline) ExplainSaved(q Request, f *options.File, t *trial.Trial) *Result {
	r := Result{Request: q, Saved: Saved{Name: f.Name, File: f.File}}
	known, twins := t.Known(), cause.TwinSearch{Replay: true}
	if q.First == t.Base {
		twins.Saved, twins.Always = f.Twin, f.InAllSchedules()
	}
	r.Explanation = p.compare(q.First, f.Name, known, twins)
	return &r
}

// compare records a world that fails, and compares it with its twin. The failure file is the one to name in
// the command that repeats the run.
func (p *Pipeline) compare(o *pool.Outcome, file string, known story.Known, twins cause.TwinSearch) (e Explanation) {
	if o.Steps > MostRecordedSteps || o.Failure.Machine {
		return e
	}
	if p.Host.Late() {
		return Explanation{timedOut: !p.Host.Interrupted()}
	}
	e.Run = p.Record(o.Case, file)
	if e.Run.Failure == "" {
		return e
	}
	twin := twinRecorder{Pipeline: p, focus: e.Run.Focus(), hasFaults: len(o.Detail().Begun) > 0}
	if given := o.Case.Preemptions(); given != nil && twin.passes(o.Case.WithPreemptions(given.WithoutLast())) {
		known.Unpreempted = twin.trace()
	}
	if known.Unpreempted == nil || len(o.Detail().Begun) > 0 {
		e.twin = twins.Find(o.Detail(), o.Failure, twin.passes)
	}
	if known.Unpreempted != nil && (e.twin == nil || e.twin.Redraw != 0) { // no other schedule is as close
		known.Passing, known.Rescheduled = known.Unpreempted, true
	} else if e.twin != nil {
		known.Passing, known.Rescheduled, known.StoppedAt = twin.trace(), e.twin.Redraw != 0, twin.stoppedAt
	}
	twin.addChain(&known, o, e.twin)
	e.Story = story.Of(e.Run, known)
	e.Story.Keep(e.Run)
	return e
}

// A twinRecorder records the candidates for a twin, and keeps the last one that has passed.
type twinRecorder struct {
	*Pipeline
	focus     uint64
	hasFaults bool // in the failing run
	passing   *pool.Outcome
	stoppedAt time.Duration // 0 if its test has run to its end
}

func (t *twinRecorder) passes(c plan.Case) bool {
	if t.Host.Late() {
		return false
	}
	t.Observer.Step("looking for a similar run that passes")
	o := t.Host.Run(pool.Task{Case: c, Options: worker.Options{Record: true, Focus: t.focus, OnlyOwnData: t.hasFaults}})
	if !o.Passed() || o.Skipped != "" {
		return false
	}
	t.passing, t.stoppedAt = o, 0
	if o.Elapsed >= c.Until {
		t.stoppedAt = c.Until
	}
	return true
}

// addChain records the runs that tell what each earlier fault of a failure has changed, given its own twin.
func (t *twinRecorder) addChain(known *story.Known, o *pool.Outcome, own *plan.Twin) {
	chain := cause.ChainOf(o.Detail(), o.Failure)
	twins := chain.Twins(own)
	if o.Steps*uint64(len(twins)) > MostRecordedSteps || o.Serial != nil {
		return
	}
	for _, c := range twins {
		if t.passes(c) {
			known.Chain, known.StoppedAt = append(known.Chain, t.trace()), max(known.StoppedAt, t.stoppedAt)
		}
	}
	if known.Chain == nil {
		return
	}
	for _, c := range chain.Controls() {
		if t.passes(c) {
			known.Controls = append(known.Controls, t.trace())
		}
	}
}

func (t *twinRecorder) trace() *trace.Run { return decoded(t.passing.Trace(trace.Meta{})) }

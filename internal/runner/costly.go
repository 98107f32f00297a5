package runner

import (
	"time"

	"github.com/terrella-go/terrella/internal/explain/story"
	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/shrink"
	"github.com/terrella-go/terrella/internal/runner/variations"
	"github.com/terrella-go/terrella/internal/trace"
)

// A world with a database takes seconds, so a search has only dozens of runs. It begins with a guess from the story of
// the failure, ends its trial runs early, and confirms what comes of them in full.

// costly reports whether the budget allows only few runs like this one.
func (r *Runner) costly(o *pool.Outcome) bool {
	return r.options.Shrink > 0 && (&shrink.Search{MaxWork: int64(r.minimizing()), RunWork: r.test().Cost(o)}).Lean()
}

const (
	// hastePart is by how much trial runs shorten the wait for the property that fails.
	hastePart = 12
	// fewestRuns is how many runs like the first a search should be able to pay for.
	fewestRuns = 20
)

// budget returns the work for minimizing. If that would pay for very few runs, it grows by up to the same again: no
// search for suspect lines follows then.
func (r *Runner) budget(first *pool.Outcome) time.Duration {
	return min(max(fewestRuns*time.Duration(r.test().Cost(first)), r.minimizing()), 2*r.minimizing())
}

// firstRun returns the events of the witness.
func (f *failure) firstRun(r *Runner) *trace.Run {
	if f.witnessed == nil {
		f.witnessed = decoded(f.witness.Trace(r.meta(uint64(f.first.Seed), "")))
	}
	return f.witnessed
}

// clues reads the recorded run of the first failure.
func (s *search) clues(f *failure) (c shrink.Clues) {
	if f.witness == nil || f.witness.Hits == nil {
		return c
	}
	c.Hits, c.Calls = f.witness.Hits.Faults, f.witness.Hits
	if f.witness.Steps > toldSteps {
		return c
	}
	run := f.firstRun(s.runner)
	s.cause = story.CauseOf(run)
	for _, link := range story.Chain(run) {
		switch mark := (faults.Mark{Node: link.Node, At: link.At}); {
		case link.Fault:
			c.Blamed = append(c.Blamed, link.At)
		case link.Down > 0:
			c.Outages = append(c.Outages, shrink.Outage{Mark: mark, For: link.Down})
			fallthrough
		default:
			c.Chain = append(c.Chain, mark)
		}
	}
	return c
}

// confirm runs a case to its end, and looks whether it fails by the same bug. The search keeps the run if so.
func (s *search) confirm(f *failure, c plan.Case) shrink.Result {
	r := s.runner
	if s.ext4 {
		c = onExt4(c)
	}
	t := pool.Task{Case: c, How: pool.How{Within: s.within, Check: true, Meet: true, Record: f.first.Steps <= toldSteps}}
	o := r.do(t)
	if t.Record && !s.same(o.Failure) && f.witness == nil { // recording may have moved the schedule
		t.Record = false
		o = r.do(t)
	}
	res := shrink.Result{Runs: 1, Work: r.test().Cost(o)}
	if !s.same(o.Failure) { // the trial run has given up too soon
		s.haste.Part /= 3
		return res
	}
	if f.replayed != nil && variations.Exceeds(o, f.replayed) {
		return res
	}
	if t.Record {
		run := decoded(o.Trace(r.meta(c.Seed, "")))
		if s.cause.Contradicts(run) {
			return res
		}
		r.recording = recording{c, run}
	}
	s.confirmed, res.Fails, res.At = o, true, int64(o.Failure.At)
	return res
}

package pipeline

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/variations"
	"github.com/terrella-go/terrella/internal/search/shrink"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Reduction is what minimizing has made of a failure.
type Reduction struct {
	outcome *pool.Outcome // nil if the failure stays as it was found
	replay  replay
	used    shrink.Cost
	wide    *plan.Case // see shrink.Search.Wide
	strict  int        // see failsBeyondExt4
	notes   []string
	// acceptedBy is the accepted file that needs no fault, if the failure has turned out to be its bug.
	acceptedBy string

	finished    bool // the search has ended before its budget
	late        bool // it had to end early
	interrupted bool // because of a signal
}

// A minimizer runs the worlds that package shrink asks for. Its trials end early, and shorten the waits at
// the end of the test. Its full runs do neither, and are recorded, so that the value which the failure is
// about can be followed.
type minimizer struct {
	*investigation
	request   Request
	first     replay
	fate      *follow.Fate  // of the value in the first run, if that was recorded and names one
	hasCalls  bool          // the first run has calls at which a narrow fault can be tried
	haste     plan.Haste    // of the trials
	unaccepts bool          // the trials have to show the bugs of accepted files too
	ext4      bool          // all cases are run with ext4
	avoid     []*plan.Cause // a case with a fault in one of these windows is rejected

	// confirmed is the last full run that has shown the bug.
	confirmed *pool.Outcome
}

const (
	// hastePart is by how much trials shorten a wait at first, and hasteStep by how much less if that misleads.
	hastePart, hasteStep = 12, 3
	// maxShrinkRuns limits a search of the usual budget, options.ShrinkTime, by its worlds.
	maxShrinkRuns = 10_000
	// fewestRuns is how many runs like the first a search should be able to pay for.
	fewestRuns = 20
)

// worthFollowing reports whether minimizing should follow the value that the failure is about, and note
// the calls of the nodes. The first run has to be recorded for that.
func (q *Request) worthFollowing() bool {
	return q.First.Steps <= MostRecordedSteps && q.First.Failure.Property != pool.DataRace && !shrink.Small(q.start())
}

// minimize looks for a smaller case that fails in the same way.
func (v *investigation) minimize(r Result) Reduction {
	v.Observer.Stage("minimizing the failure")
	m := &minimizer{investigation: v, request: r.Request, first: r.Confirmation.replay}
	// Without its faults, the failure may turn out to be a known one that needs none.
	faultless := accept.WithoutFault(r.First)
	m.unaccepts = faultless != "" && !v.AcceptsNothing
	start := r.start()
	repeats := m.findHaste(start)
	if !repeats && m.unaccepts { // the world has had to go past another known failure
		m.unaccepts = false
		repeats = m.findHaste(start)
	}
	switch {
	case repeats:
	case v.Host.Late(), v.want.Property == pool.DataRace: // a process reports a race once
		return Reduction{}
	default:
		return Reduction{notes: []string{"The failure is not minimized: " +
			"it does not occur when its faults and operations are replayed from a plan."}}
	}
	m.avoid = r.Avoid
	if m.avoid != nil && !m.fails(start) { // it has such a fault itself
		m.avoid = nil
	}
	if m.first.recorded != nil {
		m.fate = follow.FateOf(m.first.recorded)
		m.hasCalls = len(m.first.outcome.Detail().Calls) > 0
	}
	smaller := m.shrink(start)
	if m.unaccepts && smaller.outcome != nil {
		if len(smaller.outcome.Detail().Begun) == 0 {
			return Reduction{acceptedBy: faultless}
		}
		switch files := m.filesCovering(smaller.outcome); {
		case slices.Contains(files, faultless): // it has kept a fault that only provides the luck
			return Reduction{acceptedBy: faultless}
		case files != nil: // it has slipped to a known failure that needs a fault, so it has to keep clear of those
			m.unaccepts = false
			smaller = m.shrink(start)
		}
	}
	if !r.Brief {
		smaller.strict = v.failsBeyondExt4(cmp.Or(smaller.outcome, r.First))
	}
	m.ext4 = smaller.needsStrictDisk()
	if m.ext4 && m.fails(start) { // the first failure needs no strict disk, so the search has slipped to another bug
		smaller = m.shrink(start)
	}
	return v.confirmSmaller(r, smaller)
}

// findHaste chooses the greatest haste with which a trial of a case fails, and reports whether there is one.
func (m *minimizer) findHaste(start plan.Case) bool {
	m.haste = plan.Haste{Property: m.want.Property, Part: hastePart}
	for !m.fails(start) {
		if m.haste.Part <= 1 || m.want.Property == pool.DataRace {
			return false
		}
		m.haste.Part /= hasteStep
	}
	return true
}

// filesCovering returns the known files that the failures of a run belong to, or nil if it has a new failure.
func (m *minimizer) filesCovering(smaller *pool.Outcome) (files []string) {
	c := smaller.Case
	c.Haste = plan.Haste{}
	o := m.Host.Run(pool.Task{Case: c})
	if o.Failure != nil {
		return nil
	}
	for _, a := range o.Accepted {
		if a.Occurred {
			files = append(files, a.Name)
		}
	}
	return files
}

// shrink runs one search.
func (m *minimizer) shrink(start plan.Case) Reduction {
	s := &shrink.Search{Confirm: m.confirm, Budget: m.budget(), Values: m.Host.Simplify}
	// An accepted file is compared with the faults that the world has had, and not with others that do the same harm.
	s.KeepCause = accept.Resembles(m.request.First)
	at := worker.Progress{Faults: len(start.Faults), Operations: len(start.Ops)}
	s.Progress = func(pass string, best plan.Case) {
		at.Stage, at.Faults, at.Operations = pass, len(best.Faults), len(best.Ops)
	}
	s.Try = func(cases []plan.Case) iter.Seq[shrink.Result] {
		at.Runs = s.Used().Runs
		at.Done = min(float64(s.Used().Work)/float64(max(s.Budget.Work, 1)), 1)
		m.Observer.Progress(at)
		return m.try(cases)
	}
	m.confirmed = nil
	_, finished := s.Run(start, resultOf(m.first.outcome, m.fate))
	m.workers.Wait()
	if m.confirmed == nil && finished { // nothing can be left out, and the report says so
		m.confirm(start)
	}
	out := Reduction{
		outcome: m.confirmed, used: s.Used(), wide: s.Wide(),
		finished: finished, late: m.Host.Late(), interrupted: m.Host.Interrupted(),
	}
	if out.outcome == nil && !out.finished && !out.late {
		out.notes = []string{"The failure is not minimized: the budget ran out before a smaller plan had failed in a " +
			"full run.\nTo go on, give its file to terrella replay --smaller."}
	}
	return out
}

// budget returns the budget of one search. If it would pay for very few runs, it grows by up to the same again.
func (m *minimizer) budget() shrink.Cost {
	work := int64(m.request.forMinimizing())
	return shrink.Cost{
		Runs: maxShrinkRuns * max(1, int(m.request.Budget/options.ShrinkTime)),
		Work: min(max(fewestRuns*m.Test.Cost(m.request.First), work), 2*work),
	}
}

func (m *minimizer) task(c plan.Case) pool.Task {
	if m.ext4 {
		c = onExt4(c)
	}
	t := pool.Task{Case: c, Options: worker.Options{EnforceLimits: !m.first.outcome.Fit.Exceeded}}
	t.Unaccept = m.unaccepts
	if m.avoid != nil {
		t.Hits = faults.AllClasses
	}
	return t
}

// slipped reports whether a run has had a fault within the window of a known bug, or has the symptom of an accepted
// file although the first run has not.
func (m *minimizer) slipped(o *pool.Outcome) bool {
	if accept.Resembles(o) && !accept.Resembles(m.request.First) {
		return true
	}
	for _, hit := range o.Hits {
		for _, c := range m.avoid {
			if c.Matches(hit.Fault) && samebug.InWindow(c, hit) {
				return true
			}
		}
	}
	return false
}

// try runs cases as trials, and yields their results.
func (m *minimizer) try(cases []plan.Case) iter.Seq[shrink.Result] {
	tasks := make([]pool.Task, len(cases))
	for i, c := range cases {
		c.Haste.Property, c.Haste.Part = m.haste.Property, m.haste.Part
		tasks[i] = m.task(c)
		tasks[i].Brief = true
	}
	return func(yield func(shrink.Result) bool) {
		for o := range m.each(tasks) {
			res := shrink.Result{Fails: samebug.Reproduces(m.want, o.Failure) && !m.slipped(o), Work: m.Test.Cost(o)}
			if res.Fails {
				res.At = o.Failure.At
			}
			if m.Host.Late() {
				res.Work = 2 * m.request.Budget.Nanoseconds() // the search has to end
			}
			if !yield(res) {
				return
			}
		}
	}
}

// fails reports whether a trial of a case fails.
func (m *minimizer) fails(c plan.Case) bool {
	return !m.Host.Late() && slices.Collect(m.try([]plan.Case{c}))[0].Fails
}

// confirm runs a case to its end, and looks whether it fails by the same bug.
func (m *minimizer) confirm(c plan.Case) shrink.Result {
	t := m.task(c)
	t.Check, t.RecordTriggers = true, true
	t.Record = m.fate != nil || m.hasCalls && !shrink.Small(c) // only a recorded run notes its calls
	o := m.Host.Run(t)
	rejected := shrink.Result{Work: m.Test.Cost(o)}
	if !samebug.Reproduces(m.want, o.Failure) {
		m.haste.Part /= hasteStep
		return rejected
	}
	if variations.Exceeds(o, m.first.outcome) {
		return rejected
	}
	var fate *follow.Fate
	if m.fate != nil {
		run := m.Trace(o)
		fate = follow.FateOf(run)
		want := withFate(m.request.First.Failure, m.first.recorded, m.fate)
		if !samebug.Reproduces(want, withFate(o.Failure, run, fate)) {
			return rejected
		}
		m.Remember(t.Case, run)
	}
	m.confirmed = o
	res := resultOf(o, fate)
	res.Work = rejected.Work
	return res
}

// withFate returns the failure of a recorded run, with the fate of its value, which may be nil.
func withFate(f *results.Failure, run *trace.Run, fate *follow.Fate) *results.Failure {
	out, fate := *f, cmp.Or(fate, new(follow.Fate))
	out.Fate = &results.Fate{
		Finding: string(fate.Finding), Holder: fate.Holder, Acknowledged: fate.Acknowledged, Reached: fate.Reached,
		Waits: follow.LongWaits(run),
	}
	return &out
}

// resultOf returns what the search may know of a full run that has failed. The fate may be nil.
func resultOf(o *pool.Outcome, fate *follow.Fate) shrink.Result {
	res, d := shrink.Result{Fails: true, At: o.Failure.At}, o.Detail()
	res.Began, res.Calls = make(map[string]time.Duration), d.Calls
	for _, f := range d.Case.Faults {
		res.Began[f.String()] = shrink.Never
	}
	for i, number := range d.Begun {
		res.Began[d.Case.Faults[number].String()] = d.Began[i]
	}
	if fate != nil {
		for _, a := range fate.Path {
			// No fault can be injected after healing, when a check may poll a service for the value.
			if d.Calm == 0 || a.At < d.Calm {
				res.Marks = append(res.Marks, shrink.Mark{At: a.At, Node: a.From})
			}
		}
	}
	if res.Marks == nil {
		res.Marks = []shrink.Mark{{At: o.Failure.At, Node: o.Failure.Node}}
	}
	return res
}

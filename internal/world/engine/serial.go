package engine

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/footprint"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// This file has what workload.Serial needs of one world. references.go runs the other worlds with
// which that is compared.

// serialWorld is a world's part in that. Only the test's function uses it.
type serialWorld struct {
	w *World

	// These are set before the world begins. A reference has a script, and any other world has a
	// scenario once the test's requests are known.
	references *references
	spec       *serial.Spec
	script     *serial.Script
	named      *plan.Scenario
	scenario   *serial.Scenario
	misfit     error // says why the scenario of the case was not used

	// standsIn says that the world is a failing reference, which runs in the place of a world that needs it.
	standsIn bool

	// onlyOwnData says that the world reports no finding that its references have by themselves.
	onlyOwnData bool
	// endings is nil if the world has to run to its end.
	endings *worker.Endings
	// transcript is nil unless the world notes its basis.
	transcript *transcript

	begun       bool
	usedSetup   bool         // of its scenario
	usedSteps   bool         // likewise
	again       bool         // the world has ended early, and has to start again
	question    specQuestion // that it needs answered before
	hasSkipped  bool
	readsSource bool // a node has opened a file of Go code
	watching    bool // see control.Serial.Watch
	faults      int  // that had begun by then
	reference   *serial.Reference
	times       trace.Scenario
	outcome     results.Serial
}

// serialControl implements [control.Serial].
type serialControl struct{ w *World }

func (c worldControl) Serial() control.Serial { return serialControl(c) }

func (c serialControl) Begin(listed serial.Workload) (sequences int, settle time.Duration) {
	w, s := c.w, &c.w.serial
	switch {
	case s.begun:
		w.refuse("workload: a world can run only one Serial; list all requests in it, or write another test")
	case w.injector.Calls() > 0:
		w.refuse("workload: Serial injects its own faults, because it also needs runs without any; " +
			"remove the call of Inject, and put a storm of your own into Serial.Storm")
	}
	s.begun = true
	var known bool
	var err error
	kernel.Outside(func() { known, err = s.references.register(listed) })
	if err != nil {
		w.refuse(err.Error())
	}
	if !known {
		s.again = true
		kernel.Stop()
	}
	if reason := s.references.refusal(); reason != "" {
		w.refuse(reason)
	}
	w.stores.watchFiles()
	if s.script != nil {
		return s.script.Sequences(), s.script.Settle
	}
	return 0, s.scenario.Settle
}

func (c serialControl) Setup() []int {
	c.w.branch.offer()
	s := &c.w.serial
	s.usedSetup = true
	if s.script != nil {
		return s.script.Setup
	}
	return s.scenario.Setup
}

func (c serialControl) Plan() (*serial.Scenario, *serial.Script) {
	c.w.branch.offer()
	s := &c.w.serial
	s.usedSteps = true
	s.outcome.Beginning = c.w.costSoFar()
	if s.script == nil && s.references.suite == nil {
		c.w.serial.checkWorking()
	}
	return s.scenario, s.script
}

func (c serialControl) Consult(q serial.Question) (answer any) {
	s := &c.w.serial
	var missing []serial.Script
	kernel.Outside(func() { answer, missing = s.spec.Answer(s.scenario, q) })
	if missing != nil {
		s.again, s.question = true, answering(s.scenario, q, &answer)
		kernel.Stop()
	}
	c.NoteAnswer(q, answer)
	return answer
}

// answering returns a function that stores the answer to a question.
func answering(sc *serial.Scenario, q serial.Question, answer *any) specQuestion {
	return func(spec *serial.Spec) (missing []serial.Script) {
		*answer, missing = spec.Answer(sc, q)
		return missing
	}
}

func (c serialControl) Deliver(r *serial.Reference) { c.w.serial.reference = r }

func (c serialControl) Targets() (nodes []api.Node) {
	for _, n := range c.w.usualVictims() {
		if n.IsExternal() || !c.w.stores.storageOf(n).Outside {
			nodes = append(nodes, nodeOf(n))
		}
	}
	return nodes
}

func (c serialControl) SetCatalogs(catalogs map[string]footprint.Catalog) {
	c.w.injector.Surveyor.Catalogs = catalogs
}

func (c serialControl) NeedsCatalogs() bool { return c.w.input.Quiet && c.w.serial.script == nil }

func (c serialControl) Mark(phase faults.Phase) {
	w, times := c.w, &c.w.serial.times
	switch phase {
	case faults.Storming:
		if w.serial.endings != nil {
			kernel.Aside(coverage.Branches.Restart)
		}
		if w.config.suite != nil && w.input.Faults == nil && c.databases() != nil { // SQLite is called under a lock
			w.injector.Surveyor.SurveyRequestLocks()
		}
		for _, n := range w.nodes.All() {
			if storage := w.stores.storageOf(n); storage.Transactional {
				w.injector.Surveyor.Transactional = append(w.injector.Surveyor.Transactional, n.Name)
			} else if storage.Outside || n.IsExternal() {
				w.injector.Surveyor.Outsiders = append(w.injector.Surveyor.Outsiders, n.Name)
			} else if n.Client {
				w.injector.Surveyor.Clients = append(w.injector.Surveyor.Clients, n.Name)
			}
		}
	case faults.Requesting:
		times.Began = w.Elapsed()
	case faults.Checking:
		times.Checked = w.Elapsed()
	case faults.Retrying:
		times.Retried = w.Elapsed()
	case faults.Resuming:
		times.Final = cmp.Or(times.Final, w.Elapsed())
	}
	kernel.Aside(func() { w.injector.Surveyor.Enter(phase) })
}

func (c serialControl) Watch() {
	w := c.w
	w.serial.watching = true
	w.serial.faults = w.injector.Count()
	kernel.Unmarked(w.input.Seed, func() {
		if err := w.injector.Watch(func() { w.nodes.SetHealed(false) }); err != nil {
			w.misused("Serial.Storm: %v", err)
		}
	})
}

func (c serialControl) StopWatching() {
	w := c.w
	switch {
	case !w.serial.watching:
	case w.injector.Count() > w.serial.faults:
		w.Heal()
		begun, times := w.injector.Begun(), &w.serial.times
		times.Checked = max(times.Checked, begun[len(begun)-1].Ended) // a report has to reach that fault
	default:
		w.injector.Heal()
	}
	w.serial.watching = false
}

func (c serialControl) HasHold() bool {
	return slices.ContainsFunc(c.w.input.Faults, func(f faults.Fault) bool { return f.Kind == faults.Hold })
}

func (c serialControl) Stagger()             { c.w.nodes.Stagger() }
func (c serialControl) Interruptions() int   { return c.w.serial.interruptions() }
func (c serialControl) Faults() int          { return c.w.injector.Count() }
func (c serialControl) Lasting() func() bool { return c.w.injector.Lasting() }

func (c serialControl) Steps() uint64 {
	m, _ := kernel.Now()
	return m.Step
}

func (c serialControl) CanSkip(d time.Duration) bool {
	// A world has to last some hours after a skip, and thrice as long again after a skip to a job.
	const maxEnding, jobRounds = 8 * time.Hour, 6
	limit := c.w.config.MaxTime
	isUsual := d <= 3*time.Hour
	return limit == 0 || limit >= maxEnding && (isUsual || limit >= maxEnding+jobRounds*(c.w.Elapsed()+d))
}

func (c serialControl) Skip(d time.Duration, mayExit func(node string) bool) {
	c.w.serial.hasSkipped = true
	c.w.nodes.Skip(d, mayExit)
}

func (c serialControl) ExitsAfterSkips() map[string]time.Duration { return c.w.nodes.ExitsAfterSkips() }

func (c serialControl) Report(v serial.Verdict, waited string) {
	w, out := c.w, &c.w.serial.outcome
	out.Warnings = append(out.Warnings, v.Warnings...)
	var first *failure // that the test does not accept
	for _, found := range v.Findings {
		if first == nil && w.failsTest() {
			return
		}
		if found.OfReferences && c.seeksOther(found) { // it would keep any run from passing
			continue
		}
		if found.Kind == results.OverlappingResponses {
			w.Accept(found.Kind,
				"a warning: the data is right, but a response has seen other work that went on meanwhile")
		}
		f := c.failureOf(found, waited)
		if first != nil {
			w.accepted.addAnomalies(first, f)
			continue
		}
		w.failWith(f)
		if w.failsTest() {
			first, out.Advice = f, c.adviceOn(found)
		}
	}
}

// seeksOther reports whether the world runs for the sake of another failure than a finding.
func (c serialControl) seeksOther(found serial.Finding) bool {
	wanted := c.w.accepted.wanted
	return c.w.serial.onlyOwnData || wanted != nil && !samebug.ShowsAny(found.Anomalies, wanted.Anomalies)
}

// failureOf returns the failure for a finding. If the baseline has a part of that, the message begins with the rest.
func (c serialControl) failureOf(found serial.Finding, waited string) *failure {
	kernel.Unmarked(0, func() {
		found.Anomalies = c.w.serial.withPowerFailure(found.Anomalies...)
		found.FocusOn(samebug.Subtract(found.Anomalies, c.w.accepted.baseline.Findings()))
	})
	return &failure{
		Failure: results.Failure{
			Property: found.Kind, Message: found.Message(waited), Site: place.Caller(),
			Anomalies: found.Anomalies,
		},
		problem: trace.Problem{Wrong: trace.Differs, Rows: found.Rows, Lead: found.Lead},
		differs: strings.Join(found.Signature, "\n"),
	}
}

func (c serialControl) adviceOn(found serial.Finding) results.Advice {
	isCrash := func(a *faults.Active) bool { return a.Fault.Kind == "crash" }
	if found.Kind == results.LostEffect && slices.ContainsFunc(c.w.injector.Begun(), isCrash) {
		found.Options = append(found.Options,
			"If a power failure may cost you the latest writes, delete this failure's "+
				`file, and add to workload.Serial: Storm: sim.Storm{Without: []string{"crash"}}`)
	}
	found.Options = append(found.Options, c.declarationsFor(found.Rows)...)
	return found.Advice
}

func (c serialControl) NoteRecovery(took time.Duration, late bool) {
	out := &c.w.serial.outcome
	out.Took, out.Late = max(out.Took, took), out.Late || late
}

// serialResult returns what workload.Serial adds to the outcome of a world, or nil. The world has ended.
func (o *outcome) serialResult() *results.Serial {
	s := &o.world.serial
	if !s.begun {
		return nil
	}
	out := s.outcome
	out.Comparison = s.references.comparison
	if survey := o.asked.ListCallSites; survey == nil || !survey.OnlyRequest {
		out.Scenarios = s.references.scenarios
	}
	out.Warnings = slices.Compact(slices.Sorted(slices.Values(out.Warnings)))
	out.Known = o.world.accepted.known
	if o.failure != nil {
		out.Advice.Lead = o.secrets.Mask(out.Advice.Lead)
	}
	return &out
}

package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/worker"
	"github.com/terrella-go/terrella/sim/internal/control"
	"github.com/terrella-go/terrella/sim/internal/place"
)

// This file has what workload.Serial needs of one world. references.go runs the other worlds with
// which that is compared.

// serialWorld is a world's part in that. Only the test's function uses it.
type serialWorld struct {
	// These are set before the world begins. A reference has a script, and any other world has a
	// scenario once the test's requests are known.
	references *references
	script     *serial.Script
	named      *plan.Scenario
	scenario   *serial.Scenario
	misfit     error // says why the scenario of the case was not used

	begun     bool
	usedSetup bool               // of its scenario
	usedSteps bool               // likewise
	again     bool               // the world has ended early, and has to start again
	question  func(*serial.Spec) // that it needs answered before
	reference *serial.Reference
	times     trace.Scenario
	outcome   worker.Serial
}

// serialControl implements [control.Serial].
type serialControl struct{ w *World }

func (c worldControl) Serial() control.Serial[*Node] { return serialControl(c) }

const nothingCompared = "workload: Serial would check nothing, because no request changes any data that it compares; " +
	"see that the requests are accepted, or add a GET request or a function State that shows their effects"

func (c serialControl) Begin(listed serial.Workload) (script *serial.Script, settle time.Duration) {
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
	kernel.Outside(func() { known, err = s.references.register(listed, w.nodes.Start) })
	if err != nil {
		w.refuse(err.Error())
	}
	if !known {
		s.again = true
		kernel.Stop()
	}
	if s.script == nil && s.scenario == nil {
		c.Consult(func(spec *serial.Spec) { spec.Summary() }) // a reference has failed, and so does this world
	}
	switch compared := s.references.comparison; {
	case compared == nil:
	case compared.Unsent != nil:
		w.refuse("workload: " + strings.Join(compared.Unsent, "\n"))
	case compared.Changed == nil:
		w.refuse(strings.Join(append([]string{nothingCompared}, compared.Doubts...), "\n"))
	}
	w.watchFiles()
	if s.script != nil {
		return s.script, s.script.Settle
	}
	return nil, s.scenario.Settle
}

func (c serialControl) Setup() []int {
	c.w.branch.offer()
	c.w.serial.usedSetup = true
	return c.w.serial.scenario.Setup
}

func (c serialControl) Scenario() *serial.Scenario {
	c.w.branch.offer()
	c.w.serial.usedSteps = true
	return c.w.serial.scenario
}

func (c serialControl) Consult(question func(*serial.Spec)) {
	s := &c.w.serial
	var err error
	kernel.Outside(func() { err = s.references.spec.Consult(s.references.known, question) })
	if failed, ok := err.(*failedReference); ok {
		c.w.failWith(failed.adopted())
		c.w.endAtFailure()
	}
	if err != nil {
		s.again, s.question = true, question
		kernel.Stop()
	}
}

func (c serialControl) Deliver(r *serial.Reference) { c.w.serial.reference = r }

func (c serialControl) Targets() (nodes []*Node) {
	for _, n := range c.w.usualVictims() {
		if n.IsExternal() || !c.w.storageOf(n).Outside {
			nodes = append(nodes, handleOf(n))
		}
	}
	return nodes
}

func (c serialControl) Mark(phase faults.Phase) {
	w, times := c.w, &c.w.serial.times
	switch phase {
	case faults.Requesting:
		times.Began = w.Elapsed()
		for _, n := range w.nodes.All() {
			if storage := w.storageOf(n); storage.Transactional {
				w.injector.Transactional = append(w.injector.Transactional, n.Name)
			} else if storage.Outside || n.IsExternal() {
				w.injector.Outsiders = append(w.injector.Outsiders, n.Name)
			}
		}
	case faults.Checking:
		times.Checked = w.Elapsed()
	case faults.Resuming:
		times.Final = w.Elapsed()
	}
	w.injector.Enter(phase)
}

func (c serialControl) Stagger()             { c.w.nodes.Stagger() }
func (c serialControl) Failed() bool         { return c.w.failsTest() }
func (c serialControl) Faulted() bool        { return c.w.injector.Faulted() }
func (c serialControl) Lasting() func() bool { return c.w.injector.Lasting() }

func (c serialControl) Steps() uint64 {
	m, _ := kernel.Now()
	return m.Step
}

func (c serialControl) Skip(d time.Duration) bool {
	const longestRun = 8 * time.Hour
	if limit := c.w.config.MaxTime; limit > 0 && limit < longestRun {
		return false
	}
	c.w.nodes.Skip(d)
	return true
}

func (c serialControl) Report(v serial.Verdict, waited string) {
	w, out := c.w, &c.w.serial.outcome
	out.Doubts = append(out.Doubts, v.Doubts...)
	isCrash := func(a *faults.Active) bool { return a.Fault.Kind == "crash" }
	powerFailed := slices.ContainsFunc(w.injector.Begun(), isCrash)
	for _, found := range v.Findings {
		if w.failsTest() {
			return
		}
		if found.Kind == worker.OverlappingResponses {
			w.Accept(found.Kind,
				"a warning: the data is right, but a response has seen other work that went on meanwhile")
		}
		w.failWith(&failure{
			property: found.Kind, message: found.Message(waited, powerFailed), site: place.Caller(),
			problem: trace.Problem{Wrong: trace.Differs, Rows: found.Rows}, differs: strings.Join(found.Signature, "\n"),
		})
		if found.Minor && w.failsTest() {
			out.Minor = found.Ignore
		}
	}
}

func (c serialControl) NoteRecovery(took time.Duration, late bool) {
	out := &c.w.serial.outcome
	out.Took, out.Late = max(out.Took, took), out.Late || late
}

// told returns what the world adds to its outcome, or nil. The world has ended.
func (s *serialWorld) told() *worker.Serial {
	if !s.begun {
		return nil
	}
	out := s.outcome
	out.Scenarios, out.Comparison = s.references.scenarios, s.references.comparison
	out.Doubts = slices.Compact(slices.Sorted(slices.Values(out.Doubts)))
	return &out
}

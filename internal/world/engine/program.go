package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/record"
)

// A program is a test's function with its configuration. It implements [runner.Program].
type program struct {
	t       *testing.T
	config  testConfig
	fn      func(api.World)
	wanted  *results.Failure // fails worlds, also if they accept it
	audited auditedWorld

	references    *references // for the latest world
	allReferences map[circumstances]*references

	baseline        func() *baseline.File // it may return nil
	updatesBaseline bool

	memory  memory
	sharing sharing
	lastC   choiceOfC         // of the latest world that has needed C
	warn    func(text string) // see runner.Runner.Warn
	warned  []string          // what warnings were about

	tellSlow func(seed uint64, virtual, real time.Duration) // see runner.Runner.TellSlow; may be nil
}

// newProgram returns a program, and the runner of its worlds.
func newProgram(t *testing.T, c testConfig, fn api.Func) (*program, *runner.Runner) {
	t.Helper()
	p := &program{t: t, config: c, fn: fn.Call, sharing: newSharing()}
	r := runner.New(t, p, c.worlds(fn), flags)
	p.warn, p.tellSlow = r.Warn, r.TellSlow
	p.baseline, p.updatesBaseline = r.Baseline, r.UpdatesBaseline()
	p.memory.open = r.OpenCache
	if c.suite != nil {
		c.suite.Listed = r.Baseline().Requests()
	}
	p.references = newReferences(circumstances{start: c.startOf(plan.Case{})}, r.References(), c.suite)
	p.allReferences = map[circumstances]*references{p.references.circumstances: p.references}
	return p, r
}

// NewProgram returns a test's function as a program that runs single worlds. It has no search, so it knows no baseline
// and saves nothing. Warn is given what the user would be warned of.
func NewProgram(t *testing.T, given api.Config, fn api.Func, warn func(text string)) (runner.Program, error) {
	c, err := testConfig{Config: given}.validate()
	if err != nil {
		return nil, err
	}
	r := newReferences(circumstances{start: c.startOf(plan.Case{})}, nil, nil)
	return &program{
		t: t, config: c, fn: fn.Call, warn: warn, baseline: func() *baseline.File { return nil },
		references: r, allReferences: map[circumstances]*references{r.circumstances: r},
	}, nil
}

// How says how a world is run, for the runner or for a look at one step.
type how struct {
	worker.Options
	maxSteps uint64 // ends the world, if it is not 0
	steered  *kernel.Schedule
	halt     *halt
	branch   *branching
	script   *serial.Script // makes the world a reference of workload.Serial
	// failingScript is a reference that the world needs, and that fails. It runs instead of the world.
	failingScript *serial.Script
	breakAt       uint64            // step from which on breakpoint is called; 0 means never
	withC         []control.Program // see container.Runtime.StubCalled
	ended         func(*World)      // called when the world has ended and its goroutines still stand where they were
}

// Run implements [runner.Program].
func (p *program) Run(c plan.Case, h worker.Options) *pool.Outcome {
	o := p.run(c, how{Options: h}).report()
	if p.memory.isStale {
		p.memory.isStale = false
		p.ForgetReferences()
		o = p.run(c, how{Options: h}).report()
	}
	o.InReferences, p.references.took = p.references.took, 0
	return o
}

// run runs the world of a case and judges how it ended.
func (p *program) run(c plan.Case, h how) *outcome { return p.followCutCircle(p.runToVerdict(c, h), h) }

// runToVerdict may take several attempts, because a world can find out that it had to begin differently.
func (p *program) runToVerdict(c plan.Case, h how) *outcome {
	for {
		if h.QuietSweep && p.references.spec != nil { // the first attempt has shown that the test has scenarios
			c.Quiet = true
		}
		o, reason := p.attempt(c, h)
		if reason == noRetry {
			return o
		}
		p.prepareRetry(o, reason, &c, &h)
	}
}

// prepareRetry changes what made an attempt end without a verdict.
func (p *program) prepareRetry(o *outcome, reason retry, c *plan.Case, h *how) {
	switch w := o.world; reason {
	case sharesHelper:
		p.sharing.helpers = append(p.sharing.helpers, o.result.Helper)
	case lacksReference:
		if question := w.serial.question; question != nil {
			h.failingScript = p.consult(*c, w.serial.spec, question)
		}
	case needsC:
		h.withC = slices.Concat(w.containers.WithC, w.containers.Builds().NeedC)
		p.lastC = choiceOfC{o.input, h.withC}
	case needsEnding:
		h.Endings = nil
	case staleScript:
		c.Script = nil
	case auditsAgain: // p.audited has what the next attempt needs
	}
}

// coverage serves all worlds of the process, which run one at a time.
var coverage record.Coverage

func init() {
	checkerclock.World = func() (step uint64, at time.Duration, ok bool) {
		m, ok := kernel.Now()
		if !ok {
			return 0, 0, false
		}
		return m.Step, m.At.Sub(kernel.Value().(*World).nodes.Start), true
	}
}

func (p *program) warnOnce(subject, text string) {
	if !slices.Contains(p.warned, subject) {
		p.warned = append(p.warned, subject)
		p.warn(text)
	}
}

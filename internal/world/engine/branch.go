package engine

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/branches"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/snapshot"
)

// This file lets a world go on with another case than the one with which it began. Only the copies of the test's
// process do that; see package branches.

// programState has what a program learns from one world for the next, apart from references and caches.
type programState struct {
	wanted                                          *results.Failure
	helpers, warnings, knownFiles, failedReferences int
	failed                                          bool
}

// State implements [branches.Program].
func (p *program) State() any {
	failedReferences := 0
	for _, r := range p.allReferences {
		failedReferences += len(r.failed)
	}
	return programState{
		wanted: p.wanted, helpers: len(p.sharing.helpers), warnings: len(p.warned),
		knownFiles: len(p.baseline().Files()), failedReferences: failedReferences, failed: p.t.Failed(),
	}
}

// SharedMemory implements [branches.Program]. It leaves out the test's T and its parents, since a world that uses
// one gets its own instead.
func (p *program) SharedMemory() *kernel.SharedMemory {
	var tests []unsafe.Pointer
	for t := reflect.ValueOf(p.t); t.IsValid() && !t.IsNil(); t = t.Elem().FieldByName("parent") {
		tests = append(tests, t.UnsafePointer())
	}
	function := *(*unsafe.Pointer)(unsafe.Pointer(&p.fn))
	if p.config.existing { // the function is ours, and has captured only caches
		function = nil
	}
	return kernel.WatchSharedMemory(function, tests)
}

// Prepare implements [branches.Program].
func (p *program) Prepare(t pool.Task) {
	p.selectReferences(t.Case)
	p.references.dir = cmp.Or(p.references.dir, t.References)
	p.references.prepareKnown(t.Scenario)
}

// ForgetReferences implements [branches.Program].
func (p *program) ForgetReferences() {
	for _, r := range p.allReferences {
		r.forget()
	}
}

// RunBranch implements [branches.Program].
func (p *program) RunBranch(b *branches.Branch) *pool.Outcome {
	p.tellSlow = nil
	p.warn = func(string) {} // the state changes, so the test's own process will run this world, and warn
	// What these know of one case must not get into a snapshot for others.
	p.audited = auditedWorld{}
	p.lastC = choiceOfC{}

	branch := &branching{Branch: b}
	c, h := b.Task.Case, how{Options: b.Task.Options, branch: branch}
	for {
		h.script = scriptOf(b.Task)
		o, reason := p.attempt(c, h)
		if reason == noRetry {
			if h.script != nil && o.reference() != nil {
				b.Reference, _ = json.Marshal(o.referenceWithBasis()) // it is texts and numbers
			}
			h.Options = b.Task.Options
			return p.followCutCircle(o, h).report()
		}
		c, h.Options = o.input, b.Task.Options
		p.prepareRetry(o, reason, &c, &h)
		if reason == lacksReference {
			return nil
		}
		if branch.offered { // the reason may lie in what sets this case apart
			h.branch = nil
		}
	}
}

// branching is a world's part in a branch. It is nil in all other worlds.
type branching struct {
	*branches.Branch
	outcome *outcome
	offered bool
	// atFault says that the world has come to the time of its last fault.
	atFault bool
}

// enter is called before a world begins.
func (b *branching) enter(o *outcome) {
	if b == nil || o.world.serial.standsIn {
		return
	}
	b.outcome = o
	o.world.branch = b
	o.world.injector.BeforeCall = b.beforeCall
	b.Begin()
}

// offer is called just before the world uses a part of its case in which other cases may differ.
func (b *branching) offer() {
	if b != nil {
		b.offerUnless(func(plan.Case) bool { return false })
	}
}

// beforeCall offers a snapshot before the first call that the last fault could count. That snapshot goes on for a
// case whose fault is later.
func (b *branching) beforeCall(now time.Duration) {
	w := b.outcome.world
	isLater := func(c plan.Case) bool {
		at, ok := w.timeOfLastFault(c)
		return ok && at > now
	}
	if at, ok := w.timeOfLastFault(w.input); ok && at <= now && !b.atFault {
		b.offerUnless(isLater)
		b.atFault = !isLater(w.input)
	}
}

// timeOfLastFault returns up to when the world of c does without its last fault, if that waits for a call.
func (w *World) timeOfLastFault(c plan.Case) (at time.Duration, ok bool) {
	if len(c.Faults) == 0 {
		return 0, false
	}
	last := c.Faults[len(c.Faults)-1]
	return last.When.At, w.injector.CanDefer(last)
}

// offerUnless offers a snapshot, which is given up for a case that has a later one.
func (b *branching) offerUnless(hasLater func(plan.Case) bool) {
	w := b.outcome.world
	b.offered = true
	cost := w.costSoFar()
	kernel.Pause(func() {
		b.Offer(cost, func(t pool.Task) snapshot.Fit {
			switch {
			case !w.canAdopt(t.Case), !w.serial.canFollow(scriptOf(t)):
				return snapshot.TooLate
			case w.config.suite != nil && !w.suite.canAdopt(t.Scenario, w.serial.script, scriptOf(t)):
				return snapshot.TooLate
			case hasLater(t.Case):
				return snapshot.Later
			}
			return snapshot.Here
		})
		w.serial.script = scriptOf(b.Task)
		w.serial.adopt(b.Task.Scenario)
	})
	if w.serial.again {
		b.outcome.input = b.Task.Case
		kernel.Stop()
	}
	kernel.Aside(func() { b.outcome.adopt(b.Task) })
}

// costSoFar returns the cost of a world that is running.
func (w *World) costSoFar() time.Duration {
	now, _ := kernel.Now()
	work := results.Outcome{Steps: now.Step, RealCalls: w.real.calls, RealStarts: w.real.starts}
	return work.Cost()
}

// canAdopt reports whether a paused world is also the beginning of the world of c.
func (w *World) canAdopt(c plan.Case) bool {
	return w.injector.CanReplace(c.Faults) && w.work.canAdopt(&w.input, &c) && w.serial.canAdopt(w.input.Scenario, c.Scenario)
}

// adopt has the world of o go on with the case of a task.
func (o *outcome) adopt(t pool.Task) {
	w := o.world
	o.input, w.input = t.Case, w.config.caseOfWorld(t.Case)
	o.asked.ListCallSites, w.serial.endings = t.ListCallSites, t.Endings
	w.injector.Replace(t.Faults)
	w.work.setInput(t.Ops)
}

// canAdopt reports whether the clients would have done the same so far with the operations of another case.
func (l *workload) canAdopt(own, other *plan.Case) bool {
	if own.Chosen == other.Chosen && reflect.DeepEqual(own.Ops, other.Ops) {
		return true
	}
	for _, nw := range l.order {
		if nw.asked > 0 && !nw.drewAsIn(other) {
			return false
		}
	}
	return true
}

// drewAsIn reports whether a node has so far drawn what the seed gives, without waiting, and would do so in c too.
func (nw *nodeWork) drewAsIn(c *plan.Case) bool {
	if nw.steered || len(nw.ops) != nw.asked {
		return false
	}
	given := 0
	for _, op := range c.Ops {
		if op.Node != nw.node || given == nw.asked {
			continue
		}
		if op.N != given || time.Duration(op.At) > nw.ops[given].at || op.Draws != nil {
			return false
		}
		given++
	}
	return given == nw.asked || !c.Chosen || !nw.isClient
}

// canAdopt reports whether the world has done only what it would also do for another scenario.
func (s *serialWorld) canAdopt(own, other *plan.Scenario) bool {
	if reflect.DeepEqual(own, other) {
		return true
	}
	if s.script == nil && oldReleaseOf(s.named, nil) != oldReleaseOf(other, nil) {
		return false
	}
	if s.references.suite != nil {
		return !s.usedSteps // see suiteWorld.canAdopt for the rest
	}
	if own == nil || s.scenario == nil || s.misfit != nil || s.usedSteps {
		return false
	}
	scenario, _ := s.references.prepareKnown(other)
	return scenario != nil && scenario.Settle == s.scenario.Settle && s.allowsSetup(s.scenario.Setup, scenario.Setup)
}

// canFollow is canAdopt for the script of a reference, which is nil for any other world.
func (s *serialWorld) canFollow(other *serial.Script) bool {
	if s.script == nil || other == nil {
		return s.script == other
	}
	return other.From == s.script.From && other.Settle == s.script.Settle && s.allowsSetup(s.script.Setup, other.Setup)
}

func (s *serialWorld) allowsSetup(own, other []int) bool {
	return !s.usedSetup || slices.Equal(own, other)
}

// adopt switches to a scenario that canAdopt has accepted. If that lacks references, the world has to end.
func (s *serialWorld) adopt(named *plan.Scenario) {
	scenario, ready := s.references.prepareKnown(named)
	if s.references.suite != nil && s.script == nil && !s.usedSteps { // a pair without references has no scenario yet
		scenario = cmp.Or(scenario, new(serial.Scenario))
	}
	if scenario == nil || s.usedSteps {
		return
	}
	s.named, s.scenario, s.spec = named, scenario, s.references.specOf(named)
	if !ready {
		s.again = true
		s.question = func(*serial.Spec) []serial.Script {
			_, missing := s.references.resolve(named)
			return missing
		}
	}
}

package engine

import (
	"cmp"
	"fmt"
	"os"
	"time"

	"github.com/terrella-go/terrella/internal/base/processes"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/record"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A retry is a reason why a world has to run again.
type retry int

const (
	noRetry        retry = iota
	sharesHelper         // the test observes its nodes through a package that is not shared yet
	lacksReference       // workload.Serial has to run other worlds first
	needsC               // a linked program has called C, so it has to run as a real one
	staleScript          // the script of the case is for another program
	needsEnding          // the test's own checks have failed in a world that has left out its ending
	auditsAgain          // see program.audit
)

// attempt runs the world of a case once. The outcome is complete only if there is no reason to retry.
func (p *program) attempt(c plan.Case, h how) (*outcome, retry) {
	w := p.newWorld(c, h)
	o := &outcome{input: w.input, world: w, shared: p.sharing.helpers, asked: h.Options, meter: p.newMeter(c.Seed)}
	o.asked.Cover = h.Cover && w.recorder.Branches() == nil
	o.preemptions = preemptionsOf(w.input, h.ListTurns)
	if w.serial.standsIn {
		o.input = c
	}
	o.input.Seed, o.input.Luck = c.Seed, c.Luck // see Config.caseOfWorld
	config := p.kernelConfig(o, h)
	args := worldArguments()
	h.branch.enter(o)
	endWatch := p.watchBasis(o)
	cpuBefore := processes.OwnCPU()
	o.result = kernel.Run(config, func() { p.runTestFunction(o, args, config.Steered != nil) })
	o.cpu = processes.OwnCPU() - cpuBefore
	w.release()
	p.endIfUnfit(w)

	reason := p.conclude(o, h, config.Steered)
	w.over.Store(true)
	endWatch()
	if h.QuietSweep && c.Quiet {
		usersBranches(coverage.Branches.SinceRestart) // otherwise each branch of the sweep would look up their lines anew
	}
	if reason == noRetry {
		o.maskSecrets()
	}
	return o, reason
}

// newWorld returns the world of a case, and prepares the process for it.
func (p *program) newWorld(c plan.Case, h how) *World {
	if c.Scenario != nil && c.Scenario.Rollout != nil { // a storm could fail any migration, so none is drawn
		c.Given = true
	}
	scenario := p.prepareSerial(c, h)
	if scenario.standsIn {
		c = caseOfScript(scenario.script, c)
	} else if h.WarmUp && scenario.named != nil {
		c.Given, c.Faults = true, nil
		c.Scenario = scenario.named
		h.ListCallSites = new(worker.Survey) // otherwise each branch of the sweep would resolve all call stacks anew
	}
	config := p.config
	config.Start = scenario.start(config.startOf(c))
	config.ExactTime = config.ExactTime || h.Exact || scenario.beginningTwin().Schedule > 0
	listenToTLS()
	p.share()

	w := newWorld(config, config.caseOfWorld(c), p.t, keptEvents(h.Options))
	scenario.w = w
	w.serial, w.suite.seed = scenario, scheduleSeed(c)
	w.breakAt = h.breakAt
	w.unwanted = h.Stop
	w.accepted.wanted = p.wanted
	w.accepted.noFiles = h.Unaccept
	w.accepted.waived = h.Waived
	w.values.wanted = h.FewestValues
	w.accepted.files = make(map[string][]plan.Anomaly)
	w.accepted.useBaseline(p.baseline(), p.updatesBaseline)
	w.containers.WithC = h.withC
	if h.withC == nil {
		w.containers.WithC = p.lastC.of(c)
	}
	h.halt.enter(w)
	w.injector.Within = h.EnforceLimits
	w.injector.Idle = h.Window
	w.injector.Withheld = h.Withheld
	if h.LongHold != nil {
		w.injector.HoldLong(*h.LongHold)
	}
	p.audited.prepare(w)
	w.observe(h.Options)
	return w
}

// keptEvents returns how many events the log of a world has to keep.
func keptEvents(h worker.Options) int {
	switch {
	case h.Record:
		return trace.KeepAll
	case h.Steps != nil: // two runs are compared
		return trace.DefaultKeep
	}
	return maxLastEvents
}

// observe has a new world take the notes that the options ask for. None of them changes the run.
func (w *World) observe(h worker.Options) {
	sv := &w.injector.Surveyor
	w.checksInput = h.Check
	w.serial.onlyOwnData, w.serial.endings = h.OnlyOwnData, h.Endings
	if h.NotesBasis {
		w.serial.transcript = new(transcript)
	}
	w.injector.Meet = h.RecordTriggers
	if h.RecordTriggers && h.Record {
		sv.NoteCalls()
	}
	if h.ListCallSites != nil && w.config.suite != nil {
		sv.SurveyCalls()
	} else if h.ListCallSites != nil {
		sv.SurveyForSweep(w.config.Strategy != kernel.FIFO)
	}
	if h.ListCallSites != nil && w.input.Quiet {
		sv.LearnFootprints()
	}
	if h.ListSleeps {
		sv.SurveySleeps()
	}
	if h.Window != "" || h.Hits != "" {
		sv.Survey()
	}
	if plansSweep(h) {
		sv.FollowBranches(&coverage.Branches)
	}
	if h.Steps != nil {
		w.compared = record.NewComparison(w.nodes)
	}
}

// plansSweep reports whether the options are for the fault-free run with which a sweep begins.
func plansSweep(h worker.Options) bool {
	return h.ListCallSites != nil && h.ListCallSites.Operations && !h.Record
}

// kernelConfig returns how the kernel is to run the world of o.
func (p *program) kernelConfig(o *outcome, h how) kernel.Config {
	w, c := o.world, o.world.input
	config := kernel.Config{
		Seed:        scheduleSeed(c),
		Strategy:    w.serial.strategy(p.config.Strategy),
		Start:       w.config.Start,
		Work:        !w.config.ExactTime,
		Observer:    &w.injector.Observer,
		Steered:     h.steered,
		MaxSteps:    cmp.Or(h.maxSteps, min(h.MaxSteps, p.config.MaxSteps), p.config.MaxSteps),
		MaxWait:     p.config.maxWait,
		MaxStill:    p.config.MaxStill,
		Watchdog:    max(p.config.Watchdog, 0),
		Preempt:     p.config.Preempt,
		MaxReal:     p.config.MaxReal,
		MaxMemory:   p.config.MaxMemory,
		OnPanic:     w.panicked,
		OnRecover:   w.recoveries.judgeRecovery,
		Value:       w,
		Sample:      o.meter.sampler(),
		Record:      h.Steps,
		Branches:    w.recorder.Branches(),
		Journal:     w.recorder.Journal(h.Focus),
		Compare:     h.Compare,
		Redraw:      c.Redraw,
		RedrawFrom:  c.RedrawFrom,
		Preemptions: o.preemptions,
		Dump:        true,
		Note: fmt.Sprintf("sim: %s crashed the process at seed 0x%x\nsim: to see it again: %s",
			p.t.Name(), c.Seed, report.Command(p.t.Name(), &flags, o.input.Seed, "")),
	}
	if h.ended != nil {
		config.Ended = func() { h.ended(w) }
	}
	config.MaxTime, _ = p.timeLimit(w)
	if c.FIFO {
		config.Strategy = kernel.FIFO
	}
	if followsScript(c, h) {
		config.Steered = &kernel.Schedule{Script: c.Script}
	}
	if o.asked.Cover || o.listsBranches() || plansSweep(h.Options) || h.Endings != nil || h.QuietSweep && c.Quiet {
		config.Branches = &coverage.Branches
	}
	return config
}

// followsScript reports whether the script of a case decides its schedule.
func followsScript(c plan.Case, h how) bool {
	return len(c.Script) > 0 && !c.FIFO && c.Luck == 0 && h.steered == nil
}

// timeLimit returns the virtual time at which the world ends, or 0. If the limit comes from its case and not from
// the test, reaching it is no failure.
func (p *program) timeLimit(w *World) (limit time.Duration, ofCase bool) {
	limit = p.config.MaxTime + w.databases.overtime
	if until := w.input.Until; until > 0 && (limit == 0 || until < limit) {
		return until, true
	}
	return limit, false
}

// runTestFunction is the first goroutine of a world.
func (p *program) runTestFunction(o *outcome, args []string, steered bool) {
	w := o.world
	kernel.SetSalt(saltOf(w.serial.beginningTwin()))
	if !p.config.existing { // then the test's function is ours, and uses none of the program's variables
		kernel.Group(0).NewVariables(false)
	}
	w.begin()
	w.initialize()
	if !p.config.existing {
		os.Args = args
	}
	o.returned = w.guard("the test's function", func() {
		p.fn(w)
		w.idle.yieldToAftermath()
		w.finishServices()
		w.finishTest()
	})
	w.mu.Lock()
	w.completed = o.returned
	w.mu.Unlock()
	w.idle.holdInvariants()
	if o.returned {
		w.refuseBlindWatchers()
	}
	w.recorder.NoteEnd()
	if !p.config.AllowLeaks {
		w.refuseLeaks()
	}
	if !w.failsTest() {
		w.awaitCircle(steered)
	}
	if o.returned && !w.failsTest() {
		w.databases.awaitLogs()
	}
}

// release gives back what a world that has ended holds of the real machine.
func (w *World) release() {
	if w.integration.servers != nil {
		w.integration.servers.End(w.integration.unknown)
	}
	w.releaseMachines()
	if w.t != nil {
		endedT(w.t)
	}
}

// conclude decides whether a world that has ended has failed, unless it has to run again. The schedule may be nil.
func (p *program) conclude(o *outcome, h how, schedule *kernel.Schedule) retry {
	w := o.world
	switch {
	case o.result.Helper != "":
		return sharesHelper
	case w.serial.again:
		return lacksReference
	case w.containers.Builds().NeedC != nil:
		return needsC
	case followsScript(w.input, h) && w.failure == nil && !schedule.Complete():
		return staleScript
	}
	_, cut := p.timeLimit(w)
	o.failure = w.failure
	if o.failure != nil {
		o.failure.describeAssertion()
	} else if !cut || o.result.Outcome != kernel.TimeLimit {
		p.judgeEnd(o)
	}
	if o.failure != nil && w.serial.outcome.SharesEnding {
		return needsEnding
	}
	if w.serial.leaveOutUnfitPair() || w.serial.overtaxesTest(o.failure) {
		o.failure = nil
	}
	if w.serial.standsIn && h.maxSteps == 0 {
		o.failure = w.serial.explainStandIn(o.failure)
	}
	if h.maxSteps == 0 && !h.halt.hasBegun() && p.audit(o) {
		return auditsAgain
	}
	p.judgeVariables(o)
	p.warnOfC(w)
	return noRetry
}

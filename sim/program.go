package sim

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/hooks/checkerclock"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/worker"
	"github.com/terrella-go/terrella/sim/internal/control"
	"github.com/terrella-go/terrella/sim/internal/record"
)

// A program is a test's function with its configuration. It implements [runner.Program].
type program struct {
	t          *testing.T
	config     Config
	fn         func(*World)
	wanted     *worker.Failure // fails worlds, also if they accept it
	audited    auditedWorld
	references references
	avoided    avoidance // of the latest world that had the failure of an accepted file

	moved   map[string]*plan.Cause // by the names of accepted files; see causeToday
	sharing sharing
	lastC   choiceOfC         // of the latest world that has needed C
	warn    func(text string) // see runner.Runner.Warn
	warned  []string          // what warnings were about

	tellSlow func(seed uint64, virtual, real time.Duration) // see runner.Runner.TellSlow; may be nil
}

// How says how a world is run, for the runner or for a look at one step.
type how struct {
	worker.Options
	maxSteps uint64 // ends the world, if it is not 0
	steered  *kernel.Schedule
	halt     *halt
	script   *serial.Script    // makes the world a reference of workload.Serial
	breakAt  uint64            // step from which on breakpoint is called; 0 means never
	withC    []control.Program // see container.Runtime.StubCalled
	ended    func()            // called when the world has ended and its goroutines still stand where they were
}

// An outcome is what one world left behind.
type outcome struct {
	input    plan.Case
	world    *World
	result   kernel.Result
	returned bool // fn returned
	halted   bool // by an accepted failure
	failure  *failure
	secrets  *secrets.Set // nil unless it failed or was skipped
	shared   []string     // helper packages
	asked    worker.Options
	meter    *meter

	preemptions *kernel.Preemptions // nil unless the schedule is minimized
}

// Run implements [runner.Program].
func (p *program) Run(c plan.Case, h worker.Options) *pool.Outcome {
	o := p.run(c, how{Options: h}).report()
	o.InReferences, p.references.took = p.references.took, 0
	return o
}

// run runs the world of a case and judges how it ended.
func (p *program) run(c plan.Case, h how) *outcome {
	scenario := p.prepareSerial(c, h)
	if h.WarmUp && scenario.named != nil {
		c.Given, c.Faults, c.Scenario = true, nil, scenario.named
	}
	config := p.config
	config.Start = scenario.start(config.Start)
	listenToTLS()
	restoreVariables(p.config.saved)
	p.share()
	args := worldArguments()
	keep := maxLastEvents
	switch {
	case h.Record:
		keep = trace.KeepAll
	case h.Steps != nil: // two runs are compared
		keep = trace.DefaultKeep
	}
	w := newWorld(config, c, p.t, keep)
	w.serial = scenario
	w.config.ExactTime, w.checksInput = p.config.ExactTime || h.Exact, h.Check
	if w.containers.WithC = h.withC; h.withC == nil {
		w.containers.WithC = p.lastC.of(c)
	}
	h.halt.enter(w)
	w.injector.Within, w.injector.Meet = h.EnforceLimits, h.RecordTriggers
	if h.RecordTriggers && h.Record {
		w.injector.NoteCalls()
	}
	if h.ListCallSites != nil {
		w.injector.SurveyForSweep(kernel.Strategy(p.config.Strategy) != kernel.FIFO)
	}
	if h.ListSleeps {
		w.injector.SurveySleeps()
	}
	if h.LongHold != nil {
		w.injector.HoldLong(*h.LongHold)
	}
	if h.Window != "" || h.Hits != "" {
		w.injector.Survey()
	}
	w.injector.Withheld, w.injector.Idle = p.avoided.of(c, h.Options), h.Window
	p.audited.prepare(w)
	branches := w.recorder.Branches()
	if h.Cover = h.Cover && branches == nil; h.Cover {
		branches = &coverage.Branches
	}
	if survey := h.ListCallSites; survey != nil && survey.Operations && !h.Record { // the baseline of a sweep
		branches = &coverage.Branches
		w.injector.FollowBranches(branches)
	}
	w.breakAt, w.unwanted = h.breakAt, h.Stop
	if h.Steps != nil {
		w.compared = record.NewComparison(w.nodes)
	}
	w.accepted.wanted, w.accepted.noFiles = p.wanted, h.Unaccept
	strategy := kernel.Strategy(p.config.Strategy)
	if c.FIFO {
		strategy = kernel.FIFO
	}
	maxTime := p.config.MaxTime + w.databases.overtime
	cut := c.Until > 0 && (maxTime == 0 || c.Until < maxTime)
	if cut {
		maxTime = c.Until
	}
	scripted := len(c.Script) > 0 && !c.FIFO && c.Luck == 0 && h.steered == nil
	if scripted {
		h.steered = &kernel.Schedule{Script: c.Script}
	}
	o := &outcome{input: c, world: w, shared: p.sharing.helpers, asked: h.Options, meter: p.newMeter(c.Seed)}
	o.preemptions = preemptionsOf(c, h.ListTurns)
	o.result = kernel.Run(kernel.Config{
		Seed:      scheduleSeed(c),
		Strategy:  strategy,
		Start:     config.Start,
		MaxTime:   maxTime,
		Work:      !w.config.ExactTime,
		Observer:  &w.injector.Observer,
		Steered:   h.steered,
		MaxSteps:  cmp.Or(h.maxSteps, min(h.MaxSteps, p.config.MaxSteps), p.config.MaxSteps),
		MaxWait:   p.config.maxWait,
		MaxStill:  p.config.MaxStill,
		Watchdog:  max(p.config.Watchdog, 0),
		Preempt:   p.config.Preempt,
		MaxReal:   p.config.MaxReal,
		MaxMemory: p.config.MaxMemory,
		OnPanic:   w.panicked,
		Value:     w,
		Sample:    o.meter.sampler(),
		Record:    h.Steps,
		Branches:  branches,
		Journal:   w.recorder.Journal(h.Focus),
		Compare:   h.Compare,
		Redraw:    c.Redraw, RedrawFrom: c.RedrawFrom,
		Preemptions: o.preemptions,
		Dump:        true,
		Ended:       h.ended,
		Note: fmt.Sprintf("sim: %s crashed the process at seed 0x%x\nsim: to see it again: %s",
			p.t.Name(), c.Seed, report.Command(p.t.Name(), &flags, c.Seed, "")),
	}, func() {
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
			w.yieldToAftermath()
			w.finishServices()
			w.finishTest()
		})
		w.mu.Lock()
		w.completed = o.returned
		w.mu.Unlock()
		w.holdInvariants()
		w.recorder.NoteEnd()
		if !p.config.AllowLeaks {
			w.refuseLeaks()
		}
		if !w.failsTest() {
			w.awaitCircle(h.steered != nil)
		}
		if o.returned && !w.failsTest() {
			w.awaitLogs()
		}
	})
	if w.integration.servers != nil {
		w.integration.servers.End(w.integration.unknown)
	}
	w.releaseMachines()
	if w.t != nil {
		endedT(w.t)
	}
	p.endIfUnfit(w)
	if helper := o.result.Helper; helper != "" {
		w.over.Store(true)
		p.sharing.helpers = append(p.sharing.helpers, helper)
		if scripted {
			h.steered = nil
		}
		return p.run(c, h)
	}
	if s := &w.serial; s.again {
		w.over.Store(true)
		if s.question != nil {
			p.consult(c, s.question)
		}
		return p.run(c, h)
	}
	if needC := w.containers.Builds().NeedC; needC != nil {
		w.over.Store(true)
		h.withC = slices.Concat(w.containers.WithC, needC)
		p.lastC = choiceOfC{c, h.withC}
		if scripted {
			h.steered = nil
		}
		return p.run(c, h)
	}
	if scripted && w.failure == nil && !h.steered.Complete() { // the script is that of another program
		w.over.Store(true)
		c.Script, h.steered = nil, nil
		return p.run(c, h)
	}
	if o.failure = w.failure; o.failure != nil {
		o.failure.describeAssertion()
	}
	if o.failure == nil && !(cut && o.result.Outcome == kernel.TimeLimit) {
		p.judgeEnd(o)
	}
	if h.maxSteps == 0 && !h.halt.hasBegun() && p.audit(o) {
		w.over.Store(true)
		if scripted {
			h.steered = nil
		}
		return p.run(c, h)
	}
	p.judgeVariables(o)
	p.warnOfCutCircle(o)
	p.warnOfC(w)
	p.warnOfUnclosed(w)
	w.over.Store(true)
	o.maskSecrets()
	if p.avoid(o) {
		if scripted {
			h.steered = nil
		}
		return p.run(c, h)
	}
	return o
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

// report returns what the runner needs to know of a world.
func (o *outcome) report() *pool.Outcome {
	w := o.world
	out := &pool.Outcome{
		Outcome: worker.Outcome{
			Seed:         plan.Number(o.input.Seed),
			Strategy:     o.result.Strategy,
			Steps:        o.result.Steps,
			Elapsed:      o.result.Elapsed,
			Schedule:     plan.Number(o.result.Hash),
			Events:       plan.Number(w.log.Hash()),
			Processes:    w.nodes.Processes(),
			RealCalls:    w.real.calls,
			RealStarts:   w.real.starts,
			CPU:          o.meter.cpu(w.nodes),
			Recoveries:   w.progress.recoveries,
			Weakened:     w.weakened.uses,
			Skipped:      o.skipReason(),
			Uncontrolled: o.uncontrolled(),
			Servers:      w.serversNoted(),
			Answered:     w.progress.answered,
			Judged:       w.progress.judged,
			Clients:      w.clientsDid(),
			Actions:      w.masked(w.progress.actions),
			Requests:     w.progress.requests,
			Kinds:        w.masked(w.progress.kinds.outcomes),
			Services:     w.progress.services,
			Accepted:     w.accepted.kinds,
			Halted:       o.halted,
			Failure:      o.told(),
			Sites:        w.injector.Sites(),
			Stormy:       w.injector.Stormy(),
			Serial:       w.serial.told(),
			Redrawn:      w.redraws,
			Escaped:      len(o.shared) > 0 || o.result.Wrote || o.result.Served,
		},
		Case:   o.input,
		Served: o.result.Served,
		Asked:  o.result.Asked,
		Shared: o.shared,
		Wrote:  o.result.Wrote,
		States: w.idle.reached,
		Detail: sync.OnceValue(o.detail),
		Trace:  o.trace,
		Stack:  w.nodes.FormatStack,
	}
	out.Obeyed, out.Excused = w.nodes.Exits()
	if c := w.compared; c != nil {
		out.Calls, out.Sends = c.Calls, c.Sends
	}
	if out.Passed() {
		out.Unused = w.unused()
	}
	if o.failure != nil || w.checksInput {
		out.Installation = w.installation()
	}
	w.tellFit(&out.Outcome)
	if survey := o.asked.ListCallSites; survey != nil {
		if survey.OnlyRequest {
			out.Sweep = w.injector.SweepRequest()
		} else {
			out.Sweep = w.injector.Sweep(survey.Known, out.Elapsed)
		}
		if survey.Operations {
			out.Operations = w.work.times(w, out.Elapsed)
		}
	}
	out.Turns = turnsPutOff(o.preemptions)
	if o.asked.Window != "" {
		out.Window = w.injector.Window()
	}
	if o.asked.ListSleeps {
		out.Sleeps = w.injector.Sleeps()
	}
	if o.asked.LongHold != nil {
		out.Held = w.injector.Held()
	}
	if o.asked.Hits != "" {
		out.Hits = w.injector.Hits(o.asked.Hits)
	}
	if o.asked.Cover {
		out.Handlers = coverage.Handlers()
	}
	for _, a := range w.injector.Begun() {
		if out.Faults == nil {
			out.Faults = make(map[string]int)
		}
		out.Faults[a.Fault.Kind]++
	}
	ids := slices.SortedFunc(maps.Keys(w.checks.counts), func(a, b checkID) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.kind, b.kind))
	})
	for _, id := range ids {
		n := w.checks.counts[id]
		out.Checks = append(out.Checks, worker.Check{Kind: id.kind.String(), Name: id.name, Reached: n.reached, Held: n.held})
	}
	return out
}

// told returns the failure of a world as the runner has it, or nil.
func (o *outcome) told() *worker.Failure {
	f := o.failure
	if f == nil {
		return nil
	}
	return &worker.Failure{
		Property: f.property, Message: f.message, Site: f.site, Node: f.where,
		Ended: f.ended, Waits: f.waits, Stuck: f.stuck, Refusal: f.refusal, Wrong: string(f.problem.Wrong),
		Step: f.step, At: f.at, Machine: o.upToMachine(), Signature: strings.Join(o.signature(), "\n"),
	}
}

// uncontrolled returns the first thing of a world that it could not simulate, "" if there was none.
func (o *outcome) uncontrolled() string {
	if err := o.world.firstRefusal(); err != nil {
		return err.Error()
	}
	if o.result.Served {
		return "it uses a channel or a timer that was made outside of the world"
	}
	return ""
}

// upToMachine reports whether where a world ended depends on the machine.
func (o *outcome) upToMachine() bool {
	switch o.result.Outcome {
	case kernel.RealLimit, kernel.MemoryLimit, kernel.Stuck, kernel.Unserved:
		return true
	}
	return o.failure != nil && o.failure.byMachine
}

// detail returns what a report says of a world.
func (o *outcome) detail() *worker.Detail {
	w, f := o.world, o.failure
	d := &worker.Detail{Case: o.input}
	c := &d.Case
	c.Scenario = cmp.Or(c.Scenario, w.serial.named)
	if !c.Given {
		c.Given, c.Faults = true, slices.Clone(w.injector.Planned())
	}
	if f == nil {
		return d
	}
	if c.Chosen {
		c.Ops = w.work.filled(c.Ops)
	} else if ops := w.work.done(w, f.at); len(ops) > 0 {
		c.Chosen, c.Ops = true, ops
		c.SortOps()
	}
	d.Begun, d.Began = w.injector.Order(c.Faults)
	d.Calls, d.Calm = w.injector.NotedCalls(), w.injector.CalmSince()
	mask := o.secrets.Mask
	d.Before, d.Story, d.Stack, d.Log = mask(deeds(o)), mask(story(o)), mask(string(f.stack)), o.maskedLog()
	return d
}

// trace returns the events that a world has kept.
func (o *outcome) trace(m trace.Meta) *trace.Run {
	run := o.world.log.Run(m)
	run.Secrets = cmp.Or(o.secrets, o.world.secrets())
	if f := o.failure; f != nil {
		run.Failure, run.Problem = f.message, f.stated(run.Secrets.Mask)
		if f.property != "" {
			run.Failure = f.property + ": " + f.message
		}
		if len(o.world.injector.Begun()) > 0 {
			run.Story = o.secrets.Mask(story(o))
		}
	}
	if s := &o.world.serial; s.begun {
		run.Scenario = &s.times
	}
	w, panicked := o.world, time.Duration(-1)
	if f := o.failure; f != nil && f.stack != nil {
		panicked = f.at
	}
	if w.recorder != nil {
		for _, c := range w.containers.All() {
			w.recorder.AddChanges(run, w.nodes.Named(c.Name), c.ChangeLogs())
		}
	}
	for _, r := range w.databases.all() {
		run.Replicated = append(run.Replicated, r.History())
	}
	run = w.recorder.Complete(run, o.result, panicked)
	if run.Code != nil && o.failure != nil {
		run.Code.Missing = o.missedAtStart()
	}
	return run
}

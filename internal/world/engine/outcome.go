package engine

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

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
	cpu      time.Duration  // of this process
	basis    *results.Basis // nil unless the outcome may be kept

	preemptions *kernel.Preemptions // nil unless the schedule is minimized
}

// report returns what the runner needs to know of a world.
func (o *outcome) report() *pool.Outcome {
	w := o.world
	out := &pool.Outcome{
		Outcome: results.Outcome{
			Seed:         plan.Number(o.input.Seed),
			Strategy:     o.result.Strategy,
			Steps:        o.result.Steps,
			Computed:     o.result.Computed,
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
			Servers:      w.integration.serversNoted(),
			Answered:     w.progress.answered,
			Judged:       w.progress.judged,
			Undecided:    w.progress.maskedUndecided(),
			CheckerSteps: w.progress.checkerSteps,
			Clients:      w.progress.clientsDid(),
			Actions:      w.progress.masked(w.progress.actions),
			Requests:     w.progress.requests,
			Kinds:        w.progress.masked(w.progress.kinds.outcomes),
			Services:     w.progress.services,
			Fakes:        w.fakes(),
			Accepted:     w.accepted.kinds,
			Halted:       o.halted,
			Waived:       w.accepted.wentPast,
			UsedValues:   w.values.used,
			Failure:      o.told(),
			Sites:        w.injector.Sites(),
			Stormy:       w.injector.Stormy(),
			HasVersions:  w.injector.HasVersions(),
			Serial:       o.serialResult(),
			Redrawn:      w.redraws,
			Escaped:      len(o.shared) > 0 || o.result.Wrote || o.result.Served,
		},
		Case:   o.input,
		Served: o.result.Served,
		Asked:  o.result.Asked,
		Shared: o.shared,
		Wrote:  o.result.Wrote,
		Detail: sync.OnceValue(o.detail),
		Trace:  o.trace,
		Stack:  w.nodes.FormatStack,
	}
	if o.asked.NotesBasis {
		out.Basis = o.basis
	}
	out.Effort = max(out.Cost(), o.cpu)
	out.Obeyed, out.Excused = w.nodes.Exits()
	if c := w.compared; c != nil {
		out.Calls, out.Sends = c.Calls, c.Sends
	}
	if out.Passed() {
		out.Unused = w.unused()
	}
	if o.failure != nil || w.checksInput {
		out.Installation = w.real.installation()
	}
	w.tellFit(&out.Outcome)
	w.leaveOutsideHosts()
	if survey := o.asked.ListCallSites; survey != nil {
		if survey.OnlyRequest {
			out.Sweep = w.injector.Surveyor.Planner().SweepRequest()
		} else {
			out.Sweep = w.injector.Surveyor.Planner().Sweep(survey.Known, out.Elapsed)
		}
		if survey.Operations {
			out.Operations = w.work.times(w, out.Elapsed)
		}
	}
	out.Turns = turnsPutOff(o.preemptions)
	if o.asked.Window != "" {
		out.Window = w.injector.Surveyor.Window()
	}
	if o.asked.ListSleeps {
		out.Sleeps = w.injector.Surveyor.Sleeps()
	}
	if o.asked.LongHold != nil {
		out.Held = w.injector.Held()
	}
	if o.asked.Hits != "" {
		out.Hits = w.injector.Surveyor.Hits(o.asked.Hits)
	}
	if o.listsBranches() {
		out.Branches = slices.Compact(usersBranches(coverage.Branches.Set))
	}
	if o.asked.Cover {
		out.Handlers, out.Milestones = coverage.Handlers(), w.milestones()
		if old := (worldControl{w}).OldRelease(); old != "" { // its files are in a directory with that name
			out.Handlers = slices.DeleteFunc(out.Handlers, func(h results.Handlers) bool {
				return strings.Contains(h.File, old)
			})
		}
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
		out.Checks = append(out.Checks, results.Check{Kind: id.kind.String(), Name: id.name, Reached: n.reached, Held: n.held})
	}
	return out
}

func (o *outcome) listsBranches() bool {
	return o.asked.Hits != "" && o.world.recorder.Branches() == nil
}

// told returns the failure of a world as the runner has it, or nil.
func (o *outcome) told() *results.Failure {
	f := o.failure
	if f == nil {
		return nil
	}
	told := f.Failure
	told.Wrong = string(f.problem.Wrong)
	if f.problem.Wrong == trace.Missing || f.problem.Wrong == trace.Doubled {
		told.Harmed = results.ValuesOf(f.problem.Values)
	}
	told.Machine = o.upToMachine()
	told.Signature = o.signature()
	return &told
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
	return o.failure != nil && o.failure.Machine
}

// detail returns what a report says of a world.
func (o *outcome) detail() *results.Detail {
	w, f := o.world, o.failure
	d := &results.Detail{Case: o.input}
	c := &d.Case
	c.Scenario = cmp.Or(c.Scenario, w.serial.named)
	if !c.Given {
		c.Given, c.Faults = true, slices.Clone(w.injector.Planned())
	} else if w.injector.Withheld != nil {
		c.Faults = w.injector.AsInjected(c.Faults)
	}
	if f == nil {
		return d
	}
	if c.Chosen {
		c.Ops = w.work.filled(c.Ops)
	} else if ops := w.work.done(w, f.At); len(ops) > 0 {
		c.Chosen, c.Ops = true, ops
		c.SortOps()
	}
	d.Begun, d.Began = w.injector.Order(c.Faults)
	d.Calls, d.Calm = w.injector.Surveyor.NotedCalls(), w.injector.CalmSince()
	mask := o.secrets.Mask
	d.Before, d.Story, d.Stack, d.Log = mask(deeds(o)), mask(story(o)), mask(string(f.stack)), o.maskedLog()
	return d
}

// trace returns the events that a world has kept.
func (o *outcome) trace(m trace.Meta) *trace.Run {
	run := o.world.log.Run(m)
	if run.Secrets = o.secrets; run.Secrets == nil {
		run.Secrets = o.world.masking.allSecrets()
	}
	if f := o.failure; f != nil {
		run.Failure, run.Problem = f.Message, f.stated(run.Secrets)
		if f.Property != "" {
			run.Failure = f.Property + ": " + f.Message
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
		panicked = f.At
	}
	if w.recorder != nil {
		for _, c := range w.containers.All() {
			w.recorder.AddChanges(run, w.nodes.Named(c.Name), c.ChangeLogs())
		}
	}
	for _, r := range w.databases.all() {
		run.Replicated = append(run.Replicated, r.History())
	}
	run.Upgrades = w.releases.notes
	run = w.recorder.Complete(run, o.result, panicked)
	if run.Code != nil && o.failure != nil {
		run.Code.Missing = o.missedAtStart()
	}
	return run
}

package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// referenceSkips take each variation from minutes to hours. A periodic job runs once after each skip,
// so their number varies too.
var referenceSkips = [][]time.Duration{fewSkips[1:], {time.Hour, 115 * time.Minute}, manySkips[1:]}

// phase is how much later each variation sends its first request than the one before.
const phase = 1370 * time.Millisecond

// A follower runs a script. Its variations differ in all that should not matter: the client that sends a
// request, the moment at which pollers see it, and how often the state is read.
type follower struct {
	*run
	script    *serial.Script
	reference serial.Reference
}

// follow returns nil if the run has failed.
func (r *run) follow(script *serial.Script, setupError string) *serial.Reference {
	f := &follower{run: r, script: script}
	ref := &f.reference
	r.anyMayExit = true
	ref.SetupError = setupError
	ref.Began = r.stored.Began()
	time.Sleep(lead + time.Duration(script.Delay())*phase)
	if script.Upgrade != serial.NoUpgrade {
		f.beginDeploy()
	}
	switch script.Upgrade {
	case serial.UpgradeFirst:
		f.upgradeAll()
	case serial.UpgradeMidway:
		f.upgrade(script.Upgraded)
	}
	if script.Ending == serial.Immediate {
		ref.Responses = []serial.Response{f.send(0, script.Steps[0].Input, nil)}
		var results state.Changes
		if script.Upgrade != serial.NoUpgrade {
			results = f.readResults()
		}
		stored, _ := f.readChanges() // without them, nothing is excused
		ref.Changes[serial.AfterSteps] = append(stored, results...)
		return ref
	}
	if script.Ending == serial.Tracing {
		ref.Shown = f.trace(script.Steps[0].Input)
		return ref
	}
	allWrites, stopAll := f.watchWrites()
	defer stopAll()
	writes, stop := f.watchWrites()
	defer stop()
	take := f.take
	if script.Hold > 0 {
		take = f.takeWithHold
	}
	work := take(script.Steps)
	ref.EarlySites = writes().Sites
	f.noteSkipped(script.Steps)
	time.Sleep(work)
	if script.ReadAfter > 0 {
		time.Sleep(time.Until(ref.Began.Add(script.ReadAfter)))
	}
	switch script.Upgrade {
	case serial.UpgradeLast:
		f.outlastWork()
		ref.BeforeUpgrade, ref.Sent = f.readAll(), f.textsOf(script.Steps)
		f.upgradeAll()
	case serial.UpgradeMidway:
		f.upgradeAll()
	}
	began := r.world.Elapsed()
	ref.Changes[serial.AfterSteps] = f.readFirst()
	ref.WorkSites = writes().Sites
	if script.Upgrade != serial.NoUpgrade {
		ref.Lagging, _ = f.stores.Lagging() // the reading has just shown that they can be asked
	}
	switch script.Ending {
	case serial.Exploring:
		f.explore()
	case serial.Unpaused:
		time.Sleep(script.RunFor)
		if hung := f.hungRequest(); hung != nil {
			control.OfWorld(r.world).FailProperty(results.NoRecovery, fmt.Sprintf(
				"%s after %s, another such request hangs: %s",
				source.Span(script.RunFor), r.Actions[hung.Action].Name, hung.Text), trace.Problem{})
			return nil
		}
	default:
		f.end()
	}
	ref.Unseen, ref.LateSites = allWrites().Unseen, writes().Sites
	ref.ShortLived = r.shortLived
	ref.Exits = r.inside.ExitsAfterSkips()
	ref.Unread = r.inside.Unread()
	ref.Warnings = r.inside.Warnings()
	ref.Waited = r.world.Elapsed() - began
	ref.Hangs = script.Ending == serial.Extended && script.Variation == 0 && f.hungRequest() != nil
	return ref
}

// take takes some steps, and returns how long the work of the last one may take.
func (f *follower) take(steps []serial.Step) (work time.Duration) {
	for i, step := range steps {
		if step.IsSkip() {
			time.Sleep(work)
			f.skip(step.Skip)
			work = f.jobTime()
			continue
		}
		if pause := cmp.Or(step.Pause, work); pause > f.Recovery+f.Duration+f.settle {
			time.Sleep(work)
			f.pass(pause-work, brief)
		} else {
			time.Sleep(pause)
		}
		client := (i + f.script.Variation) % usualClients
		if step.Use >= serial.InBurst { // each client may have a limit of its own
			client = int(step.Use - serial.InBurst)
			_ = f.Clients.Connect(len(steps)) // see connectBurst
		}
		client, end := f.route(step.To, client)
		f.reference.Responses = append(f.reference.Responses, f.send(client, step.Input, nil))
		end()
		work = f.settle
	}
	return max(work, f.settle)
}

// end takes the ending that a world has.
func (f *follower) end() {
	script, changes := f.script, &f.reference.Changes
	period := max(script.Period, serial.Skipped(script.Steps))
	if script.Ending != serial.Extended {
		time.Sleep(f.take(script.Later))
		changes[serial.AfterFinal] = f.readAll()
		f.passAll(withRounds(fewSkips, period, 2), brief)
	}
	if script.Ending != serial.Brief {
		f.pass(staleAfter, extended)
		changes[serial.AfterMinutes] = f.readAll()
		if script.Variation > 0 {
			f.reference.Again = f.readAll()
		}
		f.passAll(withRounds(referenceSkips[script.Variation], period, 2+script.Variation), brief)
		time.Sleep(extended.after)
	}
	changes[serial.AfterHours] = f.readAll()
}

// hungRequest sends the only request of a script again, with a new value. It returns the last attempt if each has failed
// only after a long time, as when scheduled work has ended in a deadlock.
func (f *follower) hungRequest() (last *serial.Call) {
	const attempts, minWait, slowdown = 3, 2 * time.Second, 10
	steps, responses := f.script.Steps, f.reference.Responses
	if len(steps) != 1 || len(responses) != 1 || responses[0].Outcome != serial.Accepted {
		return nil
	}
	long := max(minWait, slowdown*responses[0].Done.Sub(responses[0].Sent))
	for range attempts {
		last = &serial.Call{Input: serial.Input{Action: steps[0].Action, Use: serial.Final}}
		last.Response = f.send(0, last.Input, nil)
		if last.Outcome != serial.Unknown || last.Done.Sub(last.Sent) < long {
			return nil
		}
	}
	return last
}

// explore skips ahead to each time at which scheduled work may be due, for as long as the data can be read.
func (f *follower) explore() {
	ref, began := &f.reference, time.Now()
	for changes := ref.Changes[serial.AfterSteps]; ; {
		d := f.script.NextSkip(ref.Explored, changes, began, time.Now())
		if d == 0 || !f.canSkip(d) {
			return
		}
		f.skip(d)
		time.Sleep(f.jobTime())
		if changes = f.readAll(); ref.Unreadable {
			return
		}
		ref.Explored = append(ref.Explored, serial.Explored{Skip: d, Changes: changes})
	}
}

// isTrial reports whether the script shows what one request does, or what the system does without any.
func (f *follower) isTrial() bool {
	isRequest := func(step serial.Step) bool { return !step.IsSkip() }
	hasSecond := len(f.script.Steps) > 0 && slices.ContainsFunc(f.script.Steps[1:], isRequest)
	isPlain := f.script.Twin == serial.Twin{} && f.script.Upgrade == serial.NoUpgrade
	return isPlain && f.script.Ending == serial.Extended && !hasSecond
}

// watchWrites is like that of the world if the script is a trial. Otherwise it notes nothing.
func (f *follower) watchWrites() (take func() serial.Writes, stop func()) {
	if !f.isTrial() {
		return func() serial.Writes { return serial.Writes{} }, func() {}
	}
	return f.inside.WatchWrites()
}

// readFirst is readAll for the first reading, which also shows what the GET requests write to caches. Twins have to do
// the same, or their schedules would part.
func (f *follower) readFirst() state.Changes {
	hasReads := slices.ContainsFunc(f.Actions, func(a serial.Action) bool { return a.Reads })
	if !hasReads {
		return f.readAll()
	}
	before, _ := f.stores.Read() // readAll tells if that is impossible
	all := f.readAll()
	after, _ := f.stores.Read()
	kernel.Outside(func() {
		f.reference.Cached = slices.DeleteFunc(state.Diff(before, after), func(d *state.Delta) bool {
			return !d.MayBeCache || d.Written() == nil
		})
	})
	return all
}

// readAll reads all of the state. The GET requests come first, since they have been sent before in any
// other world too, and may have left traces.
func (f *follower) readAll() state.Changes {
	results := f.readResults()
	var stored state.Changes
	var err error
	readable := f.repeat(func() bool {
		stored, err = f.readChanges()
		return err == nil
	})
	looksForJobs := f.script.Ending == serial.Exploring || serial.Skipped(f.script.Steps) > 0
	if !readable && !looksForJobs {
		f.refuse("even without faults, %v", err)
	}
	f.reference.Unreadable = f.reference.Unreadable || !readable
	return slices.Concat(stored, results)
}

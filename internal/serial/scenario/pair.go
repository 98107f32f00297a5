package scenario

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
)

// pairTime is how long after its start each run of a pair reads its data. That is the same in all of them, so that
// periodic work has run equally often.
const pairTime = 12 * time.Second

// PairClients are the clients of a pair.
type PairClients interface {
	Clients
	// Commands returns lines that say how to send the latest two requests to a real server.
	Commands() string
}

// RunPair is [Run] for a world whose existing test has come to stand still at some step. It skips no time, and has no
// final request. The clients are [PairClients].
func RunPair(w *sim.World, suite control.Suite, step uint64, t Test) {
	r := &run{Test: t, world: w, inside: control.OfWorld(w).Serial(), settle: serial.PairSettle}
	r.stores = NewStores(r.inside, nil)
	time.Sleep(r.settle) // for the work of the test's earlier requests
	sequences, _ := suite.Variation()
	if err := r.stores.Prepare(Offsets(sequences)); err != nil {
		suite.LeaveOut(err.Error())
	}
	if err := r.Clients.Connect(usualClients); err != nil {
		suite.LeaveOut(err.Error())
	}
	delay := r.readStart()
	scenario, script := r.inside.Plan()
	r.Workload = suite.Pair()
	switch {
	case script != nil:
		reference := r.followPair(script)
		reference.Step = step
		r.inside.Deliver(reference)
	case scenario.LeftOut != "":
		suite.LeaveOut(scenario.LeftOut)
	case scenario.Step != step: // as when the minimizer has changed the schedule
		suite.LeaveOut("the test has taken another course than in the references")
	default:
		c := &check{run: r, history: serial.History{Scenario: scenario, Began: r.stored.Began()}}
		c.takeSteps(delay)
		c.judgePair()
	}
}

func (r *run) awaitPairTime() { time.Sleep(time.Until(r.stored.Began().Add(pairTime))) }

// followPair gives each stage of its reference the same reading.
func (r *run) followPair(script *serial.Script) *serial.Reference {
	if script.Ending == serial.Immediate {
		return r.follow(script, "")
	}
	f := &follower{run: r, script: script}
	f.reference.Began = r.stored.Began()
	time.Sleep(lead + time.Duration(script.Delay())*phase)
	f.take(script.Steps)
	r.awaitPairTime()
	changes := f.readAll()
	for stage := range f.reference.Changes {
		f.reference.Changes[stage] = changes
	}
	return &f.reference
}

// judgePair fails the world if a request never ends, or if no serial order gives the result.
func (c *check) judgePair() {
	c.healed = time.Now()
	calls := c.history.Calls
	hangs := func(call serial.Call) bool { return call.Status == 0 && call.Done.Sub(call.Sent) >= c.Duration }
	if i := slices.IndexFunc(calls, hangs); i >= 0 {
		message := fmt.Sprintf("%s has no response after %s, if it overlaps with %s",
			c.Actions[calls[i].Action].Name, source.Span(c.Duration), c.Actions[calls[len(calls)-1-i].Action].Name)
		control.OfWorld(c.world).FailProperty(results.NoRecovery, message, trace.Problem{})
		return
	}
	c.awaitPairTime()
	c.inside.StopWatching()
	c.latest = serial.Reading{Stage: serial.AfterHours, At: time.Now()}
	if c.latest.Changes, c.latest.Err = c.readChanges(); c.latest.Err != nil {
		c.failToRecover(time.Since(c.healed), c.latest.Err.Error())
		return
	}
	c.noteWork()
	c.history.Readings = []serial.Reading{c.latest}
	if len(calls) == 1 {
		c.inside.Report(c.verdict(), "")
		return
	}
	c.inside.Report(c.verdict(), c.Clients.(PairClients).Commands())
}

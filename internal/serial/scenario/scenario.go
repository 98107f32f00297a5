// Package scenario takes one world through the steps of workload.Serial. Package serial says which
// steps those are, and judges what they leave.
//
// All worlds begin with the requests that prepare their data, and then read the start from which changes count. A
// reference sends its requests one at a time (reference.go). Any other world takes its steps during a storm (steps.go)
// or a deploy (stages.go), waits until its data looks right, sends a final request, and lets hours pass (check.go).
package scenario

import (
	"fmt"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// Clients send the requests. Their methods return when they are done.
type Clients interface {
	// Connect gets count clients ready. It is called before the other methods, and again for a burst.
	Connect(count int) error
	// Send has the client with a number send an input. No later request refers to a response that the scenario does
	// not take for a success. A reference has no scenario.
	Send(client int, input serial.Input, sc *serial.Scenario) serial.Response
	// Get returns a table for each of the test's reads that can be sent.
	Get() state.State
	// State returns what the test's own function reads.
	State() (state.State, error)
}

// usualClients is how many there are without a burst.
const usualClients = 2

// A Test is what the user has written.
type Test struct {
	serial.Workload
	Clients Clients
	// These are needed only for a deploy. Servers is how many addresses the clients have, and AwaitServers waits a
	// while for those to listen again. GetThrough is Clients.Get for any client and number of tries. Texts has the
	// request of each action as the test lists it, or "".
	Servers      int
	AwaitServers func()
	GetThrough   func(client, tries int) state.State
	Texts        []string
	// DeployFrom and NoRollback are as the test has set them.
	DeployFrom string
	NoRollback bool

	Storm sim.Storm
	// Duration is how long a fault may last, and Recovery how long the system may take after that.
	Duration, Recovery time.Duration
	// RunsAllRecovery says that no part of Recovery may be skipped, because the test has asked for that time.
	RunsAllRecovery bool
}

// A run is one world of a test.
type run struct {
	Test
	world  *sim.World
	inside control.Serial
	settle time.Duration
	reader
	waiting
	rollout
}

// UsualTries is how often a GET request is tried, since a server may first have to notice its dead connections.
const UsualTries = 4

// Run is called by the test's function.
func Run(w *sim.World, t Test) {
	r := &run{Test: t, world: w, inside: control.OfWorld(w).Serial()}
	r.stores = NewStores(r.inside, t.Ignore)
	r.Deploy = r.namedDeploy()
	sequences, settle := r.inside.Begin(r.Workload)
	r.settle = settle
	r.connect(sequences)
	setupError := r.setUp(r.inside.Setup())
	r.noteCatalogs()
	delay := r.readStart()
	scenario, script := r.inside.Plan()
	if script != nil {
		r.inside.Deliver(r.follow(script, setupError))
		return
	}
	if scenario.NotDeployed != "" {
		r.inside.Report(ask[serial.Verdict](r, serial.Question{Topic: serial.UnsentJudgement}), "")
		return
	}
	r.mayExit = scenario.MayExit
	c := &check{run: r, history: serial.History{Seed: w.Seed(), Scenario: scenario, Began: r.stored.Began()}}
	switch {
	case scenario.IsRelay():
		c.takeRelay()
	case scenario.IsRaceOfReleases():
		c.takeRaceOfReleases()
		c.judge()
	case scenario.Rollout == nil:
		c.takeSteps(delay)
		c.judge()
	case scenario.Rollout.InUse:
		c.takeRolloutInUse()
	case c.takeRollout():
		c.judge()
	}
}

// noteCatalogs lets a sweep tell what the requests touch.
func (r *run) noteCatalogs() {
	if r.inside.NeedsCatalogs() && r.Storm.Nodes == nil { // a sweep sees the calls of no other nodes
		r.inside.SetCatalogs(r.stores.Catalogs())
	}
}

// refuse ends a test that can't work as it is written.
func (r *run) refuse(format string, args ...any) {
	control.OfWorld(r.world).Refuse("workload: " + fmt.Sprintf(format, args...))
}

// connect gets the clients and the stores ready.
func (r *run) connect(sequences int) {
	if err := r.Clients.Connect(usualClients); err != nil {
		if old := control.OfWorld(r.world).OldRelease(); old != "" {
			r.refuse("Connect fails with the old release %.12s, so no deploy from there can be checked: %v", old, err)
		}
		r.refuse("Connect fails even without faults: %v", err)
	}
	r.inside.Stagger()
	r.idleRate = r.sleep(r.settle) // for the work of Connect, and for consumers that are still starting
	if err := r.stores.Prepare(Offsets(sequences)); err != nil {
		r.refuse("%v\nTo do without it, add its name to Serial.Ignore.", err)
	}
}

// setUp prepares the data with some actions. A request that works only once keeps its first response. It returns a
// sentence about the first request that was not accepted, or "".
func (r *run) setUp(actions []int) (failure string) {
	for _, input := range r.SetupInputs(actions) {
		response := r.Clients.Send(0, input, nil)
		if response.Outcome != serial.Accepted && failure == "" {
			failure = fmt.Sprintf("other requests need the response to %s, but it is not accepted even without faults: %s",
				r.Actions[input.Action].Name, response.Text)
		}
		time.Sleep(r.settle)
	}
	return failure
}

// send has a client send an input, and notes when it has done so.
func (r *run) send(client int, input serial.Input, sc *serial.Scenario) serial.Response {
	sent := time.Now()
	response := r.Clients.Send(client, input, sc)
	response.Sent, response.Done = sent, time.Now()
	return response
}

// ask returns the answer to a question about the program's references.
func ask[T any](r *run, q serial.Question) T { return r.inside.Consult(q).(T) }

// Package scenario takes one world through the requests of workload.Serial. Package serial says which
// requests those are, and judges what they leave.
//
// All worlds begin with the requests whose responses others need. A reference then sends its
// requests one at a time (reference.go). Any other world sends them during a storm (faults.go), waits
// until its data looks right, sends a final request, and lets hours pass (check.go).
package scenario

import (
	"fmt"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// Clients are the two that send requests. Their methods return when they are done.
type Clients interface {
	// Connect is called once, before the others.
	Connect() error
	// Send has the client with a number, 0 or 1, take a step.
	Send(client int, step serial.Step) serial.Response
	// Get returns a table for each of the test's GET requests that can be sent.
	Get() state.State
	// State returns what the test's own function reads.
	State() (state.State, error)
}

// A Test is what the user has written.
type Test struct {
	serial.Workload
	Clients Clients
	Storm   sim.Storm
	// Duration is how long a fault may last, and Recovery how long the system may take after that.
	Duration, Recovery time.Duration
}

// A run is one world of a test.
type run struct {
	Test
	world   *sim.World
	inside  control.Serial[*sim.Node]
	settle  time.Duration
	aliases map[string]string // see withoutHosts
	stores  *Stores
	// skipped is for how long the nodes were paused to save time.
	skipped time.Duration
}

// Run is called by the test's function.
func Run(w *sim.World, t Test) {
	r := &run{Test: t, world: w, inside: control.OfWorld(w).Serial()}
	r.aliases, r.stores = make(map[string]string), NewStores(r.inside, t.Ignore)
	script, settle := r.inside.Begin(t.Workload)
	r.settle = settle
	if script != nil {
		r.connect(script.Variation)
		r.setUp(script.Setup)
		r.inside.Deliver(r.follow(script))
		return
	}
	r.connect(0)
	r.setUp(r.inside.Setup())
	scenario := r.inside.Scenario()
	c := &check{run: r, history: serial.History{Seed: w.Seed(), Scenario: scenario, Calls: r.sendDuringStorm(scenario)}}
	c.judge()
}

// refuse ends a test that can't work as it is written.
func (r *run) refuse(format string, args ...any) {
	control.OfWorld(r.world).Refuse("workload: " + fmt.Sprintf(format, args...))
}

// connect gets the clients and the stores ready.
func (r *run) connect(variation int) {
	if err := r.Clients.Connect(); err != nil {
		r.refuse("Connect fails even without faults: %v", err)
	}
	r.inside.Stagger()
	time.Sleep(r.settle) // for the work of Connect, and for consumers that are still starting
	if err := r.stores.Prepare(Offsets(variation)); err != nil {
		r.refuse("%v\nTo do without it, add its name to Serial.Ignore.", err)
	}
}

// setUp sends some requests twice, so that the final request gets data of its own. A request that
// works only once keeps its first response.
func (r *run) setUp(requests []int) {
	for _, use := range []serial.Use{serial.FinalSetup, serial.MainSetup} {
		for _, request := range requests {
			response := r.Clients.Send(0, serial.Step{Request: request, Use: use})
			if response.Outcome != serial.Accepted && use == serial.FinalSetup {
				r.refuse("other requests need the response to %s, but it is not accepted even without faults: %s",
					r.Requests[request].Name, response.Text)
			}
			time.Sleep(r.settle)
		}
	}
}

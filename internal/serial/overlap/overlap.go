// Package overlap takes one world through an existing test, and lets two of its HTTP requests overlap.
//
// The world sees each request at its outermost handler, so it does not matter whether the test uses a socket or a
// recorder (watch.go). A survey only notes the requests (survey.go). In any other world the test stands still before one
// of them, and two clients then send the world's pair to the same handlers (clients.go).
//
// The compiler gives each HTTP handler a first statement by which the world watches it
// (sim_handlers.go). Each pair has a serial.Spec of its own, so a replay runs only its own
// references.
package overlap

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/scenario"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// patience is how long a client waits for its response.
const patience = time.Minute

// Run is the function of a world.
func Run(w *sim.World, suite control.Suite) {
	watch := newWatcher(w, suite)
	exited := suite.Start(func(script *serial.Script) {
		kernel.WatchRequests(watch.serve)
		if script != nil {
			watch.survey = newSurvey(w, suite, script)
		}
	})
	for {
		select {
		case <-exited:
			if watch.survey == nil {
				suite.LeaveOut("its process has ended too early, as it does if TestMain runs no test")
			} else if watch.survey.usesFastHTTP {
				suite.LeaveOut("it uses a server of Fiber or fasthttp, which terrella races does not support")
			}
			return
		case read := <-watch.readings:
			read()
		case first := <-watch.stopped:
			scenario.RunPair(w, suite, first.step, scenario.Test{
				Clients: &clients{watcher: watch, first: first}, Duration: patience, Recovery: patience,
				Storm: stormFor(w, first.node),
			})
			return
		}
	}
}

// stormFor returns a storm that can let one request overtake another, or let one write fail.
func stormFor(w *sim.World, handler *sim.Node) sim.Storm {
	nodes := api.HandlesOf[*sim.Node](control.OfWorld(w).Serial().Targets())
	if !slices.Contains(nodes, handler) {
		nodes = append(nodes, handler)
	}
	return sim.Storm{Nodes: nodes, Kinds: []string{"stall", faults.Hold, "reset-conns", "disk-full"}}
}

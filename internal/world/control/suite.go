package control

import (
	"testing"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// Suite is what a world offers to the search for races among the requests of existing tests.
// Worlds share a snapshot for as long as the answers of these methods can't have told them apart.
type Suite interface {
	// Start starts the process of the tests, and returns a channel that is closed when that has ended. Begin is called
	// inside kernel.Aside just before the world's test, and gets nil unless the world only surveys it. Whatever the test
	// asserts fails nothing.
	Start(begin func(survey *serial.Script)) (exited <-chan struct{})
	// WatchCalls has a function called inside kernel.Aside, whenever a program writes to a server or to its disk.
	WatchCalls(func(n api.Node, path *site.Path))
	// IsProgram reports whether a node runs the test or one of the user's programs.
	IsProgram(api.Node) bool
	// StopsAt is called before each request, and reports whether the test has to stand still there.
	StopsAt(id string) bool
	// Variation is called when the runs of a pair part. It returns serial.Script.Sequences for a
	// reference, or 0. Draw is different for each variation, and for each seed of other worlds.
	Variation() (sequences int, draw uint64)
	// Pair returns the world's requests, and Other the one of them that the test is not about to send, or nil. They are
	// called after [Serial.Plan].
	Pair() serial.Workload
	Other() *serial.Request
	// Go starts a goroutine in the process of a node.
	Go(n api.Node, draw uint64, f func())
	// LeaveOut ends a world whose requests can't overlap.
	LeaveOut(why string)
}

// Races runs worlds in which the requests of some existing tests overlap. Begin is as for [Integration].
// Run is the function of each world, and is given the *sim.World and its Suite.
var Races func(t *testing.T, c api.Config, tests []string, begin func(world any) Servers, run func(any, Suite))

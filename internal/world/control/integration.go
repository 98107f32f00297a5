package control

import (
	"testing"

	"github.com/terrella-go/terrella/internal/world/api"
)

// Servers are what an integration test has around it in one world. Its methods are called in this order.
type Servers interface {
	// Start starts those that are there before the test, and returns its further variables.
	Start() (env []string)
	// Attach is given the test's *sim.Node, which has no process yet.
	Attach(node any)
	// Run is called when the test's process has begun.
	Run()
	// End is called when the world has ended, however it did. Unknown are the names that the test has looked up in vain.
	End(unknown []string)
}

// Integration is sim.Config.Existing for a test that has servers. Earlier names tests that run before it, and
// begin returns the servers of a *sim.World. In a probe none starts.
var Integration func(
	t *testing.T, c api.Config, test func(*testing.T), probe bool, earlier []string, begin func(world any) Servers,
)

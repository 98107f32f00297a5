package engine

import (
	"fmt"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
	"github.com/terrella-go/terrella/internal/world/place"
)

// closeIdle closes the connections that http.DefaultClient keeps for later requests.
var closeIdle = sync.OnceValue(func() func() { return patched.Func("net/http.simCloseIdle", func() {}) })

// refuseLeaks fails the world if goroutines that the test's function has started, itself or through others,
// are still there when it has returned and all that could run has run. Those of nodes and clients
// end with the world.
func (w *World) refuseLeaks() {
	const own = kernel.Group(0)
	if own.Size() <= 1 {
		return
	}
	w.closeIdle()
	kernel.WaitIdle()
	var left []kernel.Stack
	for _, s := range kernel.Stacks() {
		if s.Group == own && !place.OfSimulator(s) {
			left = append(left, s)
		}
	}
	if len(left) == 0 {
		return
	}
	// Where the programs run on nodes, a library's goroutine in the test belongs to a client that was not closed.
	deployed := w.containers.All() != nil
	if deployed && !slices.ContainsFunc(left, func(s kernel.Stack) bool { return place.RunsOwnCode(s.Frames...) }) {
		return
	}
	who := fmt.Sprint(len(left), " goroutines that the test's function started are still there after it has returned")
	if len(left) == 1 {
		who = "a goroutine that the test's function started is still there after it has returned"
	}
	w.fail("goroutine leak", who+"; wait for it to end, or set Config.AllowLeaks:\n"+w.nodes.FormatStacks(left), nil)
}

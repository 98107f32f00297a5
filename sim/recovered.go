package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/sim/internal/node"
	"github.com/terrella-go/terrella/sim/internal/place"
)

// Servers recover from the panics of their handlers, and log them. A panic lasts until the deferred call that recovers
// has returned. So at that line of the log, the goroutine still has the panic's value and stack.

// refuseRecovery fails the world if the goroutine that logs is recovering from a mistake; see Config.FailOnRecover.
func (w *World) refuseRecovery(n *node.Node) {
	values := kernel.Panics()
	if len(values) == 0 {
		return
	}
	stack, text := kernel.PanicStack(), node.PanicText(values)
	serves := slices.ContainsFunc(stack.Frames, func(f kernel.Frame) bool { return strings.HasSuffix(f.Func, ".ServeHTTP") })
	mistake := slices.ContainsFunc(values, node.IsMistake)
	switch {
	case text == "net/http: abort Handler": // that is how a handler drops its connection
	case !serves && (!mistake || w.config.PanicIsCrash): // the panic may be a way to unwind, or may be about to end the process
	case n.BlamesDisk(errors.New(text), values...):
	default:
		w.failWith(&failure{
			property: "recovered panic", message: fmt.Sprintf("node %s: %s", n.Name, text),
			stack: []byte(w.nodes.FormatStack(stack)), site: place.OfPanic(stack), ended: plan.ByPanic,
		})
		if w.failsTest() {
			kernel.Stop()
		}
	}
}

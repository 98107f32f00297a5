package sim

import (
	"context"

	"pgregory.net/rapid"

	"github.com/terrella-go/terrella/internal/world/api"
)

// Draw draws a value from a generator, which must draw by rapid alone. The value follows from the
// seed, the node, the label and the number of the operation, not from what is drawn elsewhere.
// Failure files show it, in JSON that you may edit, and it is minimized.
//
// An operation is what a goroutine of a node draws from one draw of the node's first label to the
// next. Minimizing leaves out operations of clients; a client without any left ends at its next
// Draw, with its context.
func Draw[V any](w *World, gen *rapid.Generator[V], label string) V {
	v, _ := w.engine.Draw(api.GeneratorOf(gen), label).(V) // if V is an interface, its value may be nil
	return v
}

// Actions draws one of the actions by its name and carries it out, again and again, until the
// context is done. After each it calls the action under the empty name, if any.
func Actions(ctx context.Context, w *World, actions map[string]func()) {
	w.engine.Actions(ctx, actions)
}

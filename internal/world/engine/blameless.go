package engine

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"
)

// Two kinds of failure are no bugs of the program: a wrong use of this package, and a refusal of something that worlds
// don't have. A test can't accept them, and a refusal is no planted bug. The words of a message make it neither.

// A misuse is the text of a failure that this package reports because it was used wrongly.
type misuse string

// misused ends the world for such a failure.
func (w *World) misused(format string, args ...any) {
	w.Fatal(misuse("sim: " + fmt.Sprintf(format, args...)))
}

func isMisuse(args []any) bool {
	return slices.ContainsFunc(args, func(arg any) bool { _, is := arg.(misuse); return is })
}

// refusalMark begins the errors and panics with which the simulator refuses something.
const refusalMark = "terrella: "

// foreignMark is in the runtime's panic about a channel or a timer of another world. A program may recover from that
// and report it later, and the world hears of neither.
const foreignMark = " that was made in another world: "

// passesOnRefusal reports whether a message tells of something that this world has refused. The program may have
// wrapped that in any way, so the world has to know of a refusal, and the message has to have its mark. The runtime
// refuses by a panic.
func (w *World) passesOnRefusal(message string, panics []any) bool {
	if !strings.Contains(message, refusalMark) {
		return false
	}
	ofRuntime := func(v any) bool {
		err, ok := v.(runtime.Error)
		return ok && strings.HasPrefix(err.Error(), refusalMark)
	}
	return w.firstRefusal() != nil || slices.ContainsFunc(panics, ofRuntime) || strings.Contains(message, foreignMark)
}

// firstRefusal returns the first thing that the world could not simulate, or nil.
func (w *World) firstRefusal() error {
	w.mu.Lock()
	err := w.integration.refusal
	w.mu.Unlock()
	return cmp.Or(err, w.nodes.FirstRefusal())
}

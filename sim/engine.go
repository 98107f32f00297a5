package sim

import (
	"testing"

	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/world/api"
)

// Plain go test first builds a test with Go's own runtime, and that binary only builds the test again. So the engine
// is left to the second build, which has a build tag; see engine_linked.go.

func init() {
	api.Breakpoint = breakpoint
	if api.Linked == nil {
		reexec.RebuildWithEngine()
	}
}

// engineFor returns the engine, or ends a test that can't have one.
func engineFor(t testing.TB) api.Engine {
	t.Helper()
	if err := reexec.Unpatched(); err != nil {
		t.Fatalf("sim: %v", err)
	}
	if api.Linked == nil {
		t.Fatal("sim: worlds run only in a binary of go test")
	}
	return api.Linked
}

// stoppedAt is written by breakpoint, or the compiler would do without calling it.
//
//lint:ignore U1000 only a debugger reads it
var stoppedAt uint64

// breakpoint is where a debugger stops. The caller is the goroutine that brought about the first
// event of the program from a step on, and file and line are its own place. All other goroutines of
// the world stand still. If there is no such event, the caller is none of them, and the world has
// ended.
//
//go:noinline
func breakpoint(step uint64, file string, line int) { stoppedAt = step }

package planted

import (
	"os"
	"sync/atomic"
	"testing"

	"github.com/terrella-go/terrella/sim"
)

// nextID carries over from one world to the next, as it is a variable of a test.
var nextID atomic.Int64

// The first failing run of a seed is the last: the second does not fail.
func TestFailsOnce(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		if nextID.Add(1) == 2 {
			w.Fatal("the second id")
		}
	})
}

// TestFailsOnceAnywhere fails in the run that creates a real directory, so new processes never fail.
func TestFailsOnceAnywhere(t *testing.T) {
	dir := os.Getenv("ONCE_DIR")
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		if nextID.Add(1) == 2 && os.Mkdir(dir, 0o700) == nil {
			w.Fatal("the directory is new")
		}
	})
}

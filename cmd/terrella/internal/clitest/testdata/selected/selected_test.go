// Package selected holds tests that --run selects among, and tests that run no world.
package selected

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

func idle(*sim.World) { time.Sleep(time.Second) }

func TestGroup(t *testing.T) {
	t.Run("first", func(t *testing.T) { sim.Test(t, idle) })
	t.Run("exits", func(*testing.T) { os.Exit(7) })
	t.Run("two words", func(t *testing.T) { sim.Test(t, idle) })
}

func TestAlone(t *testing.T) { sim.Test(t, idle) }

func TestSkipsItself(t *testing.T) {
	t.Skip("not today")
	sim.Test(t, idle)
}

func TestSkipsWorlds(t *testing.T) {
	sim.Test(t, func(w *sim.World) { w.T().Skip("not this world") })
}

func TestExitsEarly(t *testing.T) {
	t.Fatal("it lacks its database")
	sim.Test(t, idle)
}

// TestCrash fails by one of its three faults. The variable CRASH can fix it, or skip it.
func TestCrash(t *testing.T) {
	mode := os.Getenv("CRASH")
	sim.Test(t, func(w *sim.World) {
		starts := 0
		w.Node("a", func(ctx context.Context, _ *sim.Node) error {
			starts++
			<-ctx.Done()
			return nil
		})
		w.Inject(sim.Plan{"pause a at 100ms for 100ms", "crash a at 1s for 1s", "pause a at 3s for 100ms"})
		w.Run(5 * time.Second)
		if mode == "skipped" {
			w.T().Skip("not this world")
		}
		if starts > 1 && mode != "fixed" {
			w.Fatal(fmt.Sprint("a has started ", starts, " times"))
		}
	})
}

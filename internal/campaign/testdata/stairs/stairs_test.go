//lint:file-ignore SA1019 These worlds are for the deprecated guidance, which reads World.State.

package stairs

import (
	"context"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// TestStates shows its steps by World.State, and TestCode by coverage.
func TestStates(t *testing.T) { sim.Test(t, func(w *sim.World) { climb(w, true) }) }
func TestCode(t *testing.T)   { sim.Test(t, func(w *sim.World) { climb(w, false) }) }

func climb(w *sim.World, byState bool) (step int) {
	w.Node("a", func(ctx context.Context, n *sim.Node) error {
		if n.Incarnation() > 0 {
			step = Climb(step, w.Elapsed())
		}
		<-ctx.Done()
		return nil
	})
	if byState {
		w.State(func() uint64 { return uint64(step) })
	}
	w.Inject(sim.Storm{Kinds: []string{"stop"}, Every: 5 * time.Second, Length: 50 * time.Millisecond})
	w.Run(Top * Period)
	if !byState {
		//lint:ignore SA4017 The call is there for its coverage.
		Mark(step)
	}
	if step == Top {
		w.Fatal("at the top of the stairs")
	}
	return step
}

// TestDies ends its process on a step that new seeds don't reach.
func TestDies(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		if climb(w, true) >= Top-2 {
			syscall.Kill(os.Getpid(), syscall.SIGKILL)
		}
	})
}

// TestLimits fails only with faults that its storm does not allow.
func TestLimits(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		down, starts := 0, 0
		var nodes []*sim.Node
		for _, name := range []string{"a", "b", "c"} {
			down++
			node := w.Node(name, func(ctx context.Context, n *sim.Node) error {
				down, starts = down-1, starts+1
				<-ctx.Done()
				if down++; down > 1 && w.Elapsed() < 10*time.Second {
					w.Fatal("two nodes are down")
				}
				return nil
			})
			nodes = append(nodes, node)
		}
		w.State(func() uint64 { return uint64(starts) })
		w.Run(time.Second)
		w.Inject(sim.Storm{Kinds: []string{"stop"}, Every: time.Second, Tolerate: sim.Minority(nodes)})
		w.Run(9 * time.Second)
	})
}

// TestScripted fails if the fault that it names is changed.
func TestScripted(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		var starts []time.Duration
		w.Node("a", func(ctx context.Context, n *sim.Node) error {
			starts = append(starts, w.Elapsed().Truncate(time.Second))
			<-ctx.Done()
			return nil
		})
		w.State(func() uint64 { return uint64(len(starts)) })
		w.Inject(sim.Plan{"crash a at 2s for 1500ms"})
		w.Run(10 * time.Second)
		if len(starts) != 2 || starts[1] != 3*time.Second {
			w.Fatalf("the node started at %v", starts)
		}
	})
}

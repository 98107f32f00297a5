package planted

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
	"pgregory.net/rapid"
)

// TestSecondStorm fails if a fault point fires on a large request, in the second of two storms.
func TestSecondStorm(t *testing.T) {
	sim.Config{Runs: 200}.Test(t, func(w *sim.World) {
		second := false
		for _, name := range []string{"a", "b"} {
			w.Node(name, func(context.Context, *sim.Node) error {
				conn, err := net.ListenPacket("udp", ":7")
				for b := make([]byte, 1); err == nil; {
					_, _, err = conn.ReadFrom(b)
					if os.WriteFile("last", b, 0o600) == nil && prop.Fault("skip") && second && b[0] > 3 {
						w.Errorf("the request %d is skipped", b[0])
					}
				}
				return err
			})
		}
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for ; ctx.Err() == nil; time.Sleep(100*time.Millisecond + rand.N(200*time.Millisecond)) {
				size := sim.Draw(w, rapid.Byte(), "size")
				if conn, err := net.Dial("udp", "a:7"); err == nil {
					conn.Write([]byte{size})
					conn.Close()
				}
			}
		})
		w.Inject(sim.Storm{})
		time.Sleep(2 * time.Second)
		w.Heal()
		second = true
		w.Inject(sim.Storm{})
		w.Run(4 * time.Second)
	})
}

// unsteadyRuns counts the worlds of TestUnsteady.
var unsteadyRuns int

// A marked value remembers that it was drawn, and JSON does not. Printed, it is all the same.
type marked struct {
	N     int
	drawn bool
}

func (marked) GoString() string { return "marked" }

// TestUnsteady has a flaw that keeps its failure file from being the run that failed.
func TestUnsteady(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		unsteadyRuns++
		err := errors.New("it fails")
		w.Node("a", func(ctx context.Context, _ *sim.Node) error { <-ctx.Done(); return nil })
		w.Inject(sim.Storm{})
		switch changed {
		case "events":
			w.Log(unsteadyRuns)
		case "second run":
			if unsteadyRuns == 3 { // the first one does not count
				err = nil
			}
		case "first run", "every fourth run": // three replays lie between the first run and its repetition
			if unsteadyRuns == 2 || changed == "every fourth run" && unsteadyRuns%4 == 2 {
				w.Log("a detour")
				time.Sleep(time.Millisecond)
			}
		case "values":
			err = nil
			w.Client(func(context.Context, *sim.Node) {
				drawn := rapid.Map(rapid.Just(0), func(n int) marked { return marked{n, true} })
				if sim.Draw(w, drawn, "value").drawn {
					err = errors.New("it fails")
				}
			})
		}
		w.Run(time.Second)
		if err != nil {
			w.Error(err)
		}
	})
}

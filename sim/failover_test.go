package sim_test

import (
	"context"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

// heartbeats has d, of five nodes, send heartbeats through a storm. It returns the faults.
func heartbeats(w *sim.World, storm sim.Storm) []faults.Fault {
	for _, name := range []string{"a", "b", "c", "e"} {
		w.Node(name, func(ctx context.Context, n *sim.Node) error {
			_, err := n.Net().ListenPacket("udp", ":1")
			if err == nil {
				<-ctx.Done()
			}
			return err
		})
	}
	w.Node("d", func(ctx context.Context, n *sim.Node) error {
		for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			if conn, err := n.Net().DialContext(ctx, "udp", "a:1"); err == nil {
				conn.Write([]byte("beat"))
				conn.Close()
			}
		}
		return nil
	})
	w.Inject(storm)
	w.Run(30 * time.Second)
	plan, err := faults.ParseAll(sim.Planned(w))
	if err != nil {
		w.Fatal(err)
	}
	return plan
}

// Nobody tells the storm who leads. Yet some storms stop the leader, and cut it off for longer.
func TestFailoversFindTheLeader(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it counts over 200 storms")
	}
	struck := map[string]int{}
	sim.Config{Runs: 200}.Test(t, func(w *sim.World) {
		plan := heartbeats(w, sim.Storm{})
		for i := 1; i < len(plan); i++ {
			if stop, cut := plan[i-1], plan[i]; cut.Kind == "partition" && cut.When == stop.When && cut.For > stop.For {
				struck[stop.Victims()[0]]++
			}
		}
	})
	if struck["d"] < 20 || struck["d"] < 3*struck["b"] {
		t.Errorf("nodes were stopped and cut off so often: %v; want mostly d", struck)
	}
}

func TestFailoversKeepToTheStorm(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs many storms")
	}
	sim.Config{Runs: 100}.Test(t, func(w *sim.World) {
		plan := heartbeats(w, sim.Storm{Duration: 10 * time.Second, Without: []string{"partition", "suspend"}})
		for _, f := range plan {
			if f.Kind == "partition" || f.Kind == "suspend" || f.Kind == "pause" && f.When.At+f.For > 10*time.Second {
				w.Errorf("the storm draws %s", f)
			}
		}
	})
}

// These tests are in a package of their own, because calls from Terrella's packages have no call sites.

package planted_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// TestCounterPartition loses an update when a partition of six nodes holds up one write.
func TestCounterPartition(t *testing.T) {
	accepted, hasStorm := os.Getenv("COUNTER_ACCEPT"), os.Getenv("COUNTER_NO_STORM") == ""
	partition := sim.Plan{"partition client1 a b | client2 c db at 2.1s for 2s"}
	if other := os.Getenv("COUNTER_FAULT"); other != "" {
		partition = sim.Plan{other}
	}
	sim.Test(t, func(w *sim.World) {
		if accepted != "" {
			w.AcceptFile(accepted, "it is known")
		}
		for _, name := range []string{"a", "b", "c"} {
			w.Node(name, func(ctx context.Context, _ *sim.Node) error { <-ctx.Done(); return nil })
		}
		storm := startCounter(w, func(int) time.Duration { return 200 * time.Millisecond })
		if hasStorm {
			w.Inject(storm)
		}
		w.Inject(partition)
		w.Run(10 * time.Second)
	})
}

// TestCounterRace loses an update without any fault, once the counter is so high that two increments overlap.
func TestCounterRace(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Inject(startCounter(w, func(value int) time.Duration { return time.Duration(value) * 10 * time.Millisecond }))
		w.Run(time.Minute)
	})
}

// startCounter starts two clients that take turns to read a counter, work for some time, and write the next value. It
// returns a storm that may stall them, but hardly ever does.
func startCounter(w *sim.World, work func(value int) time.Duration) sim.Storm {
	w.Node("db", func(_ context.Context, n *sim.Node) error { return serveCounter(w, n) })
	storm := sim.Storm{Kinds: []string{"stall"}, Every: 1000 * time.Hour}
	for _, offset := range []time.Duration{0, 400 * time.Millisecond} {
		storm.Nodes = append(storm.Nodes, w.Client(func(ctx context.Context, n *sim.Node) {
			for ctx.Err() == nil {
				time.Sleep(w.Elapsed().Truncate(time.Second) + time.Second + offset - w.Elapsed())
				sim.Draw(w, rapid.Just("increment"), "operation")
				incrementCounter(n, work)
			}
		}))
	}
	return storm
}

func incrementCounter(n *sim.Node, work func(value int) time.Duration) {
	c, err := n.Net().Dial("tcp", "db:80")
	if err != nil {
		return
	}
	defer c.Close()
	var value int
	if _, err := fmt.Fscan(c, &value); err == nil {
		time.Sleep(work(value))
		fmt.Fprintln(c, value+1)
	}
}

func serveCounter(w *sim.World, n *sim.Node) error {
	l, err := n.Net().Listen("tcp", ":80")
	if err != nil {
		return err
	}
	counter := 0
	serve := func(c net.Conn) {
		defer c.Close()
		fmt.Fprintln(c, counter)
		var next int
		if _, err := fmt.Fscan(c, &next); err != nil {
			return
		}
		if next <= counter {
			w.Fatalf("an increment is lost")
		}
		counter = next
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go serve(c)
	}
}

package planted

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// changed says what has changed in the programs below since a failure was found.
var changed = os.Getenv("CHANGED")

// TestOrders fails when the server has been started again and gets an order of more than 50. It may be repaired;
// and the server may have another name, orders another type or another range, and the clients be gone.
func TestOrders(t *testing.T) {
	sim.Config{Runs: 100}.Test(t, func(w *sim.World) {
		name := "server"
		if changed == "name" {
			name = "store"
		}
		n := w.Node(name, func(ctx context.Context, n *sim.Node) error { <-ctx.Done(); return nil })
		w.Inject(sim.Storm{Kinds: []string{"kill"}})
		if changed != "clients" {
			w.Client(func(ctx context.Context, _ *sim.Node) {
				for ctx.Err() == nil {
					size := 0
					switch changed {
					case "type":
						size = len(sim.Draw(w, rapid.StringN(0, 5, 5), "order"))
					case "label":
						size = sim.Draw(w, rapid.IntRange(0, 100), "size")
					case "range":
						size = sim.Draw(w, rapid.IntRange(0, 40), "order")
					case "choice":
						size = sim.Draw(w, rapid.SampledFrom([]int{1, 2, 3}), "order")
					default:
						size = sim.Draw(w, rapid.IntRange(0, 100), "order")
					}
					if size > 50 && n.Incarnation() > 0 && changed != "repaired" {
						w.Errorf("an order of %d after a restart", size)
					}
					time.Sleep(100 * time.Millisecond)
				}
			})
		}
		w.Run(10 * time.Second)
	})
}

// TestPhase fails when the server is killed while it writes, which it does for a fifth of the time.
func TestPhase(t *testing.T) {
	period := 50 * time.Millisecond
	if changed != "" {
		period, _ = time.ParseDuration(changed)
	}
	sim.Config{Runs: 100}.Test(t, func(w *sim.World) {
		writing := false
		w.Node("server", func(ctx context.Context, n *sim.Node) error {
			if writing {
				w.Error("killed in the middle of a write")
			}
			for {
				writing = true
				time.Sleep(10 * time.Millisecond)
				writing = false
				time.Sleep(period - 10*time.Millisecond)
			}
		})
		w.Inject(sim.Storm{Kinds: []string{"kill"}})
		w.Run(20 * time.Second)
	})
}

// TestTwoAtATime fails when one of two goroutines of a client draws two large numbers after a kill.
func TestTwoAtATime(t *testing.T) {
	sim.Config{Runs: 100}.Test(t, func(w *sim.World) {
		a := w.Node("a", func(ctx context.Context, n *sim.Node) error { <-ctx.Done(); return nil })
		w.Client(func(ctx context.Context, n *sim.Node) {
			for i := range time.Duration(3) {
				go func() {
					for ctx.Err() == nil {
						x := sim.Draw(w, rapid.IntRange(0, 1000), "x")
						time.Sleep((i + 1) * 30 * time.Millisecond)
						if y := sim.Draw(w, rapid.IntRange(0, 1000), "y"); !a.Running() && x > 200 && y > 200 {
							w.Errorf("drew x=%d y=%d", x, y)
						}
						time.Sleep((i + 1) * 10 * time.Millisecond)
					}
				}()
			}
			<-ctx.Done()
		})
		w.Inject(sim.Storm{Kinds: []string{"crash"}})
		w.Run(10 * time.Second)
	})
}

// TestSlow fails in worlds that take some real time.
func TestSlow(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Node("a", func(ctx context.Context, n *sim.Node) error { <-ctx.Done(); return nil })
		w.Inject(sim.Storm{})
		n := 0
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for ctx.Err() == nil {
				text := sim.Draw(w, rapid.StringN(1, 10, 10), "text")
				for range 2_000_000 {
					n += strings.Count(text, "a")
				}
				time.Sleep(time.Second)
			}
		})
		w.Run(20 * time.Second)
		w.Error(fmt.Sprint("it is never right: ", n < 0))
	})
}

var cache = make(map[uint64]bool)

// TestCache fills a cache in the first world of each seed, which takes some virtual time.
func TestCache(t *testing.T) {
	sim.Config{Runs: 3}.Test(t, func(w *sim.World) {
		if !cache[w.Seed()] {
			cache[w.Seed()] = true
			time.Sleep(time.Second)
		}
	})
}

// TestBlockedForEver waits for an answer that does not come.
func TestBlockedForEver(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		go func() {
			for {
				time.Sleep(time.Millisecond)
			}
		}()
		answer := make(chan error)
		w.Eventually(time.Minute, "it answers", func() error { return <-answer })
	})
}

func TestOddNames(t *testing.T) {
	for _, name := range []string{"../../outside", "a:b", "con"} {
		t.Run(name, func(t *testing.T) {
			sim.Config{Runs: 1}.Test(t, func(w *sim.World) { w.Error("it fails") })
		})
	}
}

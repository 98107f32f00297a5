// Package worlds holds tests that fail, die and disagree on purpose, for the tests of campaigns.
package worlds

import (
	"context"
	"errors"
	"os"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
)

// work is what most worlds do: a little of everything that takes time.
func work(w *sim.World) {
	for _, name := range []string{"a", "b"} {
		w.Node(name, func(ctx context.Context, n *sim.Node) error {
			for ctx.Err() == nil {
				time.Sleep(100 * time.Millisecond)
			}
			return nil
		})
	}
	w.Run(10 * time.Second)
}

func TestPasses(t *testing.T) { sim.Test(t, work) }

// TestBusy has worlds that take some milliseconds, as those of real programs do.
func TestBusy(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		work(w)
		w.Run(10 * time.Minute)
	})
}

// TestSevens fails in one world of seven, by two properties.
func TestSevens(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		work(w)
		prop.Always(w.Seed()%14 != 0, "not divisible by fourteen")
		prop.Always(w.Seed()%7 != 0, "not divisible by seven")
	})
}

// TestEverywhere fails in most worlds, at ten lines.
func TestEverywhere(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		switch w.Seed() % 12 {
		case 0:
			w.Error("zero")
		case 1:
			w.Error("one")
		case 2:
			w.Error("two")
		case 3:
			w.Error("three")
		case 4:
			w.Error("four")
		case 5:
			w.Error("five")
		case 6:
			w.Error("six")
		case 7:
			w.Error("seven")
		case 8:
			w.Error("eight")
		case 9:
			w.Error("nine")
		}
	})
}

// TestCrashes fails when the storm crashes a node.
func TestCrashes(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		starts := 0
		w.Node("a", func(ctx context.Context, n *sim.Node) error {
			starts++
			<-ctx.Done()
			return nil
		})
		w.Invariant("never starts again", func() error {
			if starts > 1 {
				return context.Canceled
			}
			return nil
		})
		w.Inject(sim.Storm{Kinds: []string{"crash", "pause", "slow-link"}})
		w.Run(30 * time.Second)
	})
}

func TestSubtests(t *testing.T) {
	t.Run("one", func(t *testing.T) { sim.Test(t, work) })
	t.Run("two", func(t *testing.T) {
		sim.Test(t, work)
		sim.Test(t, work)
	})
	t.Run("none", func(t *testing.T) {})
}

// worlds counts those of this process: what it decides is no property of a seed.
var worlds int

func TestOutlives(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		if worlds++; worlds > 20 {
			w.Fatal("more than twenty worlds")
		}
	})
}

// TestDies ends its process in one world of nine, as the system does when it runs out of memory.
func TestDies(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		if w.Seed()%9 == 0 {
			syscall.Kill(os.Getpid(), syscall.SIGKILL)
		}
		work(w)
	})
}

// kept is memory that outlives worlds.
var kept [][]byte

// TestHungry takes 40 MiB more in each world.
func TestHungry(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		b := make([]byte, 40<<20)
		for i := range b {
			b[i] = 1
		}
		kept = append(kept, b)
		work(w)
	})
}

// TestGreedy takes 300 MiB in one world of five, and keeps them.
func TestGreedy(t *testing.T) {
	sim.Config{Watchdog: -1}.Test(t, func(w *sim.World) {
		if w.Seed()%5 == 0 {
			b := make([]byte, 300<<20)
			for i := range b {
				b[i] = 1
			}
			hang()
			runtime.KeepAlive(b)
		}
	})
}

// TestHangs waits, in one world of five, for what never comes.
func TestHangs(t *testing.T) {
	sim.Config{Watchdog: -1}.Test(t, func(w *sim.World) {
		if w.Seed()%5 == 0 {
			hang()
		}
	})
}

func hang() {
	var fds [2]int
	syscall.Pipe(fds[:])
	syscall.Read(fds[0], make([]byte, 1))
}

// TestOfT fails by the T, which stays failed.
func TestOfT(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		if w.Seed()%7 == 0 {
			t.Errorf("by the T")
		}
	})
}

func TestNoWorld(t *testing.T) {
	if os.Getenv("NEVER_SET") != "" {
		sim.Test(t, work)
	}
}

func TestFailsBefore(t *testing.T) {
	if os.Getenv("NEVER_SET") == "" {
		t.Fatal("something is missing")
	}
	sim.Test(t, work)
}

// TestWaitsBefore waits for a database that nobody starts.
func TestWaitsBefore(t *testing.T) {
	if os.Getenv("NEVER_SET") == "" {
		time.Sleep(time.Hour)
	}
	sim.Test(t, work)
}

func TestPlantedAndFound(t *testing.T) {
	sim.Config{Planted: true}.Test(t, func(w *sim.World) { w.Fatal("the bug") })
}

// The runtime refuses that. The planted bug is not found then.
func TestPlantedAndRefused(t *testing.T) {
	sim.Config{Planted: true}.Test(t, func(*sim.World) { kernel.Group(0).Kill() })
}

func TestPlantedAndMissed(t *testing.T) {
	sim.Config{Planted: true}.Test(t, work)
}

func TestPlantedAndExpected(t *testing.T) {
	sim.Config{Planted: true, Expect: `^the books balance: \d+ is missing$`}.Test(t, func(w *sim.World) {
		w.Invariant("the books balance", func() error { return errors.New("12 is missing\nfrom the ledger") })
		time.Sleep(time.Second)
	})
}

func TestPlantedAndPanics(t *testing.T) {
	sim.Config{Planted: true, Expect: "^the books balance"}.Test(t, func(*sim.World) { panic("no ledger") })
}

func TestFresh(t *testing.T) {
	sim.Config{Fresh: true}.Test(t, func(w *sim.World) {
		if worlds++; worlds > 2 { // it may be run twice
			w.Fatal("the process has had another world")
		}
	})
}

// TestWithoutSim uses no world, and is no test of a campaign.
func TestWithoutSim(t *testing.T) {}

func TestSometimes(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		prop.Sometimes(w.Seed()%2 == 0, "the seed is even")
		prop.Sometimes(w.Elapsed() < 0, "time runs backwards")
	})
}

func TestCalmStorm(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Node("a", func(context.Context, *sim.Node) error { return nil })
		w.Inject(sim.Storm{Kinds: []string{"kill"}})
	})
}

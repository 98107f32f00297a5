package planted

import (
	"crypto/pbkdf2"
	"crypto/sha512"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// TestOneInAThousand has cheap worlds, and a bug that 32 of them hardly ever show.
func TestOneInAThousand(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		if w.Rand("luck").IntN(1000) == 0 {
			w.Error("the rare case has come")
		}
	})
}

func TestCountsItsWorlds(t *testing.T) {
	seeds := make(map[uint64]bool)
	sim.Test(t, func(w *sim.World) { seeds[w.Seed()] = true })
	if len(seeds) != 32 {
		t.Errorf("%d seeds", len(seeds))
	}
}

func TestFailsInItsFirstWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		println("one more run")
		time.Sleep(time.Second)
		w.Error("nothing adds up")
	})
}

// TestComputes has worlds of few steps, each of which takes many milliseconds.
func TestComputes(t *testing.T) {
	sim.Test(t, func(*sim.World) { pbkdf2.Key(sha512.New, "password", nil, 100_000, 64) })
}

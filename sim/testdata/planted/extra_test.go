package planted

import (
	"crypto/pbkdf2"
	"crypto/sha512"
	"net/url"
	"strings"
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

// The source does not show that these rows are only read.
func TestReadsItsTable(t *testing.T) {
	for _, row := range []struct {
		address url.URL
		names   []string
	}{{url.URL{Host: "bank"}, strings.Fields("ann bob")}} {
		sim.Test(t, func(w *sim.World) { _ = row.address.Host + strings.Join(row.names, " ") })
	}
}

func TestCountsRareWorlds(t *testing.T) {
	rare := 0
	sim.Test(t, func(w *sim.World) {
		if w.Seed()%512 == 0 {
			rare++
		}
	})
	if rare != 1 {
		t.Errorf("%d rare worlds have run", rare)
	}
}

func TestFailsInItsFirstWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		println("one more run")
		time.Sleep(time.Second)
		w.Error("nothing adds up")
	})
}

// The next four tests have worlds of few steps, each of which takes many milliseconds.
func TestComputesAHash(t *testing.T) {
	sim.Test(t, func(*sim.World) { pbkdf2.Key(sha512.New, "password", nil, 50_000, 64) })
}

func TestComputesInALoop(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		sum := 0
		for i := range 20_000_000 {
			sum = sum*31 + i
		}
		w.Log(sum)
	})
}

func TestComputesInAMap(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		squares := make(map[int]int)
		for i := range 100_000 {
			squares[i] = i * i
		}
		w.Log(len(squares))
	})
}

func TestComputesInABuffer(t *testing.T) {
	sim.Test(t, func(w *sim.World) { w.Log(sha512.Sum512(make([]byte, 16<<20))) })
}

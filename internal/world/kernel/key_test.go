package kernel_test

import (
	"math/rand/v2"
	"testing"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Faults are started in a stretch without marks, or outside of one. Each must do the same whatever
// was started before it.
func TestGoroutineFollowsFromItsKeyAlone(t *testing.T) {
	kernel.Run(kernel.Config{Seed: 1}, func() {
		g, drawn := kernel.NewGroup(), make(chan uint64, 3)
		start := func() { g.Go(7, func() { drawn <- rand.Uint64() }) }
		start()
		kernel.Unmarked(0, start)
		kernel.Unmarked(0, start)
		if a, b, c := <-drawn, <-drawn, <-drawn; a != b || a != c {
			t.Errorf("three goroutines with one key draw %#x, %#x and %#x", a, b, c)
		}
	})
}

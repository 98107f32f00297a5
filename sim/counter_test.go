//go:build go1.28

package sim_test

import (
	"sync"
	"testing"

	"github.com/terrella-go/terrella/sim"
)

// Only a scheduling point between Value and Add lets both goroutines take the one seat.
func TestCounterHasSchedulingPoints(t *testing.T) {
	investigateFailures(t, 1, func(w *sim.World) {
		var seats sync.Counter[float64]
		var wg sync.WaitGroup
		for range 2 {
			wg.Go(func() {
				if seats.Value() == 0 {
					seats.Add(1)
				}
			})
		}
		wg.Wait()
		if seats.Value() == 2 {
			w.Error("the seat is sold twice")
		}
	})
}

package sim_test

import (
	"context"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// A server may give the time of its work to a ticker, which panics at 0.
func TestServersNeverMeasureNoTime(t *testing.T) {
	for _, exact := range []bool{false, true} {
		sim.Config{Runs: 10, ExactTime: exact}.Test(t, func(w *sim.World) {
			zeros := make(chan int)
			w.Client(func(context.Context, *sim.Node) {
				for range 2000 {
					time.Sleep(time.Millisecond) // now the world is not short any more
				}
				n := 0
				for range 100 {
					began := time.Now()
					took := time.Since(began)
					if took == 0 {
						n++
					}
					if time.Now().Before(began.Add(took)) {
						w.Errorf("the clock has not moved by the %v that were measured", took)
					}
				}
				zeros <- n
			})
			if n, want := <-zeros, map[bool]int{true: 100}[exact]; n != want {
				w.Errorf("with ExactTime %t, %d of 100 times are 0; want %d", exact, n, want)
			}
		})
	}
}

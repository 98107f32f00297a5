//go:build linux

package races_test

import (
	"context"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// A sweep is told of each scheduling point. Some lie inside RWMutex.Lock, where package sync has
// the race detector ignore all locks.
func TestSweepOfLocksHasNoRaces(t *testing.T) {
	sim.Config{Runs: 1, Sweep: true}.Test(t, func(*sim.World) {
		var wg sync.WaitGroup
		for range 2 {
			wg.Go(func() {
				var own sync.RWMutex
				own.Lock()
				defer own.Unlock()
				time.Sleep(time.Millisecond)
			})
		}
		wg.Wait()
	})
}

// Each process initializes net/http anew, and that package sets variables which all processes
// share.
func TestServersOfHTTPHaveNoRaces(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		for _, name := range []string{"a", "b"} {
			w.Node(name, func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", nil) })
		}
		w.Run(time.Second)
	})
}

//go:build ignore

package worlds

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eapache/go-resiliency/batcher"

	"github.com/terrella-go/terrella/sim"
)

// Each item gets into exactly one batch.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		var handled atomic.Int64
		batches := batcher.New(10*time.Millisecond, func(items []any) error {
			handled.Add(int64(len(items)))
			return nil
		})
		var callers sync.WaitGroup
		for range 3 {
			callers.Go(func() {
				for item := range 10 {
					time.Sleep(rand.N(50 * time.Millisecond))
					if err := batches.Run(item); err != nil {
						w.Errorf("Run: %v", err)
					}
				}
			})
		}
		callers.Wait()
		batches.Shutdown(true)
		if handled.Load() != 30 {
			w.Errorf("the batches had %d items; want 30", handled.Load())
		}
	})
}

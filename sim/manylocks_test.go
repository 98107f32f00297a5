package sim_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// The world keeps note of the locks beyond a goroutine's fourth. A reader that unlocks must take its own note away,
// and not that of a reader who is about to wait again.
func TestReadersThatHoldManyLocks(t *testing.T) {
	sim.Config{Runs: 100, Watchdog: 3 * time.Second}.Test(t, func(w *sim.World) {
		var inner sync.RWMutex
		var all sync.WaitGroup
		writes := 0
		for range 4 {
			all.Go(func() {
				var outer [4]sync.Mutex
				for i := range outer {
					outer[i].Lock()
					defer outer[i].Unlock()
				}
				for range 20 {
					inner.RLock()
					_ = writes
					inner.RUnlock()
				}
			})
			all.Go(func() {
				for range 20 {
					inner.Lock()
					writes++
					time.Sleep(time.Microsecond) // readers queue up
					inner.Unlock()
				}
			})
		}
		if all.Wait(); writes != 80 {
			w.Errorf("%d writes; want 80", writes)
		}
	})
}

func TestKilledWriterOfAFifthLockLetsReadersIn(t *testing.T) {
	sim.Config{Runs: 10, Watchdog: 3 * time.Second}.Test(t, func(w *sim.World) {
		var shared sync.RWMutex
		locked := make(chan struct{})
		n := w.Node("writer", func(ctx context.Context, _ *sim.Node) error {
			var outer [4]sync.Mutex
			for i := range outer {
				outer[i].Lock()
			}
			shared.Lock()
			close(locked)
			<-ctx.Done()
			return nil
		})
		<-locked
		n.Kill()
		if !shared.TryRLock() {
			w.Error("the dead writer keeps readers out")
		}
	})
}

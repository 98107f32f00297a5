package sim_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// A goroutine may wait for a mutex that it has locked itself, and that another is going to unlock.
func TestLockThatIsHandedOnIsNoDeadlockAtTheEnd(t *testing.T) {
	world := func(unlocks bool) func(*sim.World) {
		return func(w *sim.World) {
			w.Node("a", func(context.Context, *sim.Node) error {
				var mu sync.Mutex
				mu.Lock()
				if unlocks {
					time.AfterFunc(30*time.Second, mu.Unlock)
				}
				mu.Lock()
				defer mu.Unlock()
				return nil
			})
			w.Run(time.Second)
		}
	}
	sim.Config{Runs: 4}.Test(t, world(true))
	sim.Config{Runs: 4, Planted: true, Expect: "^deadlock: .* each other's locks"}.Test(t, world(false))
}

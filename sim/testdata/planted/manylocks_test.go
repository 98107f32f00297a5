package planted

import (
	"sync"
	"testing"

	"github.com/terrella-go/terrella/sim"
)

// TestManyLocks has no data race, though the world keeps one list of the locks beyond each goroutine's fourth.
func TestManyLocks(t *testing.T) {
	sim.Test(t, func(*sim.World) {
		var all sync.WaitGroup
		for range 8 {
			all.Go(func() {
				var locks [8]sync.Mutex
				for i := range locks {
					locks[i].Lock()
					defer locks[i].Unlock()
				}
			})
		}
		all.Wait()
	})
}

//go:build ignore

package worlds

import (
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/terrella-go/terrella/sim"
)

// Each version of a value is loaded by one call at a time.
func TestWorld(t *testing.T) {
	sim.Config{ExactTime: true}.Test(t, func(w *sim.World) {
		var g singleflight.Group
		var mu sync.Mutex
		var changed time.Time
		version, loading := 0, make(map[int]int)
		change := func(f func()) { mu.Lock(); defer mu.Unlock(); f() }
		together(3, 4, func() {
			if time.Sleep(time.Millisecond + rand.N(20*time.Millisecond)); oneIn(8) {
				change(func() { version++; changed = time.Now(); g.Forget("key") })
				return
			}
			g.Do("key", func() (any, error) {
				var v int
				change(func() {
					if v = version; time.Since(changed) < 5*time.Millisecond {
						v = 0 // this call may have begun before the change
					}
					if loading[v]++; v > 0 && loading[v] > 1 {
						w.Fatal("a value is loaded twice")
					}
				})
				nap(40)
				change(func() { loading[v]-- })
				return v, nil
			})
		})
	})
}

//go:build ignore

package worlds

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/panjf2000/ants/v2"

	"github.com/terrella-go/terrella/sim"
)

// Each call of Submit returns, although the pool is released meanwhile.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		pool, _ := ants.NewPool(2)
		time.AfterFunc(rand.N(200*time.Millisecond), pool.Release)
		stuck := time.AfterFunc(time.Minute, func() { w.Fatal("Submit hangs") })
		defer stuck.Stop()
		together(3, 3, func() {
			nap(30)
			pool.Submit(func() { nap(30) })
		})
	})
}

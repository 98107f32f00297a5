//go:build ignore

package worlds

import (
	"testing"
	"time"

	"github.com/panjf2000/ants/v2"

	"github.com/terrella-go/terrella/sim"
)

// Short tasks are taken soon, although some panic.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		pool, _ := ants.NewPool(1, ants.WithPanicHandler(func(any) {}), ants.WithExpiryDuration(time.Minute))
		together(2, 3, func() {
			nap(30)
			began := time.Now()
			pool.Submit(func() {
				if nap(20); oneIn(10) {
					panic("bad data")
				}
			})
			if time.Since(began) > 10*time.Second {
				w.Fatal("Submit hangs")
			}
		})
	})
}

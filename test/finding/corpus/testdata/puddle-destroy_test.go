//go:build ignore

package worlds

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/jackc/puddle"

	"github.com/terrella-go/terrella/sim"
)

// No more connections are open than the pool allows, although some break.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		var open atomic.Int32
		dial := func(context.Context) (any, error) {
			if open.Add(1) > 2 {
				w.Fatal("too many connections")
			}
			return 1, nil
		}
		pool := puddle.NewPool(dial, func(any) { nap(5); open.Add(-1) }, 2)
		together(3, 4, func() {
			nap(20)
			r, _ := pool.Acquire(context.Background())
			if nap(10); oneIn(8) {
				r.Destroy()
			} else {
				r.Release()
			}
		})
		pool.Close()
	})
}

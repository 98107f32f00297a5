//go:build ignore

package worlds

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/jackc/puddle"

	"github.com/terrella-go/terrella/sim"
)

// A pool may be closed while it is being filled.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		pool := puddle.NewPool(func(context.Context) (any, error) { nap(5); return 1, nil }, func(any) {}, 10)
		time.AfterFunc(rand.N(100*time.Millisecond), pool.Close)
		together(1, 5, func() {
			nap(30)
			pool.CreateResource(context.Background())
			if r, err := pool.Acquire(context.Background()); err == nil {
				r.Release()
			}
		})
	})
}

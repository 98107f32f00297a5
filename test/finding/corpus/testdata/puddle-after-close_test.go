//go:build ignore

package worlds

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/puddle"

	"github.com/terrella-go/terrella/sim"
)

// A closed pool leaves no connection open.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		var open atomic.Int32
		dial := func(context.Context) (any, error) { open.Add(1); return 1, nil }
		pool := puddle.NewPool(dial, func(any) { open.Add(-1) }, 10)
		closePool := sync.OnceFunc(pool.Close)
		together(1, 5, func() {
			if nap(30); oneIn(10) {
				closePool()
			}
			pool.CreateResource(context.Background())
		})
		closePool()
		if time.Sleep(time.Second); open.Load() > 0 {
			w.Fatalf("%d connections stay open", open.Load())
		}
	})
}

package worlds

import (
	"context"
	"math/rand/v2"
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
		time.AfterFunc(rand.N(300*time.Millisecond), pool.Close)
		together(1, 5, func() {
			nap(30)
			pool.CreateResource(context.Background())
		})
		if time.Sleep(time.Second); open.Load() > 0 {
			w.Fatalf("%d connections stay open", open.Load())
		}
	})
}

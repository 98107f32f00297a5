//go:build ignore

package worlds

import (
	"context"
	"testing"

	"github.com/jackc/puddle/v2"

	"github.com/terrella-go/terrella/sim"
)

// A pool stays within its size while somebody keeps it warm.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		pool, _ := puddle.NewPool(&puddle.Config[int]{
			Constructor: func(context.Context) (int, error) { nap(10); return 1, nil },
			Destructor:  func(int) {},
			MaxSize:     2,
		})
		together(3, 3, func() {
			if nap(40); oneIn(4) && pool.Stat().TotalResources() < 2 {
				pool.CreateResource(context.Background())
			} else if r, err := pool.Acquire(context.Background()); err == nil {
				nap(10)
				r.Release()
			}
			if n := pool.Stat().TotalResources(); n > 2 {
				w.Fatalf("too many connections: %d", n)
			}
		})
	})
}

//go:build ignore

package worlds

import (
	"context"
	"testing"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/terrella-go/terrella/sim"
)

// A small request does not time out while there is room for it and nobody is ahead of it.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		s := semaphore.NewWeighted(4)
		s.Acquire(context.Background(), 1) // a long job
		together(3, 3, func() {
			nap(50)
			size, patience := int64(1), time.Second
			if oneIn(5) {
				size, patience = 4, 10*time.Millisecond
			}
			ctx, cancel := context.WithTimeout(context.Background(), patience)
			defer cancel()
			if err := s.Acquire(ctx, size); err == nil {
				nap(10)
				s.Release(size)
			} else if size == 1 {
				w.Fatal("a request starves")
			}
		})
	})
}

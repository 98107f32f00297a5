//go:build ignore

package worlds

import (
	"context"
	"errors"
	"testing"

	"github.com/jackc/puddle"

	"github.com/terrella-go/terrella/sim"
)

// Each request gets a connection or an error, although some dials fail.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		dial := func(context.Context) (any, error) {
			if nap(10); oneIn(3) {
				return nil, errors.New("refused")
			}
			return 1, nil
		}
		pool := puddle.NewPool(dial, func(any) {}, 1)
		together(3, 2, func() {
			nap(20)
			if r, err := pool.Acquire(context.Background()); err == nil {
				nap(10)
				r.Release()
			}
		})
		pool.Close()
	})
}

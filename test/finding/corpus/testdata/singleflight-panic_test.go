//go:build ignore

package worlds

import (
	"testing"

	"golang.org/x/sync/singleflight"

	"github.com/terrella-go/terrella/sim"
)

// All requests end, although a handler may panic and recover.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		var g singleflight.Group
		together(3, 3, func() {
			defer func() { _ = recover() }()
			nap(20)
			g.Do("key", func() (any, error) {
				if nap(10); oneIn(15) {
					panic("bad data")
				}
				return 1, nil
			})
		})
	})
}

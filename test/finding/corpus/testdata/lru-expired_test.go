//go:build ignore

package worlds

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/hashicorp/golang-lru/v2/expirable"

	"github.com/terrella-go/terrella/sim"
)

// What a cache finds is what was put there.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		c := expirable.NewLRU[int, int](4, nil, 100*time.Millisecond)
		together(2, 20, func() {
			nap(30)
			key := 1 + rand.IntN(5)
			if v, ok := c.Get(key); !ok {
				c.Add(key, key)
			} else if v != key {
				w.Fatalf("a wrong value: %d for %d", v, key)
			}
		})
	})
}

//go:build ignore

package worlds

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/juju/ratelimit"

	"github.com/terrella-go/terrella/sim"
)

// A bucket never gives more tokens at once than it holds.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		b := ratelimit.NewBucket(time.Second, 3)
		began := time.Now()
		together(1, 3, func() {
			nap(1500)
			got := 0
			for range rand.IntN(7) {
				got += int(b.TakeAvailable(1))
			}
			if got > 3 && time.Since(began)%time.Second > 10*time.Millisecond { // else one may have come meanwhile
				w.Fatalf("a burst of %d", got)
			}
		})
	})
}

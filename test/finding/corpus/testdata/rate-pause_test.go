//go:build ignore

package worlds

import (
	"math/rand/v2"
	"testing"
	"time"

	"golang.org/x/time/rate"

	"github.com/terrella-go/terrella/sim"
)

// A limiter works again after its rate was zero for a while.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		l := rate.NewLimiter(10, 3)
		together(1, 12, func() {
			if nap(100); oneIn(6) {
				l.SetLimit(rate.Limit(10 * rand.IntN(2)))
			}
			l.Allow()
		})
		l.SetLimit(10)
		if time.Sleep(time.Second); !l.Allow() {
			w.Fatal("nothing is allowed any more")
		}
	})
}

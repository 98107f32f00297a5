//go:build ignore

package worlds

import (
	"testing"
	"time"

	"github.com/eapache/go-resiliency/deadline"

	"github.com/terrella-go/terrella/sim"
)

// Work that misses its deadline leaves no goroutine behind.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		d := deadline.New(90 * time.Millisecond)
		together(2, 2, func() {
			d.Run(func(<-chan struct{}) error { nap(100); return nil })
		})
		time.Sleep(time.Second)
	})
}

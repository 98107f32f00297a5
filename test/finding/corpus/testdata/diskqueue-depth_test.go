//go:build ignore

package worlds

import (
	"context"
	"testing"
	"time"

	"github.com/nsqio/go-diskqueue"

	"github.com/terrella-go/terrella/sim"
)

// The depth of a queue is the number of messages that nobody has taken.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		w.Client(func(context.Context, *sim.Node) {
			q := diskqueue.New("q", ".", 1000, 1, 100, 10, time.Second, func(diskqueue.LogLevel, string, ...any) {})
			defer q.Close()
			var want int64
			for range 6 {
				if nap(10); want > 0 && oneIn(3) {
					<-q.ReadChan()
					want--
				} else if q.Put([]byte("message")) == nil {
					want++
				}
				if got := q.Depth(); got != want {
					w.Fatalf("a wrong depth: %d; want %d", got, want)
				}
			}
		})
		w.Run(time.Second)
	})
}

//go:build ignore

package worlds

import (
	"context"
	"testing"
	"time"

	"github.com/tidwall/wal"

	"github.com/terrella-go/terrella/sim"
)

// A log keeps its last entry when its front is cut off, although the disk fails now and then.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		var written uint64
		w.Node("log", func(ctx context.Context, _ *sim.Node) error {
			l, err := wal.Open("log", nil)
			if err != nil {
				return err
			}
			defer l.Close()
			last, _ := l.LastIndex()
			if last < written {
				w.Fatalf("entry %d is lost", written)
			}
			for i := last + 1; ctx.Err() == nil && err == nil; i++ {
				if err = l.Write(i, []byte("entry")); err == nil {
					written = i
					nap(400)
					err = l.TruncateFront(i)
				}
			}
			return err
		})
		w.Inject(sim.Storm{Without: []string{"crash", "move"}})
		w.Run(10 * time.Second)
	})
}

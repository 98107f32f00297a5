//go:build ignore

package worlds

import (
	"context"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/bwmarrin/snowflake"

	"github.com/terrella-go/terrella/sim"
)

// No ID is issued twice, if each process has its own number.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		var processes atomic.Int64
		issued := make(map[snowflake.ID]bool)
		for _, name := range []string{"a", "b"} {
			w.Node(name, func(ctx context.Context, _ *sim.Node) error {
				ids, err := snowflake.NewNode(processes.Add(1))
				if err != nil {
					return err
				}
				for ctx.Err() == nil {
					id := ids.Generate()
					if issued[id] {
						w.Errorf("%d is issued twice", id)
					}
					issued[id] = true
					time.Sleep(rand.N(200 * time.Millisecond))
				}
				return nil
			})
		}
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
	})
}

package sim_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// Sweeps use this kind of power failure. Linux keeps the name of a new file that was synced, and bbolt relies on that.
// POSIX promises less, which only a storm may show.
func TestLossOfAllUnsyncedDataKeepsTheNameOfASyncedFile(t *testing.T) {
	sim.Config{Runs: 20}.Test(t, func(w *sim.World) {
		n := w.Node("a", func(ctx context.Context, n *sim.Node) error {
			if n.Incarnation() == 0 {
				f, _ := os.Create("synced")
				f.Sync()
				os.WriteFile("unsynced", nil, 0o600)
			}
			<-ctx.Done()
			return nil
		})
		w.Inject(sim.Plan{"crash a unsynced=lost at 1s for 1s"})
		w.Run(3 * time.Second)
		for name, want := range map[string]bool{"synced": true, "unsynced": false} {
			if _, err := n.Disk().Stat(name); (err == nil) != want {
				w.Errorf("after the power failure, the file %s gives the error %v", name, err)
			}
		}
	})
}

package hashiraft

import (
	"context"
	"testing"

	"github.com/terrella-go/terrella/sim"
)

// A server finds its term on the disk but no log, as after a crash in its first start. It has to work.
func TestHalfBootstrap(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		servers := []string{"a"}
		a := w.Node("a", func(ctx context.Context, n *sim.Node) error {
			stable, err := OpenStableStore(n.Disk(), "stable")
			if err != nil {
				return err
			}
			if err := stable.SetUint64([]byte(termKey), 1); err != nil {
				return err
			}
			return Serve(ctx, Config{Host: "a", Servers: servers, Net: n.Net(), Disk: n.Disk()})
		})
		w.Eventually(healTime, "a write succeeds", func() error {
			client := Client{Net: a.Net(), Servers: servers}
			_, err := client.Raise(context.Background(), "register", 1)
			return err
		})
	})
}

package e2e

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/workload"
)

// TestShop starts the last commit, and upgrades to the working tree in the middle of a storm. Each order that the shop
// has accepted has to ship exactly once.
func TestShop(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		stack := compose.Up(w, "../compose.yaml", compose.Version("HEAD"))
		w.Inject(sim.Storm{})
		var upgrade sync.WaitGroup
		defer upgrade.Wait()
		upgrade.Go(func() {
			time.Sleep(20 * time.Second)
			if err := stack.Upgrade(""); err != nil {
				w.Log(err) // the storm may keep a node down
			}
		})
		workload.Run(w, workload.System[*workload.HTTP]{
			Servers: []string{stack.URL("api")}, Connect: workload.ConnectHTTP,
			Clients: 1, Every: time.Second, Duration: 50 * time.Second,
		}, workload.Jobs[*workload.HTTP]{
			Submit: func(ctx context.Context, c *workload.HTTP, order string) error {
				return c.Do(ctx, "POST", "/orders/"+order, nil, nil)
			},
			Results: func(context.Context, *workload.HTTP) ([]string, error) {
				return stack.Query("db", "SELECT order_id FROM shipments")
			},
			ExactlyOnce: true, Redelivery: 3 * time.Minute,
		})
	})
}

package recipes

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// TestIdempotentRequest checks that a payment is made exactly once, although its client retries.
func TestIdempotentRequest(t *testing.T) {
	skipIfShort(t)
	sim.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", services.Schema("schema.sql"))
		w.Deploy(sim.Deployment{
			Name: "payments", Program: "./payments", Replicas: 2, Ports: []int{8080}, Restart: sim.RestartAlways,
			Env: []string{"DATABASE_URL=" + db.URL()},
		})
		w.Inject(sim.Storm{})
		workload.Run(w, workload.System[*workload.HTTP]{
			Servers: []string{"payments:8080"}, Connect: workload.ConnectHTTP, Timeout: 10 * time.Second,
		}, workload.Jobs[*workload.HTTP]{
			Submit: func(ctx context.Context, c *workload.HTTP, order string) (all error) {
				c.Header.Set("Idempotency-Key", order)
				for range 4 {
					attempt, cancel := context.WithTimeout(ctx, time.Second)
					err := c.Do(attempt, "POST", "/payments/"+order, nil, nil)
					if cancel(); err == nil {
						return nil
					}
					all = errors.Join(all, err)
					time.Sleep(time.Second)
				}
				return all
			},
			Results: func(ctx context.Context, _ *workload.HTTP) ([]string, error) {
				return column(ctx, db, "SELECT order_id FROM payments")
			},
			ExactlyOnce: true, Redelivery: time.Minute,
		})
	})
}

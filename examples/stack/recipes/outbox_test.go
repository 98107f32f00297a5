package recipes

import (
	"context"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// TestOutbox checks that each order which the API has accepted reaches Kafka at least once.
func TestOutbox(t *testing.T) {
	skipIfShort(t)
	sim.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", services.Schema("../db/schema.sql"))
		kafka := services.Kafka(w, "kafka", services.Topic("placed", 2))
		w.Deploy(sim.Deployment{
			Name: "api", Program: "../cmd/api", Ports: []int{8080}, Restart: sim.RestartAlways,
			Env: []string{"DATABASE_URL=" + db.URL(), "KAFKA=" + kafka.Addr()},
		})
		w.Inject(sim.Storm{})
		api := workload.System[*workload.HTTP]{Servers: []string{"api:8080"}, Connect: workload.ConnectHTTP}
		workload.Run(w, api, workload.Jobs[*workload.HTTP]{
			Submit: func(ctx context.Context, c *workload.HTTP, order string) error {
				return c.Do(ctx, "POST", "/orders/"+order, nil, nil)
			},
			Results: func(ctx context.Context, _ *workload.HTTP) ([]string, error) {
				return keys(ctx, kafka, "placed")
			},
		})
	})
}

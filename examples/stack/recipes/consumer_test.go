package recipes

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
	"github.com/twmb/franz-go/pkg/kgo"
)

// TestConsumer checks that each event which Kafka has acknowledged leads to exactly one refund.
func TestConsumer(t *testing.T) {
	skipIfShort(t)
	sim.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", services.Schema("schema.sql"))
		kafka := services.Kafka(w, "kafka", services.Topic("cancelled", 2))
		w.Deploy(sim.Deployment{
			Name: "refunds", Program: "./refunds", Replicas: 2, Restart: sim.RestartAlways,
			Env: []string{"DATABASE_URL=" + db.URL(), "KAFKA=" + kafka.Addr()},
		})
		w.Inject(sim.Storm{})
		workload.Run(w, workload.System[*kgo.Client]{
			Servers: []string{kafka.Addr()},
			Connect: func(_ context.Context, _ *sim.Node, broker string) (*kgo.Client, error) {
				return kgo.NewClient(kgo.SeedBrokers(broker), kgo.DisableIdempotentWrite())
			},
		}, workload.Jobs[*kgo.Client]{
			Submit: func(ctx context.Context, c *kgo.Client, order string) error {
				event := fmt.Appendf(nil, `{"order": %q}`, order)
				return c.ProduceSync(ctx, &kgo.Record{Topic: "cancelled", Key: []byte(order), Value: event}).FirstErr()
			},
			Results: func(ctx context.Context, _ *kgo.Client) ([]string, error) {
				return column(ctx, db, "SELECT order_id FROM refunds")
			},
			ExactlyOnce: true, Redelivery: 2 * time.Minute,
		})
	})
}

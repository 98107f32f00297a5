package jobs

import (
	"context"
	"testing"

	"github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

func TestWatermill(t *testing.T) { sim.Test(t, withWatermill(t)) }

func TestWatermillIsHasty(t *testing.T) {
	sim.Config{Runs: 100, Planted: true, Expect: "^lost job"}.Test(t, withWatermill(t, "-hasty"))
}

func withWatermill(t *testing.T, args ...string) func(*sim.World) {
	start := postgres(t, func(_ context.Context, db *pgxpool.Pool) error {
		subscriber, err := sql.NewSubscriber(sql.BeginnerFromPgx(db), sql.SubscriberConfig{
			SchemaAdapter: sql.DefaultPostgreSQLSchema{}, OffsetsAdapter: sql.DefaultPostgreSQLOffsetsAdapter{},
		}, nil)
		if err != nil {
			return err
		}
		return subscriber.SubscribeInitialize(Topic)
	})
	return func(w *sim.World) {
		db := start(w)
		worker := sim.Deployment{Program: "./cmd/watermill", Args: args, Env: []string{"DATABASE_URL=" + db.URL()}}
		storm(w, worker, clientsOf(db), workload.Jobs[*pgxpool.Pool]{
			Submit: func(ctx context.Context, db *pgxpool.Pool, job string) error {
				publisher, err := sql.NewPublisher(sql.BeginnerFromPgx(db), sql.PublisherConfig{SchemaAdapter: sql.DefaultPostgreSQLSchema{}}, nil)
				if err != nil {
					return err
				}
				return publisher.Publish(Topic, message.NewMessageWithContext(ctx, job, []byte("{}")))
			},
			Results: column("select invoice from sent"),
		})
	}
}

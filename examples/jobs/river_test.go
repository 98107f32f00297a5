package jobs

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

func TestRiver(t *testing.T) { sim.Test(t, withRiver(t)) }

func TestRiverRepeats(t *testing.T) {
	sim.Config{Runs: 100, Planted: true, Expect: "^doubled job"}.Test(t, withRiver(t, "-repeats"))
}

func withRiver(t *testing.T, args ...string) func(*sim.World) {
	start := postgres(t, func(ctx context.Context, db *pgxpool.Pool) error {
		migrator, err := rivermigrate.New(riverpgxv5.New(db), nil)
		if err == nil {
			_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
		}
		return err
	})
	return func(w *sim.World) {
		db := start(w)
		worker := sim.Deployment{Program: "./cmd/river", Args: args, Env: []string{"DATABASE_URL=" + db.URL()}}
		storm(w, worker, clientsOf(db), workload.Jobs[*pgxpool.Pool]{
			Submit: func(ctx context.Context, db *pgxpool.Pool, job string) error {
				client, err := river.NewClient(riverpgxv5.New(db), new(river.Config))
				if err == nil {
					_, err = client.Insert(ctx, Invoice{Name: job}, nil)
				}
				return err
			},
			Results:     column("select invoice from sent"),
			Pending:     column("select args->>'Name' from river_job where state <> 'completed'"),
			ExactlyOnce: true,
		})
	}
}

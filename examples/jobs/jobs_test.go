package jobs

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// need skips a test whose server is not installed.
func need(t *testing.T, find func() (string, error)) {
	if _, err := find(); err != nil {
		t.Skip(err)
	}
}

// storm deploys two workers, and strikes them and their server while clients submit jobs.
func storm[C any](w *sim.World, worker sim.Deployment, s workload.System[C], jobs workload.Jobs[C]) {
	worker.Name, worker.Replicas, worker.Restart, worker.Await = "worker", 2, sim.RestartAlways, true
	w.Deploy(worker)
	w.Inject(sim.Storm{})
	workload.Run(w, s, jobs)
}

// postgres starts a database with the table of results and the tables of a library.
func postgres(t *testing.T, migrate func(context.Context, *pgxpool.Pool) error) func(*sim.World) *services.Server {
	need(t, installed.Postgres)
	return func(w *sim.World) *services.Server {
		return services.Postgres(w, "db", services.Schema("schema.sql"),
			// Without this, a transaction of a worker that has lost power keeps its locks for two hours.
			services.Setting("idle_in_transaction_session_timeout", "30s"),
			services.SchemaFunc(func(ctx context.Context, url string) error {
				db, err := pgxpool.New(ctx, url)
				if err != nil {
					return err
				}
				defer db.Close()
				return migrate(ctx, db)
			}))
	}
}

// clientsOf returns how clients reach a database.
func clientsOf(db *services.Server) workload.System[*pgxpool.Pool] {
	connect := func(_ context.Context, _ *sim.Node, url string) (*pgxpool.Pool, error) {
		return pgxpool.New(context.Background(), url)
	}
	return workload.System[*pgxpool.Pool]{Servers: []string{db.URL()}, Connect: connect}
}

// column returns a function that lists what a query selects.
func column(query string) func(context.Context, *pgxpool.Pool) ([]string, error) {
	return func(ctx context.Context, db *pgxpool.Pool) ([]string, error) {
		rows, _ := db.Query(ctx, query) // CollectRows returns the error
		return pgx.CollectRows(rows, pgx.RowTo[string])
	}
}

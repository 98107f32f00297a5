//go:build ignore

// Package river tests the periodic jobs of riverqueue/river with a real PostgreSQL.
package river

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// TestPeriodic checks that after the faults there is a leader, that it inserts periodic jobs, and that they are done.
func TestPeriodic(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		db := services.Postgres(w, "db", services.SchemaFunc(migrate),
			// Without this, a transaction of a worker that has lost power keeps its locks for two hours.
			services.Setting("idle_in_transaction_session_timeout", "30s"))
		w.Node("worker", func(ctx context.Context, _ *sim.Node) error { return work(ctx, db.URL()) })
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
		w.Heal()
		healed := w.Now()
		pool, err := pgxpool.New(context.Background(), db.URL())
		if err != nil {
			w.Fatal(err)
		}
		defer pool.Close()
		for _, check := range []struct{ name, rows string }{
			{"a leader is elected", "river_leader where expires_at > $1::timestamptz + interval '20s'"},
			{"the leader inserts periodic jobs", "river_job where created_at > $1::timestamptz + interval '10s'"},
			{"periodic jobs are done", "river_job where created_at > $1 and state = 'completed'"},
		} {
			w.Eventually(2*time.Minute, check.name, func() error {
				ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
				defer cancel()
				var found bool
				err := pool.QueryRow(ctx, "select count(*) > 0 from "+check.rows, healed).Scan(&found)
				if err == nil && !found {
					err = errors.New("there is no such row")
				}
				return err
			})
			if w.Failed() {
				return
			}
		}
	})
}

type report struct{}

func (report) Kind() string { return "report" }

func work(ctx context.Context, url string) error {
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(context.Context, *river.Job[report]) error { return nil }))
	next := func() (river.JobArgs, *river.InsertOpts) { return report{}, nil }
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{
		Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 2}}, Workers: workers,
		PeriodicJobs: []*river.PeriodicJob{river.NewPeriodicJob(river.PeriodicInterval(2*time.Second), next, nil)},
	})
	if err != nil {
		return err
	}
	for client.Start(ctx) != nil && ctx.Err() == nil {
		time.Sleep(time.Second)
	}
	<-ctx.Done()
	return nil
}

func migrate(ctx context.Context, url string) error {
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	defer pool.Close()
	migrator, err := rivermigrate.New(riverpgxv5.New(pool), nil)
	if err == nil {
		_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
	}
	return err
}

package speed

import (
	"context"
	"net/http"
	"runtime"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/terrella-go/terrella/examples/databases/internal/need"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// BenchmarkSerialRows compares a complete check of one request on 10,000 accounts with that on 1,000.
func BenchmarkSerialRows(b *testing.B) {
	need.Postgres(b)
	check := func(accounts int) (cpu time.Duration, allocated uint64) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		cpu = worlds(b, sim.Config{Parallel: 1}, bankWithoutACheck(accounts)).cpu
		runtime.ReadMemStats(&after)
		return cpu, after.TotalAlloc - before.TotalAlloc
	}
	worlds(b, sim.Config{Runs: 1}, bankInAStorm()) // it fills the caches
	for b.Loop() {
		fewCPU, fewBytes := check(1000)
		manyCPU, manyBytes := check(10_000)
		b.ReportMetric(float64(manyCPU)/float64(fewCPU), "x-time")
		b.ReportMetric(float64(manyBytes)/float64(fewBytes), "x-memory")
	}
	b.ReportMetric(0, "ns/op") // it would include both sides
}

// bankWithoutACheck returns a world in which workload.Serial tests a deposit.
func bankWithoutACheck(accounts int) func(*sim.World) {
	closeOthers := func(ctx context.Context, url string) error {
		conn, err := pgx.Connect(ctx, url)
		if err != nil {
			return err
		}
		defer conn.Close(ctx)
		_, err = conn.Exec(ctx, "DELETE FROM accounts WHERE id >= $1", accounts)
		return err
	}
	return func(w *sim.World) {
		db := services.Postgres(w, "db", services.Schema("schema.sql"))
		if err := closeOthers(context.Background(), db.URL()); err != nil {
			w.Fatal(err)
		}
		w.Node("api", func(context.Context, *sim.Node) error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if err := deposits(r.Context(), db.URL(), 1); err != nil {
					http.Error(w, err.Error(), http.StatusServiceUnavailable)
				}
			}))
		})
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"POST /deposits"}})
	}
}

package speed

import (
	"context"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/terrella-go/terrella/examples/databases/internal/need"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// BenchmarkTransaction compares the CPU time of a transaction in a world with that outside of one. Both
// count the client and all processes of the server. A short run is subtracted from a long one, which takes
// away the start.
func BenchmarkTransaction(b *testing.B) {
	b.Run("postgres", func(b *testing.B) {
		need.Postgres(b)
		compare(b, 3000, inWorld(postgres, deposits), postgresOutside)
	})
	b.Run("redis", func(b *testing.B) {
		need.Redis(b)
		compare(b, 20_000, inWorld(redisWithLog, increments), redisOutside)
	})
}

func postgres(w *sim.World) *services.Server {
	return services.Postgres(w, "db", services.Schema("schema.sql"))
}

func redisWithLog(w *sim.World) *services.Server {
	return services.Redis(w, "cache", services.AppendOnly("always"))
}

// A measurement returns the CPU time of starting a server and running n transactions.
type measurement func(b *testing.B, n int) time.Duration

func compare(b *testing.B, n int, world, outside measurement) {
	const short = 100
	world(b, short) // it fills the caches
	var in, out time.Duration
	for b.Loop() {
		in += world(b, short+n) - world(b, short)
		out += outside(b, short+n) - outside(b, short)
	}
	b.ReportMetric(0, "ns/op") // it would include both sides
	b.ReportMetric(float64(in.Microseconds())/float64(b.N*n), "world-cpu-µs/txn")
	b.ReportMetric(float64(out.Microseconds())/float64(b.N*n), "outside-cpu-µs/txn")
	b.ReportMetric(float64(in)/float64(out), "x-outside")
}

func inWorld(start func(*sim.World) *services.Server, work load) measurement {
	seed := uint64(0)
	return func(b *testing.B, n int) time.Duration {
		seed++
		c := worlds(b, sim.Config{Runs: 1, Seed: seed}, func(w *sim.World) {
			server := start(w)
			done := make(chan error)
			w.Client(func(ctx context.Context, _ *sim.Node) { done <- work(ctx, server.URL(), n) })
			if err := <-done; err != nil {
				w.Fatal(err)
			}
		})
		return c.cpu / time.Duration(c.worlds)
	}
}

// BenchmarkPowerFailures runs worlds of PostgreSQL with 900 transactions and two power failures in 30
// virtual seconds. It reports how much faster than real time they are, with the server's three starts.
func BenchmarkPowerFailures(b *testing.B) {
	need.Postgres(b)
	worlds(b, sim.Config{Runs: 1}, func(w *sim.World) { postgres(w) }) // it fills the caches
	c := worlds(b, sim.Config{Runs: b.N}, powerFailures)
	b.ReportMetric(float64(c.real.Nanoseconds())/float64(c.worlds), "ns/op")
	b.ReportMetric(c.virtual.Seconds()/float64(c.worlds), "virtual-s/world")
	b.ReportMetric(c.virtual.Seconds()/c.real.Seconds(), "virtual-s/real-s")
	b.ReportMetric(c.virtual.Seconds()/c.cpu.Seconds(), "virtual-s/cpu-s")
}

func powerFailures(w *sim.World) {
	const clients, each, length = 3, 300, 30 * time.Second
	db := postgres(w)
	w.Inject(sim.Plan{"crash db at 10s for 1s", "crash db at 20s for 1s"})
	done := make(chan error)
	for c := range clients {
		w.Client(func(ctx context.Context, _ *sim.Node) {
			var conn *pgx.Conn
			var err error
			for i := 0; i < each && w.Elapsed() < 2*length; {
				time.Sleep(time.Duration(i+1)*length/each - w.Elapsed())
				if conn, err = depositOrClose(ctx, conn, db.URL(), c*each+i); err == nil {
					i++
				} else {
					time.Sleep(500 * time.Millisecond)
				}
			}
			done <- err
		})
	}
	for range clients {
		if err := <-done; err != nil {
			w.Fatal(err)
		}
	}
	if starts := db.Incarnation() + 1; starts != 3 {
		w.Fatalf("the server has started %d times; want 3", starts)
	}
}

// depositOrClose makes a deposit, on a new connection if conn is nil. It returns the connection for the next.
func depositOrClose(ctx context.Context, conn *pgx.Conn, url string, i int) (_ *pgx.Conn, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if conn == nil {
		if conn, err = pgx.Connect(ctx, url); err != nil {
			return nil, err
		}
	}
	if err := deposit(ctx, conn, i); err != nil {
		conn.Close(ctx)
		return nil, err
	}
	return conn, nil
}

// A cost is what some worlds took together. A test runs some seeds twice, so worlds can exceed Config.Runs.
type cost struct {
	worlds             int
	virtual, real, cpu time.Duration
}

func worlds(b *testing.B, config sim.Config, world func(*sim.World)) (c cost) {
	test := testing.InternalTest{Name: b.Name(), F: func(t *testing.T) { // worlds need a testing.T
		config.Test(t, func(w *sim.World) {
			world(w)
			c.worlds++
			c.virtual += w.Elapsed()
		})
	}}
	all := func(string, string) (bool, error) { return true, nil }
	began, used := time.Now(), cpuTime()
	if !testing.RunTests(all, []testing.InternalTest{test}) {
		b.Fatal("a world failed")
	}
	if c.worlds == 0 {
		b.Fatal("no world ran in this process; leave out -sim.parallel")
	}
	c.real, c.cpu = time.Since(began), cpuTime()-used
	return c
}

// cpuTime returns the CPU time of this process, and of all its descendants that have ended.
func cpuTime() (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		if err := syscall.Getrusage(who, &u); err != nil {
			panic(err)
		}
		sum += time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return sum
}

package effects

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// These programs keep their data where no call reaches it, or wait for something inside their own process.

// A counter is a store that outlives the process, and has a lock of its own.
type counter struct {
	mu sync.Mutex
	n  int
}

func (c *counter) load() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.n
}

func (c *counter) save(n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.n = n
}

func (c *counter) add(n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.n += n
}

// counting returns a world in which a new handler serves each process.
func counting(newHandler func(*counter) http.HandlerFunc) func(*sim.World) {
	return func(w *sim.World) {
		c := new(counter)
		w.Node("api", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", newHandler(c)) })
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{
				Requests: []string{"POST /"},
				State:    func(context.Context, *workload.HTTP) (any, error) { return map[string]int{"n": c.load()}, nil },
			})
	}
}

func TestLostUpdateBetweenTwoLocks(t *testing.T) {
	sim.Config{Planted: true, Expect: `: State.n is 5, but 10`}.Test(t, counting(func(c *counter) http.HandlerFunc {
		return func(http.ResponseWriter, *http.Request) { c.save(c.load() + 5) }
	}))
}

// A counterDriver is a database inside the process. A statement with an argument sets its counter, and each returns the
// count in the place of the affected rows. It has no lock, so its pool must have only one connection.
type counterDriver struct {
	driver.Connector
	driver.Conn
	*counter
}

func (d counterDriver) Connect(context.Context) (driver.Conn, error) { return d, nil }
func (d counterDriver) Close() error                                 { return nil }

func (d counterDriver) ExecContext(_ context.Context, _ string, args []driver.NamedValue) (driver.Result, error) {
	if len(args) > 0 {
		d.n = int(args[0].Value.(int64))
	}
	return driver.RowsAffected(d.n), nil
}

// Package sql reads the clock when it gets its connection back, as if it were about to set a deadline.
func TestLostUpdateBetweenTwoStatementsOfOneConnection(t *testing.T) {
	sim.Config{Planted: true, Expect: `: State.n is 5, but 10`}.Test(t, counting(func(c *counter) http.HandlerFunc {
		db := sql.OpenDB(counterDriver{counter: c})
		db.SetMaxOpenConns(1)
		return func(http.ResponseWriter, *http.Request) {
			result, _ := db.Exec("load")
			n, _ := result.RowsAffected()
			db.Exec("save", n+5)
		}
	}))
}

// limited returns a handler that accepts five requests. Unless it is careful, it checks that before it takes its lock.
func limited(careful bool) func(*counter) http.HandlerFunc {
	return func(c *counter) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			earlier := c.load()
			time.Sleep(5 * time.Millisecond)
			c.mu.Lock()
			defer c.mu.Unlock()
			if earlier >= 5 || careful && c.n >= 5 {
				w.WriteHeader(http.StatusUnprocessableEntity)
				return
			}
			c.n++
		}
	}
}

func TestBurstThatExceedsALimit(t *testing.T) {
	sim.Test(t, counting(limited(true)))
	const exceeded = `^no serial order: when 128 clients send POST / at once, \d+ are accepted, but only 5 one at a time`
	sim.Config{Planted: true, Expect: exceeded}.Test(t, counting(limited(false)))
}

// The handler sheds load only roughly, so a burst gets further than requests that follow each other closely.
func TestRateLimitIsNoLimit(t *testing.T) {
	sim.Test(t, counting(func(c *counter) http.HandlerFunc {
		var recent counter
		return func(w http.ResponseWriter, _ *http.Request) {
			if recent.load() >= 5 {
				w.WriteHeader(http.StatusTooManyRequests)
				return
			}
			time.Sleep(5 * time.Millisecond)
			c.add(1)
			recent.add(1)
			time.AfterFunc(5*time.Second, func() { recent.add(-1) })
		}
	}))
}

// pooled returns a handler that takes the given number of connections from a pool of 20, one after the other.
func pooled(connections int, givesUp bool) func(*counter) http.HandlerFunc {
	return func(c *counter) http.HandlerFunc {
		pool := make(chan struct{}, 20)
		return func(w http.ResponseWriter, r *http.Request) {
			var cancelled <-chan struct{}
			if givesUp {
				cancelled = r.Context().Done()
			}
			for range connections {
				select {
				case pool <- struct{}{}:
					defer func() { <-pool }()
				case <-cancelled:
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}
				time.Sleep(5 * time.Millisecond)
			}
			c.add(1)
		}
	}
}

func TestBurstThatExhaustsAPool(t *testing.T) {
	sim.Test(t, counting(pooled(1, true)))
	sim.Config{Planted: true, Expect: `^no recovery: .* a final POST / still fails`}.Test(t, counting(pooled(2, false)))
	sim.Config{Planted: true, Expect: `^no recovery: when 128 clients send POST / at once`}.Test(t, counting(pooled(2, true)))
}

// The clients of this test call functions. A payment needs the number of its invoice, and only a function shows it.
func TestFunctionsThatNeedEachOther(t *testing.T) {
	world := func(ignoresKey bool) func(*sim.World) {
		return func(w *sim.World) {
			var mu sync.Mutex
			paid, keys := make(map[string]int), make(map[string]bool)
			w.Node("idle", func(ctx context.Context, _ *sim.Node) error {
				<-ctx.Done()
				return nil
			})
			locked := func(f func(value string, needs []any) (any, error)) func(context.Context, int, string, ...any) (any, error) {
				return func(_ context.Context, _ int, value string, needs ...any) (any, error) {
					mu.Lock()
					defer mu.Unlock()
					return f(value, needs)
				}
			}
			invoice := func(value string, _ []any) (any, error) { return "invoice for " + value, nil }
			pay := func(key string, needs []any) (any, error) {
				if len(needs) != 1 {
					return nil, checker.Failed(fmt.Errorf("the needs are %v", needs))
				}
				if ignoresKey || !keys[key] {
					paid[needs[0].(string)] += 30
				}
				keys[key] = true
				return nil, nil
			}
			show := func(_ string, needs []any) (any, error) { return map[string]int{"paid": paid[needs[0].(string)]}, nil }
			connect := func(context.Context, *sim.Node, string) (int, error) { return 0, nil }
			workload.Run(w, workload.System[int]{Servers: []string{"idle"}, Connect: connect}, workload.Serial[int]{
				Actions: []workload.Action[int]{
					{Name: "invoice", Func: locked(invoice)},
					{Name: "pay", Func: locked(pay), Needs: []string{"invoice"}, Idempotent: true},
					{Name: "show", Func: locked(show), Needs: []string{"invoice"}, ReadOnly: true},
				},
			})
		}
	}
	sim.Test(t, world(false))
	sim.Config{Planted: true, Expect: `^duplicated effect: show.paid is 60, but 30`}.Test(t, world(true))
}

package services_test

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
	"github.com/terrella-go/terrella/sim/services"
)

var schema = services.Schema("testdata/migrations/*.up.sql")

// runs returns how many worlds a test has: few under -short.
func runs(few, many int) int {
	if testing.Short() {
		return few
	}
	return many
}

// A ledger has the numbers whose writes a server has acknowledged.
type ledger struct {
	mu    sync.Mutex
	last  int
	acked []string
}

// write has clients write new numbers until the world's Run ends.
func (l *ledger) write(w *sim.World, s *services.Server, statement string, every time.Duration) {
	for range 2 {
		w.Client(func(ctx context.Context, n *sim.Node) {
			c, r := &client{server: s}, w.Rand(n.Name())
			for ; ctx.Err() == nil; time.Sleep(time.Duration(r.Int64N(int64(2 * every)))) {
				l.mu.Lock()
				l.last++
				number := l.last
				l.mu.Unlock()
				if _, err := c.do(statement, number); err == nil {
					l.mu.Lock()
					l.acked = append(l.acked, strconv.Itoa(number))
					l.mu.Unlock()
				}
			}
		})
	}
}

// check fails the world if the server does not come back, or lacks a number. The query lists them all.
func (l *ledger) check(w *sim.World, s *services.Server, query string) {
	l.mu.Lock()
	acked := l.acked
	l.mu.Unlock()
	var all string
	w.Eventually(5*time.Minute, "the server answers again", func() (err error) {
		all, err = once(s, "%s", query)
		return err
	})
	has := make(map[string]bool)
	for number := range strings.FieldsSeq(all) {
		has[number] = true
	}
	for _, number := range acked {
		prop.Always(has[number], "acknowledged writes stay", fmt.Sprintf("%s of %d is lost", number, len(acked)))
	}
	prop.Sometimes(len(acked) > 0, "writes are acknowledged")
}

const (
	insert     = "insert into log values (%d)"
	selectAll  = "select coalesce(string_agg(id::text, ' '), '') from log"
	appendOne  = `append log " %d"`
	readAppend = "get log"
)

func TestPostgresInStorms(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: runs(4, 200)}.Test(t, func(w *sim.World) {
		db, l := services.Postgres(w, "db", schema), new(ledger)
		l.write(w, db, insert, 200*time.Millisecond)
		w.Inject(sim.Storm{})
		w.Run(15 * time.Second)
		w.Heal()
		l.check(w, db, selectAll)
	})
}

func TestRedisInStorms(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs Redis in many storms")
	}
	needRedis(t)
	sim.Config{Runs: runs(8, 200)}.Test(t, func(w *sim.World) {
		cache, l := services.Redis(w, "cache", services.AppendOnly("always")), new(ledger)
		l.write(w, cache, appendOne, 200*time.Millisecond)
		w.Inject(sim.Storm{})
		w.Run(15 * time.Second)
		w.Heal()
		l.check(w, cache, readAppend)
	})
}

// Replicas must start again too, whatever has struck them or their primary.
func TestReplicasInStorms(t *testing.T) {
	long(t)
	for _, kind := range []struct {
		name        string
		need        func(testing.TB)
		start       func(*sim.World, string, ...services.Option) *services.Server
		options     []services.Option
		write, read string
	}{
		{"Postgres", needPostgres, services.Postgres, []services.Option{schema}, insert, "select count(*) from log"},
		{"Redis", needRedis, services.Redis, nil, appendOne, "strlen log"},
		{"RedisWithLog", needRedis, services.Redis, []services.Option{services.AppendOnly("everysec")},
			appendOne, "strlen log"},
	} {
		t.Run(kind.name, func(t *testing.T) {
			kind.need(t)
			sim.Config{Runs: runs(1, 50)}.Test(t, func(w *sim.World) {
				primary := kind.start(w, "primary", kind.options...)
				replica := kind.start(w, "replica", services.ReplicaOf(primary))
				new(ledger).write(w, primary, kind.write, 200*time.Millisecond)
				w.Inject(sim.Storm{})
				w.Run(15 * time.Second)
				w.Heal()
				w.Eventually(5*time.Minute, "the replica catches up", func() error {
					want, err := once(primary, "%s", kind.read)
					if err != nil {
						return err
					}
					return answers(replica, kind.read, want)()
				})
			})
		})
	}
}

// powerFailures has the power of a server fail twice, while clients write.
func powerFailures(w *sim.World, s *services.Server, write, read string) {
	l, r := new(ledger), w.Rand("power")
	l.write(w, s, write, 2*time.Millisecond)
	for range 2 {
		time.Sleep(time.Duration(r.Int64N(int64(300 * time.Millisecond))))
		s.Crash()
		s.Restart()
	}
	w.Run(0)
	l.check(w, s, read)
}

func TestPostgresKeepsCommitsThroughPowerFailures(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: runs(4, 200)}.Test(t, func(w *sim.World) {
		powerFailures(w, services.Postgres(w, "db", schema), insert, selectAll)
	})
}

func TestPostgresLosesCommitsWithoutFsync(t *testing.T) {
	needPostgres(t)
	sim.Config{Runs: 20, Planted: true, Expect: `^acknowledged writes stay: `}.Test(t, func(w *sim.World) {
		powerFailures(w, services.Postgres(w, "db", schema, services.Setting("fsync", "off")), insert, selectAll)
	})
}

func TestRedisKeepsWritesThroughPowerFailures(t *testing.T) {
	needRedis(t)
	sim.Config{Runs: runs(8, 200)}.Test(t, func(w *sim.World) {
		powerFailures(w, services.Redis(w, "cache", services.AppendOnly("always")), appendOne, readAppend)
	})
}

func TestRedisLosesWritesWithoutALog(t *testing.T) {
	needRedis(t)
	sim.Config{Runs: 20, Planted: true, Expect: `^acknowledged writes stay: `}.Test(t, func(w *sim.World) {
		powerFailures(w, services.Redis(w, "cache"), appendOne, readAppend)
	})
}

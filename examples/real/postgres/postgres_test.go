// Package postgres tests jackc/pgx, a client of PostgreSQL, against a small server that keeps rows in a file.
package postgres

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/terrella-go/terrella/examples/real/internal/ledger"
	"github.com/terrella-go/terrella/sim"
)

// TestInserts: each row whose insert was acknowledged is there after a storm.
func TestInserts(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		ledger.Ext4(w)
		w.Node("server", func(ctx context.Context, n *sim.Node) error { return serve(ctx) })
		l := ledger.New()
		for range 3 {
			w.Client(func(ctx context.Context, n *sim.Node) { insert(ctx, n.Name(), l) })
		}
		w.Inject(sim.Storm{})
		w.Run(time.Minute)
		w.Heal()
		l.Verify(w, time.Minute, "acknowledged rows are there", read)
	})
}

const address = "postgres://user@server/test?sslmode=disable&connect_timeout=5"

// insert adds rows until the context ends.
func insert(ctx context.Context, name string, l *ledger.Ledger) {
	pool, err := pgxpool.New(ctx, address)
	if err != nil {
		return
	}
	defer pool.Close()
	for ctx.Err() == nil {
		key := l.Begin(name)
		within, cancel := context.WithTimeout(ctx, 5*time.Second)
		if _, err := pool.Exec(within, "INSERT INTO events VALUES ($1)", key); err == nil {
			l.Acknowledge(key)
		}
		cancel()
		time.Sleep(100 * time.Millisecond)
	}
}

// read returns all rows.
func read(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	c, err := pgx.Connect(ctx, address)
	if err != nil {
		return nil, err
	}
	defer c.Close(ctx)
	rows, err := c.Query(ctx, "SELECT key FROM events")
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

//go:build ignore

// Package mysql tests go-sql-driver/mysql with a real MariaDB.
package mysql

import (
	"context"
	"database/sql"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// TestInserts checks that an insert which has succeeded leaves one row, and that no insert leaves two.
func TestInserts(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		db := services.MariaDB(w, "db", services.SchemaFunc(migrate))
		w.Inject(sim.Storm{})
		s := workload.System[*sql.DB]{Servers: []string{db.URL()}, Connect: connect, Duration: 20 * time.Second}
		workload.Run(w, s, workload.Jobs[*sql.DB]{
			Submit: insert, Results: rows, ExactlyOnce: true, Redelivery: time.Second,
		})
	})
}

// connect sets the driver's own timeouts, since its early releases ignore contexts.
func connect(_ context.Context, _ *sim.Node, url string) (*sql.DB, error) {
	return sql.Open("mysql", url+"?timeout=2s&readTimeout=2s&writeTimeout=2s")
}

func migrate(ctx context.Context, url string) error {
	db, err := sql.Open("mysql", url)
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = db.ExecContext(ctx, "create table payments (name text)")
	return err
}

func insert(ctx context.Context, db *sql.DB, name string) error {
	_, err := db.ExecContext(ctx, "insert into payments values (?)", name)
	return err
}

func rows(ctx context.Context, db *sql.DB) (names []string, _ error) {
	found, err := db.QueryContext(ctx, "select name from payments")
	if err != nil {
		return nil, err
	}
	defer found.Close()
	for found.Next() {
		var name string
		if err := found.Scan(&name); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, found.Err()
}

// Package sqlite tests modernc.org/sqlite, a translation of SQLite to Go, through database/sql.
package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/real/internal/ledger"
	"github.com/terrella-go/terrella/sim"
	_ "modernc.org/sqlite"
)

// TestSQLite: what was committed is there after each crash, and the database is sound.
func TestSQLite(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		ledger.Ext4(w)
		l := ledger.New()
		var open atomic.Bool
		w.Node("db", func(ctx context.Context, n *sim.Node) error {
			open.Store(false)
			acked := l.Acknowledged()
			db, err := sql.Open("sqlite", "events.db?_pragma=journal_mode(WAL)&_pragma=synchronous(FULL)&_pragma=busy_timeout(5000)")
			if err != nil {
				return err
			}
			defer db.Close()
			if _, err := db.Exec("CREATE TABLE IF NOT EXISTS events (key TEXT PRIMARY KEY)"); err != nil {
				return fmt.Errorf("create: %w", err)
			}
			if err := check(db, l, acked); err != nil {
				return fmt.Errorf("start %d: %w", n.Incarnation(), err)
			}
			open.Store(true)
			for ctx.Err() == nil {
				key := l.Begin("event")
				if _, err := db.Exec("INSERT INTO events VALUES (?)", key); err != nil {
					return fmt.Errorf("insert: %w", err)
				}
				l.Acknowledge(key)
				time.Sleep(100 * time.Millisecond)
			}
			return nil
		})
		w.Inject(sim.Storm{})
		w.Run(time.Minute)
		w.Heal()
		w.Eventually(time.Minute, "the database opens", func() error {
			if !open.Load() {
				return errors.New("it is not open")
			}
			return nil
		})
	})
}

// check has SQLite look for damage, and looks for the acknowledged keys.
func check(db *sql.DB, l *ledger.Ledger, acked []string) error {
	var verdict string
	if err := db.QueryRow("PRAGMA integrity_check").Scan(&verdict); err != nil || verdict != "ok" {
		return fmt.Errorf("integrity check: %s %w", verdict, err)
	}
	rows, err := db.Query("SELECT key FROM events")
	if err != nil {
		return err
	}
	defer rows.Close()
	var found []string
	for rows.Next() {
		var key string
		if err := rows.Scan(&key); err != nil {
			return err
		}
		found = append(found, key)
	}
	return errors.Join(rows.Err(), l.Compare(acked, found))
}

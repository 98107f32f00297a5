// Package pogreb tests github.com/akrylysov/pogreb on a node whose process is killed.
package pogreb

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/akrylysov/pogreb"
	"github.com/terrella-go/terrella/examples/real/internal/ledger"
	"github.com/terrella-go/terrella/sim"
)

// TestPogreb: what Put has acknowledged is there after each crash.
func TestPogreb(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		ledger.Ext4(w)
		l := ledger.New()
		var open atomic.Bool
		w.Node("db", func(ctx context.Context, n *sim.Node) error {
			open.Store(false)
			acked := l.Acknowledged()
			db, err := pogreb.Open("events", &pogreb.Options{BackgroundSyncInterval: -1}) // sync each write
			if err != nil {
				return err
			}
			defer db.Close()
			if err := check(db, l, acked); err != nil {
				w.Fatalf("start %d: %v", n.Incarnation(), err)
			}
			open.Store(true)
			return write(ctx, db, l)
		})
		w.Inject(storm())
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

// storm leaves out power failures, unless POWER=1 is in the environment: the second one takes away what was written after
// the first.
func storm() sim.Storm {
	s := ledger.Storm()
	if os.Getenv("POWER") == "" {
		s.Without = append(s.Without, "crash", "move")
	}
	return s
}

// write adds keys until the context ends.
func write(ctx context.Context, db *pogreb.DB, l *ledger.Ledger) error {
	for ctx.Err() == nil {
		key := l.Begin("event")
		if err := db.Put([]byte(key), make([]byte, 100)); err != nil {
			return fmt.Errorf("put %s: %w", key, err)
		}
		l.Acknowledge(key)
		time.Sleep(100 * time.Millisecond)
	}
	return nil
}

// check returns an error if an acknowledged key is missing.
func check(db *pogreb.DB, l *ledger.Ledger, acked []string) error {
	var found []string
	for items := db.Items(); ; {
		key, _, err := items.Next()
		if err == pogreb.ErrIterationDone {
			return l.Compare(acked, found)
		}
		if err != nil {
			return err
		}
		found = append(found, string(key))
	}
}

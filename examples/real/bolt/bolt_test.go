// Package bolt tests go.etcd.io/bbolt on a node whose power fails.
package bolt

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/real/internal/ledger"
	"github.com/terrella-go/terrella/sim"
	"go.etcd.io/bbolt"
)

var bucket = []byte("events")

// TestBolt: what Update has acknowledged is there after each crash, and the file is sound.
func TestBolt(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		ledger.Ext4(w)
		l := ledger.New()
		var open atomic.Bool
		w.Node("db", func(ctx context.Context, n *sim.Node) error {
			open.Store(false)
			acked := l.Acknowledged()
			db, err := bbolt.Open("events.db", 0o600, &bbolt.Options{Timeout: time.Second})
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

// write adds keys until the context ends.
func write(ctx context.Context, db *bbolt.DB, l *ledger.Ledger) error {
	for ctx.Err() == nil {
		key := l.Begin("event")
		err := db.Update(func(tx *bbolt.Tx) error {
			b, err := tx.CreateBucketIfNotExists(bucket)
			if err != nil {
				return err
			}
			return b.Put([]byte(key), make([]byte, 100))
		})
		if err != nil {
			return fmt.Errorf("put %s: %w", key, err)
		}
		l.Acknowledge(key)
		time.Sleep(100 * time.Millisecond)
	}
	return nil
}

// check returns an error if the file is damaged or an acknowledged key is missing.
func check(db *bbolt.DB, l *ledger.Ledger, acked []string) error {
	return db.View(func(tx *bbolt.Tx) error {
		for err := range tx.Check() {
			return err
		}
		var found []string
		if b := tx.Bucket(bucket); b != nil {
			if err := b.ForEach(func(k, _ []byte) error { found = append(found, string(k)); return nil }); err != nil {
				return err
			}
		}
		return l.Compare(acked, found)
	})
}

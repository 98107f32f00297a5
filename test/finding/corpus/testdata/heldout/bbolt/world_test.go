//go:build ignore

package worlds

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
)

// A database keeps each commit, with either setting of its list of free pages.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.SetDisks(disk.Options{Personality: disk.Ext4Ordered}) // no release syncs the directory
		options := &bbolt.Options{NoFreelistSync: rand.IntN(2) == 0}
		var committed uint64
		add := func(tx *bbolt.Tx) error {
			orders, err := tx.CreateBucketIfNotExists([]byte("orders"))
			if err != nil {
				return err
			}
			number, err := orders.NextSequence()
			if err != nil {
				return err
			}
			if number <= committed {
				w.Errorf("order %d is lost", number)
			}
			tx.OnCommit(func() { committed = number })
			return orders.Put(fmt.Append(nil, number), make([]byte, rand.IntN(500)))
		}
		w.Node("shop", func(ctx context.Context, _ *sim.Node) error {
			db, err := bbolt.Open("shop.db", 0o600, options)
			if err != nil {
				return err
			}
			defer db.Close()
			for ctx.Err() == nil {
				db.Update(add) // a customer gets the error, and the shop goes on
				time.Sleep(rand.N(500 * time.Millisecond))
			}
			return nil
		})
		w.Run(time.Second) // no release creates its file in a way that survives faults
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
	})
}

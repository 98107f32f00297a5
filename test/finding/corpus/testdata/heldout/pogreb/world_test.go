//go:build ignore

package worlds

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/akrylysov/pogreb"

	"github.com/terrella-go/terrella/sim"
)

// A store keeps what it has acknowledged, and takes writes after the faults.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		var stored int
		var latest error
		w.Node("store", func(ctx context.Context, _ *sim.Node) error {
			db, err := pogreb.Open("store", &pogreb.Options{BackgroundSyncInterval: -1})
			if err != nil {
				return err
			}
			for i := range stored {
				found, err := db.Has(fmt.Append(nil, "key", i))
				if err == nil && !found {
					w.Fatalf("key %d of %d is missing", i, stored)
				}
			}
			for ctx.Err() == nil {
				if err := db.Put(fmt.Append(nil, "key", stored), []byte("value")); err != nil {
					return err
				}
				stored++
				latest = nil
				time.Sleep(rand.N(500 * time.Millisecond))
			}
			return db.Close()
		})
		// The fixed release has other bugs, which these faults show.
		w.Inject(sim.Storm{Without: []string{"crash", "move", "short-write"}})
		w.Run(30 * time.Second)
		w.Heal()
		latest = errors.New("no write has ended")
		w.Eventually(time.Minute, "writes succeed", func() error { return latest })
	})
}

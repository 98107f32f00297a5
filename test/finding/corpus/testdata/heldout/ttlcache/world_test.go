//go:build ignore

package worlds

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ReneKroon/ttlcache/v2"

	"github.com/terrella-go/terrella/sim"
)

// A read-through cache gives each reader the value of its key.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		cache := ttlcache.NewCache()
		defer cache.Close()
		cache.SetLoaderFunction(func(key string) (any, time.Duration, error) {
			time.Sleep(rand.N(20 * time.Millisecond))
			return "value of " + key, time.Second, nil
		})
		var reading atomic.Int64
		for range 4 {
			reading.Add(1)
			go func() {
				defer reading.Add(-1)
				for range 20 {
					time.Sleep(rand.N(100 * time.Millisecond))
					key := fmt.Sprint("key", rand.IntN(5))
					got, err := cache.Get(key)
					if got != "value of "+key {
						w.Errorf("Get(%s) returns %v, %v", key, got, err)
					}
				}
			}()
		}
		w.Eventually(time.Minute, "all readers finish", func() error {
			if left := reading.Load(); left > 0 {
				return fmt.Errorf("%d have not returned", left)
			}
			return nil
		})
	})
}

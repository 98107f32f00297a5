//go:build ignore

package worlds

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/puzpuzpuz/xsync/v3"

	"github.com/terrella-go/terrella/sim"
)

// Goroutines share a map, but no keys. So to each of them it behaves like a map of its own.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		shared := xsync.NewMapOf[string, int]()
		var users sync.WaitGroup
		for user := range 4 {
			users.Go(func() {
				model := make(map[string]int)
				check := func(key string) {
					got, _ := shared.Load(key)
					if got != model[key] {
						w.Errorf("%s is %d; want %d", key, got, model[key])
					}
				}
				for i := range 100 {
					key := fmt.Sprint(user, "/", rand.IntN(100))
					switch rand.IntN(4) {
					case 0:
						check(key)
					case 1:
						shared.Delete(key)
						delete(model, key)
					default:
						shared.Store(key, i+1)
						model[key] = i + 1
					}
				}
				for key := range model {
					check(key)
				}
			})
		}
		users.Wait()
	})
}

package effects

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// quote reads from an outside service, and stores nothing.
func quote() error {
	r, _ := http.NewRequest("GET", "http://pay.example/v1/rates", nil)
	r.Close = true
	response, err := (&http.Client{Timeout: 2 * time.Second}).Do(r)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

// quotingTwice returns a shop that reads two quotes before it places an order. If either fails, the client gets the
// same error, and the data is the same. But onError is called only for one of them, so only the branches differ.
func quotingTwice(careless int, onError func(db *database, key string)) shop {
	return shop{storm: sim.Storm{Kinds: []string{"resets"}}, order: func(db *database, key string) error {
		fail := func(number int, err error) error {
			if number == careless {
				onError(db, key)
			}
			return err
		}
		if err := quote(); err != nil {
			return fail(1, err)
		}
		if err := quote(); err != nil {
			return fail(2, err)
		}
		return db.do(func(d *data) { d.add(key) })
	}}
}

// quotingOrPanicking is like quotingTwice, but its errors all take one branch. Only the lines of its calls differ.
func quotingOrPanicking(careless int) shop {
	must := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	return shop{storm: sim.Storm{Kinds: []string{"resets"}}, order: func(db *database, key string) (err error) {
		missing := map[int]int{careless: 2}
		number := 1
		defer func() {
			if recover() != nil {
				time.AfterFunc(time.Hour, func() { db.retry(func(d *data) { d.Stock -= missing[number] }) })
				err = fmt.Errorf("there is no quote")
			}
		}()
		must(quote())
		number++
		must(quote())
		number++
		return db.do(func(d *data) { d.add(key) })
	}}
}

// These bugs show only in the ending of a world, which an equal world may have passed before.
func TestBugsThatOnlyTheEndingShows(t *testing.T) {
	for careless := 1; careless <= 2; careless++ {
		t.Run(fmt.Sprint("a lock that is left after quote ", careless), func(t *testing.T) {
			sim.Config{Planted: true, Expect: "no recovery"}.Test(t, func(w *sim.World) {
				var mu sync.Mutex
				s := quotingTwice(careless, func(*database, string) { mu.Lock() })
				order := s.order
				s.requests, s.order = []string{"POST /orders/$value"}, func(db *database, key string) error {
					if !mu.TryLock() {
						return fmt.Errorf("the shop is busy")
					}
					mu.Unlock()
					return order(db, key)
				}
				s.world(w)
			})
		})
		t.Run(fmt.Sprint("a late retry after quote ", careless), func(t *testing.T) {
			quotingTwice(careless, func(db *database, key string) {
				time.AfterFunc(time.Hour, func() { db.retry(func(d *data) { d.Stock -= 2 }) })
			}).test(t, "partial effect|no serial order")
		})
		t.Run(fmt.Sprint("a late retry after a panic of quote ", careless), func(t *testing.T) {
			quotingOrPanicking(careless).test(t, "partial effect|no serial order")
		})
	}
}

// A slow order puts the old price into the cache after a new price has cleared it. Only a later order shows that.
func TestStaleCacheOfTheRequestThatIsListedLast(t *testing.T) {
	long(t)
	sim.Config{Planted: true, Expect: "no serial order"}.Test(t, func(w *sim.World) {
		db := &database{data: data{Audit: []string{"first price"}}}
		w.Node("db", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", db) }).MarkExternal()
		w.Node("api", func(context.Context, *sim.Node) error {
			var cached atomic.Pointer[string]
			mux := http.NewServeMux()
			mux.HandleFunc("POST /price/{price}", func(_ http.ResponseWriter, r *http.Request) {
				db.retry(func(d *data) { d.Audit[0] = r.PathValue("price") })
				cached.Store(nil)
			})
			mux.HandleFunc("POST /orders/{key}", func(_ http.ResponseWriter, r *http.Request) {
				price := cached.Load()
				if price == nil {
					db.retry(func(d *data) { price = new(d.Audit[0]) })
					cached.Store(price)
				}
				db.retry(func(d *data) { d.place(r.PathValue("key")).Status = *price })
			})
			return http.ListenAndServe(":80", mux)
		})
		system := workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP}
		workload.Run(w, system, workload.Serial[*workload.HTTP]{
			Requests: []string{"POST /price/$value", "POST /orders/$value"}, State: db.state,
			Storm: sim.Storm{Kinds: []string{"stall", "hold"}},
		})
	})
}

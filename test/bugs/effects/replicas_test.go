package effects

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"runtime"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// A replica has a transaction for each of its routes, which returns the response.
type replica struct {
	routes map[string]func(d *data, key string) any
	// work, if it is not nil, is a transaction that the last replica runs each second.
	work func(*data)
}

func (r replica) boot(db *database) func(context.Context, *sim.Node) error {
	return func(ctx context.Context, n *sim.Node) error {
		mux := http.NewServeMux()
		for route, transaction := range r.routes {
			mux.HandleFunc(route, func(w http.ResponseWriter, request *http.Request) {
				var response any
				if db.do(func(d *data) { response = transaction(d, request.PathValue("key")) }) != nil {
					w.WriteHeader(http.StatusServiceUnavailable)
				}
				json.NewEncoder(w).Encode(response)
			})
		}
		go http.ListenAndServe(":80", mux)
		for r.work != nil && n.Name() == "api-2" && ctx.Err() == nil {
			time.Sleep(time.Second)
			db.do(r.work)
		}
		<-ctx.Done()
		return nil
	}
}

// testReplicas upgrades two replicas. It expects a failure that matches a pattern, or none for "".
func testReplicas(t *testing.T, old, next replica, expect string, requests ...string) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	sim.Config{Planted: expect != "", Expect: expect}.Test(t, func(w *sim.World) {
		db := &database{data: data{Stock: 100}}
		serveAs(w, "db", db)
		w.Node("api-1", old.boot(db))
		w.Node("api-2", old.boot(db))
		w.Version("next", next.boot(db))
		system := workload.System[*workload.HTTP]{Servers: []string{"api-1", "api-2"}, Connect: workload.ConnectHTTP}
		workload.Run(w, system, workload.Serial[*workload.HTTP]{
			Requests: requests, State: db.state, NoRollback: true,
			Storm: sim.Storm{Kinds: []string{"reset-conns"}, Versions: []string{"next"}},
		})
	})
}

// cancelling returns a replica that notes what an order has taken, and puts that back when the order is cancelled.
func cancelling(note func(*order), taken func(*order) int) replica {
	return replica{routes: map[string]func(*data, string) any{
		"POST /orders/{key}": func(d *data, key string) any {
			note(d.place(key))
			return map[string]string{"key": key}
		},
		"DELETE /orders/{key}": func(d *data, key string) any {
			if o := d.place(key); o.Status == "placed" {
				o.Status, d.Stock = "cancelled", d.Stock+taken(o)
			}
			return nil
		},
	}}
}

// The new release notes the amount in another column. The old one finds it only if it is in both.
func TestSumThatTheOldReleaseGetsWrong(t *testing.T) {
	long(t)
	old := cancelling(func(o *order) { o.Attempts = 2 }, func(o *order) int { return o.Attempts })
	fromEither := func(o *order) int { return cmp.Or(int(o.Due), o.Attempts) }
	requests := []string{"order = POST /orders/$value", "DELETE /orders/${order.key}"}
	testReplicas(t, old, cancelling(func(o *order) { o.Due, o.Attempts = 2, 2 }, fromEither), "", requests...)
	const expect = `^no serial order: State.stock is 98, but 100 in either release alone, once the new release has`
	testReplicas(t, old, cancelling(func(o *order) { o.Due = 2 }, fromEither), expect, requests...)
}

// listing returns a replica that marks each order, and lists the keys of some. It ships those with no higher mark.
func listing(mark int64, isListed func(*order) bool) replica {
	return replica{routes: map[string]func(*data, string) any{
		"POST /orders/{key}": func(d *data, key string) any {
			d.add(key).Due = mark
			return nil
		},
		"GET /orders": func(d *data, _ string) any {
			keys := []string{}
			for _, o := range d.Orders {
				if isListed(o) {
					keys = append(keys, o.Key)
				}
			}
			return keys
		},
	}, work: func(d *data) {
		for _, o := range d.Orders {
			if o.Due <= mark {
				d.ship(o)
			}
		}
	}}
}

// The work for a marked order waits for the end of the deploy. That excuses only a list that needs this work.
func TestListThatLacksAnOrderWhileBothReleasesRun(t *testing.T) {
	long(t)
	requests := []string{"POST /orders/$value", "GET /orders"}
	isUnmarked, isAny := func(o *order) bool { return o.Due == 0 }, func(*order) bool { return true }
	const expect = `^stale read: GET /orders lacks "value-1" while both releases run`
	testReplicas(t, listing(0, isUnmarked), listing(1, isAny), expect, requests...)

	isShipped := func(o *order) bool { return o.Status == "shipped" }
	testReplicas(t, listing(0, isShipped), listing(1, isShipped), "", requests...)
}

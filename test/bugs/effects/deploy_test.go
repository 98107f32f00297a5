package effects

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// A release of a shop has an API, which gives each order a status, and a worker, which ships those with another.
type release struct {
	writes string
	ships  []string
	// batch is what its shipments have, and migrate is run when the API starts. Both may be missing.
	batch   string
	migrate func(*data)
}

func (r release) boot(db *database, every time.Duration) func(context.Context, *sim.Node) error {
	return func(ctx context.Context, n *sim.Node) error {
		if n.Name() == "worker" {
			go r.work(db, every)
		} else {
			go r.serve(db)
		}
		<-ctx.Done()
		return nil
	}
}

func (r release) serve(db *database) {
	if r.migrate != nil {
		db.retry(r.migrate)
	}
	shop{order: func(db *database, key string) error {
		return db.do(func(d *data) { d.add(key).Status = r.writes })
	}}.serve(db)
}

func (r release) work(db *database, every time.Duration) {
	for range time.Tick(every) {
		db.do(func(d *data) {
			for _, o := range d.Orders {
				for _, status := range r.ships {
					if o.Status == status {
						o.Status, d.Shipments = "shipped", append(d.Shipments, shipment{Order: o.ID, Batch: r.batch})
					}
				}
			}
		})
	}
}

// testDeploy expects a failure that matches a pattern, or none for "". The worker has a round at some interval.
func testDeploy(t *testing.T, next release, every time.Duration, expect string) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	sim.Config{Planted: expect != "", Expect: expect}.Test(t, func(w *sim.World) {
		db, old := new(database), release{writes: "placed", ships: []string{"placed"}}
		w.Node("db", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", db) }).MarkExternal()
		w.Node("api", old.boot(db, every))
		w.Node("worker", old.boot(db, every))
		w.Version("next", next.boot(db, every))
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{
				Requests: []string{"POST /orders/$value"}, State: db.state,
				Storm: sim.Storm{Kinds: []string{"reset-conns"}, Versions: []string{"next"}},
			})
	})
}

func TestNewWorkerThatIgnoresOldOrders(t *testing.T) {
	testDeploy(t, release{writes: "open", ships: []string{"open"}}, time.Second, `shipments lacks a row|status`)
}

func TestNewNightlyJobThatIgnoresOldOrders(t *testing.T) {
	testDeploy(t, release{writes: "open", ships: []string{"open"}}, 24*time.Hour, `shipments lacks a row|status`)
}

// The new release does the same by itself, which is no excuse.
func TestNewWorkerThatFinishesNothing(t *testing.T) {
	testDeploy(t, release{writes: "placed"}, time.Second, `shipments lacks a row|status`)
}

// The shipment has the batch or not, depending on which release has made it.
func TestIntendedDifferenceBetweenReleases(t *testing.T) {
	long(t)
	testDeploy(t, release{writes: "open", ships: []string{"open", "placed"}, batch: "daily"}, time.Second, "")
}

func TestMigrationThatLosesAValue(t *testing.T) {
	forget := func(d *data) {
		for _, o := range d.Orders {
			o.Key = ""
		}
	}
	next := release{writes: "placed", ships: []string{"placed"}, migrate: forget}
	testDeploy(t, next, time.Second, `^lost effect: after the upgrade, orders has lost "value-1"`)
}

// A lockingRelease reads the stock and writes it back, under a lock with some name, or none for "". A second after each
// order it takes out some more for samples.
type lockingRelease struct {
	lock    string
	samples int
}

func (r lockingRelease) boot(db *database, held map[string]bool) func(context.Context, *sim.Node) error {
	takeOut := func(count int, with func(*data)) error {
		for isTaken := r.lock != ""; isTaken; time.Sleep(50 * time.Millisecond) {
			db.retry(func(*data) { isTaken, held[r.lock] = held[r.lock], true })
		}
		defer db.retry(func(*data) { delete(held, r.lock) })
		var stock int
		db.retry(func(d *data) { stock = d.Stock })
		return db.do(func(d *data) {
			with(d)
			d.Stock = stock - count
		})
	}
	return func(ctx context.Context, _ *sim.Node) error {
		var work sync.WaitGroup
		go shop{order: func(_ *database, key string) error {
			if r.samples > 0 {
				work.Go(func() {
					time.Sleep(time.Second)
					takeOut(r.samples, func(*data) {})
				})
			}
			return takeOut(10, func(d *data) { d.add(key) })
		}}.serve(db)
		<-ctx.Done()
		work.Wait()
		return nil
	}
}

func deployReplicas(w *sim.World, db *database, old, next func(context.Context, *sim.Node) error) {
	w.Node("db", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", db) }).MarkExternal()
	w.Node("api-1", old)
	w.Node("api-2", old)
	w.Version("next", next)
	workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api-1", "api-2"}, Connect: workload.ConnectHTTP},
		workload.Serial[*workload.HTTP]{
			Requests: []string{"POST /orders/$value"}, State: db.state, Storm: sim.Storm{Versions: []string{"next"}},
		})
}

// onlyDeploy leaves out the worlds that have only the old release.
func onlyDeploy(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	flag.Set("sim.part", "deploy")
	t.Cleanup(func() { flag.Set("sim.part", "1/1") })
}

// Each release sells the last item once. The old one looks for a status that the new one no longer writes.
func TestReleaseThatOverlooksAnOrderOfTheOther(t *testing.T) {
	long(t)
	onlyDeploy(t)
	selling := func(db *database, status string, sold ...string) func(context.Context, *sim.Node) error {
		return func(ctx context.Context, _ *sim.Node) error {
			go shop{order: func(_ *database, key string) (refusal error) {
				err := db.do(func(d *data) {
					isTaken := func(o *order) bool { return o.Key != key && slices.Contains(sold, o.Status) }
					if slices.ContainsFunc(d.Orders, isTaken) {
						refusal = errRefused
						return
					}
					d.place(key).Status = status
				})
				return cmp.Or(err, refusal)
			}}.serve(db)
			<-ctx.Done()
			return nil
		}
	}
	const soldTwice = `^no serial order: .* with either release alone`
	for status, expect := range map[string]string{"placed": "", "open": soldTwice} {
		t.Run(status, func(t *testing.T) {
			sim.Config{Planted: expect != "", Expect: expect}.Test(t, func(w *sim.World) {
				db := new(database)
				deployReplicas(w, db, selling(db, "placed", "placed"), selling(db, status, "placed", "open"))
			})
		})
	}
}

func TestLocksOfTwoReleases(t *testing.T) {
	onlyDeploy(t)
	const lostUpdate = `^no serial order: .*stock`
	for _, test := range []struct {
		name      string
		old, next lockingRelease
		expect    string
	}{
		{"the deploy fixes a race", lockingRelease{}, lockingRelease{lock: "stock"}, ""},
		{"the deploy brings a race", lockingRelease{lock: "stock"}, lockingRelease{}, lostUpdate},
		{"another name, and other later work", lockingRelease{"stock", 1}, lockingRelease{"inventory", 2}, lostUpdate},
	} {
		t.Run(test.name, func(t *testing.T) {
			sim.Config{Planted: test.expect != "", Expect: test.expect}.Test(t, func(w *sim.World) {
				db, held := new(database), make(map[string]bool)
				deployReplicas(w, db, test.old.boot(db, held), test.next.boot(db, held))
			})
		})
	}
}

// A stalled request still prefers its release while the next one is sent to the other.
func TestLatestRequestChoosesItsRelease(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		addresses := make(map[string][]string)
		var client *sim.Node
		for _, name := range []string{"old", "new"} {
			client = w.Node(name, func(context.Context, *sim.Node) error { return nil })
			if err := hooks.OfHost(client.Net()).AddName("api"); err != nil {
				w.Fatal(err)
			}
			addresses[name], _ = client.Net().LookupHost(context.Background(), name)
		}
		expect := func(release string) {
			got, err := client.Net().LookupHost(context.Background(), "api")
			if !slices.Equal(got, addresses[release]) {
				w.Errorf("api is at %v (%v); want the %s release", got, err, release)
			}
		}
		avoid := control.OfWorld(w).Serial().Avoid
		defer avoid([]string{"old"})()
		end := avoid([]string{"new"})
		expect("old")
		end()
		expect("new")
	})
}

// Behind a proxy, a race may meet other releases than its references do.
func TestIntendedDifferenceBehindAProxy(t *testing.T) {
	long(t)
	onlyDeploy(t)
	sim.Test(t, func(w *sim.World) {
		db := new(database)
		boot := func(status string) func(context.Context, *sim.Node) error {
			return func(ctx context.Context, _ *sim.Node) error {
				go shop{
					order: func(_ *database, key string) error {
						return db.do(func(d *data) { d.place(key).Status = status })
					},
					status: func(*database, string) string { return status },
				}.serve(db)
				<-ctx.Done()
				return nil
			}
		}
		w.Node("db", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", db) }).MarkExternal()
		w.Node("proxy", func(context.Context, *sim.Node) error {
			var busy atomic.Int32
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
				idle := &url.URL{Scheme: "http", Host: fmt.Sprint("api-", min(busy.Add(1), 2))}
				defer busy.Add(-1)
				httputil.NewSingleHostReverseProxy(idle).ServeHTTP(rw, r)
			}))
		})
		replicas := []*sim.Node{w.Node("api-1", boot("placed")), w.Node("api-2", boot("placed"))}
		w.Version("next", boot("open"))
		servers := []string{"proxy", "proxy"}
		workload.Run(w, workload.System[*workload.HTTP]{Servers: servers, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{
				Requests: []string{"POST /orders/$value"}, State: db.state,
				Storm: sim.Storm{Nodes: replicas, Versions: []string{"next"}},
			})
	})
}

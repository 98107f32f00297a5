package effects

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// These tests are about what the references show, so they need few faults.
var onlyKills = sim.Storm{Kinds: []string{"kill"}}

// auditing returns a shop that stores a text with each order. The text is made after one transaction.
func auditing(text func(took time.Duration) string) shop {
	return shop{storm: onlyKills, order: func(db *database, key string) error {
		began := time.Now()
		if err := db.do(func(*data) {}); err != nil {
			return err
		}
		entry := text(time.Since(began))
		return db.do(func(d *data) { d.Audit = append(d.Audit, d.add(key).Key+": "+entry) })
	}}
}

func TestRaceWithinOneRequest(t *testing.T) {
	auditing(func(time.Duration) string {
		var mu sync.Mutex
		var lines sync.WaitGroup
		total := 0
		for price := range 8 {
			lines.Go(func() {
				mu.Lock()
				before := total
				mu.Unlock()
				runtime.Gosched()
				mu.Lock()
				total = before + 1<<price
				mu.Unlock()
			})
		}
		lines.Wait()
		return fmt.Sprint(time.Now().Unix(), " ", rand.Text(), " total ", total)
	}).test(t, `^no serial order: audit.body is .* in one schedule`)
}

func TestValuesThatVaryWithoutARace(t *testing.T) {
	long(t)
	for name, text := range map[string]func(time.Duration) string{
		"a duration":    time.Duration.String,
		"a short code":  func(time.Duration) string { return rand.Text()[:3] },
		"a coin":        func(time.Duration) string { return fmt.Sprint(mathrand.IntN(2) == 0) },
		"the weekday":   func(time.Duration) string { return time.Now().Weekday().String() },
		"a map's order": func(time.Duration) string { return inOrderOfMap(20) },
	} {
		t.Run(name, func(t *testing.T) { auditing(text).test(t, "") })
	}
}

func TestIDOfAnOutsideService(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	sim.Test(t, func(w *sim.World) {
		services.Fake(w, "http://pay.example", services.Response("POST /charges", 201, `{"id": "ch_$number"}`))
		w.Node("api", func(context.Context, *sim.Node) error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if post("http://pay.example/charges", "Order", r.URL.RawQuery) != nil {
					w.WriteHeader(http.StatusServiceUnavailable)
				}
			}))
		})
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"POST /orders?$value"}, Storm: onlyKills})
	})
}

func inOrderOfMap(count int) (text string) {
	set := make(map[int]bool)
	for n := range count {
		set[n] = true
	}
	for n := range set {
		text += fmt.Sprint(n, " ")
	}
	return text
}

// The worker takes its own earlier write for an error, so it never gets past that order.
func TestWorkerThatIsStuckOnARecord(t *testing.T) {
	worker := func(acceptsRepeat bool) shop {
		var done sync.Map
		return shop{storm: sim.Storm{Kinds: []string{"reset-conns"}}, work: func(db *database) {
			var waiting []*order
			if db.do(func(d *data) { waiting = slices.Clone(d.Orders) }) != nil {
				return
			}
			for _, o := range waiting {
				if _, isDone := done.Load(o); !isDone && shipOnce(db, o, acceptsRepeat) {
					done.Store(o, true)
				}
			}
		}}
	}
	worker(true).test(t, "")
	worker(false).test(t, `^no recovery: .* a worker is stuck: it still repeats its call at `)
}

// The request works only once, so no final one can show that the worker has stopped.
func TestWorkerThatNoFinalRequestReaches(t *testing.T) {
	s := shop{requests: []string{"POST /orders/first"}, storm: sim.Storm{Kinds: []string{"reset-conns"}}}
	s.work = leasing(time.Second, ship)
	s.test(t, "")
	s.work = leasing(time.Second, func(db *database, o *order) {
		ship(db, o)
		if db.do(func(*data) {}) != nil {
			time.Sleep(forEver)
		}
	})
	s.test(t, `^no recovery: .* a worker has stopped`)
}

// An error leaves the key of its request in flight, so that each retry gets a conflict.
func TestKeyThatStaysInFlight(t *testing.T) {
	expiring := func(after time.Duration) shop {
		type key struct {
			db   *database // which tells the worlds apart
			text string
		}
		var taken sync.Map
		return shop{storm: sim.Storm{Kinds: []string{"reset-conns"}}, order: func(db *database, text string) error {
			if at, isTaken := taken.Load(key{db, text}); isTaken && time.Since(at.(time.Time)) < after {
				return errInFlight
			}
			taken.Store(key{db, text}, time.Now())
			err := db.do(func(d *data) { d.place(text) })
			if err == nil {
				taken.Delete(key{db, text})
			}
			return err
		}}
	}
	expiring(time.Hour).test(t, "")
	expiring(forEver).test(t, `^no recovery: .* has had no effect, but each retry still gets 409`)
}

func shipOnce(db *database, o *order, acceptsRepeat bool) (ok bool) {
	err := db.do(func(d *data) {
		ok = o.Status == "placed" || acceptsRepeat
		d.ship(o)
	})
	return ok && err == nil
}

// A serverOfNotes keeps its notes in a database that Terrella can't read, and its sessions in memory.
type serverOfNotes struct {
	db           *database
	sessions     sync.Map
	respondsSoon bool
}

func (s *serverOfNotes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	session, _ := r.Cookie("session")
	_, isLoggedIn := s.sessions.Load(fmt.Sprint(session))
	store := func() error {
		return s.db.do(func(d *data) { d.Audit = append(d.Audit, r.URL.RawQuery) })
	}
	var err error
	switch {
	case r.URL.Path == "/login" && r.Method == http.MethodPost:
		session = &http.Cookie{Name: "session", Value: rand.Text()}
		s.sessions.Store(session.String(), true)
		http.SetCookie(w, session)
		err = post("http://pay.example/logins", "Session", session.Value)
	case r.URL.Path == "/login":
		fmt.Fprint(w, "<form>")
	case !isLoggedIn:
		http.Redirect(w, r, "/login", http.StatusSeeOther)
	case r.Method == http.MethodGet:
		err = s.db.do(func(d *data) { json.NewEncoder(w).Encode(d.Audit) })
	case s.respondsSoon:
		go store()
	default:
		err = store()
	}
	if err != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

func testNotes(t *testing.T, expect string, respondsSoon bool, logIn func(context.Context, *workload.HTTP) error, requests ...string) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	sim.Config{Planted: expect != "", Expect: expect}.Test(t, func(w *sim.World) {
		db := &database{data: data{Audit: []string{}}}
		w.Node("db", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", db) }).MarkExternal()
		services.Fake(w, "http://pay.example")
		w.Node("api", func(context.Context, *sim.Node) error {
			return http.ListenAndServe(":80", &serverOfNotes{db: db, respondsSoon: respondsSoon})
		})
		connect := func(ctx context.Context, n *sim.Node, server string) (*workload.HTTP, error) {
			c, _ := workload.ConnectHTTP(ctx, n, server)
			return c, logIn(ctx, c)
		}
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: connect},
			workload.Serial[*workload.HTTP]{Requests: requests, Storm: onlyKills})
	})
}

func TestRestartThatEndsTheLogin(t *testing.T) {
	bySend := func(ctx context.Context, c *workload.HTTP) error { return c.Send(ctx, "POST /login password=a") }
	notes := []string{"POST /notes?$value", "GET /notes"}
	t.Run("a correct server passes", func(t *testing.T) { testNotes(t, "", false, bySend, notes...) })
	t.Run("a lost note is found", func(t *testing.T) { testNotes(t, `^lost effect: GET /notes`, true, bySend, notes...) })
}

func TestWriteThatNobodyReads(t *testing.T) {
	logIn := func(ctx context.Context, c *workload.HTTP) error { return c.Send(ctx, "POST /login password=a") }
	testNotes(t, `^unchecked write: POST /notes leads to a write to db`, false, logIn, "POST /notes?$value", "POST /login")
}

// serveAs starts a server that is none of the test's programs.
func serveAs(w *sim.World, name string, h http.Handler) {
	w.Node(name, func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", h) }).MarkExternal()
}

// The orders go to a fake, which is read. Only the further write decides the verdict.
func TestWhichFurtherWritesAreUnchecked(t *testing.T) {
	long(t)
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	log := func(syncs bool) {
		if f, err := os.Create("log"); err == nil && syncs {
			f.Sync()
		}
	}
	for name, c := range map[string]struct {
		write  func(key string)
		expect string
	}{
		"a synced file":    {func(string) { log(true) }, `^unchecked write: .* the files of api`},
		"an unsynced file": {func(string) { log(false) }, ""},
		"a proxy":          {func(key string) { post("http://proxy/v1/charges", "Idempotency-Key", key) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			sim.Config{Planted: c.expect != "", Expect: c.expect}.Test(t, func(w *sim.World) {
				services.Fake(w, "http://pay.example")
				serveAs(w, "proxy", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
					charge(r.Header.Get("Idempotency-Key"))
				}))
				w.Node("api", func(context.Context, *sim.Node) error {
					return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
						if c.write(r.URL.RawQuery); charge(r.URL.RawQuery) != nil {
							w.WriteHeader(http.StatusServiceUnavailable)
						}
					}))
				})
				workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
					workload.Serial[*workload.HTTP]{Requests: []string{"POST /orders?$value"}, Storm: onlyKills})
			})
		})
	}
}

func TestStateThatOmitsAServer(t *testing.T) {
	long(t)
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	t.Run("shown", func(t *testing.T) { sim.Test(t, orderWithPoints(true)) })
	t.Run("omitted", func(t *testing.T) {
		sim.Config{Planted: true, Expect: `^unchecked write: .* a write to points`}.Test(t, orderWithPoints(false))
	})
}

// orderWithPoints returns a world in which an order also writes to a second server, which State may show.
func orderWithPoints(showsPoints bool) func(*sim.World) {
	return func(w *sim.World) {
		db, points := new(database), new(database)
		serveAs(w, "db", db)
		serveAs(w, "points", points)
		points.transactions = append(points.transactions, func(d *data) { d.Stock = 1 })
		w.Node("api", func(context.Context, *sim.Node) error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				for post("http://points/", "Transaction", "0") != nil {
					time.Sleep(time.Second)
				}
				db.retry(func(d *data) { d.place(r.URL.RawQuery) })
			}))
		})
		state := func(ctx context.Context, c *workload.HTTP) (any, error) {
			orders, _ := db.state(ctx, c)
			if !showsPoints {
				return orders, nil
			}
			earned, _ := points.state(ctx, c)
			return []json.RawMessage{orders.([]byte), earned.([]byte)}, nil
		}
		resets := sim.Storm{Kinds: []string{"reset-conns"}} // a kill would leave the request half done
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"POST /orders?$value"}, State: state, Storm: resets})
	}
}

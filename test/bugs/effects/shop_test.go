package effects

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

var quick = flag.Bool("quick", false, "skip the long tests, but unlike -short leave each sweep its budget")

func long(t *testing.T) {
	if *quick {
		t.Skip("long: its sweeps take several seconds")
	}
}

// data is what the database of a shop has.
type data struct {
	Stock     int           `json:"stock"`
	Orders    []*order      `json:"orders"`
	Shipments []shipment    `json:"shipments"`
	Audit     []string      `json:"audit"`
	Leaders   []*leadership `json:"leaders,omitempty"`
	Jobs      []*job        `json:"jobs,omitempty"`
	Counted   int64         `json:"counted,omitempty"` // when the stock was

	cursor int // of a worker, among the orders
	starts int // of the API
}

type order struct {
	ID       string     `json:"id"`
	Key      string     `json:"key"`
	Status   string     `json:"status"`
	Attempts int        `json:"attempts"`
	Placed   time.Time  `json:"placed"`
	Deleted  *time.Time `json:"deleted"`
	Due      int64      `json:"due,omitempty"`

	leased time.Time
	leases int
}

type shipment struct {
	Order string `json:"order"`
	Batch string `json:"batch,omitempty"`
}

type leadership struct {
	Name    string    `json:"name"`
	Process string    `json:"process"`
	Renewed time.Time `json:"renewed"`
	Orders  int       `json:"orders"`
}

type job struct {
	Order    string `json:"order"`
	Kind     string `json:"kind"`
	Queue    string `json:"queue"`
	State    string `json:"state"`
	Attempts int    `json:"attempts"`
	Error    string `json:"error"`

	number int
	taken  time.Time
}

// key is the same in all attempts at a job.
func (j *job) key() string { return fmt.Sprint(j.Order, j.number) }

// add inserts an order, and takes its goods out of the stock.
func (d *data) add(key string) *order {
	o := &order{ID: rand.Text(), Key: key, Status: "placed", Placed: time.Now()}
	d.Orders, d.Stock = append(d.Orders, o), d.Stock-2
	return o
}

// place is add unless an order has the key already.
func (d *data) place(key string) *order {
	if i := slices.IndexFunc(d.Orders, func(o *order) bool { return o.Key == key }); i >= 0 {
		return d.Orders[i]
	}
	return d.add(key)
}

// ship does nothing the second time.
func (d *data) ship(o *order) {
	if o.Status != "shipped" {
		o.Status, d.Shipments = "shipped", append(d.Shipments, shipment{Order: o.ID})
	}
}

// lease returns an order that is not shipped, and that nobody has leased within some time, or nil.
func (d *data) lease(length time.Duration) *order {
	for _, o := range d.Orders {
		if o.Status == "placed" && time.Since(o.leased) > length {
			o.leased = time.Now()
			o.leases++
			return o
		}
	}
	return nil
}

// A database runs transactions on a node of its own, so a fault can lose one, or only its response.
type database struct {
	mu           sync.Mutex
	data         data
	transactions []func(*data)
}

func (db *database) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	db.mu.Lock()
	defer db.mu.Unlock()
	number, _ := strconv.Atoi(r.Header.Get("Transaction"))
	db.transactions[number](&db.data)
}

// do runs a transaction.
func (db *database) do(transaction func(*data)) error {
	db.mu.Lock()
	db.transactions = append(db.transactions, transaction)
	number := len(db.transactions) - 1
	db.mu.Unlock()
	return post("http://db/", "Transaction", strconv.Itoa(number))
}

// retry runs a transaction until it is known to have worked.
func (db *database) retry(transaction func(*data)) error {
	for db.do(transaction) != nil {
		time.Sleep(200 * time.Millisecond)
	}
	return nil
}

func (db *database) state(context.Context, *workload.HTTP) (any, error) {
	db.mu.Lock()
	defer db.mu.Unlock()
	return json.Marshal(db.data)
}

// post sends a request with one header, and never repeats it.
func post(url, header, value string) error {
	r, _ := http.NewRequest("POST", url, strings.NewReader(`{"amount": 30}`))
	r.Header.Set(header, value)
	r.Close = true
	response, err := (&http.Client{Timeout: 2 * time.Second}).Do(r)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func charge(key string) error { return post("http://pay.example/v1/charges", "Idempotency-Key", key) }

// A shop is a program, and what its test says.
type shop struct {
	// order handles POST /orders/{key}. By default it places the order in one transaction.
	order func(db *database, key string) error
	// status, if it is not nil, then returns a field of the response.
	status func(db *database, key string) string
	// work, if it is not nil, is called by another node again and again, by default each second.
	work     func(db *database)
	every    time.Duration
	replicas int // of that node
	// cacheFor is how long GET /stock keeps its result.
	cacheFor time.Duration
	// restartTakes is how long each process of the API but the first waits before it serves.
	restartTakes time.Duration

	// bodies, if there are any, are the responses for a success and for an error. Both have the status 200.
	bodies []string
	// audit is what that table has at first.
	audit []string
	// leader, if it is not nil, is the program of a further node.
	leader func(db *database) error

	requests, ignore []string
	actions          []workload.Action[*workload.HTTP]
	storm            sim.Storm
	accept           string
}

var (
	errRefused  = errors.New("the order is refused")
	errInFlight = errors.New("another request has that key")
)

func (s shop) serve(db *database) error {
	if s.restartTakes > 0 {
		var starts int
		db.retry(func(d *data) {
			starts = d.starts
			d.starts++
		})
		time.Sleep(time.Duration(min(starts, 1)) * s.restartTakes)
	}
	mux := http.NewServeMux()
	locks := map[string]*sync.Mutex{"0": {}, "1": {}} // of products
	mux.HandleFunc("POST /orders/{key}", func(w http.ResponseWriter, r *http.Request) {
		if lock := locks[r.FormValue("product")]; lock != nil {
			lock.Lock()
			defer lock.Unlock()
		}
		err := s.order(db, r.PathValue("key"))
		if s.bodies != nil {
			fmt.Fprint(w, map[bool]string{true: s.bodies[0], false: s.bodies[1]}[err == nil])
			return
		}
		if errors.Is(err, errRefused) {
			w.WriteHeader(http.StatusUnprocessableEntity)
		} else if errors.Is(err, errInFlight) {
			w.WriteHeader(http.StatusConflict)
		} else if err != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		response := map[string]string{"key": r.PathValue("key"), "trace": rand.Text()}
		if s.status != nil {
			response["status"] = s.status(db, r.PathValue("key"))
		}
		json.NewEncoder(w).Encode(response)
	})
	mux.HandleFunc("DELETE /orders/{key}", func(_ http.ResponseWriter, r *http.Request) {
		db.retry(func(d *data) {
			if o, now := d.place(r.PathValue("key")), time.Now(); o.Deleted == nil {
				o.Deleted, d.Stock = &now, d.Stock+2
			}
		})
	})
	var stock int
	var read time.Time
	mux.HandleFunc("GET /stock", func(w http.ResponseWriter, _ *http.Request) {
		if time.Since(read) > s.cacheFor {
			db.retry(func(d *data) { stock, read = d.Stock, time.Now() })
		}
		fmt.Fprintf(w, `{"stock": %d}`, stock)
	})
	return http.ListenAndServe(":80", mux)
}

// under returns a shop that gets only some kinds of faults, which saves time where a test needs no others.
func (s shop) under(kinds ...string) shop {
	s.storm.Kinds = kinds
	return s
}

// test expects a failure that matches a pattern, or none for "".
func (s shop) test(t *testing.T, expect string) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	if s.order == nil {
		s.order = func(db *database, key string) error { return db.do(func(d *data) { d.place(key) }) }
	}
	if s.requests == nil && s.actions == nil {
		s.requests = []string{"POST /orders/$value"}
	}
	sim.Config{Planted: expect != "", Expect: expect}.Test(t, s.world)
}

func (s shop) world(w *sim.World) {
	if s.accept != "" {
		w.Accept(s.accept, "it is planted")
	}
	db := &database{data: data{Stock: 100, Audit: slices.Clone(s.audit)}}
	w.Node("db", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", db) }).MarkExternal()
	services.API(w, "http://pay.example", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	w.Node("api", func(context.Context, *sim.Node) error { return s.serve(db) })
	for i := range max(s.replicas, 1) {
		w.Node(fmt.Sprint("worker-", i+1), func(context.Context, *sim.Node) error {
			for s.work != nil {
				time.Sleep(max(s.every, time.Second))
				s.work(db)
			}
			return nil
		})
	}
	if s.leader != nil {
		w.Node("leader", func(context.Context, *sim.Node) error { return s.leader(db) })
	}
	workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
		workload.Serial[*workload.HTTP]{Requests: s.requests, Actions: s.actions, State: db.state, Ignore: s.ignore, Storm: s.storm})
}

// leasing returns the work that hands each order to a function, again and again until it is shipped.
func leasing(length time.Duration, handle func(*database, *order)) func(*database) {
	return func(db *database) {
		var o *order
		if db.do(func(d *data) { o = d.lease(length) }) == nil && o != nil {
			handle(db, o)
		}
	}
}

func ship(db *database, o *order) { db.do(func(d *data) { d.ship(o) }) }

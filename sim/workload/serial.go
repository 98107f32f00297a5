package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/requests"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/internal/control"
	"github.com/terrella-go/terrella/sim/internal/scenario"
)

// Serial finds lost, duplicated and half-done writes without a check of yours. You list a few requests, and
// whatever faults and races they meet, your data has to end up as it does when they arrive one at a time.
//
//	stack := compose.Up(w, "../compose.yaml")
//	workload.Run(w,
//		workload.System[*workload.HTTP]{Servers: []string{stack.URL("api")}, Connect: workload.ConnectHTTP},
//		workload.Serial[*workload.HTTP]{Requests: []string{`POST /orders {"sku": "mug"}`, "GET /products"}})
//
// It compares the responses, the rows of PostgreSQL, MySQL and SQLite, the objects in S3, mail, the requests to a
// services.API, and what the listed GET requests return afterwards. It learns from runs without faults which values
// are times and generated ids. The properties are:
//
//   - "lost effect": an accepted request has no effect.
//   - "duplicated effect": a request has an effect twice.
//   - "partial effect": a request is half done.
//   - "refused but applied": a refused request has its effect.
//   - "no serial order": the result is wrong in another way, as after a lost update.
//   - "stale read": a GET request returns an old result for minutes.
//   - "overlapping responses": only a response differs, since other work went on meanwhile. This is a warning.
//   - "no recovery": a final request fails after healing.
//
// Serial injects its own faults, so the test does not call World.Inject, and gives Run no other workload. Each
// world has one or two requests, and the test sweeps those in place of its seeds. System.Timeout is 30 seconds by
// default, and System.Duration, which limits a fault, is a minute. The page
// https://github.com/terrella-go/terrella/blob/main/docs/serial.md has the details.
type Serial[C any] struct {
	// Requests need C to be *HTTP. One whose response others refer to is sent before those, without faults. To log in,
	// or to prepare data that needs no testing, call [HTTP.Send] in System.Connect, which runs once in a world.
	Requests Requests
	// Funcs are further requests by their names, such as calls of gRPC. Each gets a value such as "value-18", which is
	// the same when it is repeated. Its response may be nil, and is compared as JSON. An error means that the outcome
	// is unknown, unless it is wrapped in checker.Failed.
	Funcs map[string]func(ctx context.Context, c C, value string) (response any, err error)
	// State may return any other data, which is compared as JSON. It must not change anything.
	State func(ctx context.Context, c C) (any, error)
	// Ignore names what may differ: a table such as "audit_log", a column such as "jobs.attempts" or "*.version", or a
	// server. With "repeats of mail", equal rows of that table count once. An entry such as "orders.status=cancelled"
	// says that the program has given a request up and undone it, so that such a row is all that may be left of it.
	// Each report has the entry that would hide its difference.
	Ignore []string
	// Storm limits the faults. By default it spares outside services, and sets no clock.
	Storm sim.Storm
}

func (Serial[C]) begin(r *run[C]) ending {
	control.OfWorld(r.w).Refuse("workload: Serial compares all data, so Run can't have another workload beside it")
	return ending{}
}

// runAlone is Run for this workload.
func (l Serial[C]) runAlone(w *sim.World, s System[C]) {
	listed, err := l.list()
	if err != nil {
		control.OfWorld(w).Refuse("workload: Serial " + err.Error())
	}
	over, end := context.WithCancel(context.Background())
	defer end()
	s.Timeout = cmp.Or(s.Timeout, 30*time.Second) // longer than the program's own timeouts, so that they fire
	clients := &serialClients[C]{Serial: l, run: &run[C]{System: s, w: w, over: over}, listed: listed}
	scenario.Run(w, scenario.Test{
		Workload: serial.Workload{Requests: listed, Ignore: l.Ignore}, Clients: clients, Storm: l.Storm,
		Duration: cmp.Or(s.Duration, time.Minute), Recovery: cmp.Or(s.Recovery, 2*time.Minute),
	})
}

// list describes the requests, and then the functions.
func (l Serial[C]) list() (all []serial.Request, _ error) {
	if _, speaksHTTP := any(*new(C)).(*HTTP); len(l.Requests) > 0 && !speaksHTTP {
		return nil, fmt.Errorf("can send Requests only through *workload.HTTP; use Funcs for %T", *new(C))
	}
	named := make(map[string]int)
	for i, line := range l.Requests {
		parsed := requests.Parse(line)
		if parsed.Target == "" {
			return nil, fmt.Errorf(`needs a method and a path, as in "GET /", but has %q`, line)
		}
		r := describeRequest(parsed)
		for _, name := range requests.Needs(line) {
			hasName := func(later string) bool { return requests.Parse(later).Name == name }
			if earlier, ok := named[name]; ok {
				r.Needs = slices.Concat(r.Needs, all[earlier].Needs, []int{earlier})
			} else if slices.ContainsFunc(l.Requests[i:], hasName) {
				return nil, fmt.Errorf("needs the request called %s before %s, which refers to it", name, r.Route)
			}
		}
		r.Needs = slices.Compact(slices.Sorted(slices.Values(r.Needs)))
		named[parsed.Name], all = i, append(all, r)
	}
	for _, name := range slices.Sorted(maps.Keys(l.Funcs)) {
		if l.Funcs[name] == nil || strings.TrimSpace(name) == "" {
			return nil, fmt.Errorf("needs a name and a function for each of Funcs, but %q lacks one", name)
		}
		all = append(all, serial.Request{Route: name, Varies: true})
	}
	if !slices.ContainsFunc(all, func(r serial.Request) bool { return !r.Reads }) {
		return nil, errors.New("needs a request that changes something, such as a POST")
	}
	seen := make(map[string]int)
	for i, r := range all {
		seen[r.Route]++
		all[i].Name = strings.TrimSuffix(fmt.Sprint(r.Route, " #", seen[r.Route]), " #1")
	}
	return all, nil
}

func describeRequest(r requests.Request) serial.Request {
	text, header := r.String(), make(http.Header)
	r.AddTo(header)
	filled := requests.WithValue(text, "value-1")
	route, _, _ := strings.Cut(nameOfRequest(text), "?")
	return serial.Request{
		Route: route, Reads: requests.IsSafe(r.Method), Varies: requests.Varies(text),
		Keyed: requests.IdempotencyKey(header, filled) != "",
	}
}

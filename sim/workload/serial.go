package workload

import (
	"cmp"
	"context"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/scenario"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// Serial finds lost, duplicated and half-done writes without a check of yours. You list a few requests, and
// whatever faults and races they meet, your data has to end up as it does when they arrive one at a time.
//
//	stack := compose.Up(w, "../compose.yaml")
//	workload.Run(w,
//		workload.System[*workload.HTTP]{Servers: []string{stack.URL("api")}, Connect: workload.ConnectHTTP},
//		workload.Serial[*workload.HTTP]{Requests: []string{`POST /orders {"sku": "mug"}`, "GET /products"}})
//
// It compares the responses, the data of PostgreSQL, MySQL, SQLite and Redis, the objects in S3,
// mail, the requests to an outside API, and what the listed GET requests return afterwards. It
// learns from runs without faults which values are times and generated ids, in which state each
// request does its work, and which scheduled jobs follow it. The properties are:
//
//   - "lost effect": an accepted request has no effect.
//   - "duplicated effect": a request has an effect twice.
//   - "partial effect": a request is half done.
//   - "refused but applied": a refused request has its effect.
//   - "no serial order": the data or the responses are wrong in another way, as after a lost update.
//   - "stale read": a GET request returns an old result for minutes.
//   - "no recovery": a final request fails after healing, or after a burst.
//   - "failing request": a listed request is not accepted even without faults.
//   - "order matters": two actions with Commutes leave other data in the other order.
//   - "unfinished request": a request that got an error is half done, until the client's retry completes it.
//   - "unchecked write": the test would not notice if some write went wrong.
//   - "overlapping responses": only a response differs, since other work went on meanwhile. This is a warning.
//
// To fail only for new findings, run the test once with -sim.baseline=update, and commit the file that this writes.
//
// Serial injects its own faults, so the test does not call World.Inject, and gives Run no other workload. Each
// world has one or two requests, and the test sweeps those in place of its seeds. System.Timeout is 30 seconds by
// default, and System.Duration, which limits a fault, is a minute. The page
// https://github.com/terrella-go/terrella/blob/main/docs/serial.md has the details.
type Serial[C any] struct {
	// Requests need C to be *HTTP. If a request uses ${order.id}, the request named order is sent first, without faults.
	// To log in, or to prepare data that needs no testing, call [HTTP.Send] in System.Connect, which runs once in a world.
	Requests Requests
	// Funcs are further requests by their names, such as calls of gRPC. Each gets a value such as "value-18", which is
	// the same when it is repeated. Its response may be nil, and is compared as JSON. An error means that the outcome
	// is unknown, unless it is wrapped in checker.Failed.
	Funcs map[string]func(ctx context.Context, c C, value string) (response any, err error)
	// Actions are further requests and functions, of which the test can say more.
	Actions []Action[C]
	// State may return any other data, which is compared as JSON. It must not change anything.
	State func(ctx context.Context, c C) (any, error)
	// Ignore names what may differ: a table such as "audit_log", a column such as "jobs.attempts" or "*.version", or a
	// server. With "repeats of mail", equal rows of that table count once. An entry such as "orders.status=cancelled"
	// says that the program has given a request up and undone it, so that such a row is all that may be left of it.
	// A report offers the entries for a difference that looks like bookkeeping.
	Ignore []string
	// Storm limits the faults. By default, no clock jumps, and no outside service crashes. If its Versions name a new
	// release, the deploy to that one is checked as with DeployFrom.
	Storm sim.Storm
	// DeployFrom is the git revision that runs in production, such as "origin/main". Each write is then also sent at
	// each stage of the deploy from there to the working tree, and around its rollback. The flag -sim.deployfrom
	// overrides it. See https://github.com/terrella-go/terrella/blob/main/docs/deploys.md.
	DeployFrom string
	// NoRollback says that the old release never runs again once a deploy is done.
	NoRollback bool
}

// An Action is a request or a function of [Serial], with what the test knows about it. It needs either Request, or
// Name and Func.
type Action[C any] struct {
	// Name is what reports call a function. Later actions refer to the response by it, in Needs or as in ${name.id}.
	Name string
	// Request is written like one of Serial.Requests.
	Request string
	// Func is like one of Serial.Funcs, and also gets the response of each action in Needs. That is what the action's
	// function has returned, or the body of its response as a string.
	Func func(ctx context.Context, c C, value string, needs ...any) (response any, err error)
	// Needs has the names of earlier requests, functions or actions. They are sent first, without faults.
	Needs []string
	// ReadOnly says that the action changes nothing, as a GET request does. Its result is compared after the writes.
	ReadOnly bool
	// Idempotent says that the action must have one effect, however often it is sent with one value. Use it for a
	// function that passes its value as an idempotency key. A request with such a header or field needs no Idempotent.
	Idempotent bool
	// Commutes says that all actions with this flag must leave the same data in any order, as events that may
	// arrive out of order must.
	Commutes bool
}

func (Serial[C]) begin(r *run[C]) ending[C] {
	control.OfWorld(r.w).Refuse("workload: Serial compares all data, so Run can't have another workload beside it")
	return ending[C]{}
}

// runAlone is Run for this workload.
func (l Serial[C]) runAlone(w *sim.World, s System[C]) {
	actions, err := l.actions()
	var listed []serial.Action
	if err == nil {
		listed, err = describeActions(actions)
	}
	if err != nil {
		control.OfWorld(w).Refuse("workload: Serial " + err.Error())
	}
	over, end := context.WithCancel(context.Background())
	defer end()
	s.Timeout = cmp.Or(s.Timeout, 30*time.Second) // longer than the program's own timeouts, so that they fire
	clients := newSerialClients(&run[C]{System: s, w: w, over: over}, actions, listed, l.State)
	var texts []string
	for _, a := range actions {
		texts = append(texts, a.Request)
	}
	scenario.Run(w, scenario.Test{
		Workload: serial.Workload{Actions: listed, Ignore: l.Ignore}, Storm: l.Storm,
		Clients: clients, Servers: len(s.Servers), AwaitServers: clients.awaitServers, Texts: texts,
		GetThrough: clients.getThrough, DeployFrom: l.DeployFrom, NoRollback: l.NoRollback,
		Duration: cmp.Or(s.Duration, time.Minute), Recovery: cmp.Or(s.Recovery, 2*time.Minute),
		RunsAllRecovery: s.Recovery > 0,
	})
}

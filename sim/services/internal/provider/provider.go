// Package provider plays an outside service that speaks HTTP.
//
// Each request takes the same way. It is read as a call (call.go), whose rules say whether it has an effect and what
// its idempotency key is (effects.go, keys.go). A fault may refuse it (faults.go). Otherwise the journal notes it, so
// that workload.Serial can compare it like stored data (journal.go, headers.go). Then a sample or the team's own
// handler responds (samples.go).
//
// A sweep can't see into TLS, so the handler tells the injector which call has delivered a request, and whether that
// only reads. A login provider is such a service, which passes its protocol on to a linked program.
package provider

import (
	"bufio"
	"encoding/json"
	"net"
	"net/http"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/base/protocol"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// An API is a handler. It is also a control.Store and a control.OutsideAPI.
type API struct {
	Host string
	// Samples respond to the requests that they match, and Handler to the others. Without a handler, the others are
	// accepted.
	Samples []Sample
	Handler http.Handler
	// Login may be nil. It returns the handler for a request to a login provider, and nil for any other.
	Login func(*Call) http.Handler
	Rules
	// IDs decides the fresh ids of samples.
	IDs prng.Key
	// Records says that it reads and notes its requests. Until then, the handler gets them untouched.
	Records bool
	// Delivered is told of each request.
	Delivered func(remoteAddr string, onlyReads bool)

	mu      turn.Lock
	journal []*Call
	faults  []*fault
}

func (a *API) locked(f func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	f()
}

func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var records bool
	a.locked(func() { records = a.Records })
	var c *Call
	var serve http.Handler = a.Handler
	onlyReads := protocol.IsSafeMethod(r.Method)
	if records {
		body, err := takeBody(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		kernel.Aside(func() { c = a.newCall(r, body) })
		serve = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { a.carryOut(w, r, c) })
		onlyReads = c.onlyReads
	}
	if r.Header.Get("Upgrade") == "" { // otherwise the connection will carry more than requests
		a.Delivered(r.RemoteAddr, onlyReads)
	}
	switch a.nextFault() {
	case faults.TooManyRequests:
		w.Header().Set("Retry-After", "1")
		refuse(w, http.StatusTooManyRequests, "")
	case faults.Unavailable:
		refuse(w, http.StatusServiceUnavailable, "")
	case faults.ErrorAfterWork:
		serve.ServeHTTP(discarded{make(http.Header)}, r)
		if c == nil || c.hasEffect() {
			w.Header().Set(trace.EffectHeader, trace.TookEffect)
		}
		refuse(w, http.StatusInternalServerError, "")
	default:
		serve.ServeHTTP(w, r)
	}
}

// carryOut notes a call, and responds to it.
func (a *API) carryOut(w http.ResponseWriter, r *http.Request, c *Call) {
	a.note(c)
	if !c.hasEffect() && !protocol.IsSafeMethod(r.Method) {
		w.Header().Set(trace.EffectHeader, trace.NoEffect)
	}
	w = &response{w, func() { a.locked(func() { c.refused = true }) }}
	switch sample := a.sampleFor(c); {
	case c.login != nil:
		c.login.ServeHTTP(w, r)
	case sample == nil:
		a.Handler.ServeHTTP(w, r)
	case c.reusesKey:
		refuse(w, http.StatusUnprocessableEntity, "this idempotency key was used for another request")
	default:
		a.respond(w, c, sample)
	}
}

// refuse responds with the details of a problem (RFC 9457).
func refuse(w http.ResponseWriter, status int, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(struct { // the client may have hung up
		Title  string `json:"title"`
		Detail string `json:"detail,omitempty"`
	}{http.StatusText(status), detail})
}

// A response tells when its handler refuses the request.
type response struct {
	http.ResponseWriter
	refuse func()
}

func (r *response) WriteHeader(status int) {
	if status >= http.StatusBadRequest {
		r.refuse()
	}
	r.ResponseWriter.WriteHeader(status)
}

func (r *response) Unwrap() http.ResponseWriter { return r.ResponseWriter }

func (r *response) Flush() {
	_ = http.NewResponseController(r.ResponseWriter).Flush() // the next write notices an error
}

func (r *response) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return http.NewResponseController(r.ResponseWriter).Hijack()
}

package overlap

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"reflect"
	"runtime"

	"github.com/terrella-go/terrella/internal/base/graphql"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/suite"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// A watcher sees each request that a program of the world handles. It leaves the same marks in the schedule whether or
// not there is a survey, unless that reads the stores. Only the turn guards its fields, inside kernel.Aside.
type watcher struct {
	world  *sim.World
	suite  control.Suite
	survey *survey // may be nil

	counts  map[string]int      // by shape
	handled map[string]*handled // by ID
	first   *handled            // nil until the test stands still

	// The world's function receives from these.
	stopped  chan *handled
	readings chan func()
}

// A handled request is one that has come to its handler.
type handled struct {
	serial.Request
	node    *sim.Node
	handler http.HandlerFunc
	// original is a copy of the request as that has got it, without the body.
	original  *http.Request
	goroutine uint64
	step      uint64
	route     *route
}

func newWatcher(w *sim.World, s control.Suite) *watcher {
	return &watcher{
		world: w, suite: s, counts: make(map[string]int), handled: make(map[string]*handled),
		stopped: make(chan *handled, 1), readings: make(chan func()),
	}
}

// serve is called in the place of the outermost handler.
func (w *watcher) serve(handler http.HandlerFunc, to http.ResponseWriter, r *http.Request) {
	on := control.OfWorld(w.world).Inside.CurrentNode()
	if r.URL == nil || isOurs(r) || !w.suite.IsProgram(on) {
		handler(to, r)
		return
	}
	n := api.HandleOf[*sim.Node](on)
	if w.first != nil {
		if n == w.first.node && r.Host == w.first.Host { // some goroutine of the test has sent it
			select {}
		}
		handler(to, r)
		return
	}
	body, isWhole := peekBody(r)
	if !isWhole {
		handler(to, r)
		return
	}
	var h *handled
	kernel.Aside(func() {
		h = w.add(n, handler, r, body)
		h.route = watchRoute(r)
	})
	if w.suite.StopsAt(h.ID) {
		w.first = h
		w.stopped <- h
		select {}
	}
	status := http.StatusInternalServerError // unless the handler returns
	if w.survey != nil {
		end := w.survey.follow(h, w.readings)
		defer func() { end(status) }()
	}
	handler(to, r)
	kernel.Aside(func() { status = statusOf(to) })
}

// isOurs reports whether a client of this package has sent a request.
func isOurs(r *http.Request) bool {
	local, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	return ok && local.Port == port
}

// peekBody returns the body of a request, which the handler can then still read. It is not whole if it is too large, or
// may be a stream that waits for responses.
func peekBody(r *http.Request) (body []byte, isWhole bool) {
	const largest = 1 << 20
	if r.Body == nil || r.Body == http.NoBody {
		return nil, true
	}
	if r.ContentLength > largest || r.ContentLength < 0 && r.ProtoMajor > 1 {
		return nil, false
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, largest+1))
	rest := io.Reader(r.Body)
	if err != nil {
		rest = failingReader{err}
	}
	r.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(body), rest), r.Body}
	return body, err == nil && len(body) <= largest
}

type failingReader struct{ err error }

func (r failingReader) Read([]byte) (int, error) { return 0, r.err }

func (w *watcher) add(n *sim.Node, handler http.HandlerFunc, r *http.Request, body []byte) *handled {
	now, _ := kernel.Now()
	h := &handled{node: n, handler: handler, original: r.Clone(r.Context()), goroutine: now.Goroutine, step: now.Step}
	h.Method, h.Target, h.Host = r.Method, r.URL.RequestURI(), r.Host
	h.Header, h.Body = h.original.Header, body
	h.Handler = n.Name() + " " + r.Host + " " + runtime.FuncForPC(reflect.ValueOf(handler).Pointer()).Name()
	operation := graphql.OperationOf(string(body))
	h.Mutation = operation.Mutation()
	h.IsQuery = operation.Kind == "query"
	shape := suite.Shape(h.Method, h.Target)
	w.counts[shape]++
	h.ID = fmt.Sprintf("%s #%d", shape, w.counts[shape])
	w.handled[h.ID] = h
	return h
}

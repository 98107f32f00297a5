package overlap

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/scenario"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/serial/suite"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// A survey notes the requests of a test. Its result grows as they end, since the test may end the world at any time.
type survey struct {
	world   *sim.World
	inside  control.Serial
	measure []string // IDs
	result  *serial.Reference
	open    []*openRequest
	// usesFastHTTP says that a handler of fasthttp has made a call. No request of that package can be seen.
	usesFastHTTP bool
}

// An openRequest is being handled. It has the lines that have made calls on the handler's goroutine, and on others.
type openRequest struct {
	*handled
	own, others []string
}

func newSurvey(w *sim.World, s control.Suite, script *serial.Script) *survey {
	v := &survey{world: w, inside: control.OfWorld(w).Serial(), measure: script.Measure, result: new(serial.Reference)}
	v.inside.Deliver(v.result)
	s.WatchCalls(v.noteCall)
	return v
}

// follow is called before a handler, and returns what is called after it. The world's function has to call what it
// receives from readings.
func (s *survey) follow(h *handled, readings chan<- func()) (end func(status int)) {
	r := &openRequest{handled: h}
	read := func() (data state.State) {
		done := make(chan struct{})
		readings <- func() { defer close(done); data = s.read() }
		<-done
		return data
	}
	var before state.State
	isMeasured := slices.Contains(s.measure, h.ID)
	if isMeasured {
		before = read()
	}
	s.open = append(s.open, r)
	return func(status int) {
		s.open = slices.DeleteFunc(s.open, func(other *openRequest) bool { return other == r })
		if isMeasured {
			after, now := read(), s.world.Now()
			start := now.Add(-s.world.Elapsed())
			kernel.Outside(func() { h.Effect = suite.EffectOf(state.Diff(before, after), start, now) })
		}
		kernel.Aside(func() { s.add(r, status) })
	}
}

// read returns all stored data that can be read. It keeps no connection, since the test may drop its database.
func (s *survey) read() state.State {
	stores := scenario.NewStores(s.inside, nil)
	defer stores.Disconnect()
	data, err := stores.Read()
	s.result.Unread = s.inside.Unread()
	if err != nil {
		s.result.Unread = append(s.result.Unread, err.Error())
	}
	return data
}

func (s *survey) noteCall(on api.Node, path *site.Path) {
	if len(s.open) == 0 && !s.usesFastHTTP {
		s.usesFastHTTP = isInFastHTTP()
	}
	n := api.HandleOf[*sim.Node](on)
	now, _ := kernel.Now()
	line := withoutTests(path)
	for _, r := range s.open {
		switch {
		case line == "" || r.node != n:
		case r.goroutine == now.Goroutine:
			r.own = append(r.own, line)
		default:
			r.others = append(r.others, line)
		}
	}
}

// isInFastHTTP reports whether the current goroutine serves a request for fasthttp, on which Fiber is built.
func isInFastHTTP() bool {
	const maxDepth = 128
	callers := make([]uintptr, maxDepth)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		frame, hasMore := frames.Next()
		if strings.HasPrefix(frame.Function, "github.com/valyala/fasthttp.(*Server).") {
			return true
		}
		if !hasMore {
			return false
		}
	}
}

// withoutTests returns the key of a path without the calls in test files, or "" if it has no others.
func withoutTests(path *site.Path) (key string) {
	for i, call := range strings.Fields(path.Key) {
		if i < len(path.Functions) && !strings.Contains(path.Functions[i], "_test.go:") {
			key += call + " "
		}
	}
	return key
}

// add leaves out the bytes of a request that no world will send.
func (s *survey) add(r *openRequest, status int) {
	noted := r.Request
	noted.Status = status
	lines := r.own
	if lines == nil { // the handler has left its work to another goroutine
		lines = r.others
	}
	if lines == nil {
		noted.Header, noted.Body = nil, nil
	} else {
		slices.Sort(lines)
		digest := sha256.Sum256([]byte(strings.Join(slices.Compact(lines), "\n")))
		noted.Code = suite.Code(fmt.Sprintf("%.8x", digest), r.route.pattern())
	}
	s.result.Requests = append(s.result.Requests, noted)
}

// statusOf returns what a handler has written to a server's writer or to a recorder, or else 0. Wrapping the writer
// would hide its other methods from the handler.
func statusOf(w http.ResponseWriter) int {
	ofHTTP1, ofHTTP2, ofRecorder := []string{"status"}, []string{"rws", "status"}, []string{"Code"}
	for _, names := range [][]string{ofHTTP1, ofHTTP2, ofRecorder} {
		if status := field(reflect.ValueOf(w), names...); status.Kind() == reflect.Int {
			return int(status.Int())
		}
	}
	return 0
}

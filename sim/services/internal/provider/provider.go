// Package provider notes what a program asks an outside service to do, so that workload.Serial can
// compare that like stored data.
package provider

import (
	"bufio"
	"bytes"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/kernel/turn"
	"github.com/terrella-go/terrella/internal/requests"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Journal is a handler that passes each request on. It is also a control.Store, which has a table
// for each route, and a row for each request that the handler has not refused.
type Journal struct {
	Host    string
	Handler http.Handler

	mu      turn.Lock
	wanted  bool
	entries []*entry
}

type entry struct {
	route    string
	replaces string // the URL of a PUT or a DELETE
	key      string // for idempotency
	row      state.Row
	refused  bool
}

// Prepare has the journal begin. Until then the handler gets its requests untouched.
func (j *Journal) Prepare(func() int) error {
	j.locked(func() { j.wanted = true })
	return nil
}

func (j *Journal) locked(f func()) {
	j.mu.Lock()
	defer j.mu.Unlock()
	f()
}

func (j *Journal) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	const largestBody = 256 << 20
	var wanted bool
	j.locked(func() { wanted = j.wanted })
	if !wanted || requests.IsSafe(r.Method) {
		j.Handler.ServeHTTP(w, r)
		return
	}
	body, err := outside.ReadAll(r.Body, largestBody)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	e := j.entryOf(r, string(body))
	j.locked(func() { j.entries = append(j.entries, e) })
	j.Handler.ServeHTTP(&response{w, func() { j.locked(func() { e.refused = true }) }}, r)
}

func (j *Journal) entryOf(r *http.Request, body string) *entry {
	parts := strings.Split(r.URL.Path, "/")
	for i, part := range parts {
		if strings.ContainsAny(part, "0123456789") && !isVersion(part) {
			parts[i] = "*"
		}
	}
	route := strings.Join(parts, "/")
	e := &entry{route: r.Method + " " + j.Host + route, key: requests.IdempotencyKey(r.Header, body)}
	if r.Method == http.MethodPut || r.Method == http.MethodDelete {
		e.replaces = r.URL.RequestURI()
	}
	if route != r.URL.Path {
		e.row = e.row.With("(path)", r.URL.Path)
	}
	e.row = withValues(e.row, r.URL.Query())
	isForm := strings.HasPrefix(r.Header.Get("Content-Type"), requests.FormType)
	if form, err := url.ParseQuery(body); err == nil && isForm {
		e.row = withValues(e.row, form)
	} else if body != "" {
		e.row = e.row.With("", body)
	}
	return e
}

func isVersion(part string) bool { return strings.TrimRight(part, "0123456789.") == "v" }

func withValues(row state.Row, values url.Values) state.Row {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		for _, value := range values[name] {
			row = row.With(name, value)
		}
	}
	return row
}

// Read counts the requests with one idempotency key once. Of the PUT and DELETE requests for one URL it
// takes the last, since that decides what the service has.
func (j *Journal) Read() (s state.State, _ error) {
	entries, last := j.applied(), make(map[string]int)
	for i, e := range entries {
		last[e.replaces] = i
	}
	for i, e := range entries {
		if e.replaces == "" || last[e.replaces] == i {
			t := s.Table(state.Table{Name: e.route, Sent: true})
			t.Rows = append(t.Rows, slices.Clone(e.row))
		}
	}
	return s, nil
}

// applied returns the requests that were neither refused nor repeats of an idempotency key.
func (j *Journal) applied() (entries []entry) {
	seen := make(map[string]bool)
	j.locked(func() {
		for _, e := range j.entries {
			if key := e.route + " " + e.key; !e.refused && (e.key == "" || !seen[key]) {
				seen[key], entries = true, append(entries, *e)
			}
		}
	})
	return entries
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

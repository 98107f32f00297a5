package docker

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"github.com/terrella-go/terrella/internal/stack/image"
)

// holdPorts accepts and closes connections to the published ports of a container that waits for a file, as Docker's
// proxy does. Some clients copy the file in only after they have connected.
func (e *engine) holdPorts(r *run) {
	if r.listeners != nil {
		return
	}
	for _, b := range r.bindings {
		l, err := e.host.Net().Listen("tcp", ":"+strconv.Itoa(b.published))
		if err != nil { // the container has asked for one port twice
			continue
		}
		r.listeners = append(r.listeners, l)
		go func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				conn.Close()
			}
		}()
	}
}

// refuseMissing opens the ports of the APIs that a stand-in lacks. A test that uses one is unfit, where a closed port
// would have it fail.
func (e *engine) refuseMissing(c *container, r *run) {
	if c.prepared.Missing == nil {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if isClosed(r.ended) {
		return
	}
	for _, api := range c.prepared.Missing {
		if l, err := c.node.Net().Listen("tcp", ":"+api.Port); err == nil { // else the server has that port
			r.listeners = append(r.listeners, l)
			go http.Serve(l, e.refuser(api))
		}
	}
}

// refuser answers the probes of an API, and refuses all other requests.
func (e *engine) refuser(api image.MissingAPI) http.HandlerFunc {
	return func(to http.ResponseWriter, from *http.Request) {
		to.Header().Set("Content-Type", "application/json")
		to.Header().Set("Connection", "close") // or it would outlast the container
		if probe, ok := api.Probes[from.URL.Path]; ok && from.Method == http.MethodGet {
			to.WriteHeader(probe.Status)
			io.WriteString(to, probe.Body) // the client may have gone
			return
		}
		text := fmt.Sprintf("%s is not simulated (%s %s); --images runs the image itself",
			api.Name, from.Method, from.URL.Path)
		code, answer := e.describe(&apiError{http.StatusNotImplemented, text, true})
		to.WriteHeader(code)
		json.NewEncoder(to).Encode(answer)
	}
}

func (r *run) closeListeners() {
	for _, l := range r.listeners {
		l.Close()
	}
	r.listeners = nil
}

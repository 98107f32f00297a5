package overlap

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// port is where the handler's process gets the requests of the clients. They use a socket even if the test does not, so
// that reports can show them.
const port = 61080

// clients implements scenario.PairClients.
type clients struct {
	*watcher
	first *handled
	nodes []*sim.Node
	tasks []chan func() // of each client
	// sending has the request that each client has sent last.
	sending []*handled
}

// Connect starts a server for the handlers, and the clients.
func (c *clients) Connect(count int) error {
	listening := make(chan error)
	_, draw := c.suite.Variation()
	c.suite.Go(api.Public.Node(c.first.node), draw, func() {
		l, err := net.Listen("tcp", ":"+strconv.Itoa(port))
		listening <- err
		if err == nil {
			_ = http.Serve(l, http.HandlerFunc(c.forward)) // it ends with the world
		}
	})
	c.sending = make([]*handled, count)
	for range count {
		tasks := make(chan func())
		c.tasks = append(c.tasks, tasks)
		c.nodes = append(c.nodes, c.world.Client(func(context.Context, *sim.Node) {
			for task := range tasks {
				task()
			}
		}))
	}
	return <-listening
}

// forward gives the handler a request like the test's own, with the values of its context.
func (c *clients) forward(w http.ResponseWriter, r *http.Request) {
	from := netip.MustParseAddrPort(r.RemoteAddr).Addr().Unmap()
	client := slices.IndexFunc(c.nodes, func(n *sim.Node) bool { return slices.Contains(n.Net().Addrs(), from) })
	h := c.sending[client]
	again := h.original.Clone(context.WithoutCancel(h.original.Context()))
	_, _ = io.Copy(io.Discard, r.Body) // the server would reset the connection if the handler left much of it
	again.Body = http.NoBody           // a handler may compare its body with that
	if len(h.Body) > 0 {
		again.Body = io.NopCloser(bytes.NewReader(h.Body))
	}
	h.handler(w, again)
}

func (c *clients) Send(client int, input serial.Input, _ *serial.Scenario) serial.Response {
	c.sending[client] = c.first
	if input.IsOther() {
		c.sending[client] = c.other()
	}
	kernel.Aside(func() { control.OfWorld(c.world).AddSettings(settingsOf(&c.sending[client].Request)...) })
	done := make(chan serial.Response)
	c.tasks[client] <- func() { done <- exchange(c.sending[client]) }
	return <-done
}

// other returns the request that the test is not about to send. Unless the test has sent it already, it goes to the
// handler of the first request, with the context of the first request.
func (c *clients) other() *handled {
	listed := c.suite.Other()
	if earlier := c.handled[listed.ID]; earlier != nil && earlier.node == c.first.node {
		return earlier
	}
	target, err := url.ParseRequestURI(listed.Target)
	if err != nil || listed.Handler != c.first.Handler {
		c.suite.LeaveOut(listed.ID + " goes to another handler than " + c.first.ID)
	}
	h := *c.first
	h.Request = *listed
	h.original = h.original.Clone(h.original.Context())
	r := h.original
	r.Method, r.Header, r.ContentLength = h.Method, h.Header, int64(len(h.Body))
	r.URL.Path, r.URL.RawPath, r.URL.RawQuery = target.Path, target.RawPath, target.RawQuery
	if r.RequestURI != "" {
		r.RequestURI = h.Target
	}
	return &h
}

// exchange sends a request on a new connection, and follows no redirect.
func exchange(h *handled) serial.Response {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	address := fmt.Sprintf("http://%s:%d%s", h.node.Name(), port, h.Target)
	r, err := http.NewRequestWithContext(ctx, h.Method, address, bytes.NewReader(h.Body))
	if err != nil {
		return serial.Response{Outcome: serial.Unsent, Text: err.Error()}
	}
	for name, values := range h.Header {
		r.Header[name] = values
	}
	r.Header.Del("Accept-Encoding") // so that the transport unpacks the response
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
	if err != nil {
		return serial.Response{Text: err.Error()}
	}
	return responseOf(response)
}

func responseOf(r *http.Response) serial.Response {
	text, err := requests.ReadResponse(r)
	body := strings.ToValidUTF8(string(text), "?")
	if err == nil {
		return serial.Response{
			Outcome: serial.Accepted, Text: "accepted", Body: body, Status: r.StatusCode, Redirect: redirectOf(r),
		}
	}
	failure, ok := errors.AsType[*requests.StatusError](err)
	if !ok {
		return serial.Response{Text: err.Error()}
	}
	out := serial.Response{Status: failure.Status, Text: failure.Text}
	isPage := strings.HasPrefix(r.Header.Get("Content-Type"), "text/html") // its beginning would say nothing
	if reason := strings.TrimSpace(body); reason != "" && !isPage {
		out.Text += ": " + source.Shorten(reason, 200, 0)
	}
	switch {
	case failure.IsRefusal:
		out.Outcome = serial.Refused
	case failure.Status == http.StatusConflict:
		out.Outcome = serial.Conflict
	}
	return out
}

// redirectOf returns where a form leads, which tells its success from its error.
func redirectOf(r *http.Response) serial.Redirect {
	page, err := r.Location()
	if err != nil || r.StatusCode < http.StatusMultipleChoices {
		return serial.Redirect{}
	}
	return serial.Redirect{To: requests.PageShape(page.RequestURI()), LacksPage: true}
}

func (c *clients) Commands() string {
	first, second := curl(&c.sending[0].Request), curl(&c.sending[1].Request)
	if first == second {
		return "To try it on a real server, send this twice at once:\n" + first
	}
	return "To try it on a real server, send these at once:\n" + first + "\n" + second
}

// An existing test has nothing of its own to compare.

func (c *clients) Get() state.State            { return nil }
func (c *clients) State() (state.State, error) { return nil, nil }

package workload

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// HTTP is a ready client for a System whose servers speak HTTP. It keeps cookies, and tells requests that have failed
// from those whose outcome is unknown.
type HTTP struct {
	// Header is sent with each request. Put a token there once you have logged in. A value may refer to a response of
	// [HTTP.Send], as in "Bearer ${login.token}".
	Header http.Header

	base   string
	client http.Client
	world  *sim.World // may be nil
	// user and first are set by As. Only the first user's people counts.
	user   string
	first  *HTTP
	people people
}

// ConnectHTTP is a [System.Connect] that returns an HTTP client. The server is a URL such as "http://api:8080", or only
// its host and port.
func ConnectHTTP(_ context.Context, n *sim.Node, server string) (*HTTP, error) {
	c := &HTTP{Header: make(http.Header), base: baseOf(server), client: requests.NewClient()}
	if n != nil {
		c.world = n.World()
	}
	return c, nil
}

func baseOf(server string) string {
	if !strings.Contains(server, "://") {
		server = "http://" + server
	}
	return strings.TrimSuffix(server, "/")
}

// Close closes the client's connections.
func (c *HTTP) Close() { c.client.CloseIdleConnections() }

// Do sends a request for a path of the server, or for a whole URL. A body that is a string, a []byte or an io.Reader
// is sent as it is, and any other but nil is encoded as JSON. Its content type is JSON unless Header has another. The
// response is stored in a *string as it is, and decoded from JSON into any other pointer, unless it is empty; nil drops
// it. Do follows redirects, so look at the response if one may lead to a login page.
//
// A status of 400 or more is an error, and so is a Grpc-Status other than 0. The error is marked by
// [checker.Failed] if the request was never sent, or if the status is from 400 to 499 and says that
// the server has refused it. That excludes 408, 409 and 499, which servers also give for work that
// they have begun or done.
func (c *HTTP) Do(ctx context.Context, method, path string, body, answer any) error {
	got, err := c.exchange(ctx, requests.Request{Method: method, Target: path}, body)
	text := got.text
	if err != nil || answer == nil {
		return err
	}
	if to, ok := answer.(*string); ok {
		*to = string(text)
	} else if err := json.Unmarshal(text, answer); err != nil && len(text) > 0 {
		return fmt.Errorf("%s %s: the answer %.200q: %w", method, path, text, err)
	}
	return nil
}

// Send sends some requests one after the other, and returns the first error as [HTTP.Do] would. They are written as
// those of [Requests] are, and $value is the same new name in all of them. So this logs in with a new account:
//
//	err := c.Send(ctx,
//		`POST /users {"name": "$value", "password": "secret"}`,
//		`login = POST /login {"name": "$value", "password": "secret"}`)
//	c.Header.Set("Authorization", "Bearer ${login.token}")
func (c *HTTP) Send(ctx context.Context, all ...string) error {
	c.noteLogins(all)
	number := rand.IntN(900_000_000)
	if counter, ok := ctx.Value(valueCounter{}).(*atomic.Int64); ok {
		number = int(counter.Add(1))
	}
	value := fmt.Sprint("value-", 100_000_000+number)
	for _, text := range all {
		r := requests.Parse(requests.WithValue(text, value))
		if err := c.send(ctx, r, true); err != nil {
			return err
		}
		c.noteSent(r)
	}
	return nil
}

// valueCounter is the key of a context that numbers the values of Send, so that each world has the same.
type valueCounter struct{}

// send fills in the references of a request, and remembers its answer if it has a name. With mayLackPage, it is no
// error if a form redirects to a page that the world lacks.
func (c *HTTP) send(ctx context.Context, r requests.Request, mayLackPage bool) error {
	if r.Target == "" {
		return checker.Failed(fmt.Errorf(`the request %q needs a method and a path, as in "GET /"`, r))
	}
	c = c.sender(r)
	r, err := c.fill(r)
	if err != nil {
		return checker.Failed(err)
	}
	got, err := c.exchange(ctx, r, r.Body)
	if mayLackPage && got.LacksPage(r.Method, got.response) {
		err = nil
	}
	if err == nil && r.Name != "" {
		all := requests.Answers{}
		maps.Copy(all, c.known())
		all[r.Name] = got.answer()
		c.setKnown(all)
	}
	return err
}

// fill replaces the references of a request.
func (c *HTTP) fill(r requests.Request) (requests.Request, error) {
	return c.known().Fill(r, requests.Cookies(c.client, c.urlOf(r.Target)))
}

func (c *HTTP) urlOf(target string) string {
	if strings.HasPrefix(target, "http://") || strings.HasPrefix(target, "https://") {
		return target
	}
	return c.base + "/" + strings.TrimPrefix(target, "/")
}

// An exchange is what has come of a request.
type exchange struct {
	response *http.Response // the last one; nil if that has not come
	text     []byte
	requests.Journey
	mail func() [][]string // see requests.Answer.Mail
}

func (e exchange) answer() requests.Answer {
	var header http.Header
	if e.response != nil {
		header = e.response.Header
	}
	a := requests.NewAnswer(header, e.text).Redirected(e.Journey)
	a.Mail = e.mail
	return a
}

func (c *HTTP) exchange(ctx context.Context, r requests.Request, body any) (e exchange, _ error) {
	var sent atomic.Bool // package http may try several connections
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent.Store(true) }})
	request, err := c.newRequest(ctx, r, body)
	if err != nil {
		return e, checker.Failed(err)
	}
	if r.Name != "" && c.world != nil {
		e.mail = control.OfWorld(c.world).Mail()
	}
	e.response, e.Journey, err = requests.Follow(c.client, request)
	if err != nil && !sent.Load() {
		return e, checker.Failed(err)
	} else if err != nil {
		return e, err
	}
	e.text, err = requests.ReadResponse(e.response)
	if failure, ok := errors.AsType[*requests.StatusError](err); ok {
		failure.Text = fmt.Sprintf("%s %s: %s: %.200s", r.Method, r.Target, failure.Text, bytes.TrimSpace(e.text))
		if failure.IsRefusal {
			return e, checker.Failed(failure)
		}
	}
	return e, err
}

func (c *HTTP) newRequest(ctx context.Context, r requests.Request, body any) (*http.Request, error) {
	text, err := bytesOf(body)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, r.Method, c.urlOf(r.Target), bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	if request.Header = c.Header.Clone(); request.Header == nil {
		request.Header = make(http.Header)
	}
	for _, name := range slices.Sorted(maps.Keys(request.Header)) {
		for i, value := range request.Header[name] {
			if requests.Needs(value) != nil {
				filled, err := c.known().Fill(requests.Request{Header: []string{value}},
					requests.Cookies(c.client, request.URL.String()))
				if err != nil {
					return nil, err
				}
				request.Header[name][i] = requests.EncodeBasic(filled.Header[0])
			}
		}
	}
	r.AddTo(request.Header)
	request.Host = cmp.Or(request.Header.Get("Host"), request.Host)
	if len(text) > 0 && request.Header.Get("Content-Type") == "" {
		request.Header.Set("Content-Type", "application/json")
	}
	return request, nil
}

func bytesOf(body any) ([]byte, error) {
	switch body := body.(type) {
	case nil:
		return nil, nil
	case string:
		return []byte(body), nil
	case []byte:
		return body, nil
	case io.Reader:
		return outside.ReadAll(body, requests.MaxBodyBytes)
	}
	return json.Marshal(body)
}

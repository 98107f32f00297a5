package workload

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptrace"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/kernel/turn"
	"github.com/terrella-go/terrella/internal/requests"
	"github.com/terrella-go/terrella/sim"
)

// HTTP is a ready client for a System whose servers speak HTTP. It keeps cookies, and tells requests that have failed
// from those whose outcome is unknown.
type HTTP struct {
	// Header is sent with each request. Put a token there once you have logged in. A value may refer to a response of
	// [HTTP.Send], as in "Bearer ${login.token}".
	Header http.Header

	base    string
	client  http.Client
	mu      turn.Lock
	answers requests.Answers
	// loggedIn says that Send was called, which is how a client logs in.
	loggedIn bool
}

// ConnectHTTP is a [System.Connect] that returns an HTTP client. The server is a URL such as "http://api:8080", or only
// its host and port.
func ConnectHTTP(_ context.Context, _ *sim.Node, server string) (*HTTP, error) {
	jar, err := cookiejar.New(nil)
	client := http.Client{Transport: new(http.Transport), Jar: jar}
	return &HTTP{Header: make(http.Header), base: baseOf(server), client: client}, err
}

func baseOf(server string) string {
	if !strings.Contains(server, "://") {
		server = "http://" + server
	}
	return strings.TrimSuffix(server, "/")
}

// fork returns a client with the login of one that was made for some server, and with connections of its own to
// another server.
func (c *HTTP) fork(server, other string) *HTTP {
	f := &HTTP{Header: c.Header, base: c.base, client: c.client, answers: c.known()}
	f.client.Transport = new(http.Transport)
	from, fromErr := url.Parse(c.base)
	to, toErr := url.Parse(baseOf(other))
	if other != server && c.base == baseOf(server) && fromErr == nil && toErr == nil {
		f.base = to.String()
		f.client.Jar.SetCookies(to, f.client.Jar.Cookies(from))
	}
	return f
}

// Close closes the client's connections.
func (c *HTTP) Close() { c.client.CloseIdleConnections() }

// Do sends a request for a path of the server, or for a whole URL. A body that is a string, a []byte or an io.Reader
// is sent as it is, and any other but nil is encoded as JSON. Its content type is JSON unless Header has another. The
// response is stored in a *string as it is, and decoded from JSON into any other pointer, unless it is empty; nil drops
// it. Do follows redirects, so look at the response if one may lead to a login page.
//
// A status of 400 or more is an error. The error is marked by [checker.Failed] if the request was never sent, or if the
// status is below 500 and says that the server has refused it. That excludes 408, 409 and 499, which servers also
// give for work that they have begun or done.
func (c *HTTP) Do(ctx context.Context, method, path string, body, answer any) error {
	_, text, err := c.exchange(ctx, requests.Request{Method: method, Target: path}, body)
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
	c.mu.Lock()
	c.loggedIn = true
	c.mu.Unlock()
	number := rand.IntN(900_000_000)
	if counter, ok := ctx.Value(valueCounter{}).(*atomic.Int64); ok {
		number = int(counter.Add(1))
	}
	value := fmt.Sprint("value-", 100_000_000+number)
	for _, text := range all {
		if err := c.send(ctx, requests.Parse(requests.WithValue(text, value))); err != nil {
			return err
		}
	}
	return nil
}

// valueCounter is the key of a context that numbers the values of Send, so that each world has the same.
type valueCounter struct{}

// send fills in the references of a request, and remembers its answer if it has a name.
func (c *HTTP) send(ctx context.Context, r requests.Request) error {
	if r.Target == "" {
		return checker.Failed(fmt.Errorf(`the request %q needs a method and a path, as in "GET /"`, r))
	}
	r, err := c.known().Fill(r)
	if err != nil {
		return checker.Failed(err)
	}
	response, text, err := c.exchange(ctx, r, r.Body)
	if err == nil && r.Name != "" {
		c.mu.Lock()
		defer c.mu.Unlock()
		all := requests.Answers{}
		maps.Copy(all, c.answers)
		all[r.Name] = requests.NewAnswer(response.Header, text)
		c.answers = all
	}
	return err
}

// known returns the answers that have names. The result never changes.
func (c *HTTP) known() requests.Answers {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.answers
}

// exchange returns the response to a request, and its body.
func (c *HTTP) exchange(ctx context.Context, r requests.Request, body any) (*http.Response, []byte, error) {
	method, path := r.Method, r.Target
	var sent atomic.Bool // package http may try several connections
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent.Store(true) }})
	request, err := c.newRequest(ctx, r, body)
	if err != nil {
		return nil, nil, checker.Failed(err)
	}
	response, err := c.client.Do(request)
	if err != nil && !sent.Load() {
		return nil, nil, checker.Failed(err)
	} else if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	text, err := outside.ReadAll(response.Body, largestBody)
	if response.StatusCode >= http.StatusBadRequest {
		err = &statusError{response.StatusCode, fmt.Sprintf("%s %s: %s: %.200s", method, path, response.Status, bytes.TrimSpace(text))}
		if redirected := response.Request.Response != nil; isRefusal(response.StatusCode) && !redirected {
			err = checker.Failed(err)
		}
	}
	return response, text, err
}

func (c *HTTP) newRequest(ctx context.Context, r requests.Request, body any) (*http.Request, error) {
	method, path := r.Method, r.Target
	text, err := bytesOf(body)
	if err != nil {
		return nil, err
	}
	if !strings.HasPrefix(path, "http://") && !strings.HasPrefix(path, "https://") {
		path = c.base + "/" + strings.TrimPrefix(path, "/")
	}
	request, err := http.NewRequestWithContext(ctx, method, path, bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	if request.Header = c.Header.Clone(); request.Header == nil {
		request.Header = make(http.Header)
	}
	for _, name := range slices.Sorted(maps.Keys(request.Header)) {
		for i, value := range request.Header[name] {
			if requests.Needs(value) != nil {
				filled, err := c.known().Fill(requests.Request{Header: []string{value}})
				if request.Header[name][i] = filled.Header[0]; err != nil {
					return nil, err
				}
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

const largestBody = 256 << 20

func bytesOf(body any) ([]byte, error) {
	switch body := body.(type) {
	case nil:
		return nil, nil
	case string:
		return []byte(body), nil
	case []byte:
		return body, nil
	case io.Reader:
		return outside.ReadAll(body, largestBody)
	}
	return json.Marshal(body)
}

func isRefusal(status int) bool {
	const clientClosedRequest = 499 // nginx's, which gRPC gateways use too
	return status < http.StatusInternalServerError && status != http.StatusRequestTimeout &&
		status != http.StatusConflict && status != clientClosedRequest
}

// A statusError is an answer with a status of 400 or more.
type statusError struct {
	status int
	text   string
}

func (e *statusError) Error() string { return e.text }

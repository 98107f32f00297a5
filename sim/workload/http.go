package workload

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptrace"
	"strings"
	"sync/atomic"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/sim"
)

// HTTP is a ready client for a System whose servers speak HTTP. It keeps cookies, and tells requests that have failed
// from those whose outcome is unknown.
type HTTP struct {
	// Header is sent with each request. Put a token there once you have logged in.
	Header http.Header

	base   string
	client http.Client
}

// ConnectHTTP is a [System.Connect] that returns an HTTP client. The server is a URL such as "http://api:8080", or only
// its host and port.
func ConnectHTTP(_ context.Context, _ *sim.Node, server string) (*HTTP, error) {
	if !strings.Contains(server, "://") {
		server = "http://" + server
	}
	jar, err := cookiejar.New(nil)
	client := http.Client{Transport: new(http.Transport), Jar: jar}
	return &HTTP{Header: make(http.Header), base: strings.TrimSuffix(server, "/"), client: client}, err
}

// Close closes the client's connections.
func (c *HTTP) Close() { c.client.CloseIdleConnections() }

// Do sends a request for a path of the server, or for a whole URL. A body that is a string, a []byte or an io.Reader
// is sent as it is, and any other but nil is encoded as JSON. Its content type is JSON unless Header has another. The answer
// is stored in a *string as it is, and decoded from JSON into any other pointer, unless it is empty; nil drops it. Do follows
// redirects, so look at the answer if one may lead to a login page.
//
// A status of 400 or more is an error. The error is marked by [checker.Failed] if the request was never sent, or if the
// status is below 500 and says that the server has refused it. That excludes 408, 409 and 499, which servers also
// give for work that they have begun or done.
func (c *HTTP) Do(ctx context.Context, method, path string, body, answer any) error {
	var sent atomic.Bool // package http may try several connections
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent.Store(true) }})
	request, err := c.newRequest(ctx, method, path, body)
	if err != nil {
		return checker.Failed(err)
	}
	response, err := c.client.Do(request)
	if err != nil && !sent.Load() {
		return checker.Failed(err)
	} else if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := outside.ReadAll(response.Body, largestBody)
	if response.StatusCode >= http.StatusBadRequest {
		err = &statusError{response.StatusCode, fmt.Sprintf("%s %s: %s: %.200s", method, path, response.Status, bytes.TrimSpace(text))}
		if redirected := response.Request.Response != nil; isRefusal(response.StatusCode) && !redirected {
			err = checker.Failed(err)
		}
	}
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

func (c *HTTP) newRequest(ctx context.Context, method, path string, body any) (*http.Request, error) {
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

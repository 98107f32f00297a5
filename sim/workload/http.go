package workload

import (
	"bytes"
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

// Do sends a request for a path of the server, or for a whole URL. The body is a string or nil, or else it is encoded as
// JSON. Its content type is JSON unless Header has another. The answer is stored in a *string as it is, and decoded
// from JSON into any other pointer; nil drops it.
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
	text, err := io.ReadAll(response.Body)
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
	} else if err := json.Unmarshal(text, answer); err != nil {
		return fmt.Errorf("%s %s: the answer %.200q: %w", method, path, text, err)
	}
	return nil
}

func (c *HTTP) newRequest(ctx context.Context, method, path string, body any) (*http.Request, error) {
	text, isText := body.(string)
	if !isText && body != nil {
		encoded, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		text = string(encoded)
	}
	if !strings.HasPrefix(path, "http://") && !strings.HasPrefix(path, "https://") {
		path = c.base + "/" + strings.TrimPrefix(path, "/")
	}
	request, err := http.NewRequestWithContext(ctx, method, path, strings.NewReader(text))
	if err != nil {
		return nil, err
	}
	if request.Header = c.Header.Clone(); request.Header == nil {
		request.Header = make(http.Header)
	}
	if text != "" && request.Header.Get("Content-Type") == "" {
		request.Header.Set("Content-Type", "application/json")
	}
	return request, nil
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

package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"syscall"
	"time"
)

// silence is how long a server may send nothing before its connection counts as broken.
const silence = time.Minute

// A forbiddenError is a request that the program refuses to make.
type forbiddenError string

func (e forbiddenError) Error() string { return string(e) }

func isLoopback(host string) bool {
	addr, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && addr.IsLoopback()
}

func checkLoopback(host string) error {
	if isLoopback(host) {
		return nil
	}
	return forbiddenError(fmt.Sprintf("the registry refers to %s, but a test connects only to loopback addresses; "+
		"run terrella pull for this image, or set TERRELLA_PULL=missing", host))
}

// newTransport returns the transport for registries. With loopback it uses no proxy, and checks each address that a
// name resolves to.
func newTransport(loopback bool) *http.Transport {
	t := http.DefaultTransport.(*http.Transport).Clone()
	dialer := &net.Dialer{Timeout: 15 * time.Second}
	if loopback {
		t.Proxy, dialer.Control = nil, controlLoopback
	}
	t.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dialer.DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return impatientConn{conn}, nil
	}
	return t
}

func controlLoopback(_, address string, _ syscall.RawConn) error {
	host, _, _ := net.SplitHostPort(address)
	return checkLoopback(host)
}

// An impatientConn fails a read after too long a silence. A timeout for the whole request would fail large layers.
type impatientConn struct{ net.Conn }

func (c impatientConn) Read(p []byte) (int, error) {
	_ = c.SetReadDeadline(time.Now().Add(silence)) // if the connection is closed, Read says so
	return c.Conn.Read(p)
}

// loopbackOnly refuses requests to other machines before their names are looked up. Redirects and requests for tokens
// pass through it too.
type loopbackOnly struct{ next http.RoundTripper }

func (t loopbackOnly) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := checkLoopback(r.URL.Hostname()); err != nil {
		return nil, err
	}
	return t.next.RoundTrip(r)
}

// httpsOnly keeps the credentials of a registry off plain HTTP, which the library would try for any private address.
type httpsOnly struct {
	host string
	next http.RoundTripper
}

func (t httpsOnly) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == t.host && r.URL.Scheme != "https" {
		return nil, fmt.Errorf("plain HTTP needs %s among the insecure-registries of Docker's daemon.json", t.host)
	}
	return t.next.RoundTrip(r)
}

// Package loopback runs the programs of the examples on the real machine, outside of worlds.
package loopback

import (
	"context"
	"net"
	"testing"
	"time"
)

// Addresses returns n different TCP addresses of the loopback interface that are free.
func Addresses(t *testing.T, n int) []string {
	t.Helper()
	addresses := make([]string, n)
	for i := range addresses {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		addresses[i] = l.Addr().String()
	}
	return addresses
}

// URLs returns the HTTP URL of each address.
func URLs(addresses []string) []string {
	urls := make([]string, len(addresses))
	for i, address := range addresses {
		urls[i] = "http://" + address
	}
	return urls
}

// Start runs a program until the test ends. The test fails if the program returns an error.
func Start(t *testing.T, run func(ctx context.Context, args []string) error, args ...string) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := run(t.Context(), args); err != nil {
			t.Errorf("the program with the arguments %q: %v", args, err)
		}
	}()
	t.Cleanup(func() { <-ended })
}

// Await calls done until it returns true. It ends the test if that has failed meanwhile.
func Await(t *testing.T, done func() bool) {
	for !done() {
		if t.Failed() {
			t.FailNow()
		}
		time.Sleep(10 * time.Millisecond)
	}
}

package sim_test

import (
	"context"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/sim"
)

// Each of these deadlines runs from a reading of the clock, some scheduling points before its timer is set.
func TestHoldsSpareDeadlinesThatAreBeingSet(t *testing.T) {
	const limit = 50 * time.Millisecond
	for name, call := range map[string]func() error{
		"a socket": func() error {
			conn, err := net.Dial("tcp", "web:80")
			if err != nil {
				return err
			}
			defer conn.Close()
			conn.SetDeadline(time.Now().Add(limit))
			_, err = conn.Write([]byte("GET"))
			return err
		},
		"a context": func() error {
			parent, cancel := context.WithCancel(context.Background())
			defer cancel()
			ctx, cancel := context.WithTimeout(parent, limit)
			defer cancel()
			return ctx.Err()
		},
		"an HTTP client": func() error {
			resp, err := (&http.Client{Timeout: limit, Transport: new(http.Transport)}).Get("http://web")
			if err != nil {
				return err
			}
			return resp.Body.Close()
		},
	} {
		seeds := failingSeeds(t, sim.Config{Runs: 150}, prng.Holding, func(w *sim.World) {
			w.Node("web", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", nil) })
			w.Node("client", func(context.Context, *sim.Node) error {
				time.Sleep(time.Minute)
				return call()
			})
			time.Sleep(time.Minute + 70*time.Millisecond) // gives a hold a reason to go on
			w.Run(time.Second)
		})
		if seeds != nil {
			t.Errorf("with %s, these seeds fail: %#x", name, seeds)
		}
	}
}

//go:build linux

package sim_test

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

func greet(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "hello") }

// greeted reports whether a server answers.
func greeted(client *http.Client, url string) bool {
	resp, err := client.Get(url)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	n, err := io.Copy(io.Discard, resp.Body)
	return err == nil && n > 0
}

// firstProgram is what most people try first: three servers, and a client that calls them in a loop
// without a sleep. It runs for d, and returns the number of answers.
func firstProgram(w *sim.World, d time.Duration) int64 {
	var answers atomic.Int64
	names := []string{"a", "b", "c"}
	for _, name := range names {
		w.Node(name, func(context.Context, *sim.Node) error {
			return http.ListenAndServe(":80", http.HandlerFunc(greet))
		})
	}
	w.Client(func(ctx context.Context, _ *sim.Node) {
		for i := 0; ctx.Err() == nil; i++ {
			if greeted(http.DefaultClient, "http://"+names[i%len(names)]) {
				answers.Add(1)
			}
		}
	})
	w.Run(d)
	return answers.Load()
}

func TestFirstProgram(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		if n := firstProgram(w, 2*time.Second); n < 100 {
			w.Errorf("%d answers in two seconds", n)
		}
	})
}

// A listener of package net has the backlog that the node's net.core.somaxconn says, 4096.
func TestBacklogOfPackageNet(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		dialled := make(chan error)
		w.Node("a", func(context.Context, *sim.Node) error {
			_, err := net.Listen("tcp", ":80")
			for i := 0; i < 500 && err == nil; i++ {
				_, err = net.DialTimeout("tcp", "a:80", time.Second)
			}
			dialled <- err
			return nil
		})
		if err := <-dialled; err != nil {
			w.Fatal(err)
		}
	})
}

package main

import (
	"context"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// TestProgram: two processes of this program run beside each other, each with its own arguments and counters.
func TestProgram(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		a := w.Program("a", main)
		w.Program("b", main, "-listen", ":8080")
		time.Sleep(time.Second)
		ask := func(url, want string) {
			t.Helper()
			if got, err := get(url); got != want {
				w.Errorf("%s answers %q, %v; want %q", url, got, err, want)
			}
		}
		done := make(chan bool)
		w.Client(func(context.Context, *sim.Node) {
			defer close(done)
			ask("http://a", "a 1")
			ask("http://a", "a 2")
			ask("http://b:8080", "b -listen :8080 1")
			a.Stop()
			if _, err := a.Disk().Stat("/stopped"); err != nil {
				w.Errorf("a was not told to stop: %v", err)
			}
			a.Restart()
			time.Sleep(time.Second)
			ask("http://a", "a 1")
		})
		<-done
	})
}

func get(url string) (string, error) {
	r, err := http.Get(url)
	if err != nil {
		return "", err
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	return string(body), err
}

// TestExitCode: a program that ends with an error fails the world.
func TestExitCode(t *testing.T) {
	sim.Config{Planted: true, Expect: "^node a: its process ended with exit code 2"}.Test(t, func(w *sim.World) {
		w.Program("a", main, "an", "argument")
		time.Sleep(time.Second)
	})
}

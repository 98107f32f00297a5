//go:build linux

package sim_test

import (
	"context"
	"errors"
	"log"
	"net/http"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// recovering calls f as middleware does.
func recovering(f func()) {
	defer func() { log.Print("done: ", recover()) }()
	f()
}

func TestFailOnRecover(t *testing.T) {
	var missing *struct{ n int }
	mistake, givesUp := func() { missing.n++ }, func() { panic(errors.New("no database")) }
	for name, c := range map[string]struct {
		handler, worker func()
		expect          string // "" if the world passes
	}{
		"package http recovers":   {handler: mistake, expect: "nil pointer"},
		"middleware recovers":     {handler: func() { recovering(givesUp) }, expect: "no database"},
		"a worker recovers":       {worker: func() { recovering(mistake) }, expect: "nil pointer"},
		"a worker unwinds":        {worker: func() { recovering(givesUp) }},
		"a handler aborts":        {handler: func() { recovering(func() { panic(http.ErrAbortHandler) }) }},
		"a handler does no wrong": {handler: func() { recovering(func() {}) }},
	} {
		world := func(w *sim.World) {
			w.Node("api", func(context.Context, *sim.Node) error {
				if c.worker != nil {
					c.worker()
					return nil
				}
				return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) { c.handler() }))
			})
			time.Sleep(time.Second)
			if r, err := http.Get("http://api/"); err == nil {
				r.Body.Close()
			}
		}
		t.Run(name, func(t *testing.T) {
			sim.Config{Runs: 1}.Test(t, world)
			config := sim.Config{Runs: 1, FailOnRecover: true}
			if c.expect != "" {
				config.Planted, config.Expect = true, "^recovered panic: node api: .*"+c.expect
			}
			config.Test(t, world)
		})
	}
}

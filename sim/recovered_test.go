//go:build linux

package sim_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"text/template"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// recovering calls f as middleware does.
func recovering(f func()) {
	defer func() { log.Print("done: ", recover()) }()
	f()
}

func silently(f func()) {
	defer func() { recover() }()
	f()
}

type invoice struct{ total int }

func (i *invoice) String() string { return fmt.Sprint(i.total) }

type label []string

func (l label) String() string { return l[0] }

type order struct{ invoice *invoice }

func (o *order) String() string { return fmt.Sprint(o.invoice.total) }

func equal(a, b any) bool {
	defer func() { recover() }()
	return a == b
}

func closeOnce(c chan int) {
	defer func() { recover() }()
	close(c)
}

func TestRecoveredPanics(t *testing.T) {
	var missing *invoice
	mistake, givesUp := func() { missing.total++ }, func() { panic(errors.New("no database")) }
	closed := func() chan int {
		c := make(chan int)
		close(c)
		return c
	}
	for name, c := range map[string]struct {
		handler, worker func()
		expect          string // "" if the world passes
		needsOption     bool
	}{
		"package http recovers":         {handler: mistake, expect: "nil pointer"},
		"a handler recovers in silence": {handler: func() { silently(mistake) }, expect: "nil pointer"},
		"a worker recovers":             {worker: func() { recovering(mistake) }, expect: "nil pointer"},
		"a worker writes to no map": {worker: func() { silently(func() { map[int]map[int]int{}[1][2]++ }) },
			expect: "nil map"},
		"a library recovers for it": {worker: func() {
			page := template.New("").Funcs(template.FuncMap{"total": func() int { return missing.total }})
			template.Must(page.Parse("{{total}}")).Execute(new(strings.Builder), nil)
		}, expect: "nil pointer"},
		"a handler prints an empty label":     {handler: func() { log.Print(label{}) }, expect: "out of range"},
		"a handler sends on a closed channel": {handler: func() { closed() <- 1 }, expect: "closed channel"},
		"a handler prints a nil field":        {handler: func() { log.Print(&order{}) }, expect: "nil pointer"},
		"a handler misuses a WaitGroup":       {handler: func() { new(sync.WaitGroup).Done() }, expect: "negative WaitGroup"},
		"a handler logs and panics": {handler: func() { log.Panic("no database") }, expect: "no database",
			needsOption: true},
		"middleware recovers from a panic": {handler: func() { recovering(givesUp) }, expect: "no database",
			needsOption: true},

		"a worker unwinds":               {worker: func() { recovering(givesUp) }},
		"a handler aborts":               {handler: func() { recovering(func() { panic(http.ErrAbortHandler) }) }},
		"a handler does no wrong":        {handler: func() { recovering(func() {}) }},
		"a handler prints a nil pointer": {handler: func() { log.Print(missing) }},
		"a handler compares slices":      {handler: func() { equal(label{}, label{}) }},
		"a worker tries a pattern":       {worker: func() { silently(func() { regexp.MustCompile(os.Args[0] + "(") }) }},
		"a handler closes twice":         {handler: func() { closeOnce(closed()) }},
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
			for _, hasOption := range []bool{false, true} {
				config := sim.Config{Runs: 1, FailOnRecover: hasOption}
				if c.expect != "" && (hasOption || !c.needsOption) {
					config.Planted, config.Expect = true, "^recovered panic: node api: .*"+c.expect
				}
				config.Test(t, world)
			}
		})
	}
}

// A test may check that some call panics.
func TestTheTestMayRecover(t *testing.T) {
	var missing *invoice
	passes(t, 1, func(w *sim.World) {
		silently(func() { missing.total++ })
		w.Client(func(context.Context, *sim.Node) { silently(func() { missing.total++ }) })
		w.Run(time.Second)
	})
}

func TestServerOfTheTestMayNotRecover(t *testing.T) {
	var missing *invoice
	sim.Config{Runs: 1, Planted: true, Expect: "^recovered panic: .*nil pointer"}.Test(t, func(*sim.World) {
		server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { missing.total++ }))
		defer server.Close()
		server.Client().Get(server.URL)
	})
}

func TestRecoveredPanicCanBeAccepted(t *testing.T) {
	var missing *invoice
	passes(t, 1, func(w *sim.World) {
		w.Accept("recovered panic", "it is known")
		goesOn := false
		w.Node("a", func(context.Context, *sim.Node) error {
			silently(func() { missing.total++ })
			goesOn = true
			return nil
		})
		if w.Run(time.Second); !goesOn {
			w.Errorf("the node has not got past its panic")
		}
	})
}

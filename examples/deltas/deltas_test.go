package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/web"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// TestDeltas: in the end all see the same list: what was crossed off is off, and all else is there.
//
// With DELTAS_BUG=1 the machines forget what was crossed off before it came.
func TestDeltas(t *testing.T) { sim.Test(t, world(os.Getenv("DELTAS_BUG") != "")) }

// TestFix runs one world of TestDeltas on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestDeltas", "DELTAS_BUG=1") }

// TestTooEarly is TestDeltas with the mistake. Its worlds have to find it.
func TestTooEarly(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true))
}

var machines = []string{"ada", "ben", "cleo"}

// A change is what a client does to the list: it adds an item, or crosses off one of those that it has added.
type change struct{ At, Do string }

const (
	add      = "add"
	crossOff = "cross off"
)

var anyChange = rapid.Custom(func(t *rapid.T) change {
	return change{rapid.SampledFrom(machines).Draw(t, "at"), rapid.SampledFrom([]string{add, crossOff}).Draw(t, "do")}
})

func world(forget bool) func(*sim.World) {
	return func(w *sim.World) {
		for i, name := range machines {
			peers := strings.Join(slices.Delete(slices.Clone(machines), i, i+1), ",")
			w.Program(name, main, "-listen=:80", "-name="+name, "-peers="+peers, fmt.Sprint("-forget=", forget))
		}
		var mu sync.Mutex
		want := make(map[string]bool) // whether an item is on the list, unless nobody can know
		set := func(item string, on, known bool) {
			mu.Lock()
			defer mu.Unlock()
			if want[item] = on; !known {
				delete(want, item)
			}
		}
		for range 2 {
			w.Client(func(ctx context.Context, n *sim.Node) {
				for i := 0; ctx.Err() == nil; i++ {
					c := sim.Draw(w, anyChange, "change")
					method, item := http.MethodPut, fmt.Sprint(n.Name(), "-", i)
					if c.Do == crossOff {
						method, item = http.MethodDelete, mine(ctx, c.At, n.Name())
					}
					if item != "" {
						_, err := ask(ctx, method, "http://"+c.At+"/items/"+item)
						set(item, c.Do == add, err == nil)
					}
					time.Sleep(300 * time.Millisecond)
				}
			})
		}
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		looks := make(chan error)
		w.Node("shop", func(ctx context.Context, _ *sim.Node) error {
			for {
				mu.Lock()
				err := compare(ctx, machines, want)
				mu.Unlock()
				looks <- err
			}
		})
		w.Eventually(time.Minute, "all see the same list", func() error { return <-looks })
	}
}

// mine returns an item that somebody has put on the list and sees there.
func mine(ctx context.Context, machine, who string) string {
	items, err := ask(ctx, http.MethodGet, "http://"+machine+"/items")
	if i := slices.IndexFunc(items, func(s string) bool { return strings.HasPrefix(s, who) }); err == nil && i >= 0 {
		return items[i]
	}
	return ""
}

// compare returns an error unless all machines have the same list, with the items that it has to have.
func compare(ctx context.Context, machines []string, want map[string]bool) error {
	var first []string
	for i, machine := range machines {
		items, err := ask(ctx, http.MethodGet, "http://"+machine+"/items")
		if err != nil {
			return err
		}
		for item, on := range want {
			if slices.Contains(items, item) != on {
				return fmt.Errorf("%s is on the list: %v; %s says %v", item, on, machine, !on)
			}
		}
		if i == 0 {
			first = items
		}
		if !slices.Equal(items, first) {
			return fmt.Errorf("%s has %q, and %s has %q", machines[0], first, machine, items)
		}
	}
	return nil
}

// ask returns the words of the answer.
func ask(ctx context.Context, method, url string) ([]string, error) {
	body, err := web.Ask(ctx, 2*time.Second, method, url, "")
	return strings.Fields(body), err
}

// The same program on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	ctx, addresses := t.Context(), loopback.Addresses(t, 3)
	for i, address := range addresses {
		peers := strings.Join(slices.Delete(slices.Clone(addresses), i, i+1), ",")
		data := filepath.Join(t.TempDir(), "list")
		loopback.Start(t, run, "-listen="+address, "-name="+address, "-peers="+peers, "-data="+data)
	}
	for i, item := range []string{"milk", "bread"} {
		loopback.Await(t, func() bool {
			_, err := ask(ctx, http.MethodPut, "http://"+addresses[i]+"/items/"+item)
			return err == nil
		})
	}
	if _, err := ask(ctx, http.MethodDelete, "http://"+addresses[0]+"/items/milk"); err != nil {
		t.Error(err)
	}
	want := map[string]bool{"milk": false, "bread": true}
	loopback.Await(t, func() bool { return compare(ctx, addresses, want) == nil })
}

// symptom is the failure that TestTooEarly expects.
const symptom = `^all see the same list: .*(is on the list: | has .*, and \w+ has )`

package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/web"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// TestWorkflow: in the end each new colleague has one laptop, one badge, and a letter that says which.
//
// With WORKFLOW_BUG=1 a step that is run again after a restart has another key.
func TestWorkflow(t *testing.T) { sim.Test(t, world(os.Getenv("WORKFLOW_BUG") != "")) }

// TestFix runs one world of TestWorkflow on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestWorkflow", "WORKFLOW_BUG=1") }

// TestTwoLaptops is TestWorkflow with the mistake. Its worlds have to find it.
func TestTwoLaptops(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true))
}

func world(redraw bool) func(*sim.World) {
	return func(w *sim.World) {
		latency := simnet.Uniform{Min: time.Millisecond, Max: 20 * time.Millisecond}
		if err := w.Net().SetLinks(simnet.Link{Latency: latency}); err != nil {
			w.Fatal(err)
		}
		w.Program("store", main, "-listen=:80", "store")
		w.Program("office", main, "-listen=:80", "-store=http://store", fmt.Sprint("-redraw=", redraw), "office")
		var mu sync.Mutex
		var colleagues []string
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for i := 0; ctx.Err() == nil; i++ {
				name := fmt.Sprint("colleague", i)
				if _, err := ask(ctx, http.MethodPost, "http://office/colleagues/"+name); err == nil {
					mu.Lock()
					colleagues = append(colleagues, name)
					mu.Unlock()
				}
				time.Sleep(500 * time.Millisecond)
			}
		})
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		audits := make(chan error)
		w.Node("auditor", func(ctx context.Context, _ *sim.Node) error {
			for {
				mu.Lock()
				err := audit(ctx, "http://store", colleagues)
				mu.Unlock()
				audits <- err
			}
		})
		w.Eventually(time.Minute, "each colleague has one of each", func() error { return <-audits })
	}
}

// audit returns an error unless the colleagues have got what they need, and nobody has got anything twice.
func audit(ctx context.Context, store string, colleagues []string) error {
	orders, err := ask(ctx, http.MethodGet, store+"/orders")
	if err != nil {
		return err
	}
	numbers := make(map[string]int) // of orders, by colleague and thing
	for i, line := range strings.FieldsFunc(orders, func(r rune) bool { return r == '\n' }) {
		var key, name, what string
		if _, err := fmt.Sscanf(line, "%s %q %q", &key, &name, &what); err != nil {
			return err
		}
		thing, text, _ := strings.Cut(what, ": ")
		if first := numbers[name+thing]; first > 0 {
			return fmt.Errorf("%s has got a second %s: order %d after order %d", name, thing, i+1, first)
		}
		numbers[name+thing] = i + 1
		want := fmt.Sprintf("laptop %d, badge %d", numbers[name+"laptop"], numbers[name+"badge"])
		if thing == "letter" && text != want {
			return fmt.Errorf("the letter to %s says %q; there are %s", name, text, want)
		}
	}
	for _, name := range colleagues {
		if numbers[name+"letter"] == 0 {
			return fmt.Errorf("%s has got no letter", name)
		}
	}
	return nil
}

func ask(ctx context.Context, method, url string) (string, error) {
	return web.Ask(ctx, 2*time.Second, method, url, "")
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	dir, addresses := t.TempDir(), loopback.Addresses(t, 2)
	store, office := "http://"+addresses[0], "http://"+addresses[1]
	loopback.Start(t, run, "-listen="+addresses[0], "-data="+filepath.Join(dir, "store"), "store")
	loopback.Start(t, run, "-listen="+addresses[1], "-data="+filepath.Join(dir, "office"), "-store="+store, "office")
	loopback.Await(t, func() bool {
		_, err := ask(t.Context(), http.MethodPost, office+"/colleagues/ada")
		return err == nil
	})
	loopback.Await(t, func() bool { return audit(t.Context(), store, []string{"ada"}) == nil })
}

// symptom is the failure that TestTwoLaptops expects.
const symptom = `^each colleague has one of each: .* has got a second `

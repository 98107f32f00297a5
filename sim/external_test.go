//go:build linux

package sim_test

import (
	"context"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

// withProvider returns a world in which a shop asks a provider, and that fails if the provider
// starts again, or can't write. Weather gets the provider and the shop.
func withProvider(external bool, weather func(nodes []*sim.Node) []sim.Fault) func(*sim.World) {
	return func(w *sim.World) {
		serve := func(ctx context.Context, n *sim.Node) error {
			if n.Incarnation() > 0 {
				w.Fatal("the provider has forgotten")
			}
			s := &http.Server{Addr: ":80", Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
				if err := os.WriteFile("charges", []byte("1"), 0o600); err != nil {
					w.Fatal(err)
				}
			})}
			context.AfterFunc(ctx, func() { s.Close() })
			return s.ListenAndServe()
		}
		provider := w.Node("provider", serve)
		if external {
			provider.MarkExternal()
		}
		shop := w.Node("shop", func(ctx context.Context, _ *sim.Node) error {
			for ; ctx.Err() == nil; time.Sleep(time.Second) {
				_ = askTill("POST", "http://provider/charges") // faults may make it fail
			}
			return nil
		})
		w.Version("v2", func(ctx context.Context, n *sim.Node) error {
			if n == provider {
				return serve(ctx, n)
			}
			return idle(ctx, n)
		})
		w.Inject(weather([]*sim.Node{provider, shop})...)
		w.Run(10 * time.Second)
		w.Heal()
		time.Sleep(time.Second)
	}
}

func harshStorm(nodes []*sim.Node) []sim.Fault {
	anybody := sim.Where("anybody", func(*sim.Node) bool { return true })
	return []sim.Fault{sim.Storm{Damage: sim.AtMost(2, nodes), Aim: []sim.Role{anybody}, Versions: []string{"v2"}}}
}

func TestStormsNeverMakeAnExternalNodeForget(t *testing.T) {
	sim.Config{Runs: 100, Planted: true, Expect: "forgotten"}.Test(t, withProvider(false, harshStorm))
	seeds, run := sim.Worlds(t, sim.Config{Runs: 150}, withProvider(true, harshStorm))
	struck := make(map[string]bool)
	for _, seed := range seeds {
		o, _ := run(plan.Case{Seed: seed}, worker.Options{})
		if o.Failure != nil {
			t.Fatalf("%s, with %q", o.Failure.Title(), faults.Texts(o.Detail().Case.Faults))
		}
		c := o.Detail().Case
		if given, _ := run(c, worker.Options{}); given.Schedule != o.Schedule || given.Events != o.Events {
			t.Errorf("the plan %q is another run than its storm", faults.Texts(c.Faults))
		}
		for _, f := range c.Faults {
			for _, name := range f.Victims() {
				struck[f.Kind+" "+name] = true
			}
		}
	}
	for _, want := range []string{
		"pause provider", "slow provider", "partition provider", "reset-conns provider", "crash shop", "upgrade shop",
	} {
		if !struck[want] {
			t.Errorf("no storm has had %q", want)
		}
	}
}

func TestSweepsNeverMakeAnExternalNodeForget(t *testing.T) {
	storm := func([]*sim.Node) []sim.Fault { return []sim.Fault{sim.Storm{}} }
	sweepOf(t, 1, false, withProvider(false, storm)).wantFailing(t, "provider")
	s := sweepOf(t, 1, false, withProvider(true, storm))
	s.wantPassing(t)
	for _, want := range []string{"stall provider", "pause provider", "reset-conns provider shop", "kill shop"} {
		if !slices.ContainsFunc(s.worlds, func(o *pool.Outcome) bool {
			return strings.HasPrefix(strings.Join(faults.Texts(o.Case.Faults), ""), want)
		}) {
			t.Errorf("the sweep has not tried %q", want)
		}
	}
}

func TestPlansNeverMakeAnExternalNodeForget(t *testing.T) {
	with := func(external bool, line string) func(*sim.World) {
		return withProvider(external, func([]*sim.Node) []sim.Fault { return []sim.Fault{sim.Plan{line}} })
	}
	passes(t, 1, with(true, "crash * at 1s for 1s"))
	_, said := failureOf(t, sim.Config{}, with(true, "kill provider at 1s for 1s"))
	wantAll(t, said, "provider stands for an outside service")

	saved, _ := failureOf(t, sim.Config{}, with(false, "kill provider at 1s for 1s"))
	_, run := sim.Worlds(t, sim.Config{Runs: 1}, with(true, "pause provider at 1s for 1s"))
	if o, _ := run(saved.Detail().Case, worker.Options{}); o.Failure != nil || len(o.Unused) != 1 {
		t.Errorf("a saved failure gives %v, and has no use for %q; want it to pass without its fault",
			o.Failure, o.Unused)
	}
}

func TestMarkingANodeInAStormIsRefused(t *testing.T) {
	_, said := failureOf(t, sim.Config{}, func(w *sim.World) {
		n := w.Node("provider", idle)
		w.Inject(sim.Storm{})
		n.MarkExternal()
	})
	wantAll(t, said, "call MarkExternal before Inject")
}

package sim_test

import (
	"context"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
)

// fake adds a node that carries out a kind of fault. It looks at its list of faults once a second.
func fake(w *sim.World, name, kind string, sees func(list string)) *sim.Node {
	look := func(ctx context.Context) error {
		for ctx.Err() == nil {
			time.Sleep(time.Second)
			list, _ := os.ReadFile("/proc/faults")
			sees(string(list))
		}
		return nil
	}
	c := control.Container{Name: name, Faults: []string{kind}, Steps: []control.Step{{Func: look}}}
	return control.OfWorld(w).StartContainer(c)
}

func TestAFakeMissesNoFault(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has /proc on a node")
	}
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		lists := make(chan string, 100)
		fake(w, "store", "slow-down", func(list string) { lists <- list })
		w.Inject(sim.Plan{"slow-down * 25% at 1.5s for 1s", "slow-down store 1% at 3.2s for 100ms"})
		var got []string
		for range 5 {
			got = append(got, strings.TrimSpace(<-lists))
		}
		want := []string{
			"", `1 slow-down "store" 2500 false`, `1 slow-down "store" 2500 true`, `2 slow-down "store" 100 true`, "",
		}
		if !slices.Equal(got, want) {
			w.Errorf("the fake sees %q; want %q", got, want)
		}
	})
}

func TestStormsGiveErrorsOnlyToFakes(t *testing.T) {
	worlds := make(map[string]int)
	sim.Config{Runs: 30}.Test(t, func(w *sim.World) {
		fake(w, "store", "slow-down", func(string) {})
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		for _, kind := range sim.Struck(w) {
			worlds[kind]++
		}
	})
	if n := worlds["slow-down"]; n == 0 || n == 30 || worlds["move-leader"] > 0 {
		t.Errorf("the kinds of faults strike in so many of 30 worlds: %v", worlds)
	}
}

// A pair stands for a server with a standby. Each of its faults pauses the primary.
type pair struct{ primary, standby *sim.Node }

func (p pair) Name() string                     { return "db" }
func (p pair) Members() []string                { return []string{p.primary.Name(), p.standby.Name()} }
func (p pair) SwitchOver() func()               { p.primary.Pause(); return p.primary.Resume }
func (p pair) FailOver() func()                 { return p.SwitchOver() }
func (p pair) Partition(<-chan struct{}) func() { return p.SwitchOver() }
func (p pair) Lag() func()                      { return p.SwitchOver() }
func (p pair) LosesDisk(string)                 {}
func (p pair) History() trace.Replicated        { return trace.Replicated{Name: "db", Nodes: p.Members()} }

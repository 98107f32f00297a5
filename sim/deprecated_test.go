//lint:file-ignore SA1019 These are the tests of deprecated names.

package sim_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/worker"
	"github.com/terrella-go/terrella/sim"
)

func idleNodes(w *sim.World, names string) (nodes []*sim.Node) {
	for name := range strings.FieldsSeq(names) {
		nodes = append(nodes, w.Node(name, func(ctx context.Context, _ *sim.Node) error { <-ctx.Done(); return nil }))
	}
	return nodes
}

func countDown(nodes []*sim.Node) int {
	return len(slices.DeleteFunc(slices.Clone(nodes), (*sim.Node).Running))
}

func TestBudgetsAreJoined(t *testing.T) {
	both := false
	sim.Config{Runs: sim.DefaultRuns / 2}.Test(t, func(w *sim.World) {
		left, right := idleNodes(w, "a b c"), idleNodes(w, "d e f")
		w.Invariant("within both budgets", func() error {
			both = both || countDown(left) == 1 && countDown(right) == 1
			if countDown(left) > 1 || countDown(right) > 1 {
				return errors.New("two nodes of one set are down")
			}
			return nil
		})
		w.Inject(sim.Storm{
			Kinds: []string{"kill"}, Every: 200 * time.Millisecond, Lasts: 8 * time.Second,
			Zones:    []sim.Role{sim.Zone("too-large", left[:2]...)},
			Tolerate: sim.Budget{}.And(sim.Minority(left)).And(sim.Budget{}).And(sim.Minority(right)),
		})
		w.Run(30 * time.Second)
		list, _ := faults.ParseAll(sim.Planned(w))
		for _, f := range list {
			if f.When.At >= 8*time.Second {
				w.Errorf("%v comes after the storm", f)
			}
		}
	})
	if !both {
		t.Error("nodes of both sets were never down together")
	}
	if got := sim.InjectError(t, sim.Storm{Lasts: 1, Duration: 2}); !strings.Contains(got, "set Duration only") {
		t.Errorf("two lengths of one storm: %s", got)
	}
}

// The planted bug needs five certain nodes of twenty to be down, and no other. Only a fault of their
// zone is likely to do that.
func TestStormsStrikeZones(t *testing.T) {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 4}, func(w *sim.World) {
		rack, others := idleNodes(w, "a b c d e"), idleNodes(w, "f g h i j k l m n o p q r s t")
		w.Invariant("the rack is up", func() error {
			if countDown(rack) == 5 && countDown(others) == 0 {
				return errors.New("it is down")
			}
			return nil
		})
		w.Inject(sim.Storm{Kinds: []string{"kill"}, Every: time.Second, Length: 50 * time.Millisecond,
			Zones: []sim.Role{sim.Zone("unnamed", rack...).Named("rack")}})
		w.Run(5 * time.Minute)
	})
	for _, seed := range seeds {
		drawn, _ := run(plan.Case{Seed: seed}, worker.Options{})
		if drawn.Failure == nil {
			t.Fatalf("seed %#x: the zone was never struck", seed)
		}
		c := throughFile(t, drawn.Detail().Case)
		if given, _ := run(c, worker.Options{}); given.Schedule != drawn.Schedule || given.Events != drawn.Events {
			t.Errorf("seed %#x: the plan is another run than the storm", seed)
		}
		// Minimization leaves out the other faults, and tries only plans that the storm could draw.
		i := slices.IndexFunc(c.Faults, func(f faults.Fault) bool { return f.What() == "kill @rack" })
		c.Faults = c.Faults[i : i+1]
		if small, _ := run(c, worker.Options{EnforceLimits: true}); small.Failure == nil || small.Failure.Message != "it is down" {
			t.Errorf("seed %#x: %v alone ends with %+v", seed, c.Faults, small.Failure)
		}
	}
}

func TestParsedFaultsAndStates(t *testing.T) {
	for _, text := range []string{"", "crash", "crash a\ncrash b"} {
		if _, err := sim.ParseFault(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
	f, err := sim.ParseFault("Crash a,b  at 1s for 1s")
	if err != nil || f.String() != "crash a b at 1s for 1s" {
		t.Fatal(f, err)
	}
	if kinds := sim.FaultKinds(); kinds[0] != "crash" || kinds[len(kinds)-1] != "fire" {
		t.Errorf("the kinds are %q", kinds)
	}
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		nodes, most := idleNodes(w, "a b c"), 0
		w.State(func() uint64 { most = max(most, countDown(nodes)); return uint64(most) })
		w.Inject(f)
		if w.Run(3 * time.Second); most != 2 {
			w.Errorf("State saw %d nodes down; want 2", most)
		}
	})
}

var (
	restored, notRestored [3]int
	withPointer           *int
	withString            struct {
		n uint8
		s [1]string
	}
)

func TestVariablesAreRestored(t *testing.T) {
	const here = "github.com/terrella-go/terrella/sim_test."
	if err := sim.ConfigError(sim.Config{Restore: []string{here + "restored"}}); err != nil && strings.Contains(err.Error(), "without -s") {
		t.Skip(err)
	}
	restored[2], notRestored[2], withPointer = 7, 0, &restored[0]
	sim.Config{Runs: 3, Restore: []string{here + "restored"}}.Test(t, func(w *sim.World) {
		notRestored[2]++
		if restored[2]++; restored[2] != 8 || *withPointer != 0 {
			w.Errorf("the world finds %v", restored)
		}
	})
	if notRestored[2] < 3 {
		t.Errorf("another variable has counted %d worlds", notRestored[2])
	}
	withString.s[0] = t.Name()
	for want, restore := range map[string]any{
		"withString holds pointers":   []string{here + "withString"},
		"holds pointers":              []string{here + "withPointer"},
		`no package-level variable "`: []string{"restored"},
		"want a []string":             here + "restored",
	} {
		if err := sim.ConfigError(sim.Config{Restore: restore}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v; want %q", restore, err, want)
		}
	}
}

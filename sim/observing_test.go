package sim_test

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/testdata/prepared"
)

// An observation is a set of options that must not change a world.
type observation struct {
	name    string
	options worker.Options
}

// observations returns each observing option alone, and the combinations that note more than their parts do.
// They have to run in this order, because Compare needs the record that Steps has filled.
func observations() []observation {
	steps := &kernel.Record{Room: 1 << 12}
	return []observation{
		{"Brief", worker.Options{Brief: true}},
		{"Record", worker.Options{Record: true}},
		{"Focus", worker.Options{Record: true, Focus: 100}},
		{"ListTurns", worker.Options{ListTurns: 100}},
		{"ListSleeps", worker.Options{ListSleeps: true}},
		{"Check", worker.Options{Check: true}},
		{"RecordTriggers", worker.Options{RecordTriggers: true}},
		{"RecordTriggers and Record", worker.Options{RecordTriggers: true, Record: true}},
		{"ListCallSites", worker.Options{ListCallSites: &worker.Survey{}}},
		{"ListCallSites.Known", worker.Options{ListCallSites: &worker.Survey{Known: []uint64{1}}}},
		{"ListCallSites.OnlyRequest", worker.Options{ListCallSites: &worker.Survey{OnlyRequest: true}}},
		{"ListCallSites.Operations", worker.Options{ListCallSites: &worker.Survey{Operations: true}}},
		{"Hits", worker.Options{Hits: faults.AllClasses}},
		{"Cover", worker.Options{Cover: true}},
		{"NotesBasis", worker.Options{NotesBasis: true}},
		{"Endings of which none has passed", worker.Options{Endings: new(worker.Endings)}},
		{"Steps", worker.Options{Steps: steps}},
		{"Compare", worker.Options{Steps: &kernel.Record{Room: steps.Room}, Compare: steps}},
		{"Stop that is never set", worker.Options{Stop: new(atomic.Bool)}},
		{"Window of an absent fault", worker.Options{Window: "kill nobody at 1s"}},
		{"EnforceLimits that are kept", worker.Options{EnforceLimits: true}},
	}
}

// otherOptions says why the remaining fields of worker.Options are not among the observations.
var otherOptions = map[string]string{
	"OnlyOwnData":     "it decides which findings fail a world",
	"Verify":          "the runner turns it into Steps and Compare",
	"LongHold":        "it delays a goroutine",
	"Unaccept":        "it injects the faults that accepted files would withhold",
	"Withheld":        "it leaves faults out",
	"Waived":          "it lets the world go past a failure",
	"FewestValues":    "it adds writes to the workload",
	"Exact":           "it changes how long work takes",
	"MaxSteps":        "it ends the world early",
	"References":      "it only names the directory of a cache",
	"Reference":       "it makes the world a reference; test/bugs/snapshots compares the hashes",
	"SharesBeginning": "it says where the world may run; test/bugs/snapshots compares the hashes",
	"QuietSweep":      "it turns the housekeeping of servers off",
	"WarmUp":          "it may run another scenario",
}

func TestEachOptionIsClassified(t *testing.T) {
	tested := make(map[string]bool)
	noteFields := func(v reflect.Value) {
		for _, f := range reflect.VisibleFields(v.Type()) {
			tested[f.Name] = tested[f.Name] || !v.FieldByIndex(f.Index).IsZero()
		}
	}
	for _, o := range observations() {
		noteFields(reflect.ValueOf(o.options))
		if survey := o.options.ListCallSites; survey != nil {
			noteFields(reflect.ValueOf(*survey))
		}
	}
	for name, isTested := range tested {
		if !isTested && otherOptions[name] == "" {
			t.Errorf("the option %s is not classified; add it to observations, or give a reason in otherOptions", name)
		}
	}
	for name := range otherOptions {
		if isTested, exists := tested[name]; isTested || !exists {
			t.Errorf("otherOptions has %s, which is tested or no longer exists; remove it there", name)
		}
	}
}

// restartsWithStatements returns a test in which a program with prepared statements restarts during a storm.
func restartsWithStatements(args ...string) func(*sim.World) {
	return func(w *sim.World) {
		w.Node("db", func(context.Context, *sim.Node) error { return prepared.Serve(w.Log) })
		app := w.Program("app", prepared.Main, args...)
		w.Run(500 * time.Millisecond)
		w.Inject(sim.Storm{}) // a survey begins here, so the restart shows it new call sites
		app.Restart()
		w.Run(3 * time.Second)
	}
}

// pointerOrder uses pointers to the elements of values as the keys of a map, and returns the order of its iteration.
func pointerOrder(values []int) (order []int) {
	m := make(map[*int]int)
	for i := range values {
		m[&values[i]] = i
	}
	for _, i := range m {
		order = append(order, i)
	}
	return order
}

// mapsInCallbacks iterates over maps in the functions that the simulator calls. Only a recorded run calls the exposed
// function, which is then the first to see the shared keys.
func mapsInCallbacks(w *sim.World) {
	shared := make([]int, 8)
	w.Node("a", func(ctx context.Context, n *sim.Node) error {
		n.Expose(func() any { return pointerOrder(shared) })
		return idle(ctx, n)
	})
	var inInvariant []int
	w.Invariant("iterates", func() error {
		inInvariant = pointerOrder(make([]int, 8))
		return nil
	})
	w.Run(time.Second)
	orders := rapid.Map(rapid.IntRange(8, 10), func(n int) []int { return pointerOrder(make([]int, n)) })
	w.Log(sim.Draw(w, orders, "order"), pointerOrder(shared))
	w.Run(time.Second)
	w.Log(inInvariant)
}

// channelsOnly has neither network nor disk, so a survey notes each of its scheduling points.
func channelsOnly(w *sim.World) {
	queue := make(chan []int)
	orders := rapid.Map(rapid.IntRange(8, 10), func(n int) []int { return pointerOrder(make([]int, n)) })
	for range 3 {
		go func() {
			<-time.After(time.Millisecond)
			queue <- sim.Draw(w, orders, "order")
		}()
	}
	w.Log(slices.Concat(<-queue, <-queue, <-queue))
}

func TestObservingChangesNoWorld(t *testing.T) {
	runs := 12
	if testing.Short() {
		runs = 1
	}
	hashes := func(o *pool.Outcome) string {
		return fmt.Sprintf("%d steps, schedule %#x, events %#x", o.Steps, o.Schedule, o.Events)
	}
	for _, tt := range []struct {
		name  string
		world func(*sim.World)
	}{
		{"statements of main", restartsWithStatements()},
		{"statements of init", restartsWithStatements(prepared.InInit)},
		{"callbacks", mapsInCallbacks},
		{"channels", channelsOnly},
		{"cluster", observed(func(w *sim.World, _ []*sim.Node) {
			w.Inject(sim.Storm{})
			w.Run(5 * time.Second)
		})},
	} {
		t.Run(tt.name, func(t *testing.T) {
			seeds, run := sim.Worlds(t, sim.Config{Runs: runs * replayRounds()}, tt.world)
			// compare runs a case with each observation, and returns its unobserved run.
			compare := func(kind string, c plan.Case) *pool.Outcome {
				plain, _ := run(c, worker.Options{})
				for _, o := range observations() {
					if got, _ := run(c, o.options); hashes(got) != hashes(plain) {
						t.Errorf("seed %#x, %s: %s changes the world:\nwith:    %s\nwithout: %s",
							c.Seed, kind, o.name, hashes(got), hashes(plain))
					}
				}
				return plain
			}
			for _, seed := range seeds {
				drawn := compare("drawn faults", plan.Case{Seed: seed})
				given := compare("given faults", throughFile(t, drawn.Detail().Case))
				if hashes(given) != hashes(drawn) {
					t.Errorf("seed %#x differs from its plan:\ndrawn: %s\ngiven: %s", seed, hashes(drawn), hashes(given))
				}
			}
			faultFree := plan.Case{Seed: seeds[0], Given: true}
			compare("no faults", faultFree)
			compare("given preemptions", faultFree.WithPreemptions(plan.Preemptions{Earlier: true}))
		})
	}
}

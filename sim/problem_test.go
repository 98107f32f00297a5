package sim_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
)

func TestChecksStateWhatIsWrong(t *testing.T) {
	wrapped := fmt.Errorf("%w, twice or never", sim.Lost("order-1", "order-2"))
	lost := trace.Problem{Wrong: trace.Missing, Values: []string{"order-1", "order-2"}}
	for name, c := range map[string]struct {
		fail func(*sim.World)
		want trace.Problem
	}{
		"Eventually": {func(w *sim.World) { w.Eventually(time.Second, "it ships", func() error { return wrapped }) }, lost},
		"Invariant":  {func(w *sim.World) { w.Invariant("it ships", func() error { return wrapped }) }, lost},
		"Errorf":     {func(w *sim.World) { w.Errorf("after %v: %v", time.Second, wrapped) }, lost},
		"a node":     {func(w *sim.World) { w.Node("a", func(context.Context, *sim.Node) error { return wrapped }) }, lost},
		"Fatal": {func(w *sim.World) { w.Fatal(sim.Doubled("order-3")) },
			trace.Problem{Wrong: trace.Doubled, Values: []string{"order-3"}}},
		"words":         {func(w *sim.World) { w.Error(errors.New("order-1 is lost")) }, trace.Problem{}},
		"a nil pointer": {func(w *sim.World) { w.Error((*fs.PathError)(nil)) }, trace.Problem{}},
	} {
		t.Run(name, func(t *testing.T) {
			seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, func(w *sim.World) {
				c.fail(w)
				time.Sleep(time.Second)
			})
			o, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{Record: true})
			if diff := cmp.Diff(c.want, o.Trace(trace.Meta{}).Problem); o.Failure == nil || diff != "" {
				t.Errorf("the failure is %v, and its problem (-want +got):\n%s", o.Failure, diff)
			}
		})
	}
	if err := sim.Lost(); err != nil {
		t.Errorf("no value is lost, but the error is %v", err)
	}
}

// A check that says which value is lost or doubled gets a report with the path of that value.
func ExampleLost() {
	shipments := map[string]int{"order-1": 1, "order-3": 2}
	check := func(order string) error { // for World.Eventually, say
		switch n := shipments[order]; {
		case n == 0:
			return fmt.Errorf("%w, although it was paid", sim.Lost(order))
		case n > 1:
			return sim.Doubled(order)
		}
		return nil
	}
	fmt.Println(check("order-2"))
	fmt.Println(check("order-3"))
	// Output:
	// order-2 is lost, although it was paid
	// order-3 is doubled
}

package sim_test

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
)

func TestInvariantIsCheckedWhenAnAcceptedFailureEndsTheWorld(t *testing.T) {
	known := errors.New("known")
	onNode := func(w *sim.World, f func() error) {
		w.Node("a", func(context.Context, *sim.Node) error { return f() })
	}
	for name, end := range map[string]func(*sim.World){
		"Fatal":                 func(w *sim.World) { w.Fatal(known) },
		"T.Fatal":               func(w *sim.World) { w.T().Fatal(known) },
		"a panic":               func(*sim.World) { panic(known) },
		"Eventually":            func(w *sim.World) { w.Eventually(0, "soon", func() error { return known }) },
		"an assertion":          func(*sim.World) { prop.Unreachable("known") },
		"a panic of a node":     func(w *sim.World) { onNode(w, func() error { panic(known) }) },
		"an error of a node":    func(w *sim.World) { onNode(w, func() error { return known }) },
		"an invariant":          nil,
		"Fatal in an invariant": nil,
	} {
		for _, broken := range []error{nil, errors.New("is off")} {
			seeds, run := sim.Worlds(t, sim.Config{Runs: 1, ExactTime: true}, func(w *sim.World) {
				w.Accept("known", "it is reported")
				switch name {
				case "an invariant":
					w.Invariant("first", func() error { return known })
				case "Fatal in an invariant":
					w.Invariant("first", func() error { w.Fatal(known); return nil })
				}
				w.Invariant("the sum", func() error { return broken })
				if end != nil {
					end(w)
				}
				time.Sleep(time.Second)
				w.Fatal("the world has gone on")
			})
			o, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{})
			if broken == nil && (o.Failure != nil || !o.Halted) ||
				broken != nil && (o.Failure == nil || o.Failure.Property != "the sum") {
				t.Errorf("%s: the invariant returns %v, and the failure is %+v", name, broken, o.Failure)
			}
		}
	}
}

func TestInvariantWithoutAResultFails(t *testing.T) {
	for want, check := range map[string]func() error{
		"runtime.Goexit": func() error { runtime.Goexit(); return nil },
		"blocks":         func() error { select {} },
		"has blocked":    func() error { time.Sleep(time.Second); return nil },
	} {
		seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, func(w *sim.World) {
			w.Accept("known", "it is reported")
			w.Invariant("the sum", check)
			time.Sleep(time.Second)
			w.Fatal("known")
		})
		o, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{})
		if o.Failure == nil || !strings.Contains(o.Failure.Message, want) {
			t.Errorf("the failure is %+v; want one with %q", o.Failure, want)
		}
	}
}

func TestInvariantMayWaitForAMoment(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Invariant("the sum", func() error { time.Sleep(time.Millisecond); return nil })
		w.Run(time.Second)
	})
}

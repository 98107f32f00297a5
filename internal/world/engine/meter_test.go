package engine

import (
	"context"
	"crypto/sha256"
	"flag"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// setVerbose sets what testing.Verbose returns, until the test ends.
func setVerbose(t *testing.T, value string) {
	v := flag.Lookup("test.v").Value
	before := v.String()
	if err := v.Set(value); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { v.Set(before) })
}

// metered returns a verbose program that calls tell at each sample.
func metered(t *testing.T, tell func(virtual time.Duration), fn func(*World)) *program {
	setVerbose(t, "true")
	before := slowEvery
	slowEvery = 0
	t.Cleanup(func() { slowEvery = before })
	p := coldProgram(t, api.Config{}, fn)
	p.tellSlow = func(_ uint64, virtual, _ time.Duration) { tell(virtual) }
	return p
}

// Metered runs a world with -v or without. It calls sampled at each sample.
func Metered(t *testing.T, verbose bool, sampled func(), fn func(api.World)) results.Outcome {
	p := metered(t, func(time.Duration) { sampled() }, func(w *World) { fn(w) })
	setVerbose(t, strconv.FormatBool(verbose))
	return p.run(plan.Case{Seed: 1}, how{}).report().Outcome
}

// A burner uses the CPU until it has been sampled.
type burner struct{ samples atomic.Int64 }

func (b *burner) burn() {
	kernel.Unmarked(0, func() {
		for enough := b.samples.Load() + 2; b.samples.Load() < enough; { // one may be under way
			kernel.Working()
		}
	})
}

func TestCPUGoesToWhoeverUsesIt(t *testing.T) {
	b := new(burner)
	slow := checker.Model[int, int, int]{
		Init: func() int { return 0 },
		Step: func(s, _ int, _ *int) (int, bool) { b.burn(); return s, true },
	}
	p := metered(t, func(time.Duration) { b.samples.Add(1) }, func(w *World) {
		b.burn()
		w.Node("busy", func(context.Context, api.Node) error { b.burn(); return nil })
		w.Client(func(context.Context, api.Node) { b.burn() })
		w.Run(time.Second)
		w.Eventually(time.Second, "done", func() error { b.burn(); return nil })
		var h checker.History[int, int]
		h.Do(0, 0, func() (int, error) { return 0, nil })
		checker.Linearizable(w, slow, &h)
		w.Invariant("sound", func() error { b.burn(); return nil })
	})
	o := p.run(plan.Case{Seed: 1}, how{}).report()
	if o.Failure != nil {
		t.Fatal(o.Failure.Message)
	}
	for _, name := range []string{"busy", "the clients", "the test's function"} {
		if o.CPU.Nodes[name] == 0 {
			t.Errorf("%s has used no CPU: %v", name, o.CPU)
		}
	}
	for _, name := range []string{"eventually done", "invariant sound", "the checker"} {
		if o.CPU.Checks[name] == 0 {
			t.Errorf("%s has used no CPU: %v", name, o.CPU)
		}
	}
}

func TestSlowWorldTellsItsVirtualTime(t *testing.T) {
	b, told := new(burner), make(map[time.Duration]bool)
	p := metered(t, func(virtual time.Duration) { told[virtual.Round(time.Minute)] = true; b.samples.Add(1) },
		func(*World) {
			for range 2 {
				time.Sleep(time.Hour)
				b.burn()
			}
		})
	if p.run(plan.Case{Seed: 1}, how{}); !told[time.Hour] || !told[2*time.Hour] {
		t.Errorf("the world has told of %v; want one hour and two", told)
	}
}

func TestMeteringChangesNoWorld(t *testing.T) {
	p := metered(t, func(time.Duration) {}, func(w *World) {
		for _, name := range []string{"a", "b"} {
			sum := make([]byte, 1<<14)
			w.Node(name, func(ctx context.Context, _ api.Node) error {
				for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
					sum[0] = sha256.Sum256(sum)[0]
				}
				return nil
			})
		}
		w.Invariant("holds", func() error { return nil })
		w.Inject(api.Storm{})
		w.Run(10 * time.Second)
	})
	p.run(plan.Case{}, how{}) // fills caches
	for seed := range uint64(5) {
		setVerbose(t, "true")
		with := p.run(plan.Case{Seed: seed}, how{}).report()
		setVerbose(t, "false")
		without := p.run(plan.Case{Seed: seed}, how{}).report()
		if with.Schedule != without.Schedule || with.Events != without.Events || without.CPU.Total() > 0 {
			t.Errorf("seed %d gives %+v with -v, and %+v without", seed, with.Outcome, without.Outcome)
		}
	}
}

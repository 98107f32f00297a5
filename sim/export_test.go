package sim

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/engine"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func injectorOf(w *World) *faults.Injector { return w.engine.(*engine.World).Injector() }

// Struck returns the kinds of faults that have struck, each once.
func Struck(w *World) []string {
	seen := make(map[string]bool)
	var kinds []string
	for _, f := range injectorOf(w).Begun() {
		if !seen[f.Fault.Kind] {
			kinds = append(kinds, f.Fault.Kind)
		}
		seen[f.Fault.Kind] = true
	}
	return kinds
}

// Planned returns the lines of a world's plan.
func Planned(w *World) []string { return faults.Texts(injectorOf(w).Planned()) }

// Overlaps counts the faults that began while another lasted.
func Overlaps(w *World) int {
	n := 0
	begun := injectorOf(w).Begun()
	for i, f := range begun {
		for _, o := range begun[:i] {
			if o.Ended == 0 || o.Ended > f.Began {
				n++
				break
			}
		}
	}
	return n
}

// InjectError returns what Inject would fail a world with that has one node.
func InjectError(t *testing.T, f Fault) string {
	p, _ := programOf(t, Config{Runs: 1}, func(w *World) {
		w.Node("a", func(context.Context, *Node) error { return nil })
		w.Inject(f)
	})
	if f := p.Run(plan.Case{}, worker.Options{}).Failure; f != nil {
		return strings.TrimPrefix(f.Message, "sim: Inject: ")
	}
	return "no error"
}

// SmallerValues makes the drawn values of failures simpler. It returns the schedule hashes of the
// worlds that were run for that, and those of the same cases afterwards.
func SmallerValues(t *testing.T, fn func(*World)) (during, later []uint64) {
	p, seeds := programOf(t, Config{Runs: 10}, fn)
	for _, seed := range seeds {
		o := p.Run(plan.Case{Seed: seed}, worker.Options{})
		if o.Failure == nil {
			continue
		}
		var cases []plan.Case
		p.Simplify(o.Detail().Case, new(sync.Mutex), func(c plan.Case) bool {
			got := p.Run(c, worker.Options{})
			cases = append(cases, c)
			during = append(during, uint64(got.Schedule))
			return got.Failure != nil && got.Failure.Site == o.Failure.Site
		})
		for _, c := range cases {
			later = append(later, uint64(p.Run(c, worker.Options{}).Schedule))
		}
	}
	return during, later
}

// programOf returns a test's function and its seeds, after the run that fills caches.
func programOf(t *testing.T, c Config, fn func(*World)) (runner.Program, []uint64) {
	p, err := engine.NewProgram(t, c.plain(), funcOf(fn), func(text string) { t.Error(text) })
	if err != nil {
		t.Fatal(err)
	}
	var seeds []uint64
	for i := range cmp.Or(c.Runs, search.FirstSeeds) {
		seeds = append(seeds, prng.Worlds(c.Seed, t.Name()).Num(uint64(i)).Uint64())
	}
	p.Run(plan.Case{Seed: seeds[0]}, worker.Options{})
	return p, seeds
}

// RunsWithValuesGiven returns the schedule hashes of worlds as they were drawn, and with the values
// of every nth draw of its clients given as a failure file gives them.
func RunsWithValuesGiven(t *testing.T, config Config, every []int, fn func(*World)) (drawn []uint64, given [][]uint64) {
	p, seeds := programOf(t, config, func(w *World) {
		fn(w)
		w.Error("only a world that fails lists its values")
	})
	given = make([][]uint64, len(every))
	for _, seed := range seeds {
		o := p.Run(plan.Case{Seed: seed}, worker.Options{})
		drawn = append(drawn, uint64(o.Schedule))
		for i, n := range every {
			c := o.Case
			c.Chosen, c.Ops = true, o.Detail().Case.Clone().Ops
			for k := range c.Ops {
				for j := range c.Ops[k].Draws {
					c.Ops[k].Draws[j].Fixed = (k+j)%n == 0
				}
			}
			given[i] = append(given[i], uint64(p.Run(c, worker.Options{}).Schedule))
		}
	}
	return drawn, given
}

// Worlds returns the seeds of a test, and a function that runs a world of it. That function also
// returns the themes that the storms have drawn.
func Worlds(
	t *testing.T, config Config, fn func(*World),
) ([]uint64, func(plan.Case, worker.Options) (*pool.Outcome, []string)) {
	var latest *World
	p, seeds := programOf(t, config, func(w *World) {
		latest = w
		fn(w)
	})
	return seeds, func(c plan.Case, h worker.Options) (*pool.Outcome, []string) {
		o := p.Run(c, h)
		return o, injectorOf(latest).Themes()
	}
}

// ConfigError returns what is wrong with a configuration.
func ConfigError(c Config) error {
	_, err := engine.NewProgram(nil, c.plain(), api.Func{}, nil)
	return err
}

// Warnings runs one world, and returns what the user is warned of.
func Warnings(t *testing.T, fn func(*World)) (warnings []string) {
	_, seeds := programOf(t, Config{Runs: 1}, func(*World) {})
	p, err := engine.NewProgram(t, api.Config{}, funcOf(fn), func(text string) { warnings = append(warnings, text) })
	if err != nil {
		t.Fatal(err)
	}
	p.Run(plan.Case{Seed: seeds[0]}, worker.Options{})
	return warnings
}

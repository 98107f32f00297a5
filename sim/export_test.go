package sim

import (
	"context"
	"math"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// Struck returns the kinds of faults that have struck, each once.
func Struck(w *World) []string {
	seen := make(map[string]bool)
	var kinds []string
	for _, f := range w.injector.Begun() {
		if !seen[f.Fault.Kind] {
			kinds = append(kinds, f.Fault.Kind)
		}
		seen[f.Fault.Kind] = true
	}
	return kinds
}

// Planned returns the lines of a world's plan.
func Planned(w *World) []string { return faults.Texts(w.injector.Planned()) }

// Overlaps counts the faults that began while another lasted.
func Overlaps(w *World) int {
	n := 0
	begun := w.injector.Begun()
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
	t.Helper()
	message := ""
	Config{Runs: 1}.Test(t, func(w *World) {
		w.Node("a", func(context.Context, *Node) error { return nil })
		message = "no error"
		if err := w.inject([]Fault{f}); err != nil {
			message = err.Error()
		}
	})
	return message
}

// SmallerValues makes the drawn values of failures simpler. It returns the schedule hashes of the
// worlds that were run for that, and those of the same cases afterwards.
func SmallerValues(t *testing.T, fn func(*World)) (during, later []uint64) {
	p, seeds := programOf(t, Config{Runs: 10}, fn)
	for _, seed := range seeds {
		o := p.run(plan.Case{Seed: seed}, how{})
		if o.failure == nil {
			continue
		}
		var cases []plan.Case
		p.Simplify(o.detail().Case, new(sync.Mutex), func(c plan.Case) bool {
			got := p.run(c, how{})
			cases = append(cases, c)
			during = append(during, got.result.Hash)
			return got.failure != nil && got.failure.site == o.failure.site
		})
		for _, c := range cases {
			later = append(later, p.run(c, how{}).result.Hash)
		}
	}
	return during, later
}

func programWithoutRunner(t *testing.T, c Config, fn func(*World)) *program {
	r := newReferences(c.startOf(plan.Case{}), nil, nil)
	return &program{t: t, config: c, fn: fn, references: r, byStart: map[time.Time]*references{r.start: r}}
}

// programOf returns a test's function and its seeds, after the run that fills caches.
func programOf(t *testing.T, config Config, fn func(*World)) (*program, []uint64) {
	c, err := config.validate()
	if err != nil {
		t.Fatal(err)
	}
	p := programWithoutRunner(t, c, fn)
	p.warn = func(text string) { t.Error(text) }
	var seeds []uint64
	for i := range c.Runs {
		seeds = append(seeds, prng.Worlds(c.Seed, t.Name()).Num(uint64(i)).Uint64())
	}
	p.run(plan.Case{Seed: seeds[0]}, how{})
	return p, seeds
}

// RunsWithValuesGiven returns the schedule hashes of worlds as they were drawn, and with the values
// of every nth draw of its clients given as a failure file gives them.
func RunsWithValuesGiven(t *testing.T, config Config, every []int, fn func(*World)) (drawn []uint64, given [][]uint64) {
	p, seeds := programOf(t, config, fn)
	given = make([][]uint64, len(every))
	for _, seed := range seeds {
		o := p.run(plan.Case{Seed: seed}, how{})
		drawn = append(drawn, o.result.Hash)
		for i, n := range every {
			c := o.input
			c.Chosen, c.Ops = true, o.world.work.done(o.world, math.MaxInt64)
			for k := range c.Ops {
				for j := range c.Ops[k].Draws {
					c.Ops[k].Draws[j].Fixed = (k+j)%n == 0
				}
			}
			given[i] = append(given[i], p.run(c, how{}).result.Hash)
		}
	}
	return drawn, given
}

// Worlds returns the seeds of a test, and a function that runs a world of it. That function also
// returns the themes that the storms have drawn.
func Worlds(t *testing.T, config Config, fn func(*World)) ([]uint64, func(plan.Case, worker.Options) (*pool.Outcome, []string)) {
	p, seeds := programOf(t, config, fn)
	return seeds, func(c plan.Case, h worker.Options) (*pool.Outcome, []string) {
		o := p.run(c, how{Options: h})
		return o.report(), o.world.injector.Themes()
	}
}

// ConfigError returns what is wrong with a configuration.
func ConfigError(c Config) error {
	_, err := c.validate()
	return err
}

// Warnings runs one world, and returns what the user is warned of.
func Warnings(t *testing.T, fn func(*World)) (warnings []string) {
	p, seeds := programOf(t, Config{Runs: 1}, func(*World) {})
	p.fn, p.warn = fn, func(text string) { warnings = append(warnings, text) }
	p.run(plan.Case{Seed: seeds[0]}, how{})
	return warnings
}

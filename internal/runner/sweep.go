package runner

import (
	"fmt"
	"iter"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/sweep"
)

// sweepWorlds is about how many worlds a sweep has at least. That is needed before it is known, to
// decide where they run.
const sweepWorlds = 100

// thinCost is the cost of a world from which on a sweep leaves out operations.
const thinCost = 100 * time.Millisecond

// expectedWorlds returns about how many worlds the test has.
func (r *Runner) expectedWorlds() int {
	if r.options.Sweep > 0 {
		return len(r.seeds) + sweepWorlds
	}
	return len(r.seeds)
}

// withSweep yields the worlds of the seeds, and then those of a sweep of the first seed, if one was
// asked for. It keeps planned at the number of all worlds, as far as they are known.
func (r *Runner) withSweep(seeds iter.Seq[*pool.Outcome], planned *atomic.Int64) iter.Seq[*pool.Outcome] {
	if r.options.Sweep == 0 {
		return seeds
	}
	r.sweep = &sweep.Sweep{Seed: r.seeds[0], Faults: r.options.Sweep, Each: r.eachOfSweep}
	r.sweep.Costly = func(o *pool.Outcome) bool { return time.Duration(r.test().Cost(o)) > thinCost }
	return func(yield func(*pool.Outcome) bool) {
		for o := range seeds {
			if !yield(o) {
				return
			}
		}
		for o := range r.sweep.Worlds {
			if planned.Store(int64(len(r.seeds) + r.sweep.Planned())); !yield(o) {
				return
			}
		}
	}
}

// eachOfSweep runs the worlds of a sweep where those of the seeds have run, and checks as many of
// them for determinism.
func (r *Runner) eachOfSweep(tasks []pool.Task) iter.Seq[*pool.Outcome] {
	for i := range tasks {
		tasks[i].Verify = r.options.Verify || verified(uint64(i))
	}
	if r.spread {
		return r.eachSpread(nil, tasks)
	}
	return r.each(tasks)
}

// position says which of the test's worlds the i-th is, counted from 0.
func (r *Runner) position(i int) string {
	if i < len(r.seeds) {
		return fmt.Sprintf("%d of %d", i+1, len(r.seeds))
	}
	return fmt.Sprintf("%d of %d in the sweep", i+1-len(r.seeds), r.sweep.Planned())
}

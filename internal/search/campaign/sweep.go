package campaign

import (
	"context"

	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// sweep runs the worlds of sweeps that go with the seeds of a chunk. Which they are follows from the numbers
// of the seeds, so whatever shares out the seeds shares out the sweeps too. It uses the process of the chunk
// unless that is nil, and reports whether that process can go on.
func (c *Campaign) sweep(ctx context.Context, t *target, p *worker.Process, seeds []worker.Answer) ([]*world, bool) {
	test := c.testOf(t)
	test.OnDeath = c.countDeath
	w := pool.NewWorker(ctx, test, p)
	run := func(task pool.Task) *pool.Outcome {
		task.Brief, task.Cover = true, c.config.Cover
		task.SharesBeginning = task.SharesBeginning && !t.branchDiffered.Load()
		o := runIn(ctx, w, task)
		if o != nil && o.BranchDiffered {
			t.branchDiffered.Store(true)
		}
		return o
	}
	var all []*world
	for _, a := range seeds {
		step := 0
		for n := range c.config.Sweep.After(a.Number) {
			if !a.Stormy || ctx.Err() != nil {
				break
			}
			for _, o := range t.sweeps.Step(n, pool.Serial(run)) {
				step++
				all = append(all, &world{Outcome: o, number: a.Number, step: step})
			}
		}
	}
	return append(all, c.recheck(t, all, run)...), w.Release(p)
}

// recheck notes which of some new worlds have passed only from a snapshot. Once a snapshot has turned out wrong, it
// runs all such worlds again from the start, and returns the ones that fail. Run returns nil when the time is over.
func (c *Campaign) recheck(t *target, latest []*world, run func(pool.Task) *pool.Outcome) (failing []*world) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, w := range latest {
		if w.Failure == nil && (w.FromSnapshot || w.BranchDiffered) { // the references of the latter may be wrong
			t.unconfirmed = append(t.unconfirmed, &world{Outcome: &pool.Outcome{Case: w.Case}, number: w.number, step: w.step})
		}
	}
	for t.hasDoubts() {
		doubtful := t.unconfirmed[0]
		t.unconfirmed = t.unconfirmed[1:]
		c.mu.Unlock()
		o := run(pool.Task{Case: doubtful.Case})
		c.mu.Lock()
		if o == nil {
			t.unconfirmed = append(t.unconfirmed, doubtful)
			break
		}
		if o.Failure != nil || o.Divergence != "" {
			failing = append(failing, &world{Outcome: o, number: doubtful.number, step: doubtful.step})
		}
	}
	return failing
}

// hasDoubts reports whether some worlds have passed only from snapshots that can't be believed. The lock is held.
func (t *target) hasDoubts() bool { return t.branchDiffered.Load() && len(t.unconfirmed) > 0 }

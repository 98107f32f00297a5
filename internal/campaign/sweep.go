package campaign

import (
	"context"
	"fmt"

	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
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
		if o != nil && o.BranchDiffered && !t.branchDiffered.Swap(true) {
			c.config.Note(fmt.Sprintf("%s: the campaign does not repeat the worlds that have passed from snapshots so far. "+
				"To be sure of them, start it again with TERRELLA_SNAPSHOTS=false.", t))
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
	return all, w.Release(p)
}

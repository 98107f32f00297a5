package campaign

import (
	"context"

	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// CoverFlags are the build flags with which Config.Guide sees the coverage of a package under test.
var CoverFlags = []string{"-cover", "-covermode=count"}

// maxVariations limits a request, so that the guide soon varies what its variations have reached.
const maxVariations = 16

// runVariations runs some of the variations that are due. It reports whether there were any, and
// whether the worker can go on.
func (c *Campaign) runVariations(ctx context.Context, t *target, p *worker.Process) (ran, alive bool) {
	if t.guide == nil {
		return false, true
	}
	plans := t.guide.Next(int(min(c.sizeOf(t), maxVariations)))
	if len(plans) == 0 {
		return false, true
	}
	p.Send(worker.Request{Run: &worker.Run{Cases: plans, Guided: true}})
	for _, varied := range plans {
		a, ok := p.Receive(ctx, c.config.Patience)
		if !ok {
			c.retryVariation(ctx, t, p, varied)
			return true, false
		}
		c.countVariation(t, varied, a)
		if a.Spent || a.Refused != "" {
			return true, false
		}
	}
	return true, true
}

// retryVariation handles a worker that has ended at a variation. The world is reported if new
// workers die on it too. They refuse faults beyond the limits of the test before these strike.
func (c *Campaign) retryVariation(ctx context.Context, t *target, p *worker.Process, varied plan.Plan) {
	if ctx.Err() != nil {
		return
	}
	p.Wait()
	c.countDeath()
	if !p.Died() {
		return
	}
	again := taskOf(varied)
	again.EnforceLimits = true
	if o := pool.Run(c.inNewProcesses(ctx, t), again); o != nil && o.Died {
		c.deadly(t, p, &world{Outcome: o})
	}
}

func taskOf(varied plan.Plan) pool.Task {
	c, _ := varied.Case() // a worker has run it
	return pool.Task{Case: c}
}

// countVariation counts the world of a variation, unless the test rules it out.
func (c *Campaign) countVariation(t *target, varied plan.Plan, a *worker.Answer) {
	if a.Excluded || a.Refused != "" {
		return
	}
	t.guide.Varied(varied, a)
	c.mu.Lock()
	defer c.mu.Unlock()
	w := &world{Outcome: pool.Received(taskOf(varied), a), number: t.counted}
	t.counted++
	c.sums.Seeds++
	c.sums.Varied++
	c.add(t, w)
}

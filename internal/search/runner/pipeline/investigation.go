package pipeline

import (
	"cmp"
	"iter"
	"runtime"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/cause"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// An investigation runs the worlds for one failure. At first they run one at a time, in this process.
// Other processes join in when they have started. What they run ahead is a guess, which counts only if
// the search comes to it, so the result does not depend on their number.
type investigation struct {
	*Pipeline
	workers pool.Workers
	want    *results.Failure
}

func (p *Pipeline) begin(q Request) *investigation {
	v := &investigation{Pipeline: p, want: q.First.Failure}
	v.workers.Add(p.Host.RunUntil)
	return v
}

// each yields the outcomes of some tasks in their order.
func (v *investigation) each(tasks []pool.Task) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		for v.workers.Len() == 1 && len(tasks) > 0 {
			if !yield(v.Host.Run(tasks[0])) {
				return
			}
			tasks = tasks[1:]
		}
		if len(tasks) > 0 {
			v.workers.Each(tasks)(yield)
		}
	}
}

// inquiry returns what package cause needs, with the part of the budget that minimizing has left.
func (v *investigation) inquiry(r Result) *cause.Inquiry {
	const fewRuns = 150
	used := min(time.Duration(r.Reduction.used.Work), r.forMinimizing()) // its last world may go beyond its share
	return &cause.Inquiry{
		First: r.First, Smallest: r.Smallest(),
		Test: v.Test, Seed: v.Seed, Workers: r.workers(), Budget: r.Budget - used,
		Costly: r.Budget > 0 && fewRuns*v.Test.Cost(r.First) > int64(r.forMinimizing()),
		Turns:  source.Library(),
		Each:   v.each, Do: v.Host.Run, Late: v.Host.Late,
	}
}

// mostWorkers limits the worlds at a time. More would only wait for what comes next.
const mostWorkers = 8

func (q *Request) workers() int { return cmp.Or(q.Workers, min(runtime.GOMAXPROCS(0), mostWorkers)) }

// forMinimizing returns how much of the budget may go into making the failure smaller.
func (q *Request) forMinimizing() time.Duration {
	if q.Brief {
		return q.Budget
	}
	return options.ForMinimizing(q.Budget)
}

// start returns the case of the first run, with all its faults and operations written out.
func (q *Request) start() plan.Case {
	c := q.First.Detail().Case
	if q.First.Case.Chosen {
		c.Ops = q.First.Case.Ops
	}
	return c
}

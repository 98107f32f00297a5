package cause

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A chain of faults does its damage at one moment, and may show it much later. To find that moment, the search keeps
// the run up to some time, and gives it other futures. Before the damage few of those fail, and after it most do.

const (
	// probedFutures are run at each moment of the bisection. At least leastDoomed of them fail after the damage.
	probedFutures, leastDoomed = 10, 7
	// countedFutures are drawn anew for both sides of the result, since the bisection has picked those by their luck.
	countedFutures = 20
	// noReturnRuns is what all that usually takes.
	noReturnRuns = 180
)

// NoReturn returns the point of no return of a failure with several faults, or nil if its runs show none. It is given
// the recording of the smallest run.
func (q *Inquiry) NoReturn(run *trace.Run) *plan.NoReturn {
	chain := ChainOf(q.Smallest.Detail(), q.Smallest.Failure)
	if len(chain.links) < 2 || q.Test.Cost(q.Smallest)*noReturnRuns > q.Budget.Nanoseconds() {
		return nil
	}
	befores, at := q.bisect(chain, run)
	if at >= q.Smallest.Failure.At {
		return nil
	}
	after := q.countFutures(chain, at, probedFutures, countedFutures)
	if after.Fails*probedFutures < leastDoomed*after.Of {
		return nil
	}
	// The share may rise too slowly for the last step to show, so up to two earlier moments are tried.
	n := len(befores)
	for _, at := range slices.Compact([]time.Duration{befores[n-1], befores[n/2], befores[n/4]}) {
		before := q.countFutures(chain, at, probedFutures, countedFutures)
		if differ(before.Fails, after.Fails, countedFutures) && !q.Late() {
			return &plan.NoReturn{Before: before, After: after}
		}
	}
	return nil
}

// bisect returns the moment at which the share of failing futures seems to jump, and those before it that it has tried.
// It goes on with the half in which the share rises more.
func (q *Inquiry) bisect(chain *Chain, run *trace.Run) (befores []time.Duration, after time.Duration) {
	moments, end := []time.Duration{chain.links[0].began / 2}, q.Smallest.Failure.At
	for _, e := range run.Events {
		if moments[len(moments)-1] < e.At && e.At < end {
			moments = append(moments, e.At)
		}
	}
	moments = append(moments, end)
	befores = []time.Duration{moments[0]}
	for failBefore, failAfter := 0, probedFutures; len(moments) > 2 && !q.Late(); {
		middle := len(moments) / 2
		fails := q.countFutures(chain, moments[middle], 0, probedFutures).Fails
		if fails >= leastDoomed && fails-failBefore >= failAfter-fails {
			moments, failAfter = moments[:middle+1], fails
		} else {
			moments, failBefore = moments[middle:], fails
			befores = append(befores, moments[0])
		}
	}
	return befores, moments[len(moments)-1]
}

// countFutures runs n futures from some moment on. Their numbers begin with first.
func (q *Inquiry) countFutures(chain *Chain, from time.Duration, first, n int) plan.Futures {
	var cases []plan.Case
	for number := range n {
		cases = append(cases, chain.future(from, uint64(first+number)))
	}
	return plan.Futures{From: plan.Duration(from), Fails: q.fails(cases), Of: n}
}

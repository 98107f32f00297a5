package cause

import (
	"iter"
	"regexp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/variations"
	"github.com/terrella-go/terrella/internal/search/worker"
)

const (
	oddsRuns  = 24 // schedules for each set of faults
	exactRuns = 8  // schedules without time for work
	futures   = 24 // schedules drawn anew from a step on
)

// MaxFaults is the most faults of a plan that is weighed.
const MaxFaults = 6

// MaxSteps limits the steps of all worlds that one comparison runs.
const MaxSteps = 5_000_000

// An Inquiry looks for the cause of one failure.
type Inquiry struct {
	First    *pool.Outcome // as it was found
	Smallest *pool.Outcome // as it was minimized

	Test    pool.Test
	Seed    uint64        // from which the seeds of the test follow
	Workers int           // processes that may run the watched program at a time
	Budget  time.Duration // of work, as -sim.shrinktime gives it
	Costly  bool          // the budget allows only few runs of the first
	Turns   bool          // Weight.Siblings will be asked for

	// Each runs worlds in a pool, and yields their outcomes in order. Do runs one without the pool.
	Each func([]pool.Task) iter.Seq[*pool.Outcome]
	Do   func(pool.Task) *pool.Outcome
	// Late reports whether the time is nearly over.
	Late func() bool
}

// A Weight says how likely a failure is in worlds like its own. The zero Weight says nothing.
type Weight struct {
	Odds  []plan.Odds // with all faults, and without each one of them
	Exact bool        // no world fails if work takes no time
	Near  [2]int      // see plan.Shrunk
	open  uint64      // the latest step tried after which the schedule can still prevent the failure; 0: none
}

// Weigh finds out how likely the failure is when everything but the plan is drawn anew: with all its
// faults, and without each one of them.
func (q *Inquiry) Weigh() (w Weight) {
	c := q.Smallest.Case
	defer func() {
		if q.Late() { // not all was counted
			w.Odds, w.Near = nil, [2]int{}
		}
	}()
	if !c.Given || len(c.Faults) > MaxFaults || q.Smallest.Size()*uint64((len(c.Faults)+1)*oddsRuns) > MaxSteps ||
		!q.Affords((len(c.Faults)+2)*oddsRuns) {
		return w
	}
	w.Odds = append(w.Odds, q.oddsOf(c, ""))
	for i := range c.Faults {
		without := c.Clone()
		without.Faults = slices.Delete(without.Faults, i, i+1)
		w.Odds = append(w.Odds, q.oddsOf(without, c.Faults[i].String()))
	}
	if len(c.Faults) == 0 && exactTime.MatchString(q.First.Failure.Message) {
		w.Exact = q.passesExact(c, 1000+10*q.Smallest.Steps)
	}
	near := make([]plan.Case, oddsRuns)
	for i := range near {
		near[i] = variations.Nearby(c, uint64(i))
	}
	w.Near = [2]int{q.fails(near), oddsRuns}
	if all := w.Odds[0]; all.Fails < all.Of && q.Turns {
		w.open = q.openUntil(q.Smallest)
	}
	return w
}

// affords reports whether so many runs of the smallest failure are worth their cost. Cheap worlds always are.
func (q *Inquiry) Affords(runs int) bool {
	return !q.Costly || q.Test.Cost(q.Smallest)*int64(runs) <= q.Budget.Nanoseconds()
}

// exactTime matches a duration or time that a message tells to the microsecond or more exactly.
var exactTime = regexp.MustCompile(`\d(µs|ns)\b|\.\d{6,9}(s\b| [+-]\d{4} )`)

// passesExact reports whether a case passes in all schedules that are tried if work takes no time.
// Tests that compare exact times do. A world that takes more than so many steps does not count as
// one that passes.
func (q *Inquiry) passesExact(c plan.Case, steps uint64) bool {
	for i := range uint64(exactRuns) {
		c.Luck = variations.FirstSeed + i
		if o := q.Do(pool.Task{Case: c, Options: worker.Options{Exact: true, MaxSteps: steps}}); o.Failure != nil {
			return false
		}
	}
	return true
}

func (q *Inquiry) fails(cases []plan.Case) int {
	tasks := make([]pool.Task, len(cases))
	for i, c := range cases {
		tasks[i] = pool.Task{Case: c, Options: worker.Options{Brief: true}}
	}
	n := 0
	for o := range q.Each(tasks) {
		if samebug.Reproduces(q.First.Failure, o.Failure) {
			n++
		}
		if q.Late() {
			break
		}
	}
	return n
}

func (q *Inquiry) oddsOf(c plan.Case, left string) plan.Odds {
	cases := make([]plan.Case, oddsRuns)
	for i := range cases {
		cases[i] = c
		cases[i].Luck = variations.FirstSeed + uint64(i)
	}
	return plan.Odds{Without: left, Fails: q.fails(cases), Of: oddsRuns}
}

// openUntil looks for the latest step after which the schedule can still prevent the failure: between
// one at which that is so and one at which it is not. It returns 0 if it finds none.
func (q *Inquiry) openUntil(o *pool.Outcome) uint64 {
	open, certain := uint64(0), o.Failure.Step
	for certain-open > max(1, o.Failure.Step/256) && !q.Late() {
		step := open + (certain-open)/2
		cases := make([]plan.Case, futures)
		for i := range cases {
			cases[i] = o.Case
			cases[i].Redraw, cases[i].RedrawFrom = variations.FirstSeed+uint64(i), step
		}
		if q.fails(cases) == futures {
			certain = step
		} else {
			open = step
		}
	}
	return open
}

// Siblings returns cases that differ from that of the failure in their schedule alone, and as late
// as possible. Some of them may pass.
func (w Weight) Siblings(failing plan.Case) (others []plan.Case) {
	for i := range uint64(futures) {
		c := failing
		if w.open > 0 {
			c.Redraw, c.RedrawFrom = variations.FirstSeed+i, w.open
		} else {
			c.Luck = variations.FirstSeed + i
		}
		others = append(others, c)
	}
	return others
}

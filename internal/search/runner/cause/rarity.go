package cause

import (
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/variations"
	"github.com/terrella-go/terrella/internal/search/worker"
)

const (
	// rateFails is how many failures tell a rate well enough, and rateRuns when to give up.
	rateFails = 8
	rateRuns  = 20_000
	// However costly runs are, they go on until leastFails have failed or leastRuns are done. With fewer, no number of
	// later runs could show that a fix holds.
	leastFails = 3
	leastRuns  = 10
	// ratePart is the part of the work of minimizing that may go into a rate as well.
	ratePart = 8
)

// Measure finds out how rare a failure is. A later replay learns from that how many runs it needs.
// Base is the run of the failure's file.
func (q *Inquiry) Measure(base *pool.Outcome, w Weight) (rarity []plan.Rate) {
	if q.First.Failure.Property == pool.DataRace && !q.Test.Fresh { // a process reports a race once
		return nil
	}
	v := variations.Of(base.Case, base.Met, base.Elapsed)
	if v.HasEvents() {
		atEvents := func(number uint64) plan.Case { return v.AtEvents(variations.OwnSchedules + number) }
		rate := q.rate(plan.Events, base, atEvents)
		if rarity = append(rarity, rate); rate.Fails > 0 {
			return rarity
		}
	}
	if len(w.Odds) > 0 && w.Odds[0].Fails >= rateFails {
		return append(rarity, plan.Rate{In: plan.Schedules, Fails: w.Odds[0].Fails, Of: w.Odds[0].Of})
	}
	return append(rarity, q.rate(plan.Schedules, base, v.Schedule))
}

// rate runs cases until enough of them have failed, or the work is done.
func (q *Inquiry) rate(in plan.Variation, base *pool.Outcome, vary func(number uint64) plan.Case) plan.Rate {
	rate := plan.Rate{In: in}
	left, bare := q.Budget/ratePart, len(base.Case.Faults)+len(base.Case.Ops) == 0
	for {
		tasks := make([]pool.Task, oddsRuns)
		for i := range tasks {
			tasks[i] = pool.Task{Case: vary(uint64(rate.Of + i)), Options: worker.Options{Check: true, Brief: true}}
		}
		for o := range q.Each(tasks) {
			rate.Of++
			if samebug.Reproduces(q.First.Failure, o.Failure) && !variations.Exceeds(o, base) {
				rate.Fails++
			}
			left -= time.Duration(q.Test.Cost(o))
			told := rate.Fails >= leastFails || rate.Of >= leastRuns || rate.Of > 1 && rate.Fails == rate.Of && bare
			if rate.Fails == rateFails || rate.Of == rateRuns || left <= 0 && (told || !q.Costly) || q.Late() {
				return rate
			}
		}
	}
}

package runner

import (
	"time"

	"github.com/terrella-go/terrella/internal/plan"
)

const (
	// rateFails is how many failures tell a rate well enough, and rateRuns when to give up.
	rateFails = 8
	rateRuns  = 20_000
	// ratePart is the part of the work of minimizing that may go into a rate as well.
	ratePart = 8
)

// measure finds out how rare a failure is. A later replay learns from that how many runs it needs.
// Base is the run of the failure's file.
func (q *Inquiry) measure(base *Outcome, w Weight) (rarity []plan.Rate) {
	if q.First.Failure.Property == dataRace && !q.Test.Fresh { // a process reports a race once
		return nil
	}
	v := newVarier(base.Case, base.Met, base.Elapsed)
	if v.HasEvents() {
		rate := q.rate(plan.Events, base, func(number uint64) plan.Case { return v.atEvents(ownSchedules + number) })
		if rarity = append(rarity, rate); rate.Fails > 0 {
			return rarity
		}
	}
	if len(w.Odds) > 0 && w.Odds[0].Fails >= rateFails {
		return append(rarity, plan.Rate{In: plan.Schedules, Fails: w.Odds[0].Fails, Of: w.Odds[0].Of})
	}
	return append(rarity, q.rate(plan.Schedules, base, v.schedule))
}

// rate runs cases until enough of them have failed, or the work is done.
func (q *Inquiry) rate(in plan.Variation, base *Outcome, vary func(number uint64) plan.Case) plan.Rate {
	rate := plan.Rate{In: in}
	left := q.Budget / ratePart
	for {
		tasks := make([]task, oddsRuns)
		for i := range tasks {
			tasks[i] = task{Case: vary(uint64(rate.Of + i)), How: How{Check: true}, brief: true}
		}
		for o := range q.Each(tasks) {
			rate.Of++
			if sameFailure(q.First.Failure, o.Failure) && !exceeds(o, base) {
				rate.Fails++
			}
			left -= time.Duration(q.Test.cost(o))
			if rate.Fails == rateFails || rate.Of == rateRuns || left <= 0 || q.Late() {
				return rate
			}
		}
	}
}

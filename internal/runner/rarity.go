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
func (s *search) measure(f *failure) {
	base := f.replayed
	if f.first.Failure.Property == dataRace && !s.runner.config.Fresh { // a process reports a race once
		return
	}
	v := newVarier(base.Case, base.Met, base.Elapsed)
	if len(v.met) > 0 {
		rate := s.rate(plan.Events, base, func(number uint64) plan.Case { return v.atEvents(ownSchedules + number) })
		if f.rarity = append(f.rarity, rate); rate.Fails > 0 {
			return
		}
	}
	if len(f.odds) > 0 && f.odds[0].Fails >= rateFails {
		f.rarity = append(f.rarity, plan.Rate{In: plan.Schedules, Fails: f.odds[0].Fails, Of: f.odds[0].Of})
		return
	}
	f.rarity = append(f.rarity, s.rate(plan.Schedules, base, v.schedule))
}

// rate runs cases until enough of them have failed, or the work is done.
func (s *search) rate(in plan.Variation, base *Outcome, vary func(number uint64) plan.Case) plan.Rate {
	rate := plan.Rate{In: in}
	left := s.runner.options.Shrink / ratePart
	for {
		tasks := make([]task, oddsRuns)
		for i := range tasks {
			tasks[i] = task{Case: vary(uint64(rate.Of + i)), How: How{Check: true}, brief: true}
		}
		for o := range s.run(tasks) {
			rate.Of++
			if sameFailure(s.want, o.Failure) && !exceeds(o, base) {
				rate.Fails++
			}
			left -= time.Duration(s.runner.cost(o))
			if rate.Fails == rateFails || rate.Of == rateRuns || left <= 0 || s.runner.late() {
				return rate
			}
		}
	}
}

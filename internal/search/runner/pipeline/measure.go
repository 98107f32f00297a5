package pipeline

import (
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/cause"
	"github.com/terrella-go/terrella/internal/search/sweep"
	"github.com/terrella-go/terrella/internal/search/trial"
)

// A Measurement says how often a failure occurs in worlds like its own. Later runs of the test need that
// to tell a fix from luck.
type Measurement struct {
	weight cause.Weight
	rates  []plan.Rate
	timers []plan.Duration // see plan.File.LongTimers
	sleeps []plan.Sleep    // see plan.File.Sleeps
	turn   string          // see Host.Turn
}

func (v *investigation) measure(r Result) (m Measurement) {
	v.Observer.Stage("measuring how often it occurs")
	q, c := v.inquiry(r), r.Smallest().Case
	if !r.Brief {
		m.weight = q.Weigh()
	}
	m.rates = q.Measure(r.lastReplay().outcome, m.weight)
	v.workers.Wait()
	if r.First.Sweep != nil && !v.Host.Late() {
		for _, timer := range sweep.LongTimers(pool.Serial(v.Host.Run), r.First.Case) {
			m.timers = append(m.timers, plan.Duration(timer.Length))
		}
	}
	if source.Library() && len(m.weight.Odds) > 0 {
		m.turn = v.Host.Turn(c, m.weight.Siblings(c))
	}
	return m
}

// listSleeps comes after the schedule is minimized, since only that tells whether a failure with faults is a race too.
func (v *investigation) listSleeps(r Result) []plan.Sleep {
	if r.Smallest().Failure.Machine || v.Host.Late() {
		return nil
	}
	return trial.Sleeps(v.Host.Run, v.File(&r), r.Smallest().Case)
}

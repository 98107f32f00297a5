package sweep

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/footprint"
)

// Two requests overlap only if they can conflict, and a request is stalled only where the other one can affect it. The
// worlds without faults show what each request touches. So a pair waits for those of its requests alone, and its stalls
// wait for those of both of its orders.

// conflicts is what a plan knows about that.
type conflicts struct {
	// surveys has what the baselines have shown, by their openings.
	surveys map[string]*faults.Sweep
	// awaitedAlone counts the baselines of single requests that have not run.
	awaitedAlone int
	// races still lack a survey of one of their orders.
	races []*results.Scenario
	// findings are known to the test. Their races are evidence of a conflict, whatever the footprints say.
	findings []plan.Anomaly
	// apart counts the pairs of requests that don't overlap.
	apart int
}

// noteSurvey returns the worlds of pairs that have waited for a baseline.
func (r *requestPlan) noteSurvey(baseline *injection, o *pool.Outcome) (list []*injection) {
	survey := &faults.Sweep{Footprint: footprint.Anything()}
	if o.Sweep != nil && cameToEnd(o) {
		survey = o.Sweep
	}
	r.surveys[baseline.scenario.Opening] = survey
	if baseline.scenario.Purpose == results.Alone {
		if r.awaitedAlone--; r.awaitedAlone == 0 {
			list = r.startConflictingPairs()
		}
	}
	r.races = slices.DeleteFunc(r.races, func(race *results.Scenario) bool {
		first, second := r.surveys[race.Opening], r.surveys[race.Reverse]
		if first == nil || second == nil {
			return false
		}
		stalls := stallsAgainst(first, second.Footprint)
		if race.Rollout != nil {
			stalls = r.stallsOfReleases(race, first, second)
		}
		list = append(list, r.injectionsInto(race, stalls)...)
		return true
	})
	return list
}

// startConflictingPairs drops the other pairs from the plan.
func (r *requestPlan) startConflictingPairs() (list []*injection) {
	r.list = slices.DeleteFunc(r.list, func(s *results.Scenario) bool {
		isApart := s.Sides != nil && !r.mayConflict(s)
		if isApart && s.Purpose == results.AtOnce {
			r.apart++
		}
		return isApart
	})
	for _, s := range r.list {
		if s.Sides != nil {
			list = append(list, r.startScenario(s)...)
		}
	}
	return list
}

func (r *requestPlan) mayConflict(pair *results.Scenario) bool {
	isOfPair := func(a plan.Anomaly) bool {
		return a.Request != a.With && slices.Contains(pair.Subjects, a.Request) && slices.Contains(pair.Subjects, a.With)
	}
	first, second := r.footprintOf(pair.Sides[0]), r.footprintOf(pair.Sides[1])
	return first.Conflicts(second) || slices.ContainsFunc(r.findings, isOfPair)
}

// footprintOf returns what the writes with some openings touch. One that seems to write nothing is not understood.
func (r *requestPlan) footprintOf(openings []string) (all footprint.Set) {
	for _, opening := range openings {
		survey := r.surveys[opening]
		if survey == nil || survey.Footprint.Writes().IsEmpty() {
			return footprint.Anything()
		}
		all = footprint.Union(all, survey.Footprint)
	}
	return all
}

// stallsAgainst returns the faults of a request that matter for a race with another. If the two are in a race although
// they seem to have no conflict, the references know better, and all faults matter.
func stallsAgainst(first *faults.Sweep, second footprint.Set) []faults.RequestFault {
	if !first.Footprint.Conflicts(second) {
		return first.OfRequest
	}
	return slices.DeleteFunc(slices.Clone(first.OfRequest), func(f faults.RequestFault) bool {
		return !f.Touches.Conflicts(second)
	})
}

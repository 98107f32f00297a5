package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A program may choose among a few values at random, as for an A/B test. The usual references often all make the same
// choice, so it takes more twins to see that it is one, and where it is copied.

// twinsForChoices is twinsOf with enough random draws for that.
func (s *Spec) twinsForChoices(same []Script) []Script {
	twins := s.twinsOf(same)
	if inputsOf(same[0].Steps) == nil {
		return twins
	}
	for salt := 2; len(same)+len(twins) < compare.RunsForChoices; salt++ {
		twins = append(twins, same[0].twin(Twin{Salt: salt}))
	}
	return twins
}

// finalJudge returns the judge that decides on a reading which the quick one can't explain.
func (s *Spec) finalJudge(h History, r Reading) *judge {
	j := s.newJudge(h, r.Stage, thorough)
	if s.missing == nil && j.explaining(r.Changes, j.diffWithResponses) == nil && j.isDueToChoice(r.Changes) {
		return s.newJudge(h, r.Stage, withChoices)
	}
	return j
}

// isDueToChoice reports whether a reading has only wrong values, of which further random draws change one. It runs
// each request alone, so that all scenarios share those runs.
func (j *judge) isDueToChoice(got state.Changes) bool {
	all := j.diffWithResponses(got, j.nearest(got))
	if j.missing != nil || j.IsPair() || slices.ContainsFunc(all, isNoChoice) {
		return false
	}
	isAmongThem := func(d compare.Difference) bool {
		return slices.ContainsFunc(all, func(other compare.Difference) bool { return meet(d, other) })
	}
	for _, input := range j.inputs() {
		if j.Actions[input.Action].Reads {
			continue
		}
		_, alone := j.profile.best(input.Action).scripts()
		alone.Steps = append(alone.Steps, idleScript(j.history.Scenario).Steps...)
		for _, twin := range j.twinsForChoices(alone.variations(2)) {
			changes := j.model.DiffRows(j.result(twin, AfterMinutes), j.result(alone, AfterMinutes))
			if j.missing != nil {
				return false
			}
			if slices.ContainsFunc(changes, isAmongThem) {
				return true
			}
		}
	}
	return false
}

// isNoChoice reports whether a difference is more than another value. A number in an earlier row is an amount.
func isNoChoice(d compare.Difference) bool {
	if d.Columns == nil || d.IsBehindMasks() {
		return true
	}
	isAmount := func(column string) bool { return change(d, column) != nil }
	isMissing := func(column string) bool {
		_, hasIt := d.Got.Value(column)
		return !hasIt
	}
	return slices.ContainsFunc(d.Columns, isMissing) || d.Got.IsEarlier() && slices.ContainsFunc(d.Columns, isAmount)
}

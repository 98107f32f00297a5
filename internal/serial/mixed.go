package serial

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// The references of a race of releases have both. This file compares them with those that have only one.

// outcomesOfNeither returns a finding if the second of two requests gets an outcome that neither release gives it
// alone. That needs no overlap: the old release may overlook a booking that the new one has stored elsewhere.
func (s *Spec) outcomesOfNeither(h History) []Finding {
	j := s.newJudge(h, h.Readings[len(h.Readings)-1].Stage, quick)
	for _, o := range j.allowed {
		if len(o.inputs()) != 2 || j.response(o, 0).Outcome != Accepted {
			continue
		}
		second := o.calls[1]
		isAccepted := second.Outcome == Accepted
		hasItsOutcome := func(o order) bool { return (j.response(o, 1).Outcome == Accepted) == isAccepted }
		isUsual := func(when Upgrade) bool {
			alone := o.inOneRelease(when)
			return hasItsOutcome(alone) || j.response(alone, 0).Outcome != Accepted
		}
		if !hasItsOutcome(o) || isUsual(NoUpgrade) || isUsual(UpgradeLast) || isUsual(UpgradeFirst) {
			continue
		}
		names := s.names(o.inputs())
		result := fmt.Sprintf("%s after the other release has served %s, but %s with either release alone",
			second.describe(), names[0], j.response(o.inOneRelease(UpgradeFirst), 1).describe())
		f := failureOfDeploy(names[1], plan.WithDeploy, result)
		if isAccepted {
			f.Kind, f.Anomalies[0].Kind = results.NoSerialOrder, results.NoSerialOrder
			table := results.ResponseTable + s.Actions[second.Action].Route
			f.Anomalies[0].Differences = differencesOf(table, []string{outcomeColumn}, false)
		}
		return []Finding{f}
	}
	return nil
}

// inOneRelease returns an order as one release takes it.
func (o order) inOneRelease(when Upgrade) order {
	o.script.Steps, o.script.Upgrade, o.script.Upgraded = routed(o.script.Steps, ""), when, 0
	if when == NoUpgrade {
		o.script.From = ""
	}
	return o
}

// differingByRelease returns an order from which a reading differs only in what the two releases do differently.
// Either may have taken up some later work, and a proxy may have given it a request.
func (j *judge) differingByRelease(got state.Changes, diff comparison) *order {
	if j.effort == quick || !j.history.Scenario.IsRaceOfReleases() {
		return nil
	}
	for _, o := range j.allowed {
		if o.script.Key() != o.usual().script.Key() {
			continue
		}
		inOld, inNew := o.inOneRelease(UpgradeLast), o.inOneRelease(UpgradeFirst)
		intended := j.model.DiffRows(j.resultOf(inOld), j.resultOf(inNew))
		if apartFrom(diff(got, o), intended) == nil && !exceedsBoth(diff(got, inOld), diff(got, inNew)) {
			return &o
		}
	}
	return nil
}

// exceedsBoth reports whether a reading has a number that is not between those of two references, or a copy of a row
// that neither has. No way to share the work leads to that.
func exceedsBoth(fromOld, fromNew []compare.Difference) bool {
	for _, a := range fromOld {
		for _, b := range fromNew {
			if a.Got == nil || b.Got == nil || !meet(a, b) {
				continue
			}
			if isInsert(a) && isInsert(b) && (a.Copy || b.Copy) {
				return true
			}
			isOnOneSide := func(column string) bool {
				if !slices.Contains(b.Columns, column) {
					return false
				}
				one, other := change(a, column), change(b, column)
				return one != nil && other != nil && one.Sign() == other.Sign()
			}
			if slices.Equal(a.Got.Raw, b.Got.Raw) && slices.ContainsFunc(a.Columns, isOnOneSide) {
				return true
			}
		}
	}
	return false
}

package serial

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// Two releases may each be free of races, and still take different locks. So the usual races run again while both are
// up. Their references stop the deploy at the same stage, and send each request to the same release, one at a time.

// IsRaceOfReleases reports whether a scenario has one release overtake the other.
func (sc *Scenario) IsRaceOfReleases() bool { return sc.Rollout.IsRacing() }

// addRacesOfReleases repeats some of the scenarios that have been listed, at each stage that has both releases.
func (l *lister) addRacesOfReleases() {
	if l.Deploy == nil {
		return
	}
	usual := slices.Clone(l.list)
	for _, stage := range l.Deploy.racingRollouts() {
		for _, listed := range usual {
			replicasMayRace := stage.Server != "" && (listed.Purpose == results.Alone || listed.Purpose == results.Job)
			if listed.Purpose == results.Race || replicasMayRace {
				l.list = append(l.list, l.raceAt(stage, listed))
			}
		}
	}
}

// raceAt returns a scenario as a race of releases.
func (l *lister) raceAt(stage plan.Rollout, s results.Scenario) results.Scenario {
	if s.HasOvertaking() {
		opposite := stage
		opposite.Server = stage.Server.Other()
		s.Reverse = l.openingOfOvertaker(s) + opposite.String()
	}
	for _, n := range changing(l.Deploy.Nodes[:stage.Upgraded]) {
		if !n.IsJob {
			s.Upgraded = append(s.Upgraded, n.Name)
		}
	}
	s.Purpose, s.Rollout = results.Race, &stage
	s.Opening += stage.String()
	s.Code += stage.String()
	s.Single, s.Sides = "", nil
	return s
}

// openingOfOvertaker returns one that shows the calls of the second request of a race.
func (l *lister) openingOfOvertaker(race results.Scenario) string {
	if !race.HasJob {
		return cmp.Or(race.Reverse, race.Opening)
	}
	t := l.profile.best(l.index(race.Steps[len(race.Steps)-1].Request))
	return l.describe(results.Alone, results.SameRows, t.setup, l.send(t.action, plan.Afterwards)).Opening
}

// routed returns the steps of a race of releases, each with the release that gets its request.
func routed(steps []Step, first plan.Release) []Step {
	steps = slices.Clone(steps)
	for i, step := range steps {
		if step.Start == plan.Overtaking {
			steps[i].To = first.Other()
		} else if !step.IsSkip() {
			steps[i].To = first
		}
	}
	return steps
}

// resolveRace finds out whether the requests of a race of releases can be sent.
func (s *Spec) resolveRace(sc *Scenario) {
	sc.upgrades = []Upgrade{UpgradeMidway}
	if s.reference(s.orders(usualHistory(sc), false)[0].script).SetupError != "" {
		sc.NotDeployed = "the releases do not race for data that the old one can't prepare"
	}
}

// workingInEitherRelease returns an order from which a reading differs only in later work that the two releases do
// differently. Either may have taken that up.
func (j *judge) workingInEitherRelease(got state.Changes, diff comparison) *order {
	if j.effort == quick || !j.history.Scenario.IsRaceOfReleases() {
		return nil
	}
	for _, o := range j.allowed {
		if o.script.Key() != o.usual().script.Key() {
			continue
		}
		inOld, inNew := j.inOneRelease(o, UpgradeLast), j.inOneRelease(o, UpgradeFirst)
		intended := j.amongLaterWork(o, j.model.DiffRows(inOld, inNew))
		isBeyondBoth := exceedsBoth(j.model.DiffRows(got, inOld), j.model.DiffRows(got, inNew))
		if apartFrom(diff(got, o), intended) == nil && !isBeyondBoth {
			return &o
		}
	}
	return nil
}

// inOneRelease returns the data that an order leaves if one release does all of it.
func (j *judge) inOneRelease(o order, when Upgrade) state.Changes {
	o.script.Steps, o.script.Upgrade, o.script.Upgraded = routed(o.script.Steps, ""), when, 0
	return j.reference(o.script).Changes[j.stage]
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

// amongLaterWork returns those of some differences that may be due to what follows the responses of an order.
func (j *judge) amongLaterWork(o order, all []compare.Difference) []compare.Difference {
	sc := *j.history.Scenario
	if all == nil || Skipped(sc.Steps) > 0 { // nothing tells the work of a job apart
		return all
	}
	sc.Rollout = &plan.Rollout{From: sc.Rollout.From}
	var work []compare.Difference
	for _, input := range o.inputs() {
		sc.Steps = []Step{{Input: Input{input.Action, Main}}}
		work = append(work, j.laterWork(&sc)...)
	}
	return slices.DeleteFunc(all, func(d compare.Difference) bool {
		mayShowWork := work != nil && d.Table().Origin != state.Stored
		return !mayShowWork && !touches(d, work)
	})
}

// withoutOldRaces leaves out the findings that the old release has by itself. The deploy may be meant to fix those.
func (s *Spec) withoutOldRaces(h History, findings []Finding) []Finding {
	const maxHolds = 40 // a poller may write something new in each round
	isGrave := func(f Finding) bool { return f.Kind != results.OverlappingResponses }
	var known []plan.Anomaly
	isKnown := func(f Finding) bool { return samebug.Subtract(f.Anomalies, known) == nil }
	for _, sc := range inOldRelease(h.Scenario) {
		for hold := 1; hold <= maxHolds && slices.ContainsFunc(findings, isGrave); hold++ {
			race, isHeld := s.historyWithHold(sc, hold)
			if !isHeld {
				break
			}
			for _, f := range append(s.judgeReadings(race).Findings, s.deadlocks(race)...) {
				known = append(known, f.Anomalies...)
			}
			findings = slices.DeleteFunc(findings, isKnown)
		}
	}
	if len(findings) == 0 {
		return nil
	}
	return findings
}

// inOldRelease returns a race of releases as the old one has it alone, with either request first.
func inOldRelease(race *Scenario) []*Scenario {
	sc := *race
	sc.Steps, sc.Rollout = routed(race.Steps, ""), &plan.Rollout{From: race.Rollout.From, Racing: true}
	inputs := inputsOf(sc.Steps)
	if len(inputs) < 2 || inputs[0].Action == inputs[1].Action {
		return []*Scenario{&sc}
	}
	reversed := sc
	reversed.Steps = []Step{{Input: inputs[1]}, {Input: inputs[0], Start: plan.Overtaking}}
	return []*Scenario{&sc, &reversed}
}

// historyWithHold returns what a scenario leads to if it waits before one of its writes. It reports false if there are
// fewer writes, or if that run is missing.
func (s *Spec) historyWithHold(sc *Scenario, hold int) (_ History, isHeld bool) {
	script := deployed(sc, UpgradeMidway)
	script.Hold = hold
	r := s.reference(script)
	h := History{Scenario: sc, Began: r.Began, Ending: Extended, Faults: 1, Deadlocked: r.Deadlocked}
	for i, step := range sc.Steps {
		if !step.IsSkip() {
			h.Calls = append(h.Calls, Call{Input: step.Input, Step: i, Response: r.Responses[len(h.Calls)]})
		}
	}
	h.Readings = []Reading{
		{Stage: AfterMinutes, Changes: r.Changes[AfterSteps]},
		{Stage: AfterMinutes, Changes: r.Changes[AfterMinutes]},
		{Stage: AfterHours, Changes: r.Changes[AfterHours]},
	}
	return h, r.WasHeld
}

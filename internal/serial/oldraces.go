package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
)

// A deploy may be meant to fix a race, which then still shows while the old release runs. So before a race of releases
// is reported, the old one gets the same requests alone, and waits before each of its writes in turn.

// withoutOldRaces leaves out the findings that the old release has by itself.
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

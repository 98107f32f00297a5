package serial

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// In a relay, the old release changes what the new one has made. The data may then rightly be a mix of what the two
// write, so this file asks only for what they agree on.

// IsRelay reports whether a scenario sends one write to the new release, and another that builds on it to the old one.
func (sc *Scenario) IsRelay() bool { return sc.lacksSerialOrder() && !sc.Rollout.InUse }

// lacksSerialOrder reports whether several requests come at different stages of a deploy, as they do in no reference.
func (sc *Scenario) lacksSerialOrder() bool {
	return sc.Rollout != nil && !sc.IsRaceOfReleases() && len(inputsOf(sc.Steps)) > 1
}

// JudgeRelay returns the verdict on the data that such a scenario has left when the deploy is done.
func (s *Spec) JudgeRelay(h History, r Reading) (Verdict, []Script) {
	return ask(s, func(*profile) Verdict {
		sc := h.Scenario
		m := interim{s, h, s.reference(deployed(sc, UpgradeLast)), s.reference(deployed(sc, UpgradeFirst))}
		if s.missing != nil || h.Faults > 0 || h.Calls[len(h.Calls)-1].Outcome != Accepted {
			return Verdict{}
		}
		if lost := m.lostWord(r.Changes); lost != nil {
			return Verdict{Findings: lost}
		}
		return Verdict{Findings: m.unlikeBothReleases(r.Changes)}
	})
}

// afterRelay completes a headline.
func (m interim) afterRelay() string {
	names := m.names(inputsOf(m.Scenario.Steps))
	return fmt.Sprintf("once the new release has served %s, and the old one %s", names[0], names[1])
}

// lostWord returns a finding if a reading lacks a value that the client has sent, and that the new release keeps.
func (m interim) lostWord(reading state.Changes) []Finding {
	ofSecond := append(wordsOf(m.inOld.Sent[1]), m.Scenario.Steps[1].Value(len(m.Actions)))
	for _, d := range m.withoutIgnored(m.inNew.Changes[AfterSteps]) {
		got, inOld := reading, m.inOld.Changes[AfterSteps]
		if d.Origin == state.Read {
			got, inOld = resultOf(got, d.Name), resultOf(inOld, d.Name)
		}
		for _, word := range m.wordsSent(m.Scenario, m.inOld) {
			isUnknownToOld := slices.Contains(ofSecond, word) && !holds(inOld, word)
			if columns := columnsWith(d, word); columns != nil && !holds(got, word) && !isUnknownToOld {
				headline := fmt.Sprintf("%s lacks %q %s", d.Name, word, m.afterRelay())
				return []Finding{m.finding(results.LostEffect, headline, differencesOf(d.Name, columns, true))}
			}
		}
	}
	return nil
}

// unlikeBothReleases returns a finding if a reading has another sum or state than each release leaves alone.
func (m interim) unlikeBothReleases(reading state.Changes) []Finding {
	model := m.modelOfDeploy(m.Scenario, AfterSteps)
	inOld, inNew := m.inOld.Changes[AfterSteps], m.inNew.Changes[AfterSteps]
	intended := model.DiffRows(inOld, inNew)
	// The old release is too late for the migration, which the worlds of its request alone have judged.
	migrated := model.DiffRows(inOld.Only(state.Stored), m.inOld.BeforeUpgrade)
	all := apartFrom(model.DiffRows(reading, inNew), append(intended, migrated...))
	if all == nil || !m.wasInOrder(model) {
		return nil
	}
	headline := describe(all[0], "either release alone") + ", " + m.afterRelay()
	return []Finding{m.finding(results.NoSerialOrder, headline, differences(all))}
}

// wasInOrder reports whether the second request has met the data that it meets in the references. It has not if the
// work of the first has waited for the end of the deploy, or if either was sent twice.
func (m interim) wasInOrder(model *compare.Model) bool {
	first := deployed(m.Scenario, UpgradeFirst)
	first.Steps = first.Steps[:1]
	if len(m.Calls) != len(m.Scenario.Steps) {
		return false
	}
	return model.DiffRows(m.Earliest, m.reference(first).Changes[AfterSteps]) == nil
}

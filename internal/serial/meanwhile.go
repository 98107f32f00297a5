package serial

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// This file judges what clients see while the old release meets the new schema. No reference has that state, so it
// asks only for what both releases give alone.

// An interim has a history of a rollout so far, with the references in which one release takes all of its steps.
type interim struct {
	*Spec
	History
	inOld, inNew *Reference
}

// JudgeMeanwhile returns the verdict on the calls of a rollout so far, and on the reading that follows them. That
// has no changes if none was made.
func (s *Spec) JudgeMeanwhile(h History, r Reading) (Verdict, []Script) {
	return ask(s, func(*profile) Verdict {
		sc := h.Scenario
		m := interim{s, h, s.reference(deployed(sc, UpgradeLast)), s.reference(deployed(sc, UpgradeFirst))}
		switch {
		case s.missing != nil || h.Faults > 0:
			return Verdict{}
		case r.Changes == nil:
			return Verdict{Findings: m.failingWrite()}
		}
		return Verdict{Findings: slices.Concat(m.failingReads(r.Changes), m.gaps(r.Changes))}
	})
}

// when completes a headline.
func (m interim) when() string {
	if r := m.Scenario.Rollout; r.Rollback == "" {
		return " while both releases run, after the upgrade of " + source.Count(r.Upgraded, "node")
	}
	return " after a rollback"
}

func (m interim) failure(name, result string) Finding {
	result += m.when() + ", although it works with either release alone"
	return m.withRemark(failureOfDeploy(name, m.Scenario.Rollout.With(), result))
}

func (m interim) withRemark(f Finding) Finding {
	if m.Scenario.Rollout.Rollback != "" {
		f.Remark = "If you never roll back, add to workload.Serial: NoRollback: true"
	}
	return f
}

// failingWrite returns a finding if the latest write has failed, although it works with either release alone.
func (m interim) failingWrite() []Finding {
	last := m.Calls[len(m.Calls)-1]
	isRepeat := len(m.Calls) > 1 && m.Calls[len(m.Calls)-2].Step == last.Step
	switch {
	case last.Outcome == Accepted:
	case isRepeat && (last.Outcome == Refused || last.Outcome == Conflict): // the first attempt may have worked
	case m.inOld.Responses[last.Step].Outcome == Accepted && m.inNew.Responses[last.Step].Outcome == Accepted:
		return []Finding{m.failure(m.Actions[last.Action].Name, last.describe())}
	}
	return nil
}

// failingReads is like failingWrite for the GET requests. A 404 may be due to work that is still to be done.
func (m interim) failingReads(reading state.Changes) (findings []Finding) {
	for _, d := range m.inOld.BeforeUpgrade.Only(state.Read) {
		_, failsInOld := statusOf(m.inOld.BeforeUpgrade, d.Name)
		_, failsInNew := statusOf(m.inNew.Changes[AfterSteps], d.Name)
		if status, _ := statusOf(reading, d.Name); isServerError(status) && !failsInOld && !failsInNew {
			findings = append(findings, m.failure(d.Name, "the status "+status))
		}
	}
	return findings
}

func isServerError(status string) bool { return status == "0" || strings.HasPrefix(status, "5") }

// gaps returns a finding for each GET request that lacks a value of the client which either release alone returns.
func (m interim) gaps(reading state.Changes) (findings []Finding) {
	last := m.Calls[len(m.Calls)-1]
	if last.Outcome != Accepted {
		return nil
	}
	sent := m.wordsSent(m.Scenario, m.inOld)
	for _, d := range m.withoutIgnored(m.inOld.BeforeUpgrade.Only(state.Read)) {
		result, fresh := resultOf(reading, d.Name), resultOf(m.inNew.Changes[AfterSteps], d.Name)
		if status, _ := statusOf(result, d.Name); len(result) == 0 || isServerError(status) {
			continue
		}
		i := slices.IndexFunc(sent, func(word string) bool {
			return holds(state.Changes{d}, word) && holds(fresh, word) && !holds(result, word)
		})
		if i < 0 || m.mayAwaitWork() {
			continue
		}
		headline := fmt.Sprintf("%s lacks %q%s, although either release alone returns that", d.Name, sent[i], m.when())
		findings = append(findings, m.finding(results.StaleRead, headline, differencesOf(d.Name, nil, true)))
	}
	return findings
}

// mayAwaitWork reports whether both releases run, and the request has work that may wait for the end of the deploy.
func (m interim) mayAwaitWork() bool {
	return m.Scenario.Rollout.IsMixed() && m.laterWork(m.Scenario) != nil
}

func (m interim) finding(kind, headline string, differences []plan.Difference) Finding {
	name := m.Actions[m.Calls[len(m.Calls)-1].Action].Name
	anomaly := plan.Anomaly{Kind: kind, Request: name, With: m.Scenario.Rollout.With()}
	return m.withRemark(Finding{
		Kind: kind, Headline: headline, Signature: []string{name, anomaly.With, differences[0].Where},
		Anomalies: []plan.Anomaly{anomaly.Adding(differences...)},
	})
}

// IsRelay reports whether a scenario sends one write to the new release, and another that builds on it to the old one.
func (sc *Scenario) IsRelay() bool { return sc.Rollout != nil && len(inputsOf(sc.Steps)) > 1 }

// JudgeRelay returns the verdict on the data that such a scenario has left when the deploy is done. That may rightly be
// a mix of what the releases write, so only the values that the client has sent are looked for.
func (s *Spec) JudgeRelay(h History, r Reading) (Verdict, []Script) {
	return ask(s, func(*profile) (v Verdict) {
		sc := h.Scenario
		m := interim{s, h, s.reference(deployed(sc, UpgradeLast)), s.reference(deployed(sc, UpgradeFirst))}
		if s.missing != nil || h.Faults > 0 || h.Calls[len(h.Calls)-1].Outcome != Accepted {
			return v
		}
		first, second := s.Actions[sc.Steps[0].Action].Name, s.Actions[sc.Steps[1].Action].Name
		ofSecond := append(wordsOf(m.inOld.Sent[1]), sc.Steps[1].Value(len(s.Actions)))
		for _, d := range s.withoutIgnored(m.inNew.Changes[AfterSteps]) {
			got, inOld := r.Changes, m.inOld.Changes[AfterSteps]
			if d.Origin == state.Read {
				got, inOld = resultOf(got, d.Name), resultOf(inOld, d.Name)
			}
			for _, word := range s.wordsSent(sc, m.inOld) {
				isUnknownToOld := slices.Contains(ofSecond, word) && !holds(inOld, word)
				if columns := columnsWith(d, word); columns != nil && !holds(got, word) && !isUnknownToOld {
					headline := fmt.Sprintf("%s lacks %q once the new release has served %s, and the old one %s",
						d.Name, word, first, second)
					return Verdict{Findings: []Finding{m.finding(results.LostEffect, headline, differencesOf(d.Name, columns, true))}}
				}
			}
		}
		return v
	})
}

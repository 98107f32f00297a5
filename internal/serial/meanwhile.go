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
		case sc.Rollout.InUse: // no cache has had the time to expire
			return Verdict{Findings: m.failingReads(r.Changes)}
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
	if isRepeat && (last.Outcome == Refused || last.Outcome == Conflict) {
		// The first attempt has had an effect, so its server was up. Without a response it may have worked.
		last = m.Calls[len(m.Calls)-2]
		const firstServerError = 500
		if last.Status < firstServerError {
			return nil
		}
	}
	worksAlone := m.inOld.Responses[last.Step].Outcome == Accepted && m.inNew.Responses[last.Step].Outcome == Accepted
	if last.Outcome == Accepted || !worksAlone {
		return nil
	}
	return []Finding{m.failure(m.Actions[last.Action].Name, last.describe())}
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
			isMissing := holds(state.Changes{d}, word) && holds(fresh, word) && !holds(result, word)
			return isMissing && !m.mayAwaitWork(d.Name, word)
		})
		if i < 0 {
			continue
		}
		headline := fmt.Sprintf("%s lacks %q%s, although either release alone returns that", d.Name, sent[i], m.when())
		findings = append(findings, m.finding(results.StaleRead, headline, differencesOf(d.Name, nil, true)))
	}
	return findings
}

// mayAwaitWork reports whether both releases run, and a GET request may need the later work of the write to show a
// word. That work may wait for the end of the deploy.
func (m interim) mayAwaitWork(request, word string) bool {
	needsWork := func(when Upgrade) bool {
		earliest := slices.MaxFunc(m.glimpses(m.Scenario, when), func(a, b glimpse) int {
			return size(a.pending) - size(b.pending)
		})
		return !holds(resultOf(earliest.Changes, request), word)
	}
	if !m.Scenario.Rollout.IsMixed() || m.laterWork(m.Scenario) == nil {
		return false
	}
	return needsWork(UpgradeLast) || needsWork(UpgradeFirst)
}

func (m interim) finding(kind, headline string, differences []plan.Difference) Finding {
	name := m.Actions[m.Calls[len(m.Calls)-1].Action].Name
	anomaly := plan.Anomaly{Kind: kind, Request: name, With: m.Scenario.Rollout.With()}
	return m.withRemark(Finding{
		Kind: kind, Headline: headline, Signature: []string{name, anomaly.With, differences[0].Where},
		Anomalies: []plan.Anomaly{anomaly.Adding(differences...)},
	})
}

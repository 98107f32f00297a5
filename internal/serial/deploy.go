package serial

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// During a deploy, two releases share the data and the queues. A request is sent at each stage of that, and has to have
// the effect that it has under one of the releases alone. The references are upgraded while nothing else goes on, so
// their migration translates the data. That hides what the migration itself loses, which is checked apart.

// A Deploy is the upgrade that a test checks.
type Deploy struct {
	// Nodes is how many it upgrades, and Servers how many addresses the clients have.
	Nodes, Servers int
}

// An Upgrade says when a reference gets the new release.
type Upgrade int

const (
	UpgradeFirst Upgrade = 1 + iota // before its steps
	UpgradeLast                     // when the work of its steps is done
)

// rollouts returns the stages at which each write is sent, given how long its work takes.
func (d *Deploy) rollouts(settle time.Duration) (all []plan.Rollout) {
	for stopped := range d.Nodes {
		all = append(all, plan.Rollout{Stopped: stopped})
	}
	// A worker in the server's own process may get to the work while that shuts down, unless it has just had a round.
	const moments = 8
	for i := 1; i < moments && settle > settleTimes[0]; i++ {
		all = append(all, plan.Rollout{Delay: plan.Duration(settle / moments * time.Duration(i))})
	}
	for upgraded := 1; upgraded < d.Nodes; upgraded++ {
		for client := range min(d.Servers, 2) {
			for _, worker := range []plan.Release{plan.OldRelease, plan.NewRelease} {
				all = append(all, plan.Rollout{Upgraded: upgraded, Worker: worker, Client: client})
			}
		}
	}
	return all
}

// addRollouts adds the scenarios that send a write during the deploy, alone and with each job that follows it.
func (l *lister) addRollouts(t *trial) {
	if l.Deploy == nil || t.response.Outcome != Accepted {
		return
	}
	sequences := [][]plan.Step{{l.send(t.action, plan.Afterwards)}}
	for _, found := range t.jobs {
		if found.isOwn {
			sequences = append(sequences, slices.Concat(sequences[0], found.steps()))
		}
	}
	for _, steps := range sequences {
		for _, rollout := range l.Deploy.rollouts(t.settle) {
			listed := l.describe(results.Deploy, results.SameRows, t.setup, steps...)
			listed.Rollout = &rollout
			listed.Opening += rollout.String()
			l.list = append(l.list, listed)
		}
	}
}

// inEitherRelease returns some orders as the old release serves them, and as the new one does.
func inEitherRelease(orders []order) (all []order) {
	for _, o := range orders {
		for _, o.script.Upgrade = range []Upgrade{UpgradeLast, UpgradeFirst} {
			all = append(all, o)
		}
	}
	return all
}

// deployFindings returns what is wrong with a deploy apart from the effect of its request.
func (s *Spec) deployFindings(h History) []Finding {
	if h.Scenario.Rollout == nil {
		return nil
	}
	alone := idleScript(h.Scenario)
	alone.Steps = h.Scenario.Steps
	return slices.Concat(s.failuresOfRollout(h, alone), s.lossesOfMigration(alone))
}

// failuresOfRollout returns a finding for each request that has failed while both releases ran, although it works with
// either of them alone. The script has the steps of the scenario.
func (s *Spec) failuresOfRollout(h History, alone Script) (findings []Finding) {
	rollout := h.Scenario.Rollout
	if !rollout.IsMixed() || h.Faults > 0 {
		return nil
	}
	inOld, inNew := alone, alone
	inOld.Upgrade, inNew.Upgrade = UpgradeLast, UpgradeFirst
	before, after := s.reference(inOld), s.reference(inNew)
	add := func(name, response string) {
		findings = append(findings, Finding{
			Kind: results.FailingRequest, Signature: []string{name, plan.WithDeploy},
			Anomalies: []plan.Anomaly{{Kind: results.FailingRequest, Request: name, With: plan.WithDeploy}},
			Headline: fmt.Sprintf("%s gets %s after the upgrade of %s, although it works with either release alone",
				name, response, source.Count(rollout.Upgraded, "node")),
			Remark: "The old release has to keep working until its last node is upgraded.",
		})
	}
	calls := slices.DeleteFunc(slices.Clone(h.Calls), func(c Call) bool { return c.Use == Final })
	last := calls[len(calls)-1]
	worksAlone := before.Responses[0].Outcome == Accepted && after.Responses[0].Outcome == Accepted
	isDone := last.Outcome == Accepted || len(calls) > 1 && last.Outcome != Unknown && last.Outcome != Unsent
	if worksAlone && !isDone {
		add(s.Actions[last.Action].Name, last.describe())
	}
	for _, d := range h.MixedResults {
		status, fails := statusOf(h.MixedResults, d.Name)
		_, failsBefore := statusOf(before.BeforeUpgrade, d.Name)
		_, failsAfter := statusOf(after.Changes[AfterSteps], d.Name)
		if isOutage := status == "0" || strings.HasPrefix(status, "5"); fails && isOutage && !failsBefore && !failsAfter {
			add(d.Name, "the status "+status)
		}
	}
	return findings
}

// statusOf returns the status of a GET request in a reading, if it has failed.
func statusOf(reading state.Changes, request string) (status string, fails bool) {
	for _, d := range reading.Only(state.Read) {
		if d.Name == request {
			return slices.Concat(d.Written()...).Value(StatusColumn)
		}
	}
	return "", false
}

// lossesOfMigration returns a finding if the upgrade loses what the old release has stored for a request.
func (s *Spec) lossesOfMigration(alone Script) []Finding {
	alone.Upgrade = UpgradeLast
	idle := alone
	idle.Steps = slices.DeleteFunc(slices.Clone(alone.Steps), func(step Step) bool { return !step.IsSkip() })
	with, without := s.reference(alone), s.reference(idle)
	model := s.learn(withScripts(s.profiled.scripts, alone.variations(2), idle.variations(2)), AfterSteps)
	if s.missing != nil {
		return nil
	}
	input := inputsOf(alone.Steps)[0]
	name := s.Actions[input.Action].Name
	sent := append(wordsOf(with.Sent), input.Value(len(s.Actions)))
	before, after := s.compared(with.BeforeUpgrade), s.compared(with.Changes[AfterSteps])

	var lost []plan.Difference
	var headline string
	note := func(table, sentence string) {
		lost = append(lost, differencesOf(table, nil, true)...)
		if headline == "" {
			headline = sentence
		}
	}
	if model.DiffRows(after, s.compared(without.Changes[AfterSteps])) == nil {
		for _, effect := range model.DiffRows(before, s.compared(without.BeforeUpgrade)) {
			note(effect.Table().Name, "after the upgrade, nothing is left of what "+name+" has stored")
		}
	}
	for _, d := range before {
		holders := after // a value may move to any other table, and a GET request may show that it has another form
		if d.Origin == state.Read {
			holders = slices.DeleteFunc(after.Only(state.Read), func(other *state.Delta) bool { return other.Name != d.Name })
		}
		for _, word := range sent {
			if holds(state.Changes{d}, word) && !holds(holders, word) {
				note(d.Name, fmt.Sprintf("after the upgrade, %s has lost %q, which %s has stored", d.Name, word, name))
			}
		}
	}
	if lost == nil {
		return nil
	}
	anomaly := plan.Anomaly{Kind: results.LostEffect, Request: name, With: plan.WithMigration}
	return []Finding{{
		Kind: results.LostEffect, Headline: headline, Signature: []string{name, plan.WithMigration}, OfReferences: true,
		Anomalies: []plan.Anomaly{anomaly.Adding(lost...)},
		Remark:    "If the new release deletes that on purpose, add the finding to the baseline.",
	}}
}

// compared leaves out the tables that the test ignores.
func (s *Spec) compared(reading state.Changes) state.Changes {
	return slices.DeleteFunc(slices.Clone(reading), func(d *state.Delta) bool { return s.options.Ignore.Covers(d.Name) })
}

// holds reports whether some row that a reading has as written contains a word.
func holds(reading state.Changes, word string) bool {
	for _, d := range reading {
		for _, cell := range slices.Concat(d.Written()...) {
			if slices.Contains(wordsOf(cell.Value), word) {
				return true
			}
		}
	}
	return false
}

// wordsOf returns the words of a text, in lower case. Mere numbers are left out, since a migration may give them
// another unit.
func wordsOf(text string) []string {
	isSeparator := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) && c != '-' }
	isNumber := func(word string) bool { return !strings.ContainsFunc(word, unicode.IsLetter) }
	return slices.DeleteFunc(strings.FieldsFunc(strings.ToLower(text), isSeparator), isNumber)
}

package serial

import (
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// During a deploy, two releases share the data and the queues. A request is sent at each stage of that, and has to have
// the effect that it has under one of the releases alone. The references are upgraded while nothing else goes on, so
// their migration translates the data.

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

// inEitherRelease returns some orders as the old release serves them, and as the new one does, if a scenario allows that.
func inEitherRelease(sc *Scenario, orders []order) (all []order) {
	upgrades := []Upgrade{UpgradeLast, UpgradeFirst}
	if sc.owesOldEffect {
		upgrades = upgrades[:1]
	}
	for _, o := range orders {
		for _, o.script.Upgrade = range upgrades {
			all = append(all, o)
		}
	}
	return all
}

// deployed returns the script that takes the steps of a scenario, with an upgrade before or after them.
func deployed(sc *Scenario, when Upgrade) Script {
	script := idleScript(sc)
	script.Steps, script.Upgrade = sc.Steps, when
	return script
}

// deployedIdly returns the script that only lets the time of a scenario pass, and then upgrades.
func deployedIdly(sc *Scenario) Script {
	script := idleScript(sc)
	script.Upgrade = UpgradeLast
	return script
}

// owesOldEffect reports whether the old release is sure to serve the request of a rollout, and writes to a table for it
// that the new one leaves alone. What the new release does is then no excuse, since it may be unable to finish any work.
func (s *Spec) owesOldEffect(sc *Scenario) bool {
	if sc.Rollout.IsMixed() {
		return false
	}
	inOld, inNew, idle := deployed(sc, UpgradeLast), deployed(sc, UpgradeFirst), deployedIdly(sc)
	scripts := withScripts(s.profiled.scripts, inOld.variations(2), inNew.variations(2), idle.variations(2))
	model := s.learn(scripts, AfterHours)
	effects := func(script Script) []compare.Difference {
		return model.DiffRows(s.reference(script).Changes[AfterHours], s.reference(idle).Changes[AfterHours])
	}
	ofNew := effects(inNew)
	return slices.ContainsFunc(effects(inOld), func(d compare.Difference) bool {
		inSameTable := func(other compare.Difference) bool { return other.Table().ID() == d.Table().ID() }
		return isInsert(d) && d.Table().Origin != state.Read && !slices.ContainsFunc(ofNew, inSameTable)
	})
}

// deployFindings returns what is wrong with a deploy apart from the effect of its request.
func (s *Spec) deployFindings(h History) []Finding {
	if h.Scenario.Rollout == nil {
		return nil
	}
	return slices.Concat(s.failuresOfDeploy(h), s.lossesOfMigration(h.Scenario))
}

// failuresOfDeploy returns a finding for each request that works with the old release, and fails with the new one or
// while both run.
func (s *Spec) failuresOfDeploy(h History) (findings []Finding) {
	sc := h.Scenario
	before, after := s.reference(deployed(sc, UpgradeLast)), s.reference(deployed(sc, UpgradeFirst))
	if s.missing != nil {
		return nil
	}
	add := func(name, with, headline string) {
		findings = append(findings, Finding{
			Kind: results.FailingRequest, Signature: []string{name, with}, Headline: name + " gets " + headline,
			Anomalies:    []plan.Anomaly{{Kind: results.FailingRequest, Request: name, With: with}},
			OfReferences: with == plan.WithRelease,
		})
	}
	const inNew = " from the new release, although it works with the old one"
	inBoth := " after the upgrade of " + source.Count(sc.Rollout.Upgraded, "node") +
		", although it works with either release alone"
	mayJudgeBoth := sc.Rollout.IsMixed() && h.Faults == 0

	calls := slices.DeleteFunc(slices.Clone(h.Calls), func(c Call) bool { return c.Use == Final })
	last := calls[len(calls)-1]
	isRepeatRefused := len(calls) > 1 && (last.Outcome == Refused || last.Outcome == Conflict)
	switch name := s.Actions[last.Action].Name; {
	case before.Responses[0].Outcome != Accepted:
	case after.Responses[0].Outcome != Accepted:
		add(name, plan.WithRelease, after.Responses[0].describe()+inNew)
	case mayJudgeBoth && last.Outcome != Accepted && !isRepeatRefused:
		add(name, plan.WithDeploy, last.describe()+inBoth)
	}
	for _, d := range before.BeforeUpgrade.Only(state.Read) {
		_, failsBefore := statusOf(before.BeforeUpgrade, d.Name)
		alone, failsAlone := statusOf(after.Changes[AfterSteps], d.Name)
		mixed, failsMixed := statusOf(h.MixedResults, d.Name)
		switch {
		case failsBefore:
		case failsAlone:
			add(d.Name, plan.WithRelease, "the status "+alone+inNew)
		case mayJudgeBoth && failsMixed && (mixed == "0" || strings.HasPrefix(mixed, "5")): // a 404 may be a wrong effect
			add(d.Name, plan.WithDeploy, "the status "+mixed+inBoth)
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

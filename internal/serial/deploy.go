package serial

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// During a deploy, two releases share the data and the queues. A request is sent at each stage of that, and has to have
// the effect that it has under one of the releases alone. The references are upgraded while nothing else goes on, so
// their migration translates the data.

// An Upgrade says when a reference gets the new release.
type Upgrade int

const (
	NoUpgrade     Upgrade = iota // as in the worlds without a deploy
	UpgradeFirst                 // before its steps
	UpgradeLast                  // when the work of its steps is done
	UpgradeMidway                // some nodes before its steps, and the others afterwards
)

// resolveRollout finds out which releases may have served the request of a scenario.
func (s *Spec) resolveRollout(sc *Scenario) {
	name, inOld := s.Actions[sc.Steps[0].Action].Name, s.reference(deployed(sc, UpgradeLast))
	switch isNew := inOld.Responses[0].Outcome != Accepted; {
	case s.missing != nil:
	case inOld.SetupError != "":
		sc.NotDeployed = name + " is not sent during the deploy, since the old release can't prepare its data"
	case sc.IsRelay() && inOld.Responses[1].Outcome != Accepted:
		sc.NotDeployed = s.Actions[sc.Steps[1].Action].Name + " is not sent to the old release, which does not accept it"
	case sc.IsRelay():
		s.need(deployed(sc, UpgradeFirst))
	case isNew && (sc.Rollout.IsServedByOld() || sc.Rollout.InUse):
		sc.NotDeployed = name + " is not sent before the upgrade, since the old release does not accept it"
	case sc.Rollout.InUse && sc.Rollout.IsMixed():
		s.need(deployed(sc, UpgradeFirst))
	case sc.Rollout.InUse: // only the upgrade itself can fail
	case isNew:
		sc.upgrades = []Upgrade{UpgradeFirst}
	case sc.Rollout.Interrupt > 0, s.owesOldEffect(sc):
		sc.upgrades = []Upgrade{UpgradeLast}
	default:
		sc.upgrades = []Upgrade{UpgradeLast, UpgradeFirst}
	}
}

// inEitherRelease returns some orders as the old release serves them, and as the new one does, if a scenario allows that.
func inEitherRelease(sc *Scenario, orders []order) (all []order) {
	for _, o := range orders {
		o.script.From = sc.Rollout.From
		if sc.IsRaceOfReleases() {
			o.script.Upgraded = sc.Rollout.Upgraded
		}
		for _, o.script.Upgrade = range sc.upgrades {
			all = append(all, o)
		}
	}
	return all
}

// deployed returns the script that takes the steps of a scenario, with an upgrade before or after them.
func deployed(sc *Scenario, when Upgrade) Script {
	script := idleScript(sc)
	script.Steps, script.Upgrade, script.From = sc.Steps, when, sc.Rollout.From
	return script
}

// deployedIdly returns the script that only lets the time of a scenario pass, and then upgrades.
func deployedIdly(sc *Scenario) Script {
	script := idleScript(sc)
	script.Upgrade, script.From = UpgradeLast, sc.Rollout.From
	return script
}

// scriptsOfDeploy returns the variations that show what differs by chance in the references of a rollout.
func (s *Spec) scriptsOfDeploy(sc *Scenario) [][]Script {
	inOld, inNew := deployed(sc, UpgradeLast), deployed(sc, UpgradeFirst)
	return withScripts(s.profiled.scripts, inOld.variations(2), inNew.variations(2))
}

func (s *Spec) modelOfDeploy(sc *Scenario, at Stage) *compare.Model {
	return s.learn(s.scriptsOfDeploy(sc), at)
}

// owesOldEffect reports whether the old release is sure to serve the request of a rollout, and writes to a table for it
// that the new one leaves alone. What the new release does is then no excuse, since it may be unable to finish any work.
func (s *Spec) owesOldEffect(sc *Scenario) bool {
	if !sc.Rollout.IsServedByOld() {
		return false
	}
	model, idle := s.modelOfDeploy(sc, AfterHours), s.reference(deployedIdly(sc))
	effects := func(when Upgrade) []compare.Difference {
		return model.DiffRows(s.reference(deployed(sc, when)).Changes[AfterHours], idle.Changes[AfterHours])
	}
	ofNew := effects(UpgradeFirst)
	return slices.ContainsFunc(effects(UpgradeLast), func(d compare.Difference) bool {
		inSameTable := func(other compare.Difference) bool { return other.Table().ID() == d.Table().ID() }
		return isInsert(d) && d.Table().Origin != state.Read && !slices.ContainsFunc(ofNew, inSameTable)
	})
}

// A glimpse is a reading that was made right after the response to a request.
type glimpse struct {
	state.Changes
	// pending is the work that was still to be done.
	pending []compare.Difference
}

// glimpses returns several for the request of a rollout in one release, since a quick worker may be done in some.
func (s *Spec) glimpses(sc *Scenario, when Upgrade) (all []glimpse) {
	model, script := s.modelOfDeploy(sc, AfterHours), deployed(sc, when)
	done := s.reference(script).Changes[AfterSteps]
	if when == UpgradeLast {
		done = s.reference(script).BeforeUpgrade
	}
	script.Steps, script.Ending = script.Steps[:1], Immediate
	for _, early := range script.variations(thoroughVariations) {
		reading := s.reference(early).Changes[AfterSteps]
		all = append(all, glimpse{reading, model.DiffRows(done.Only(state.Stored), reading)})
	}
	return all
}

// laterWork returns what either release changes only after its response to the request of a rollout.
func (s *Spec) laterWork(sc *Scenario) (work []compare.Difference) {
	for _, g := range append(s.glimpses(sc, UpgradeLast), s.glimpses(sc, UpgradeFirst)...) {
		work = append(work, g.pending...)
	}
	return work
}

// sharing returns an order if one release has served the request, and the other has done all of its later work.
func (j *judge) sharing(got state.Changes, diff comparison) *order {
	sc := j.history.Scenario
	if j.effort == quick || len(sc.upgrades) < 2 {
		return nil
	}
	work := j.laterWork(sc)
	for _, server := range j.allowed {
		for _, worker := range j.allowed {
			same := worker.script
			same.Upgrade = server.script.Upgrade
			isOtherRelease := worker.script.Upgrade != server.script.Upgrade && same.Key() == server.script.Key()
			if isOtherRelease && isShared(work, diff(got, server), j.diff(got, worker)) {
				return &server
			}
		}
	}
	return nil
}

// isShared reports whether a state differs from that of one release only in some work, and from that of the other only
// outside of that work. The result of a GET request may have parts of both.
func isShared(work, fromServer, fromWorker []compare.Difference) bool {
	isStored := func(d compare.Difference) bool { return d.Table().Origin == state.Stored }
	isMoreThanWork := func(d compare.Difference) bool {
		if d.Table().Origin == state.Read {
			return touches(d, fromWorker)
		}
		return apartFrom([]compare.Difference{d}, work) != nil
	}
	isWork := func(d compare.Difference) bool { return touches(d, work) }
	return slices.ContainsFunc(fromServer, isStored) && slices.ContainsFunc(fromWorker, isStored) &&
		!slices.ContainsFunc(fromServer, isMoreThanWork) && !slices.ContainsFunc(fromWorker, isWork)
}

// fallingBack returns an order if the old release has written a row too late for the migration, and the new one is seen
// to do without that: a GET request asks for each column that is not migrated, and shows the row as it should be.
func (j *judge) fallingBack(got state.Changes, diff comparison) *order {
	sc := j.history.Scenario
	if j.history.Queried == nil || !slices.Contains(sc.upgrades, UpgradeLast) {
		return nil
	}
	inOld := j.reference(deployed(sc, UpgradeLast))
	isShown := func(word string) bool { return holds(j.withoutIgnored(inOld.BeforeUpgrade.Only(state.Read)), word) }
	if j.missing != nil || !slices.ContainsFunc(j.wordsSent(sc, inOld), isShown) {
		return nil
	}
	isUnasked := func(field string) bool {
		column, _, _ := strings.Cut(field, ".")
		return !slices.Contains(j.history.Queried, strings.ToLower(column))
	}
	isOfFinalRequest := func(d compare.Difference) bool { return isInsert(d) && !d.IsOfElement() }
	for _, o := range j.allowed {
		if o.script.Upgrade != UpgradeLast {
			continue
		}
		fromOld := slices.DeleteFunc(j.model.DiffRows(got, j.reference(o.script).BeforeUpgrade), isOfFinalRequest)
		isOther := func(d compare.Difference) bool {
			if d.Table().Origin != state.Stored || d.Fields() == nil {
				return true
			}
			return touches(d, fromOld) || slices.ContainsFunc(d.Fields(), isUnasked)
		}
		if !slices.ContainsFunc(diff(got, o), isOther) {
			return &o
		}
	}
	return nil
}

// deployFindings returns what is wrong with a deploy apart from the effect of its request.
func (s *Spec) deployFindings(h History) []Finding {
	sc := h.Scenario
	if sc.Rollout == nil {
		return nil
	}
	inOld, inNew := s.reference(deployed(sc, UpgradeLast)), s.reference(deployed(sc, UpgradeFirst))
	if s.missing != nil {
		return nil
	}
	return append(s.failuresOfRelease(sc, inOld, inNew), s.lossesOfMigration(sc)...)
}

// JudgeUnsent returns the verdict on a rollout whose request can't be sent at its stage. That may be the only stage of
// a new request, which still has to work after the deploy.
func (s *Spec) JudgeUnsent(sc *Scenario) (Verdict, []Script) {
	return ask(s, func(*profile) Verdict {
		v := Verdict{Warnings: []string{sc.NotDeployed}}
		if sc.lacksSerialOrder() || sc.IsRaceOfReleases() {
			return v
		}
		inOld := s.reference(deployed(sc, UpgradeLast))
		if inOld.SetupError != "" {
			return v
		}
		if inNew := s.reference(deployed(sc, UpgradeFirst)); s.missing == nil {
			v.Findings = s.failuresOfRelease(sc, inOld, inNew)
		}
		return v
	})
}

func failureOfDeploy(name, with, result string) Finding {
	return Finding{
		Kind: results.FailingRequest, Signature: []string{name, with}, Headline: name + " gets " + result,
		Anomalies:    []plan.Anomaly{{Kind: results.FailingRequest, Request: name, With: with}},
		OfReferences: with == plan.WithRelease,
	}
}

// failuresOfRelease returns a finding for each request that works before the deploy or without one, and fails after it.
func (s *Spec) failuresOfRelease(sc *Scenario, inOld, inNew *Reference) (findings []Finding) {
	const when = " from the new release, although it works with the old one"
	const forOldData = " from the new release for data that the old one has prepared, although it works with its own"
	name, response := s.Actions[sc.Steps[0].Action].Name, inNew.Responses[0]
	switch {
	case response.Outcome == Accepted:
	case inOld.Responses[0].Outcome == Accepted:
		findings = append(findings, failureOfDeploy(name, plan.WithRelease, response.describe()+when))
	case response.Outcome == Unsent: // it refers to a field that the responses of the old release lack
	case s.hasAcceptedTrial(sc):
		findings = append(findings, failureOfDeploy(name, plan.WithRelease, response.describe()+forOldData))
	}
	for _, d := range inOld.BeforeUpgrade.Only(state.Read) {
		_, failsInOld := statusOf(inOld.BeforeUpgrade, d.Name)
		if status, fails := statusOf(inNew.Changes[AfterSteps], d.Name); fails && !failsInOld {
			findings = append(findings, failureOfDeploy(d.Name, plan.WithRelease, "the status "+status+when))
		}
	}
	return findings
}

// hasAcceptedTrial reports whether the request of a rollout is accepted after the same setup without any deploy.
func (s *Spec) hasAcceptedTrial(sc *Scenario) bool {
	return slices.ContainsFunc(s.profiled.trials[sc.Steps[0].Action], func(t *trial) bool {
		return t.response.Outcome == Accepted && slices.Equal(t.setup, sc.Setup)
	})
}

// resultOf returns the result of one GET request in a reading.
func resultOf(reading state.Changes, request string) state.Changes {
	return slices.DeleteFunc(reading.Only(state.Read), func(d *state.Delta) bool { return d.Name != request })
}

// statusOf returns the status of a GET request in a reading, if it has failed.
func statusOf(reading state.Changes, request string) (status string, fails bool) {
	for _, d := range resultOf(reading, request) {
		return slices.Concat(d.Written()...).Value(StatusColumn)
	}
	return "", false
}

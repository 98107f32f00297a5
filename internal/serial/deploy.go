package serial

import (
	"fmt"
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
	UpgradeFirst Upgrade = 1 + iota // before its steps
	UpgradeLast                     // when the work of its steps is done
)

// resolveRollout finds out which releases may have served the request of a scenario.
func (s *Spec) resolveRollout(sc *Scenario) {
	name, inOld := s.Actions[sc.Steps[0].Action].Name, s.reference(deployed(sc, UpgradeLast))
	switch isNew := inOld.Responses[0].Outcome != Accepted; {
	case s.missing != nil:
	case inOld.SetupError != "":
		sc.NotDeployed = name + " is not sent during the deploy, since the old release can't prepare its data"
	case isNew && sc.Rollout.IsServedByOld():
		sc.NotDeployed = name + " is not sent before the upgrade, since the old release does not accept it"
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

// modelOfDeploy returns the model by which the references of a rollout agree.
func (s *Spec) modelOfDeploy(sc *Scenario, at Stage) *compare.Model {
	inOld, inNew, idle := deployed(sc, UpgradeLast), deployed(sc, UpgradeFirst), deployedIdly(sc)
	return s.learn(withScripts(s.profiled.scripts, inOld.variations(2), inNew.variations(2), idle.variations(2)), at)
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

// laterWork returns what either release changes only after its response to the request of a rollout.
func (s *Spec) laterWork(sc *Scenario) (work []compare.Difference) {
	model := s.modelOfDeploy(sc, AfterHours)
	for _, when := range []Upgrade{UpgradeLast, UpgradeFirst} {
		script := deployed(sc, when)
		done := s.reference(script).Changes[AfterSteps]
		if when == UpgradeLast {
			done = s.reference(script).BeforeUpgrade
		}
		script.Steps, script.Ending = script.Steps[:1], Immediate
		for _, early := range script.variations(thoroughVariations) { // a quick worker may be done in some
			work = append(work, model.DiffRows(done.Only(state.Stored), s.reference(early).Changes[AfterSteps])...)
		}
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
	touches := func(d compare.Difference, all []compare.Difference) bool {
		return slices.ContainsFunc(all, func(other compare.Difference) bool { return meet(d, other) })
	}
	isMoreThanWork := func(d compare.Difference) bool {
		if d.Table().Origin == state.Read {
			return touches(d, fromWorker)
		}
		isOther := func(column string) bool {
			part := d
			part.Columns = []string{column}
			return !touches(part, work)
		}
		return !touches(d, work) || slices.ContainsFunc(d.Columns, isOther)
	}
	isWork := func(d compare.Difference) bool { return touches(d, work) }
	return slices.ContainsFunc(fromServer, isStored) && slices.ContainsFunc(fromWorker, isStored) &&
		!slices.ContainsFunc(fromServer, isMoreThanWork) && !slices.ContainsFunc(fromWorker, isWork)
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
	findings := s.failuresOfRelease(sc, inOld, inNew)
	if h.Faults == 0 {
		findings = slices.Concat(findings, s.failuresMeanwhile(h, inOld, inNew), s.gapsMeanwhile(h, inOld, inNew))
	}
	return append(findings, s.lossesOfMigration(sc)...)
}

func failureOfDeploy(name, with, result string) Finding {
	f := Finding{
		Kind: results.FailingRequest, Signature: []string{name, with}, Headline: name + " gets " + result,
		Anomalies:    []plan.Anomaly{{Kind: results.FailingRequest, Request: name, With: with}},
		OfReferences: with == plan.WithRelease,
	}
	if with == plan.WithRollback {
		f.Remark = adviceOnRollbacks
	}
	return f
}

const adviceOnRollbacks = "If you never roll back, add to workload.Serial: NoRollback: true"

// failuresOfRelease returns a finding for each request that works with the old release, and fails with the new one.
func (s *Spec) failuresOfRelease(sc *Scenario, inOld, inNew *Reference) (findings []Finding) {
	const when = " from the new release, although it works with the old one"
	if inOld.Responses[0].Outcome == Accepted && inNew.Responses[0].Outcome != Accepted {
		name := s.Actions[sc.Steps[0].Action].Name
		findings = append(findings, failureOfDeploy(name, plan.WithRelease, inNew.Responses[0].describe()+when))
	}
	for _, d := range inOld.BeforeUpgrade.Only(state.Read) {
		_, failsInOld := statusOf(inOld.BeforeUpgrade, d.Name)
		if status, fails := statusOf(inNew.Changes[AfterSteps], d.Name); fails && !failsInOld {
			findings = append(findings, failureOfDeploy(d.Name, plan.WithRelease, "the status "+status+when))
		}
	}
	return findings
}

// meanwhile completes a headline about the time in which the old release has met the new schema.
func meanwhile(r *plan.Rollout) string {
	if r.Rollback != "" {
		return " after a rollback"
	}
	return fmt.Sprintf(" while both releases run, after the upgrade of %d of the nodes", r.Upgraded)
}

// failuresMeanwhile returns a finding for each request that works with either release alone, and has failed in the
// middle of the deploy or after its rollback.
func (s *Spec) failuresMeanwhile(h History, inOld, inNew *Reference) (findings []Finding) {
	stage := h.Scenario.Rollout
	add := func(name, result string) {
		result += meanwhile(stage) + ", although it works with either release alone"
		findings = append(findings, failureOfDeploy(name, stage.With(), result))
	}
	calls := slices.DeleteFunc(slices.Clone(h.Calls), func(c Call) bool { return c.Use == Final })
	last := calls[len(calls)-1]
	isRepeatRefused := len(calls) > 1 && (last.Outcome == Refused || last.Outcome == Conflict)
	worksAlone := inOld.Responses[0].Outcome == Accepted && inNew.Responses[0].Outcome == Accepted
	if MustWork(stage) && worksAlone && last.Outcome != Accepted && !isRepeatRefused {
		add(s.Actions[last.Action].Name, last.describe())
	}
	for _, d := range inOld.BeforeUpgrade.Only(state.Read) {
		_, failsInOld := statusOf(inOld.BeforeUpgrade, d.Name)
		_, failsInNew := statusOf(inNew.Changes[AfterSteps], d.Name)
		for _, r := range h.Meanwhile {
			status, _ := statusOf(r.Changes, d.Name)
			if isError := status == "0" || strings.HasPrefix(status, "5"); isError && !failsInOld && !failsInNew {
				add(d.Name, "the status "+status)
				break
			}
		}
	}
	return findings
}

// gapsMeanwhile returns a finding if a GET request has lacked a value that either release alone returns. While both
// releases run, work may rightly wait for the end of the deploy.
func (s *Spec) gapsMeanwhile(h History, inOld, inNew *Reference) (findings []Finding) {
	sc := h.Scenario
	isAccepted := func(c Call) bool { return c.Use == Main && c.Outcome == Accepted }
	if !slices.ContainsFunc(h.Calls, isAccepted) {
		return nil
	}
	name := s.Actions[sc.Steps[0].Action].Name
	for _, d := range s.withoutIgnored(inOld.BeforeUpgrade.Only(state.Read)) {
		isLacking := func(word string) bool {
			lacks := func(r Reading) bool {
				result := resultOf(r.Changes, d.Name)
				status, _ := statusOf(result, d.Name)
				return result != nil && status != "0" && !strings.HasPrefix(status, "5") && !holds(result, word)
			}
			isUsual := holds(state.Changes{d}, word) && holds(resultOf(inNew.Changes[AfterSteps], d.Name), word)
			return isUsual && slices.ContainsFunc(h.Meanwhile, lacks)
		}
		sent := s.wordsSent(sc, inOld)
		i := slices.IndexFunc(sent, isLacking)
		if i < 0 || sc.Rollout.IsMixed() && s.laterWork(sc) != nil {
			continue
		}
		anomaly := plan.Anomaly{Kind: results.StaleRead, Request: name, With: sc.Rollout.With()}
		f := Finding{
			Kind: results.StaleRead, Signature: []string{name, d.Name, anomaly.With},
			Headline:  fmt.Sprintf("%s lacks %q%s, although %s has stored that", d.Name, sent[i], meanwhile(sc.Rollout), name),
			Anomalies: []plan.Anomaly{anomaly.Adding(differencesOf(d.Name, nil, true)...)},
		}
		if sc.Rollout.Rollback != "" {
			f.Remark = adviceOnRollbacks
		}
		findings = append(findings, f)
	}
	return findings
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

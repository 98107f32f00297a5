package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A pass must claim no more than the test could have seen. So the fault-free world of each write
// asks what would have gone unnoticed: a value that is masked without a reason (varying.go), a
// damaged change (damage.go), a write to a store that is not read, or a worker that does not
// recover.

// A blindSpot is something that a request does, and that no world checks.
type blindSpot struct {
	difference plan.Difference
	// what is a sentence without its full stop. Remedy is a whole one, or is empty.
	what, remedy string
	// entry is the one of Ignore by which a test can say that it does not matter, or is empty.
	entry string
}

// withBlindSpots adds to the verdict on a world's data what its references leave unchecked.
func (s *Spec) withBlindSpots(h History, v Verdict) Verdict {
	deciding := v.judge
	v.judge = nil
	if !v.DataIsRight() || s.missing != nil || h.Scenario.Rollout != nil { // the worlds without a deploy show those
		return v
	}
	var races []Finding
	var spots []blindSpot
	if call, ok := s.onlyCall(h); ok {
		j := s.newJudge(plainHistory(h, call), AfterHours, thorough)
		races, spots = j.varyingPlaces(j.model.Places())
		spots = slices.Concat(spots, j.unnoticedDamage(), j.unseenWrites(), j.missingChecks(h))
	} else if deciding != nil {
		races, spots = deciding.varyingPlaces(deciding.furtherPlaces())
	}
	if h.LostLogin {
		spots = append(spots, blindSpot{
			difference: plan.Difference{How: plan.Message, Where: noLogin},
			what: "a fault has ended the client's login, " +
				"so the GET requests and the final request have shown nothing",
			remedy: "Log in by HTTP.Send in Connect, with a request that works a second time too.",
		})
	}
	v.Findings = append(v.Findings, s.findingsOf(h, races, spots)...)
	return v
}

// onlyCall returns the call of a world that has had no fault, and only one request apart from its final ones.
func (s *Spec) onlyCall(h History) (_ Call, ok bool) {
	calls := slices.DeleteFunc(slices.Clone(h.Calls), func(c Call) bool { return c.Use == Final })
	if h.Faults > 0 || len(calls) != 1 || s.hasRace(h.Scenario, true) {
		return Call{}, false
	}
	return calls[0], calls[0].Outcome == Accepted
}

// plainHistory returns the history of a world that has sent only one call, and then waited.
func plainHistory(h History, call Call) History {
	return History{Seed: h.Seed, Scenario: h.Scenario, Began: h.Began, Calls: []Call{call}, Ending: Extended}
}

// furtherPlaces returns the places that vary only in the orders of this history. Any other is reported for the request
// that writes it alone.
func (j *judge) furtherPlaces() []compare.Place {
	if j.varied == nil {
		return nil
	}
	known := j.learn(j.profile.scripts, AfterHours).Places()
	return slices.DeleteFunc(j.model.Places(), func(p compare.Place) bool {
		return slices.ContainsFunc(known, func(other compare.Place) bool { return nameOf(other) == nameOf(p) })
	})
}

// findingsOf returns the races, and a finding for each blind spot that is no such race.
func (s *Spec) findingsOf(h History, races []Finding, spots []blindSpot) (all []Finding) {
	var reported []string
	add := func(f Finding) {
		if where := f.Anomalies[0].Differences[0].Where; !slices.Contains(reported, where) {
			reported = append(reported, where)
			all = append(all, f)
		}
	}
	for _, f := range races {
		add(f)
	}
	for _, spot := range spots {
		anomaly := plan.Anomaly{Kind: results.UncheckedWrite, Request: s.subjects(h.Scenario)[0]}
		f := Finding{
			Kind: results.UncheckedWrite, Headline: spot.what, Remark: spot.remedy, OfReferences: true,
			Signature: []string{spot.difference.Where}, Anomalies: []plan.Anomaly{anomaly.Adding(spot.difference)},
		}
		f.Minor = true
		if spot.entry != "" {
			f.Options = []string{optionToIgnore(spot.entry)}
		}
		add(f)
	}
	for i := range all {
		if s.IsPair() { // the options are about the fields of workload.Serial
			all[i].Options = nil
		}
	}
	return all
}

// subject names the only request of the judge's history, or its job.
func (j *judge) subject() string { return j.subjects(j.history.Scenario)[0] }

// unseenWrites returns the stores that only the request calls, and whose data is not read.
func (j *judge) unseenWrites() (spots []blindSpot) {
	if j.IsPair() || j.isShownByReads() {
		return nil
	}
	with, without := j.allowed[0].usual().script.variations(2), idleScript(j.history.Scenario).variations(2)
	for _, w := range j.reference(with[0]).Unseen {
		isIn := func(script Script) bool { return slices.Contains(j.reference(script).Unseen, w) }
		switch {
		case j.options.Ignore.Covers(w.Store):
		case !isIn(with[1]), slices.ContainsFunc(without, isIn): // it may be routine, such as a reconnect
		case j.isShownByState(w):
		default:
			spots = append(spots, blindSpot{
				difference: plan.Difference{How: plan.Missing, Where: w.Store}, entry: w.Store,
				what: j.subject() + " leads to a write to " + w.Store + ", which Terrella can't read",
				remedy: "Return that data from State. " +
					"A queue, a cache or a lock counts through its effects, and needs no check.",
			})
		}
	}
	return spots
}

// isShownByState reports whether the test's own function reads the store of a write. A server has to prove that, since
// the function may show only another one.
func (j *judge) isShownByState(w UnseenWrite) bool {
	isOfState := func(d *state.Delta) bool { return d.Origin == state.Stored && d.Server == "" }
	if !j.profile.changes(j.inputs()[0].Action, isOfState) {
		return false
	}
	if w.IsFile || j.history.Scenario.Job != "" { // no trace shows the moment of such a write
		return true
	}
	return slices.ContainsFunc(j.profile.allTrials(), func(t *trial) bool {
		_, tracing := t.scripts()
		tracing.Ending = Tracing
		return slices.Contains(j.reference(tracing.twin(Twin{Schedule: 1, Slow: true})).Shown, w.Store)
	})
}

// isShownByReads reports whether only GET requests show what the request stores.
func (j *judge) isShownByReads() bool {
	action := j.inputs()[0].Action
	isOwnStore := func(d *state.Delta) bool { return d.Origin == state.Stored && !d.Sent }
	isRead := func(d *state.Delta) bool { return d.Origin == state.Read }
	isShown := j.profile.changes(action, isRead) || j.profile.best(action).readBack != nil
	return isShown && !j.profile.changes(action, isOwnStore)
}

// These name the checks that can't be made. Baselines store them.
const (
	noEffect        = "it has no effect that is compared"
	noRecoveryCheck = "the recovery of its workers is not checked"
	noLogin         = "the client can't log in again"
)

// missingChecks returns the checks that the world of a history could not make.
func (j *judge) missingChecks(h History) []blindSpot {
	action := j.inputs()[0].Action
	t := j.profile.best(action)
	switch {
	case j.IsPair(), h.Scenario.Job != "", !slices.Equal(t.setup, h.Scenario.Setup):
		return nil
	case !t.works() && !j.isHarmlessWithoutEffect(t):
		return []blindSpot{{
			difference: plan.Difference{How: plan.Message, Where: noEffect},
			what:       j.subject() + " changes nothing that is compared, so its loss would go unnoticed",
			remedy: "List a GET request that shows its effect, or return that from State. " +
				"If it only reads, make it ReadOnly.",
		}}
	case t.works() && !h.Scenario.canCheckRecovery() && j.hasBackgroundWork(t):
		return []blindSpot{{
			difference: plan.Difference{How: plan.Message, Where: noRecoveryCheck},
			what: "no listed request changes anything after " + j.subject() +
				", so a worker that a fault has stopped for good would go unnoticed",
			remedy: "Give the request a $value, so that it can be sent again, " +
				"or list another one that reaches the same worker.",
		}}
	}
	return nil
}

// isHarmlessWithoutEffect reports whether a write has a reason to change nothing that is compared.
func (s *Spec) isHarmlessWithoutEffect(t *trial) bool {
	if slices.ContainsFunc(s.Actions, func(a Action) bool { return slices.Contains(a.Needs, t.action) }) {
		return true // it is there for its response, as a login is
	}
	without, with := t.scripts()
	var groups []compare.Group
	for _, same := range [][]Script{without.variations(2), with.variations(2)} {
		groups = append(groups, s.groupsOf(same, s.twinsOf(same), AfterMinutes)...)
	}
	model := compare.Learn(compare.Options{Start: s.options.Start, Names: s.options.Names}, groups)
	ignored := effectsOf(model, s.reference(with).Changes[AfterMinutes], s.reference(without).Changes[AfterMinutes])
	return ignored != nil // the test has said that they don't matter
}

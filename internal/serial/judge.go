package serial

import (
	"math/big"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A judge compares readings with the serial orders of one history, at one stage.
type judge struct {
	*Spec
	profile *profile
	history History
	stage   Stage
	effort  effort
	// allowed has the orders that the responses allow, perhaps in several variations and at several paces. Forbidden
	// has the other orders.
	allowed, forbidden []order
	model              *compare.Model
	// varied has the variations of each allowed order that has several.
	varied [][]Script
}

// An effort says how many references a judge has for each order.
type effort int

const (
	quick       effort = iota // one, unless it has values that the profile lacks
	thorough                  // as many as an alarm needs
	withChoices               // those, and the twins that show random choices
)

// thoroughVariations is how many variations of an order are run before an alarm.
const thoroughVariations = 3

func (s *Spec) newJudge(h History, at Stage, e effort) *judge {
	j := &judge{Spec: s, profile: s.profiled, history: h, stage: at, effort: e}
	scripts := j.profile.scripts
	if h.Scenario.Rollout != nil && !h.Scenario.IsRaceOfReleases() {
		scripts = s.scriptsOfDeploy(h.Scenario)
	}
	if Skipped(h.Scenario.Steps) > 0 { // jobs may write rows without any request
		scripts = withScripts(scripts, idleScript(h.Scenario).variations(2))
	}
	known := s.learn(scripts, at)
	confirmations := j.confirmations()
	for _, o := range s.orders(h, e != quick) {
		if o.inputs() == nil {
			o.lacks = append(o.lacks, confirmations...)
		}
		if len(o.lacks) > 0 || j.overruled(o, Refused) != nil {
			j.forbidden = append(j.forbidden, o)
			continue
		}
		for _, o := range j.withoutIgnoredKey(o).paces(e) {
			same := o.script.variations(1)
			if e != quick && o.pace == usualPace {
				same = o.script.variations(thoroughVariations)
				same[thoroughVariations-1].Seed = h.Seed // the difference may be due to the seed alone
			} else if !known.Knows(s.result(o.script, at)) {
				same = o.script.variations(2)
			}
			if len(same) > 1 {
				scripts = withScripts(scripts, same)
				j.varied = append(j.varied, same)
			}
			for _, o.script = range same {
				j.allowed = append(j.allowed, o)
			}
		}
	}
	j.model = s.learnFor(scripts, at, e == withChoices)
	j.allowed = slices.DeleteFunc(j.allowed, j.hasRaced)
	return j
}

func (o order) paces(e effort) []order {
	all := []order{o}
	for _, p := range []pace{backToBack, asRecorded} {
		if other, differs := o.at(p); differs && e != quick {
			all = append(all, other)
		}
	}
	return all
}

// response returns the response to the i-th call of an order in its reference.
func (j *judge) response(o order, i int) Response {
	return j.history.Scenario.Interpret(o.calls[i].Action, j.reference(o.script).Responses[i])
}

// overruled returns the calls of an order that have some outcome in the history, although the
// opposite holds without faults.
func (j *judge) overruled(o order, outcome Outcome) (calls []Call) {
	for i, c := range o.calls {
		if c.Outcome == outcome && (outcome == Accepted) != (j.response(o, i).Outcome == Accepted) {
			calls = append(calls, c)
		}
	}
	return calls
}

// withoutIgnoredKey returns an order in which an idempotent action has one effect, however often it is sent. That is
// the given order, unless the program repeats the effect even without faults.
func (j *judge) withoutIgnoredKey(o order) order {
	steps := o.script.Steps
	if len(steps) != 2 || steps[0].Input != steps[1].Input || Skipped(steps) > 0 {
		return o
	}
	if j.isIdempotent(o) && j.repeatsEffect(o) {
		return o.once()
	}
	return o
}

// isIdempotent reports whether the action that an order sends twice must have one effect. If one release sees to that,
// so must two.
func (j *judge) isIdempotent(o order) bool {
	if j.Actions[o.calls[0].Action].Idempotent {
		return true
	}
	return j.history.Scenario.IsRaceOfReleases() && !j.repeatsEffect(o.inOneRelease(NoUpgrade))
}

// repeatsEffect reports whether an order that sends one input twice has an effect twice.
func (j *judge) repeatsEffect(o order) bool {
	changes := func(o order) state.Changes { return j.reference(o.script).Changes[AfterHours] }
	all := j.learn(j.profile.scripts, AfterHours).Diff(changes(o), changes(o.once()))
	return slices.ContainsFunc(all, func(d compare.Difference) bool { return j.profile.isDuplicate(o.inputs(), d) })
}

// hasRaced reports whether a variation of an order has run into a bug itself, and so excuses nothing.
// Another schedule or a quicker pace may group the work differently, and change counts such as versions. But with
// the same outcomes it can't repeat an effect, lose an amount, or give a row another parent. It may be ahead, though, if
// its requests were in time for a round of a periodic job.
func (j *judge) hasRaced(o order) bool {
	usual := o.usual()
	own, other := j.reference(o.script), j.reference(usual.script)
	sameOutcome := func(a, b Response) bool { return a.Outcome == b.Outcome }
	if own == other || o.pace == asRecorded || !slices.EqualFunc(own.Responses, other.Responses, sameOutcome) {
		return false
	}
	beyondTheEnd := j.model.Diff(own.Changes[j.stage], other.Changes[AfterHours])
	return slices.ContainsFunc(j.diff(own.Changes[j.stage], usual), func(d compare.Difference) bool {
		inSameList := func(e compare.Difference) bool { return e.Got != nil && e.Table().ListID() == d.Table().ListID() }
		isOnlyAhead := d.Got != nil && d.Link == nil && !slices.ContainsFunc(beyondTheEnd, inSameList)
		return !isOnlyAhead && j.showsRace(o, d) && !j.isLateWorkOfSetup(o, d)
	})
}

// isLateWorkOfSetup reports whether the variation of an order has a difference even without its requests. A poller may
// take up the work of the setup before the start in one run, and after it in another.
func (j *judge) isLateWorkOfSetup(o order, d compare.Difference) bool {
	if o.script.Setup == nil {
		return false
	}
	if o.script.Seed == 0 { // only a run with the world's own seed shows what the world's setup has done
		return false
	}
	usual := idleScript(j.history.Scenario)
	own := usual
	own.Variation, own.Seed = o.script.Variation, o.script.Seed
	idle := j.model.DiffRows(j.reference(own).Changes[AfterHours], j.reference(usual).Changes[AfterHours])
	return slices.ContainsFunc(idle, func(other compare.Difference) bool { return meet(d, other) })
}

// showsRace reports whether a difference between two runs of an order is more than a matter of timing.
func (j *judge) showsRace(o order, d compare.Difference) bool {
	byMoreThanOne := func(column string) bool {
		by := change(d, column)
		return by != nil && by.Abs(by).Cmp(big.NewRat(1, 1)) != 0
	}
	losesAmount := slices.Contains(j.profile.multiples(o.inputs(), d), -1) && slices.ContainsFunc(d.Columns, byMoreThanOne)
	hasWrongParent := d.Link != nil && d.Link.Got != nil && d.Link.Want != nil
	return hasWrongParent || j.profile.isDuplicate(o.inputs(), d) || losesAmount
}

// A comparison returns how a reading differs from the reference of an order.
type comparison func(got state.Changes, o order) []compare.Difference

// diff is the comparison of the data alone.
func (j *judge) diff(got state.Changes, o order) []compare.Difference {
	return j.compare(got, j.reference(o.script).Changes[j.stage])
}

// diffWithResponses also compares the responses to the accepted calls, apart from the final requests.
func (j *judge) diffWithResponses(got state.Changes, o order) []compare.Difference {
	seen, _ := j.responsesIn(o)
	return j.compare(j.withResponses(got, j.history.Began, seen), j.resultOf(o))
}

// resultOf returns the data and the responses of an order's reference.
func (j *judge) resultOf(o order) state.Changes {
	r := j.reference(o.script)
	_, responses := j.responsesIn(o)
	return j.withResponses(r.Changes[j.stage], r.Began, responses)
}

// responsesIn returns the calls of an order whose responses are compared: as the world has seen them, and as the
// reference has.
func (j *judge) responsesIn(o order) (seen, wanted []Call) {
	for i, c := range o.calls {
		if c.Outcome == Accepted && c.Use != Final {
			response := j.response(o, i)
			isOfLaterRequest := c.Redirect.To != "" // which may have met a fault or a write
			if isOfLaterRequest || c.IsDeferred {
				c.Body, response.Body = "", ""
			}
			seen = append(seen, c)
			wanted = append(wanted, Call{Input: c.Input, Response: response})
		}
	}
	return seen, wanted
}

// explaining returns an order that agrees with a reading, or nil.
func (j *judge) explaining(got state.Changes, diff comparison) *order {
	for _, o := range j.allowed {
		if diff(got, o) == nil {
			return &o
		}
	}
	if o := j.abandoning(got, diff); o != nil {
		return o
	}
	if o := j.sharing(got, diff); o != nil {
		return o
	}
	if o := j.differingByRelease(got, diff); o != nil {
		return o
	}
	if o := j.fallingBack(got, diff); o != nil {
		return o
	}
	return j.shuffling(got, diff)
}

// Agrees reports whether the data of a reading looks like the data of a serial order. It tells a world that it need not
// wait any longer, and is no verdict.
func (s *Spec) Agrees(h History, r Reading) (bool, []Script) {
	return ask(s, func(*profile) bool {
		j := s.newJudge(h, r.Stage, quick)
		return j.explaining(r.Changes, j.diff) != nil
	})
}

// IsRight is like [Spec.Agrees], but asks for all references that could explain the data.
func (s *Spec) IsRight(h History, r Reading) (bool, []Script) {
	return ask(s, func(*profile) bool {
		isExplained := func(j *judge) bool { return j.explaining(r.Changes, j.diff) != nil }
		return isExplained(s.newJudge(h, r.Stage, quick)) || isExplained(s.finalJudge(h, r))
	})
}

// HasMoreResults reports whether all serial orders of a history have the result of a GET request
// that some results lack.
func (s *Spec) HasMoreResults(h History, at Stage, results state.Changes) (bool, []Script) {
	return ask(s, func(*profile) bool {
		isMissing := func(d *state.Delta) bool {
			return !slices.ContainsFunc(results, func(own *state.Delta) bool { return own.Name == d.Name })
		}
		return !slices.ContainsFunc(s.newJudge(h, at, quick).allowed, func(o order) bool {
			return !slices.ContainsFunc(s.reference(o.script).Changes[at].Only(state.Read), isMissing)
		})
	})
}

// FinalOutcome returns the outcome that the final request with some index has in all serial orders of a history. It
// is Conflict if they differ, and Unknown if one of them gets no definite response either.
func (s *Spec) FinalOutcome(h History, index int) (Outcome, []Script) {
	return ask(s, func(*profile) Outcome {
		final := h.Scenario.Finals[index]
		j, outcome := s.newJudge(h, AfterSteps, quick), Accepted
		for _, o := range j.allowed {
			i := slices.IndexFunc(o.calls, func(c Call) bool { return c.Input == final })
			switch j.response(o, i).Outcome {
			case Unknown, Unsent:
				return Unknown
			case Refused, Conflict:
				outcome = Conflict
			}
		}
		return outcome
	})
}

// judgeReading returns the verdict on one reading of a history.
func (s *Spec) judgeReading(h History, r Reading) Verdict {
	j := s.newJudge(h, r.Stage, quick)
	if o := j.explaining(r.Changes, j.diffWithResponses); o != nil {
		return Verdict{Warnings: append(j.warnings(), j.warningsOfAttempts(r.Changes, *o)...), judge: j}
	} else if s.missing != nil {
		return Verdict{}
	}
	j = s.finalJudge(h, r)
	v := Verdict{Warnings: j.warnings(), judge: j}
	if o := j.explaining(r.Changes, j.diffWithResponses); o != nil {
		v.Warnings = append(v.Warnings, j.warningsOfAttempts(r.Changes, *o)...)
		v.Warnings = append(v.Warnings, j.warningsOfPace(r.Changes, *o)...)
	} else if s.missing == nil {
		v.Findings = j.findings(r.Changes)
	}
	return v
}

func (s *Spec) names(inputs []Input) (names []string) {
	for _, input := range inputs {
		name := s.Actions[input.Action].Name
		if input.Use == Final {
			name = "the final " + name
		}
		names = append(names, name)
	}
	return names
}

func inputsOfCalls(calls []Call) (inputs []Input) {
	for _, c := range calls {
		inputs = append(inputs, c.Input)
	}
	return inputs
}

package serial

import (
	"fmt"
	"math/big"
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A judge compares states with the serial orders of one history, at one stage.
type judge struct {
	*Spec
	history History
	stage   Stage
	// allowed has the orders that the responses allow, perhaps in several variations. Forbidden has the
	// other orders.
	allowed, forbidden []order
	model              *compare.Model
}

// repetitions is how many variations of an order are run before an alarm.
const repetitions = 3

// newJudge returns a judge that has one reference for each order, or several if it is to be thorough.
func (s *Spec) newJudge(h History, at Stage, thorough bool) *judge {
	j := &judge{Spec: s, history: h, stage: at}
	scripts := slices.Clip(s.study().scripts)
	known := s.learn(scripts, at)
	for _, o := range s.orders(h, thorough) {
		if len(o.lacks) > 0 || s.overruled(o, Refused) != nil {
			j.forbidden = append(j.forbidden, o)
			continue
		}
		o = s.honourKeys(o)
		paces := []Script{o.script}
		if thorough && len(o.script.Steps) > 1 {
			paces = append(paces, o.script)
			paces[1].Hurried = true
		}
		for _, script := range paces {
			same := variations(script, 1)
			if thorough && !script.Hurried {
				same = variations(script, repetitions)
				same[repetitions-1].Seed = h.Seed // the difference may be due to the seed alone
			} else if !known.Knows(s.result(script, at)) {
				same = variations(script, 2)
			}
			if len(same) > 1 {
				scripts = append(scripts, same)
			}
			for _, o.script = range same {
				j.allowed = append(j.allowed, o)
			}
		}
	}
	j.model = s.learn(scripts, at)
	j.allowed = slices.DeleteFunc(j.allowed, j.hasRaced)
	return j
}

// hasRaced reports whether a variation of an order has run into a bug itself, and so excuses nothing.
// Another pace or schedule may group the work differently, and change counts such as versions. But with
// the same outcomes it can't repeat an effect, lose an amount, or give a row another parent.
func (j *judge) hasRaced(o order) bool {
	usual := o
	usual.script.Hurried, usual.script.Variation, usual.script.Seed = false, 0, 0
	own, other := j.reference(o.script), j.reference(usual.script)
	sameOutcome := func(a, b Response) bool { return a.Outcome == b.Outcome }
	if own == other || !slices.EqualFunc(own.Responses, other.Responses, sameOutcome) {
		return false
	}
	st, steps := j.study(), o.script.Steps
	return slices.ContainsFunc(j.diff(own.States[j.stage], usual), func(d compare.Difference) bool {
		byMoreThanOne := func(column string) bool {
			by := change(d, column)
			return by != nil && by.Abs(by).Cmp(big.NewRat(1, 1)) != 0
		}
		losesAmount := slices.Contains(st.multiples(steps, d), -1) && slices.ContainsFunc(d.Columns, byMoreThanOne)
		return d.Link != nil && d.Link.Got != nil && d.Link.Want != nil || st.repeats(steps, d) || losesAmount
	})
}

// diff compares a state with that of an order.
func (j *judge) diff(got state.State, o order) []compare.Difference {
	return j.model.Diff(got, j.reference(o.script).States[j.stage])
}

// diffWithResponses also compares the responses to the accepted calls, apart from the final request.
func (j *judge) diffWithResponses(got state.State, o order) []compare.Difference {
	r := j.reference(o.script)
	var seen, wanted []Call
	for i, c := range o.calls {
		if c.Outcome == Accepted && c.Use != Final {
			seen, wanted = append(seen, c), append(wanted, Call{c.Step, r.Responses[i]})
		}
	}
	return j.model.Diff(j.withResponses(got, seen), j.withResponses(r.States[j.stage], wanted))
}

// explaining returns an order that agrees with a state, or nil. An order may lack an accepted call for
// each row by which the program says that it has given up.
func (j *judge) explaining(got state.State, diff func(state.State, order) []compare.Difference) *order {
	for _, o := range j.allowed {
		if diff(got, o) == nil {
			return &o
		}
	}
	abandoned := func(s state.State) int {
		if j.history.Scenario.Stored { // the state may lack the results of GET requests
			s = s.Only(state.Stored)
		}
		return j.model.Ignore.Abandoned(s)
	}
	for _, o := range j.forbidden {
		lacking := len(slices.Compact(stepsOf(o.lacks)))
		if lacking == 0 || abandoned(got) < lacking || j.overruled(o, Refused) != nil {
			continue
		}
		if abandoned(got)-abandoned(j.reference(o.script).States[j.stage]) >= lacking && diff(got, o) == nil {
			return &o
		}
	}
	return nil
}

// Agrees reports whether a state looks like that of a serial order. It tells a world that it need not
// wait any longer, and is no verdict.
func (s *Spec) Agrees(h History, at Stage, got state.State) bool {
	j := s.newJudge(h, at, false)
	return j.explaining(got, j.diff) != nil
}

// FinalOutcome returns the outcome that the final request has in all serial orders of a history. It
// is Conflict if they differ, and Unknown if one of them gets no definite response either.
func (s *Spec) FinalOutcome(h History) Outcome {
	outcome := Accepted
	for _, o := range s.newJudge(h, AfterSteps, false).allowed {
		switch s.reference(o.script).Responses[len(o.script.Steps)].Outcome {
		case Unknown, Unsent:
			return Unknown
		case Refused, Conflict:
			outcome = Conflict
		}
	}
	return outcome
}

// A Verdict says whether a serial order explains a history and its state.
type Verdict struct {
	// Findings is empty if one does. It has one finding for each kind of difference, the gravest first.
	Findings []Finding
	// Doubts are sentences on what has excused a difference, and may be a bug all the same.
	Doubts []string
}

// DataIsRight reports whether the verdict has no finding, or only one about responses.
func (v Verdict) DataIsRight() bool { return v.Findings == nil || v.Findings[0].ofResponses }

// Lasting returns the findings of which some difference is still in a later verdict.
func (v Verdict) Lasting(later Verdict) (lasting Verdict) {
	var lines []string
	for _, f := range later.Findings {
		lines = append(lines, f.Signature...)
	}
	for _, f := range v.Findings {
		f.Signature = slices.DeleteFunc(slices.Clone(f.Signature), func(line string) bool {
			return !slices.Contains(lines, line)
		})
		if len(f.Signature) > 0 {
			lasting.Findings = append(lasting.Findings, f)
		}
	}
	return lasting
}

// Judge returns the verdict on a history that has left some state.
func (s *Spec) Judge(h History, at Stage, got state.State) Verdict {
	quick := s.newJudge(h, at, false)
	if quick.explaining(got, quick.diffWithResponses) != nil {
		return Verdict{Doubts: quick.doubts()}
	}
	j := s.newJudge(h, at, true)
	v := Verdict{Doubts: j.doubts()}
	switch o := j.explaining(got, j.diffWithResponses); {
	case o == nil:
		v.Findings = j.findings(got)
	case o.script.Hurried:
		o.script.Hurried = false
		if names := ignoreEntries(j.diff(got, *o)); names != nil {
			v.Doubts = append(v.Doubts, fmt.Sprintf("even without faults, the pause between %s decides the result "+
				"in %s, which may be a race", source.List(s.names(o.script.Steps)), source.List(names)))
		}
	}
	return v
}

func (s *Spec) names(steps []Step) (names []string) {
	for _, step := range steps {
		name := s.Requests[step.Request].Name
		if step.Use == Final {
			name = "the final " + name
		}
		names = append(names, name)
	}
	return names
}

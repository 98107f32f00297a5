package serial

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// The requests of a workload may come from an existing test. All of its runs then begin with that test, which stands
// still just before one of them. Such a program has no restart, and often no workers, so only its races are judged.

// A Pair names the requests of an existing test that a run may send.
type Pair struct {
	Test string
	// First is the request before which the test stands still. It is the first action.
	First string `json:",omitempty"`
	// Other is empty if First only overlaps with itself. It is the second action, or else the first with another value.
	Other string `json:",omitempty"`
}

// PairSettle is how long the work of such a request may take.
const PairSettle = 2 * time.Second

// IsOther reports whether an input stands for [Pair.Other].
func (in Input) IsOther() bool { return in != Input{} }

// WorkloadOf returns the workload of a scenario that begins with an existing test.
func WorkloadOf(named plan.Scenario) (w Workload) {
	w.Pair = Pair{Test: named.Steps[0].Test, First: named.Steps[0].Sent}
	for _, step := range named.Requests() {
		action := Action{Name: step.Request, Route: step.Request}
		if step.Sent != w.Pair.First {
			w.Pair.Other = step.Sent
		}
		switch {
		case w.index(step.Request) >= 0:
		case step.Sent == w.Pair.First:
			w.Actions = slices.Insert(w.Actions, 0, action)
		default:
			w.Actions = append(w.Actions, action)
		}
	}
	return w
}

// IsPair reports whether the requests come from an existing test.
func (w *Workload) IsPair() bool { return w.Pair.Test != "" }

// complete returns a script as it runs. All scripts of a pair have one ending and one seed, and those that don't send the
// other request also serve the test's other pairs.
func (s *Spec) complete(script Script) Script {
	if !s.IsPair() || script.Ending == Listing {
		return script
	}
	script.Pair, script.Seed = s.Pair, 0
	if script.Ending != Immediate {
		script.Ending = Brief
	}
	if !slices.ContainsFunc(inputsOf(script.Steps), Input.IsOther) {
		script.Pair.Other = ""
	}
	return script
}

// tryPair finds out whether the requests of a pair work one at a time. It asks for one reference after another, since
// many pairs fail at the first.
func (s *Spec) tryPair(p *profile) {
	p.settle = PairSettle
	first, other := Input{}, Input{}
	if s.Pair.Other != "" {
		s.need(ListingOf(s.Pair.Test))
		other.Action = len(s.Actions) - 1
		if other == first {
			other.Use = Second
		}
	}
	for _, inputs := range [][]Input{{other}, {first}, {first, other}, {other, first}} {
		if p.leftOut = s.problemOf(inputs); p.leftOut != "" || s.missing != nil {
			return
		}
	}
	for action := range s.Actions {
		p.add(&trial{action: action, settle: p.settle})
	}
	for _, t := range p.allTrials() {
		s.observe(t, p.scripts)
		if !t.works() {
			p.leftOut = s.Actions[t.action].Name + " changes nothing that is compared"
		}
	}
	s.learnSuccesses(p)
}

// problemOf returns a sentence on why some requests don't work one at a time, or "". Only the first has to be accepted.
func (s *Spec) problemOf(inputs []Input) string {
	script := Script{Settle: PairSettle}
	for _, input := range inputs {
		script.Steps = append(script.Steps, Step{Input: input})
	}
	r, names := s.reference(script), s.names(inputs)
	if r.Failure != "" {
		return "a run without any overlap fails: " + r.Failure
	}
	for i, response := range r.Responses {
		if i == 0 && response.Outcome != Accepted || response.Status == 0 {
			return fmt.Sprintf("%s gets %s without any overlap", names[i], response.describe())
		}
	}
	return ""
}

// lacksWrite reports whether a reading lacks some write of a history's only request.
func (s *Spec) lacksWrite(h History) bool {
	j := s.newJudge(h, AfterHours, quick)
	for _, d := range j.diff(h.Readings[0].Changes, j.allowed[0]) {
		if j.isMissingWrite(d) || d.Unchanged {
			return true
		}
	}
	return false
}

func hasFailed(c Call) bool { return c.Outcome == Unknown || c.Outcome == Unsent }

// judgePair returns the verdict on the only reading of a pair. A request that has failed promises nothing, but one that
// has lost the race and was refused does.
func (s *Spec) judgePair(h History) Verdict {
	switch {
	case slices.ContainsFunc(h.Calls, hasFailed):
		return Verdict{}
	case len(h.Calls) > 1:
	case h.Calls[0].Outcome != Accepted, !s.lacksWrite(h): // it has got a failing write, and must only not claim that
		return Verdict{}
	}
	// RFC 9110 lets a client repeat these methods, and says that the response may then differ.
	method, _, _ := strings.Cut(s.Actions[0].Route, " ")
	isRepeat := s.Pair.Other == "" && (method == "PUT" || method == "DELETE")
	full := s.judgeReading(h, h.Readings[0])
	v := Verdict{judge: full.judge}
	for _, f := range full.Findings {
		if f.Kind != results.OverlappingResponses && !(f.ofResponses && isRepeat) {
			f.Options = nil // they are about the fields of workload.Serial
			v.Findings = append(v.Findings, f)
		}
	}
	return v
}

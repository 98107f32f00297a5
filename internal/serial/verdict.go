package serial

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Verdict says whether a serial order explains a history.
type Verdict struct {
	// Findings is empty if one does. It has one finding for each kind of difference, the most severe first.
	Findings []Finding
	// Warnings are sentences on what has excused a difference, or has not been checked.
	Warnings []string
	// Repaired is when data that had stayed wrong became right, or else zero.
	Repaired time.Time
	// Unfinished is a failed call whose retry might complete the work. The history should get that retry.
	Unfinished *Call
	// NeedsResults says that the history should get the results of the GET requests, for the sake of the advice.
	NeedsResults bool

	// judge is the one that has compared the last reading, or nil. [Spec.Judge] does not return it.
	judge *judge
}

// DataIsRight reports whether the verdict has no finding, or only findings about responses or about the test itself.
func (v Verdict) DataIsRight() bool {
	return v.Findings == nil || v.Findings[0].ofResponses || v.Findings[0].OfReferences
}

// Judge returns the verdict on a history whose last reading has no error.
func (s *Spec) Judge(h History) (Verdict, []Script) {
	return ask(s, func(p *profile) Verdict {
		if s.IsPair() {
			v := s.judgePair(h)
			v.Findings = append(v.Findings, s.deadlocks(h)...)
			return s.withBlindSpots(h, v)
		}
		v := s.judgeReadings(h)
		s.judgeRetry(h, &v)
		s.adviseIgnore(h, &v)
		if v.DataIsRight() {
			v.Findings = append(s.lostTokens(h, h.Readings[len(h.Readings)-1]), v.Findings...)
		}
		v.Findings = append(v.Findings, s.deadlocks(h)...)
		if h.Scenario.IsRaceOfReleases() {
			v.Findings = append(s.withoutOldRaces(h, v.Findings), s.outcomesOfNeither(h)...)
		} else {
			v.Findings = slices.Concat(s.failingRequests(p, h), v.Findings, s.deployFindings(h))
			s.addFacts(h, &v)
		}
		return s.withBlindSpots(h, v)
	})
}

// judgeReadings gives a system whose data looks wrong until the last reading to put that right.
func (s *Spec) judgeReadings(h History) Verdict {
	final := h.Readings[len(h.Readings)-1]
	c := s.follow(h, h.Readings[:len(h.Readings)-1])
	v := s.judgeReading(h, final)
	switch {
	case !v.DataIsRight():
	case !c.lasting.DataIsRight():
		v = c.lasting
	default:
		if early := s.deletedEarly(h); !early.DataIsRight() {
			v = early
		} else if c.isWrong {
			v.Repaired = final.At
		} else {
			v.Repaired = c.repaired
		}
	}
	isStale := func(f Finding) bool { return f.ofReads }
	switch {
	case c.stale == nil || slices.ContainsFunc(v.Findings, isStale):
	case v.DataIsRight():
		v.Findings = []Finding{*c.stale}
	default:
		v.Findings = append(v.Findings, *c.stale)
	}
	return v
}

// A course is what has become of the differences in a first reading.
//
// Time can hide a difference. A row that is wrong or was never written is not missed once a cleanup job has
// removed it from the reference too, and a wrong result is not seen once the login has expired. So a
// difference lasts if it was there at each reading that could show it.
type course struct {
	lasting Verdict
	// stale is a result of a GET request that was still wrong after a skip, or nil. No cache may keep a value that long.
	stale *Finding
	// isWrong says that no reading has been right yet. Otherwise, repaired is the first that was, unless all were.
	isWrong  bool
	repaired time.Time
}

func (s *Spec) follow(h History, readings []Reading) (c course) {
	var v Verdict
	reads := 0
	for i, r := range readings {
		if r.Err != nil {
			c.isWrong = c.isWrong || i == 0
			continue
		}
		if i == 0 || readings[i-1].Err != nil || !reflect.DeepEqual(r.Changes, readings[i-1].Changes) {
			v = s.judgeReading(h, r)
		}
		if i == 0 {
			c.lasting, c.isWrong = v, !v.DataIsRight()
			c.lasting.Findings = s.withoutAging(h, v.Findings)
		}
		if v.DataIsRight() && len(r.Changes.Only(state.Read)) < reads {
			continue
		}
		reads = len(r.Changes.Only(state.Read))
		c.lasting.Findings = stillThere(c.lasting.Findings, v.Findings)
		if i > 0 && c.stale == nil && !c.lasting.DataIsRight() && c.lasting.Findings[0].ofReads {
			stale := v.Findings[0]
			stale.Seen = r.At
			c.stale = &stale
		}
		if c.isWrong && v.DataIsRight() {
			c.isWrong, c.repaired = false, r.At
		}
	}
	return c
}

func marksIn(findings []Finding) (marks []mark) {
	for _, f := range findings {
		marks = append(marks, f.marks...)
	}
	return marks
}

// stillThere returns the findings of which some difference is among later findings too.
//
// A wrong row that has been deleted meanwhile has not been repaired. But if the program has made up for another
// difference at the same time, the row has probably been the job that did so.
func stillThere(findings, later []Finding) (lasting []Finding) {
	marks := marksIn(later)
	isDeleted := func(m mark) bool { return !m.undeleted && m.isDeletedIn(marks) }
	isRepaired := func(m mark) bool { return !m.isAmong(marks) && !isDeleted(m) }
	anyRepaired := slices.ContainsFunc(marksIn(findings), isRepaired)
	return withoutMarks(findings, func(m mark) bool { return !m.isAmong(marks) && (anyRepaired || !isDeleted(m)) })
}

// withoutMarks takes some marks out of findings, and leaves out the findings that then have none.
func withoutMarks(findings []Finding, isGone func(mark) bool) (left []Finding) {
	for _, f := range findings {
		if f.marks = slices.DeleteFunc(slices.Clone(f.marks), isGone); len(f.marks) > 0 {
			left = append(left, f)
		}
	}
	return left
}

// failingRequests returns a finding for each write of a scenario that is not accepted even without faults. All that
// the worlds would show of it is that it has no effect.
func (s *Spec) failingRequests(p *profile, h History) (findings []Finding) {
	for _, input := range slices.Compact(inputsOf(h.Scenario.Steps)) {
		if s.Actions[input.Action].Reads || input.Use != Main || p.best(input.Action).response.Outcome == Accepted {
			continue
		}
		name := s.Actions[input.Action].Name
		findings = append(findings, Finding{
			Kind: results.FailingRequest, Signature: []string{name},
			Anomalies: []plan.Anomaly{{Kind: results.FailingRequest, Request: name}},
			Headline: fmt.Sprintf("%s is not accepted even without faults: %s",
				name, p.best(input.Action).response.Text),
			Remark: "Nothing can be checked of such a request. Correct it or the program, or take it off the list.",
		})
	}
	return findings
}

// addFacts says what the references of a scenario with two writes have shown. Only the team knows whether that is a bug,
// unless the test has declared it.
func (s *Spec) addFacts(h History, v *Verdict) {
	sc := h.Scenario
	for _, c := range h.Calls {
		if c.Unlike {
			v.Warnings = append(v.Warnings, fmt.Sprintf("some responses to %s had a status of success, but were unlike the "+
				"successful ones, so they counted as errors", s.Actions[c.Action].Name))
		}
	}
	inputs := inputsOf(sc.Steps)
	isWrite := func(i int) bool { return !s.Actions[inputs[i].Action].Reads }
	if len(sc.Steps) != 2 || len(inputs) != 2 || !isWrite(0) || !isWrite(1) || sc.Steps[1].Start == plan.Next {
		return
	}
	both := History{Seed: h.Seed, Scenario: sc}
	for i, input := range inputs {
		both.Calls = append(both.Calls, Call{Input: input, Step: i, Response: Response{Outcome: Accepted}})
	}
	if inputs[0] == inputs[1] {
		s.noteSecondEffect(both, v)
	} else if inputs[0].Action != inputs[1].Action {
		s.noteOrder(both, v)
	}
}

// noteSecondEffect warns of a request without a key whose repeat has an effect.
func (s *Spec) noteSecondEffect(both History, v *Verdict) {
	action := s.Actions[both.Calls[0].Action]
	if action.Idempotent {
		return
	}
	j := s.newJudge(both, AfterHours, quick)
	twice := j.allowed[0].script
	once := twice
	once.Steps = once.Steps[:1]
	after := func(script Script) state.Changes { return s.reference(script).Changes[AfterSteps] }
	if names := namesOf(j.model.DiffRows(after(twice), after(once))); names != nil {
		v.Warnings = append(v.Warnings, fmt.Sprintf("%s has a second effect on %s when it is repeated; "+
			"if it must not, list it as an Action with Idempotent", action.Name, listSome(names)))
	}
}

// noteOrder warns of two requests whose order decides the result, or fails if they were declared to commute.
func (s *Spec) noteOrder(both History, v *Verdict) {
	a, b := both.Calls[0].Action, both.Calls[1].Action
	names := s.names([]Input{{min(a, b), Main}, {max(a, b), Main}})
	declared := s.Actions[a].Commutes && s.Actions[b].Commutes
	efforts := []effort{quick}
	if declared {
		efforts = append(efforts, thorough)
	}
	var f Finding
	var places []string
	for _, e := range efforts {
		j := s.newJudge(both, AfterHours, e)
		startsWith := func(action int) order {
			return j.allowed[slices.IndexFunc(j.allowed, func(o order) bool { return o.calls[0].Action == action })].usual()
		}
		listed, reversed := startsWith(min(a, b)), startsWith(max(a, b))
		after := func(o order) state.Changes { return s.reference(o.script).Changes[AfterSteps] }
		all := j.model.DiffRows(after(reversed), after(listed))
		oneIsRefused := j.overruled(listed, Accepted) != nil || j.overruled(reversed, Accepted) != nil
		if all == nil || oneIsRefused && !declared {
			return
		}
		f = describeAll(results.OrderMatters, all)
		f.Headline = fmt.Sprintf("if %s comes before %s, %s", names[1], names[0], describe(all[0], "the listed order"))
		anomaly := plan.Anomaly{Kind: f.Kind, Request: min(names[0], names[1]), With: max(names[0], names[1])}
		f.Anomalies = []plan.Anomaly{anomaly.Adding(differences(all)...)}
		places = namesOf(all)
	}
	if declared {
		v.Findings = append(v.Findings, f)
		return
	}
	v.Warnings = append(v.Warnings, fmt.Sprintf("the order of %s and %s decides %s; if it must not, list them as Actions "+
		"with Commutes", names[0], names[1], listSome(places)))
}

package serial

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Spec is the behaviour of a program without faults, as far as its references show it.
//
// Each of its questions also returns the scripts that still have to run. If there are any, the answer means nothing.
type Spec struct {
	Workload
	options compare.Options
	lookUp  func(Script) *Reference

	// These are caches.
	references map[string]*Reference // by the keys of their scripts
	models     map[string]*compare.Model
	responses  compare.Recent[string, state.Changes]
	profiled   *profile

	missing []Script // for the current question
}

// New returns the specification of a test whose worlds begin at some time. LookUp returns nil for a script
// that has not run.
func New(w Workload, start time.Time, lookUp func(Script) *Reference) *Spec {
	s := &Spec{
		Workload: w, options: compare.Options{Ignore: w.Ignore, Start: start}, lookUp: lookUp,
		references: make(map[string]*Reference), models: make(map[string]*compare.Model),
	}
	for i := range w.Actions {
		for _, use := range []Use{Main, Second, Final} {
			s.options.Names = append(s.options.Names, Input{i, use}.Value(len(w.Actions)))
		}
	}
	return s
}

// ask answers a question, unless the profile is incomplete.
func ask[T any](s *Spec, question func(*profile) T) (answer T, missing []Script) {
	s.missing = nil
	if p := s.profile(); s.missing == nil {
		answer = question(p)
	}
	return answer, s.missing
}

// need notes which of some scripts have not run. It does nothing once the question lacks a reference, since whatever
// follows from an empty one may be needless.
func (s *Spec) need(scripts ...Script) {
	if s.missing != nil {
		return
	}
	for _, script := range scripts {
		script = s.complete(script)
		if script.Pair.Other != "" && script.Listing().Twin != (Twin{}) { // it takes that request from there
			s.lookFor(script.Listing())
		}
		s.lookFor(script)
	}
}

func (s *Spec) lookFor(script Script) {
	key := script.Key()
	if s.references[key] == nil {
		s.references[key] = s.lookUp(script)
	}
	if s.references[key] == nil {
		s.missing = append(s.missing, script)
	}
}

// reference returns the result of a script, or an empty one if it is missing.
func (s *Spec) reference(script Script) *Reference {
	key := s.complete(script).Key()
	if s.references[key] == nil || s.IsPair() { // a pair may also need its listing
		s.need(script)
	}
	if r := s.references[key]; r != nil {
		return r
	}
	return &Reference{Responses: make([]Response, len(script.Steps)+len(script.Later))}
}

// withResponses adds the responses to some calls to some changes. Equal responses get the same tables, so that a model
// compares them only once.
func (s *Spec) withResponses(data state.Changes, began time.Time, calls []Call) state.Changes {
	key := fmt.Append(nil, began.UnixNano())
	for _, c := range calls {
		key = fmt.Appendln(key, "", c.Action, int(c.Use), c.Outcome == Accepted, c.Done.UnixNano(), len(c.Body), c.Body)
	}
	tables := s.responses.Get(string(key), func() state.Changes { return s.responseTables(began, calls) })
	return append(slices.Clip(data), tables...)
}

// responseTables returns a table for the responses to each route among some calls. Each row names its caller, so that
// no two clients can exchange their responses.
func (s *Spec) responseTables(began time.Time, calls []Call) (all state.Changes) {
	for _, c := range calls {
		row := state.Row{}.With(callerColumn, s.caller(c.Input))
		if c.Outcome == Accepted {
			row = row.With(outcomeColumn, "accepted").With("", c.Body)
		} else {
			row = row.With(outcomeColumn, "refused")
		}
		table := s.responseTable(c.Action)
		i := slices.IndexFunc(all, func(d *state.Delta) bool { return d.Name == table.Name })
		if i < 0 {
			i = len(all)
			all = append(all, &state.Delta{Table: table, Began: began})
		}
		all[i].Insert(row, c.Done)
	}
	return all
}

func (s *Spec) responseTable(action int) state.Table {
	name := results.ResponseTable + s.Actions[action].Route
	return state.Table{Name: name, Origin: state.Response, Key: []string{callerColumn}}
}

const callerColumn, outcomeColumn = "(request)", "(outcome)"

// caller returns the value of callerColumn for the client that has sent an input.
func (s *Spec) caller(input Input) string {
	if input.Use == Main {
		return s.Actions[input.Action].Name
	}
	return s.Actions[input.Action].Name + " with another value"
}

// result returns the changes of a script at some stage, with all responses to its steps.
func (s *Spec) result(script Script, at Stage) state.Changes {
	r := s.reference(script)
	var calls []Call
	for i, input := range inputsOf(slices.Concat(script.Steps, script.Later)) {
		calls = append(calls, Call{Input: input, Response: r.Responses[i]})
	}
	return s.withResponses(r.Changes[at], r.Began, calls)
}

// learn returns the model by which the variations of each script agree.
//
// Work may be unfinished in some variations at the first two stages. So a model for those stages
// may mask too much, and is only good for deciding whether to wait.
func (s *Spec) learn(scripts [][]Script, at Stage) *compare.Model {
	return s.learnFor(scripts, at, false)
}

// learnFor is like learn, but is told whether the program is known to make random choices.
func (s *Spec) learnFor(scripts [][]Script, at Stage, hasChoices bool) *compare.Model {
	first := AfterSteps
	if at >= AfterMinutes {
		first = AfterMinutes
	}
	key := append([]string{fmt.Sprint(first, hasChoices)}, s.options.Ignore...)
	for _, script := range slices.Concat(scripts...) {
		key = append(key, script.Key())
	}
	if m := s.models[strings.Join(key, "\n")]; m != nil {
		return m
	}
	m := s.learnWithTwins(scripts, first, s.twinsOf)
	if hasChoices || m.HasOpenChoices() {
		m = s.learnWithTwins(scripts, first, s.twinsForChoices)
	}
	if s.missing == nil {
		s.models[strings.Join(key, "\n")] = m
	}
	return m
}

// learnWithTwins returns an empty model if a reference is missing.
func (s *Spec) learnWithTwins(scripts [][]Script, first Stage, twinsOf func([]Script) []Script) *compare.Model {
	all := slices.Concat(scripts...)
	for _, same := range scripts {
		all = append(all, twinsOf(same)...)
	}
	if s.need(all...); s.missing != nil {
		return compare.Learn(s.options, nil)
	}
	var groups []compare.Group
	for _, same := range scripts {
		groups = append(groups, s.groupsOf(same, twinsOf(same), first)...)
	}
	return compare.Learn(s.options, groups)
}

// twinsOf returns the experiments that tell why the variations of a script differ. An existing test runs anew only
// before an alarm, since it can use no snapshot for that.
func (s *Spec) twinsOf(same []Script) []Script {
	if s.IsPair() && len(same) == thoroughVariations {
		return append(same[0].twins(), same[0].twin(Twin{Anew: true}))
	}
	return same[0].twins()
}

// groupsOf returns the readings of a script's variations and twins that should agree, from some stage on.
func (s *Spec) groupsOf(same, twins []Script, first Stage) (groups []compare.Group) {
	steps := slices.Concat(same[0].Steps, same[0].Later)
	hasJobs := Skipped(steps) > 0
	for stage := first; stage < stages; stage++ {
		g := compare.Group{
			Idle: inputsOf(steps) == nil, IsPrepared: same[0].Setup != nil, IsFinal: stage == AfterHours, HasWork: hasJobs,
		}
		for _, script := range same {
			g.Runs = append(g.Runs, s.result(script, stage))
		}
		for _, script := range twins {
			if script.Twin.Anew {
				g.Anew = s.result(script, stage)
			} else {
				g.Twins = append(g.Twins, s.result(script, stage))
			}
		}
		groups = append(groups, g)
	}
	for _, script := range same {
		if r := s.reference(script); r.Again != nil {
			// Both readings have the requests' own updates, so they don't show which columns are heartbeats.
			first, again := []state.Changes{r.Changes[AfterMinutes]}, []state.Changes{r.Again}
			groups = append(groups, compare.Group{Runs: first, Twins: again, IsReread: true, Idle: true, HasWork: true})
		}
	}
	return groups
}

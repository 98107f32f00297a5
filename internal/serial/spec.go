package serial

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Workload is what a test has listed.
type Workload struct {
	Requests []Request
	Ignore   []string
}

// A Spec is the behaviour of a program without faults, as far as it has been asked for. Its other
// methods may be called only within [Spec.Consult].
type Spec struct {
	Workload
	options    compare.Options
	references map[string]*Reference // by the keys of their scripts
	models     map[string]*compare.Model
	studied    *study
	run        func(Script) (*Reference, error)
}

// New returns the specification of a test whose worlds begin at some time.
func New(w Workload, start time.Time) *Spec {
	s := &Spec{Workload: w, references: make(map[string]*Reference), models: make(map[string]*compare.Model)}
	s.options = compare.Options{Ignore: w.Ignore, Start: start}
	for i := range w.Requests {
		for _, use := range []Use{Main, Rival, Final} {
			s.options.Names = append(s.options.Names, Step{i, use}.Value(len(w.Requests)))
		}
	}
	return s
}

// interruption carries an error from a reference to Consult. Nearly each line in between would
// otherwise have to pass it on.
type interruption struct{ error }

// Consult calls a function that asks the specification, and calls run for each reference that is
// still missing. The first error of run ends the question.
func (s *Spec) Consult(run func(Script) (*Reference, error), question func(*Spec)) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case interruption:
			err = r.error
		default:
			panic(r)
		}
	}()
	s.run = run
	question(s)
	return nil
}

func (s *Spec) reference(script Script) *Reference {
	key := script.Key()
	if s.references[key] == nil {
		r, err := s.run(script)
		if err != nil {
			panic(interruption{err})
		}
		s.references[key] = r
	}
	return s.references[key]
}

// withResponses returns a state with a table for the responses to each request among some calls.
func (s *Spec) withResponses(data state.State, calls []Call) state.State {
	var tables state.State
	for _, c := range calls {
		row := state.Row{}.With(outcomeColumn, "refused")
		if c.Outcome == Accepted {
			row = state.Row{}.With(outcomeColumn, "accepted").With("", c.Body)
		}
		t := tables.Table(state.Table{Name: "response to " + s.Requests[c.Request].Route, Origin: state.Response})
		t.Rows = append(t.Rows, row)
	}
	return slices.Concat(data, tables)
}

const outcomeColumn = "(outcome)"

// result returns the state of a script at some stage, with all responses to its steps.
func (s *Spec) result(script Script, at Stage) state.State {
	r := s.reference(script)
	var calls []Call
	for i, step := range script.Steps {
		calls = append(calls, Call{step, r.Responses[i]})
	}
	return s.withResponses(r.States[at], calls)
}

// variations returns so many of a script.
func variations(script Script, count int) (all []Script) {
	for script.Variation = range count {
		all = append(all, script)
	}
	return all
}

// learn returns the model by which the variations of each script agree.
//
// Work may be unfinished in some variations at the first two stages. So a model for those stages
// may mask too much, and is only good for deciding whether to wait.
func (s *Spec) learn(scripts [][]Script, at Stage) *compare.Model {
	first := AfterSteps
	if at >= AfterMinutes {
		first = AfterMinutes
	}
	key := fmt.Sprint(scripts, first)
	if s.models[key] != nil {
		return s.models[key]
	}
	var groups []compare.Group
	for _, same := range scripts {
		for stage := first; stage < stages; stage++ {
			g := compare.Group{Idle: len(same[0].Steps)+len(same[0].Later) == 0}
			for _, script := range same {
				g.States = append(g.States, s.result(script, stage))
			}
			groups = append(groups, g)
		}
		for _, script := range same {
			if r := s.reference(script); r.Again != nil {
				groups = append(groups, compare.Group{States: []state.State{r.States[AfterMinutes], r.Again}, Idle: true})
			}
		}
	}
	s.models[key] = compare.Learn(s.options, groups)
	return s.models[key]
}

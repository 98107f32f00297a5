package serial

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/worker"
)

// A Scenario is a plan.Scenario as a world carries it out.
type Scenario struct {
	Timing plan.Timing
	Setup  []int
	Steps  []Step // one or two
	Final  Step
	Settle time.Duration
	// Stored says that its requests change stored data. Otherwise only GET requests show their effects.
	Stored bool
}

// Resolve finds the requests of a scenario by their names.
func (s *Spec) Resolve(named plan.Scenario) (*Scenario, error) {
	st := s.study()
	sc := &Scenario{Timing: named.Timing, Settle: st.settle}
	var writes []int
	for _, name := range named.Requests {
		i := slices.IndexFunc(s.Requests, func(r Request) bool { return r.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("the scenario has the request %q, which the test does not list", name)
		}
		sc.Steps, sc.Setup = append(sc.Steps, Step{i, Main}), append(sc.Setup, s.Requests[i].Needs...)
		if !s.Requests[i].Reads {
			writes = append(writes, i)
		}
		sc.Stored = sc.Stored || st.changes(i, func(t *state.Table) bool { return t.Origin == state.Stored })
	}
	if writes == nil {
		return nil, fmt.Errorf("the scenario %q has no request that writes", named)
	}
	if named.OtherValue {
		sc.Steps[len(sc.Steps)-1].Use = Rival
	}
	slices.Sort(sc.Setup)
	// Both orders of two requests end alike, so that they can share their references.
	sc.Setup, sc.Final = slices.Compact(sc.Setup), Step{slices.Min(writes), Final}
	return sc, nil
}

// Scenarios returns all that the requests allow. Those of one request come first.
func (s *Spec) Scenarios() (all []worker.Scenario) {
	add := func(overlap worker.Overlap, named plan.Scenario, requests ...int) {
		var routes []string
		for _, i := range requests {
			named.Requests, routes = append(named.Requests, s.Requests[i].Name), append(routes, s.Requests[i].Route)
		}
		sc, _ := s.Resolve(named) // it has names of the test
		// Two requests for one row may wait for its lock, and so avoid a race that those for different rows have.
		sharing := fmt.Sprint(overlap, requests[0] == requests[len(requests)-1])
		all = append(all, worker.Scenario{
			Scenario: named, Overlap: overlap, Settle: sc.Settle,
			Opening: fmt.Sprint(sc.Setup, sc.Steps[0]),
			Code:    fmt.Sprint(named.Timing, routes, named.OtherValue, sharing),
		})
	}
	addPair := func(overlap worker.Overlap, otherValue bool, a, b int) {
		add(overlap, plan.Scenario{Timing: plan.Overtaking, OtherValue: otherValue}, a, b)
		if a != b {
			add(overlap, plan.Scenario{Timing: plan.Overtaking}, b, a)
		}
		add(overlap, plan.Scenario{Timing: plan.Together, OtherValue: otherValue}, a, b)
	}
	for _, a := range s.writes() {
		add(0, plan.Scenario{}, a)
	}
	for _, a := range s.writes() {
		add(0, plan.Scenario{Timing: plan.Retried}, a)
		addPair(worker.SameRows, false, a, a)
		if s.Requests[a].Varies {
			addPair(s.overlap(a, a), true, a, a)
		}
		for b, other := range s.Requests {
			if other.Reads && s.study().changes(a, func(t *state.Table) bool { return t.Name == other.Name }) {
				addPair(worker.SameTables, false, a, b)
			} else if !other.Reads && b > a {
				addPair(s.overlap(a, b), false, a, b)
			}
		}
	}
	return all
}

// overlap says how much data two writes have in common.
func (s *Spec) overlap(a, b int) worker.Overlap {
	st, overlap := s.study(), worker.Apart
	if slices.ContainsFunc(s.Requests[a].Needs, func(i int) bool { return slices.Contains(s.Requests[b].Needs, i) }) {
		overlap = worker.SameTables // one may read what the other writes
	}
	for _, d := range st.effects[a] {
		sameRow := func(other compare.Difference) bool {
			return d.Want != nil && other.Want != nil && d.Want.Same(other.Want)
		}
		if slices.ContainsFunc(st.effects[b], sameRow) {
			return worker.SameRows
		}
		if st.changes(b, func(t *state.Table) bool { return t.ID() == d.Table().ID() }) {
			overlap = worker.SameTables
		}
	}
	return overlap
}

// Prepare runs the references that most worlds of a scenario need.
func (s *Spec) Prepare(sc *Scenario) {
	h := History{Scenario: sc}
	for _, step := range sc.Steps {
		call := Call{Step: step}
		if len(sc.Steps) > 1 {
			call.Outcome = Accepted
		}
		h.Calls = append(h.Calls, call)
	}
	if sc.Timing == plan.Retried {
		h.Calls = append(h.Calls, h.Calls[0])
	}
	s.newJudge(h, AfterSteps, false)
}

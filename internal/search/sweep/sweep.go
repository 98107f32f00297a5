// Package sweep tries each fault at each call site of a program, one in each world.
//
// A storm rarely hits a narrow window, although most failures need only one fault. So a sweep first
// runs a world in which the storms inject nothing, and package faults lists what can happen at each
// of its calls. Each of those faults then gets a run of the same seed, which is the same world
// until the fault begins. A failure is an ordinary plan, and the first world is its twin.
//
// Recovery code runs only after a fault. Its sites get their faults in a further round, each
// together with the fault that first led there.
//
// One planner queues those worlds for all sweeps (planner.go). A [Sweep] runs it for one seed, as a test asks for it.
// A [Series] numbers the worlds of one sweep after another, so that the machines of a campaign can share them.
// [Scenarios] runs it within a budget for a test with workload.Serial, which has a baseline for each request.
//
// The worlds follow from the seed alone, however many run at a time. Filibuster, CrashTuner and
// ALICE search in similar ways.
package sweep

import (
	"fmt"
	"iter"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A Sweep is a source of worlds for a search. It runs once.
type Sweep struct {
	Seed uint64
	// Scenario may be nil; see plan.Case.
	Scenario *plan.Scenario
	// Quiet is that of plan.Case.
	Quiet bool
	// Faults is how many a world gets at most.
	Faults int
	// Only, if it is not nil, chooses the faults that are tried.
	Only Filter
	// Costly is the cost of a world from which on operations are left out. 0 means a default.
	Costly time.Duration

	planned, ran int  // worlds
	missed       int  // worlds whose call did not come
	thinned      bool // a world has left out operations
	truncated    bool
	baseline     *pool.Outcome
	gaps         []string // see faults.Sweep
	planner      planner
}

// A Filter reports whether a site gets a fault.
type Filter func(faults.Site, faults.Fault) bool

// Planned returns how many worlds are known to be needed.
func (s *Sweep) Planned() int { return s.planned }

// Position says in a report which of the worlds the i-th is.
func (s *Sweep) Position(i int) string { return fmt.Sprintf("%d of %d in the sweep", i+1, s.planned) }

// Worlds yields the outcomes of the sweep. Their Sites say where the fault was injected, and which
// sites are new.
func (s *Sweep) Worlds(on pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		s.planned = 1
		baseline := runBaseline(on, plan.Case{Seed: s.Seed, Scenario: s.Scenario, Quiet: s.Quiet})
		if baseline == nil {
			return
		}
		s.baseline = baseline
		s.count(baseline, false)
		p := &s.planner
		*p = planner{depth: s.Faults, only: s.Only, operations: thinnable(baseline, s.Costly)}
		p.add(s.first(), baseline)
		if !yield(baseline) || baseline.Failure != nil { // any fault would seem to be guilty
			return
		}
		for o, left := range p.run(on, math.MaxInt) {
			s.count(o, true)
			s.planned = s.ran + left
			if !yield(o) {
				return
			}
		}
	}
}

// first returns the injection that the baseline stands for. For a scenario, it also gives the planner its requests.
func (s *Sweep) first() *injection {
	told := s.baseline.Serial
	if told == nil || s.Scenario == nil {
		return new(injection)
	}
	listed := results.Scenario{Scenario: *s.Scenario} // if the test has no such one, it gets the faults of a request alone
	if s.Scenario.HasTest() || s.Scenario.Rollout.IsRacing() {
		listed.Purpose = results.Race
	}
	for _, other := range told.Scenarios {
		if reflect.DeepEqual(other.Scenario, *s.Scenario) {
			listed = other
		}
	}
	listed.Sides, listed.Reverse = nil, "" // no other scenario runs, so nothing is known of conflicts
	requests := newRequestPlan(s.Seed, []results.Scenario{listed})
	requests.quiet = s.Quiet
	s.planner.requests = requests
	if s.Scenario.HasTest() { // this baseline is the first world of its pair
		requests.tried[listed.Opening] = true
	} else if !listed.Purpose.HasFaults() {
		s.planner.queue = requests.start()
	}
	return &injection{scenario: requests.list[0], isBaseline: true}
}

// count adds a world to the summary.
func (s *Sweep) count(o *pool.Outcome, hasFault bool) {
	s.ran++
	if hasFault && missedItsCall(o) {
		s.missed++
	}
	s.thinned = s.thinned || o.Case.Chosen
	if o.Sweep == nil { // its process has died
		return
	}
	s.truncated = s.truncated || o.Sweep.Truncated
	for _, gap := range o.Sweep.Gaps {
		if !slices.Contains(s.gaps, gap) {
			s.gaps = append(s.gaps, gap)
		}
	}
}

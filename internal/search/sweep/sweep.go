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
// A [Sweep] does all that for one seed, as a test asks for it. A [Series] numbers the worlds of one
// sweep after another, so that the machines of a campaign can share them. [Scenarios] is the sweep of
// a test with workload.Serial, which has a baseline for each request.
//
// The worlds follow from the seed alone, however many run at a time. Filibuster, CrashTuner and
// ALICE search in similar ways.
package sweep

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// A Sweep is a source of worlds for a search. It runs once.
type Sweep struct {
	Seed uint64
	// Scenario may be nil; see plan.Case.
	Scenario *plan.Scenario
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
	gaps         []string  // see faults.Sweep
	sites        []*target // in the order in which they were found
}

// A Filter reports whether a site gets a fault.
type Filter func(faults.Site, faults.Fault) bool

// Planned returns how many worlds are known to be needed.
func (s *Sweep) Planned() int { return s.planned }

// Position says in a report which of the worlds the i-th is.
func (s *Sweep) Position(i int) string { return fmt.Sprintf("%d of %d in the sweep", i+1, s.planned) }

// Worlds yields the outcomes of the sweep. Their Sites say where the fault was injected, and which
// sites are new.
func (s *Sweep) Worlds(p pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		s.planned = 1
		baseline := runBaseline(p, s.Seed, s.Scenario)
		if baseline == nil {
			return
		}
		s.baseline = baseline
		s.count(baseline, 0)
		if !yield(baseline) || baseline.Failure != nil { // any fault would seem to be guilty
			return
		}
		operations := thinnable(baseline, s.Costly)
		for round := 1; round <= s.Faults; round++ {
			list := s.injectionsOf(round)
			if len(list) == 0 {
				return
			}
			s.planned += len(list)
			for o := range inject(p, list, operations, s.sites) {
				s.count(o, round)
				if !yield(o) {
					return
				}
			}
			operations = nil // a later world has the operations of the world that it follows
		}
	}
}

func (s *Sweep) injectionsOf(round int) []*injection {
	sites := slices.DeleteFunc(slices.Clone(s.sites), func(at *target) bool { return at.round != round })
	list := injections(sites)
	if told := s.baseline.Serial; told != nil && s.Scenario != nil && round == 1 {
		other := func(listed worker.Scenario) bool { return listed.String() != s.Scenario.String() }
		list = scenarioInjections(slices.DeleteFunc(slices.Clone(told.Scenarios), other), []*pool.Outcome{s.baseline})
	}
	return slices.DeleteFunc(list, func(in *injection) bool {
		return s.Only != nil && in.sites != nil && !s.Only(in.sites[0].Site, in.fault.Fault)
	})
}

// count counts a world, and keeps the sites that it is the first to reach.
func (s *Sweep) count(o *pool.Outcome, round int) {
	s.ran++
	if round > 0 && missedItsCall(o) {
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
	s.sites = append(s.sites, discover(o, round+1, s.sites)...)
}

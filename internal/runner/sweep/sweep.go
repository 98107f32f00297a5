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
// The worlds follow from the seed alone, however many run at a time. Filibuster, CrashTuner and
// ALICE search in similar ways.
package sweep

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// A Sweep runs once.
type Sweep struct {
	Seed uint64
	// Faults is how many a world gets at most.
	Faults int
	// Each runs some tasks, and yields what came of them in their order.
	Each func([]pool.Task) iter.Seq[*pool.Outcome]
	// Costly reports whether worlds like this one are worth running with fewer operations.
	Costly func(*pool.Outcome) bool

	operations   []plan.Op // of the first world; nil unless the others leave some out
	planned, ran int       // worlds
	missed       int       // worlds whose call did not come
	thinned      bool      // a world has left out operations
	truncated    bool
	sites        []*target // in the order in which they were found
}

// A target is a call site, with the first world that has reached it.
type target struct {
	faults.SweptSite
	world   plan.Case
	round   int // in which it gets its faults, from 1
	effects map[faults.Effect]bool
}

// A trial adds a fault to a world. It may serve several sites, such as a request and its answer.
type trial struct {
	world plan.Case
	fault faults.SweptFault
	sites []*target
	rank  int // among the faults of its first site
}

// Planned returns how many worlds are known to be needed.
func (s *Sweep) Planned() int { return s.planned }

// Worlds yields the outcomes of the sweep. Their Sites say where the fault has struck, and which
// sites are new.
func (s *Sweep) Worlds(yield func(*pool.Outcome) bool) {
	s.planned = 1
	if !yield(s.first()) {
		return
	}
	for round := 1; round <= s.Faults; round++ {
		trials := s.trials(round)
		s.planned += len(trials)
		if len(trials) == 0 || !s.try(trials, round, yield) {
			return
		}
	}
}

// first runs the world in which the storms inject nothing. A given plan replaces the faults that
// the test names itself, so if there are any, it runs again with them.
func (s *Sweep) first() *pool.Outcome {
	t := pool.Task{Case: plan.Case{Seed: s.Seed, Given: true}, How: pool.How{Survey: &worker.Survey{Operations: true}}}
	o := s.run(t)
	for o.Sweep != nil && len(o.Sweep.Scripted) > len(t.Faults) {
		t.Faults = o.Sweep.Scripted
		o = s.run(t)
	}
	if s.Costly(o) {
		s.operations = o.Operations
	}
	s.discover(o, 0)
	return o
}

func (s *Sweep) run(t pool.Task) *pool.Outcome { return slices.Collect(s.Each([]pool.Task{t}))[0] }

// trials returns the worlds of a round. Each site gets one fault before any gets its second, so
// that a sweep which is cut short has still been everywhere.
func (s *Sweep) trials(round int) (list []*trial) {
	byPlan := make(map[string]*trial)
	for _, at := range s.sites {
		if at.round != round {
			continue
		}
		for rank, f := range slices.Concat(at.First, at.Last) {
			key := strings.Join(append(faults.Texts(at.world.Faults), f.String()), "\n")
			if byPlan[key] == nil {
				byPlan[key] = &trial{world: at.world, fault: f, rank: rank}
				list = append(list, byPlan[key])
			}
			byPlan[key].sites = append(byPlan[key].sites, at)
		}
	}
	slices.SortStableFunc(list, func(a, b *trial) int { return cmp.Compare(a.rank, b.rank) })
	return list
}

// try runs the trials of a round, and reports whether yield wants more.
func (s *Sweep) try(trials []*trial, round int, yield func(*pool.Outcome) bool) bool {
	survey := new(worker.Survey)
	for _, at := range s.sites {
		survey.Known = append(survey.Known, at.ID)
	}
	var tasks []pool.Task
	for _, t := range trials {
		c := t.world
		if c.Faults = append(slices.Clip(c.Faults), t.fault.Fault); round == 1 {
			c = thin(c, s.operations, t.fault.At)
		}
		tasks = append(tasks, pool.Task{Case: c, How: pool.How{Survey: survey}})
	}
	done := 0
	for o := range s.Each(tasks) {
		if round == 1 && o.Case.Chosen && o.Failure != nil && s.failsWithoutFault(o.Case) {
			break
		}
		s.cover(trials[done], o)
		s.discover(o, round)
		if done++; !yield(o) {
			return false
		}
	}
	if done == len(trials) {
		return true
	}
	s.operations = nil // the test needs all of them
	return s.try(trials[done:], round, yield)
}

// failsWithoutFault reports whether a world fails without the last of its faults.
func (s *Sweep) failsWithoutFault(c plan.Case) bool {
	c.Faults = c.Faults[:len(c.Faults)-1]
	return s.run(pool.Task{Case: c}).Failure != nil
}

// cover notes what the fault of a trial has covered.
func (s *Sweep) cover(t *trial, o *pool.Outcome) {
	if o.Sweep == nil || !o.Sweep.Struck {
		s.missed++
		return
	}
	s.thinned = s.thinned || o.Case.Chosen
	for _, at := range t.sites {
		at.effects[t.fault.Effect] = true
		o.Sites = append(o.Sites, worker.Site{ID: at.ID, Name: at.Name, Met: []string{t.fault.Kind}})
	}
}

// discover counts a world, and keeps the sites that it is the first to reach.
func (s *Sweep) discover(o *pool.Outcome, round int) {
	if s.ran++; o.Sweep == nil { // its process has died
		return
	}
	s.truncated = s.truncated || o.Sweep.Truncated
	for _, at := range o.Sweep.Sites {
		if !slices.ContainsFunc(s.sites, func(known *target) bool { return known.ID == at.ID }) {
			s.sites = append(s.sites, &target{at, o.Case, round + 1, make(map[faults.Effect]bool)})
			o.Sites = append(o.Sites, worker.Site{ID: at.ID, Name: at.Name})
		}
	}
}

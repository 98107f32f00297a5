package sweep

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// This file has the baseline of a sweep, the faults at its sites, and how one is tried.

// A target is a call site, with the first world that has reached it.
type target struct {
	faults.SweptSite
	world plan.Case
	round int // in which it gets its faults, from 1
}

// An injection adds a fault to a world. It may serve several sites, such as a request and its response.
type injection struct {
	world plan.Case
	fault faults.SweptFault // is zero for a scenario that needs none
	sites []*target
	depth int // how many faults its world gets from the sweep
	stage int // see planner
	rank  int // among the faults of its first site, or else as in ranks.go

	// These are set for workload.Serial.
	scenario   *results.Scenario
	isBaseline bool
	isAtWrite  bool   // see faults.RequestFault.Writes
	hasSequel  bool   // likewise
	key, line  string // see faults.RequestFault
	endings    *worker.Endings
}

// runBaseline runs the world in which the storms inject nothing. A given plan replaces the faults that
// the test names itself, so if there are any, it runs again with them. It returns nil if the pool has
// been stopped.
func runBaseline(p pool.Pool, c plan.Case) *pool.Outcome {
	t := pool.Task{Case: c}
	t.Given = true
	t.ListCallSites = &worker.Survey{Operations: true}
	o := pool.Run(p, t)
	for o != nil && o.Sweep != nil && len(o.Sweep.Scripted) > len(t.Faults) {
		t.Faults = o.Sweep.Scripted
		o = pool.Run(p, t)
	}
	return o
}

// discover returns the sites of a world that are not known yet, and adds them to its outcome.
func discover(o *pool.Outcome, round int, known []*target) (list []*target) {
	if o.Sweep == nil { // its process has died
		return nil
	}
	for _, at := range o.Sweep.Sites {
		if slices.ContainsFunc(known, func(other *target) bool { return other.ID == at.ID }) {
			continue
		}
		o.Sites = append(o.Sites, at.Site)
		if o.Failure == nil {
			list = append(list, &target{at, o.Case, round})
		}
	}
	return list
}

// injections returns the worlds for some sites. Each site gets one fault before any gets its second, so
// that a sweep which is cut short has still been everywhere. A site's later calls go before its first
// ones, since a program has little to lose while it starts.
func injections(sites []*target) (list []*injection) {
	byPlan := make(map[string]*injection)
	for _, at := range sites {
		for rank, f := range slices.Concat(at.Later, at.First) {
			key := strings.Join(append(faults.Texts(at.world.Faults), f.String()), "\n")
			if byPlan[key] == nil {
				byPlan[key] = &injection{world: at.world, fault: f, depth: at.round, stage: at.round, rank: rank}
				list = append(list, byPlan[key])
			}
			byPlan[key].sites = append(byPlan[key].sites, at)
		}
	}
	slices.SortStableFunc(list, func(a, b *injection) int { return cmp.Compare(a.rank, b.rank) })
	return list
}

// inject runs a world for each injection, and yields the outcomes in order. They list the sites that are
// not known. If the operations of the baseline are given, few of them are kept after each fault, for as
// long as the test can do without the others.
func inject(p pool.Pool, list []*injection, operations []plan.Op, known []*target) iter.Seq[*pool.Outcome] {
	survey := &worker.Survey{OnlyRequest: len(list) > 0 && list[0].world.Scenario != nil}
	for _, at := range known {
		survey.Known = append(survey.Known, at.ID)
	}
	tasks := make([]pool.Task, len(list))
	for i, in := range list {
		c := in.world
		if in.fault.Kind != "" {
			c.Faults = append(slices.Clip(c.Faults), in.fault.Fault)
		}
		tasks[i] = pool.Task{Case: thin(c, operations, in.fault.At), Options: worker.Options{ListCallSites: survey}}
		tasks[i].SharesBeginning, tasks[i].Endings = true, in.endings
	}
	return func(yield func(*pool.Outcome) bool) {
		rest, needsAll := list, false
		for o := range p.Each(tasks) {
			needsAll = operations != nil && lacksOperations(p, o)
			if needsAll {
				break
			}
			rest[0].cover(o)
			rest = rest[1:]
			if !yield(o) {
				return
			}
		}
		if needsAll {
			inject(p, rest, nil, known)(yield)
		}
	}
}

// Repeat runs some worlds of sweeps again, from the start.
func Repeat(p pool.Pool, cases []plan.Case) iter.Seq[*pool.Outcome] {
	tasks := make([]pool.Task, len(cases))
	for i, c := range cases {
		tasks[i] = pool.Task{Case: c, Options: worker.Options{ListCallSites: &worker.Survey{OnlyRequest: true}}}
	}
	return func(yield func(*pool.Outcome) bool) {
		for o := range p.Each(tasks) {
			if lacksOperations(p, o) {
				whole := pool.Task{Case: o.Case, Options: tasks[0].Options}
				whole.Chosen, whole.Ops = false, nil
				o = pool.Run(p, whole)
			}
			if o == nil || !yield(o) {
				return
			}
		}
	}
}

// lacksOperations reports whether a world has failed only because operations were left out.
func lacksOperations(p pool.Pool, o *pool.Outcome) bool {
	c := o.Case
	if !c.Chosen || o.Failure == nil {
		return false
	}
	c.Faults = c.Faults[:len(c.Faults)-1]
	twin := pool.Run(p, pool.Task{Case: c})
	return twin == nil || twin.Failure != nil
}

// cover adds to the outcome of an injection the sites that its fault has met.
func (in *injection) cover(o *pool.Outcome) {
	if o.Sweep == nil || o.Sweep.Struck == nil {
		return
	}
	for _, at := range in.sites {
		met := at.Site
		met.Met, met.Effects = []string{in.fault.Kind}, in.fault.Effect
		o.Sites = append(o.Sites, met)
	}
}

// missedItsCall reports whether the fault of an injection has waited in vain.
func missedItsCall(o *pool.Outcome) bool {
	return (o.Sweep == nil || o.Sweep.Struck == nil) && !o.AvoidedFile()
}

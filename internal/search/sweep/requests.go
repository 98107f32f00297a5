package sweep

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// This file lists the worlds that follow from each world of workload.Serial.

// requestPlan is what a planner knows of the scenarios of a test.
type requestPlan struct {
	seed  uint64
	quiet bool                // see plan.Case
	list  []*results.Scenario // the scenarios with the most data in common come first
	// tried has the faults that some world gets, by the code that they meet.
	tried map[string]bool
	// known has the lines that write in some world without faults.
	known map[string]bool
	// untested has the names of the lines that write for a request, and have not had a fault.
	untested map[string]string
	// pairHasBegun has an entry for each pair of an existing test that is no spare.
	pairHasBegun map[int]bool
	// foreign has the scenarios that other shards sweep. Only their baselines run, to show what their requests touch.
	foreign map[*results.Scenario]bool
	yields  yields
	subjects
	conflicts
	endings
}

func newRequestPlan(seed uint64, list []results.Scenario) *requestPlan {
	r := &requestPlan{
		seed:  seed,
		tried: make(map[string]bool), known: make(map[string]bool), untested: make(map[string]string),
		pairHasBegun: make(map[int]bool), yields: make(yields),
	}
	r.surveys = make(map[string]*faults.Sweep)
	r.passed, r.taken = make(map[string][]uint64), make(map[worldKind]int)
	for i := range list {
		r.list = append(r.list, &list[i])
	}
	slices.SortStableFunc(r.list, func(a, b *results.Scenario) int { return int(a.Overlap - b.Overlap) })
	return r
}

func (r *requestPlan) injection(s *results.Scenario, rank int) *injection {
	world := plan.Case{Seed: r.seed, Given: true, Scenario: &s.Scenario, Quiet: r.quiet}
	return &injection{world: world, scenario: s, rank: rank, stage: stageOf(rank)}
}

// start returns the worlds without a fault. A baseline shows the calls for all scenarios with its opening. That of a
// batch waits until its request is known to have work in the background.
func (r *requestPlan) start() (list []*injection) {
	if len(r.list) > 0 && r.list[0].Pair > 0 {
		return r.startPairs()
	}
	for _, s := range r.list {
		if s.Sides == nil { // see startConflictingPairs
			list = append(list, r.startScenario(s)...)
		}
	}
	return list
}

func (r *requestPlan) startScenario(s *results.Scenario) []*injection {
	switch s.Purpose {
	case results.AtOnce:
		race := faults.RequestFault{SweptFault: faults.SweptFault{Effect: faults.Stalled}, Awaited: true}
		return []*injection{r.injection(s, r.demote(max(rankOfRace(s, race), atWrite), s.Code))}
	case results.Burst:
		return []*injection{r.injection(s, r.demote(second, s.Code))}
	case results.Deploy:
		return []*injection{r.injection(s, atWrite)}
	case results.Batch:
		return nil
	}
	if s.Reverse != "" {
		r.races = append(r.races, s)
	}
	return r.baseline(s)
}

// baseline returns the fault-free world for the opening of a scenario, unless it has been planned.
func (r *requestPlan) baseline(s *results.Scenario) []*injection {
	if r.tried[s.Opening] {
		return nil
	}
	r.tried[s.Opening] = true
	if s.Purpose == results.Alone {
		r.awaitedAlone++
	}
	r.yields.of(s.Purpose).planned++
	in := r.injection(s, 0)
	in.isBaseline = true
	in.stage = otherBaselines
	if s.Overlap == results.SameRows {
		in.stage = closeBaselines
	}
	return []*injection{in}
}

// demote returns a lower rank if the same has been tried before.
func (r *requestPlan) demote(rank int, what string) int {
	if r.tried[what] {
		return rank + unlikely
	}
	r.tried[what] = true
	return rank
}

// after returns the worlds that follow from the outcome of an injection, and those that have waited for it.
func (r *requestPlan) after(in *injection, o *pool.Outcome) (list []*injection) {
	if o.Sweep != nil { // otherwise its process has died
		list = r.following(in, o)
	}
	if in.isBaseline && !in.scenario.HasTest() {
		list = append(list, r.noteSurvey(in, o)...)
		y := r.yields.of(in.scenario.Purpose)
		y.ran++
		hasNoFault := func(next *injection) bool { return next.fault.Kind == "" }
		y.worlds += len(slices.DeleteFunc(slices.Clone(list), hasNoFault))
	}
	return list
}

func (r *requestPlan) following(in *injection, o *pool.Outcome) (list []*injection) {
	r.countRun(in, o)
	r.noteEnding(in, o)
	if !missedItsCall(o) {
		delete(r.untested, in.line)
	}
	switch {
	case in.isBaseline && in.scenario.HasTest():
		return r.afterBaselineOfPair(in.scenario, o)
	case in.isBaseline:
		return r.afterBaseline(in, o)
	case in.scenario.HasTest(): // only its races are judged
		return nil
	case o.Serial != nil && o.Serial.CameToCommit:
		return r.nextRollout(in)
	case in.scenario.Rollout != nil: // its new writes are those of the upgrade
		return nil
	}
	for _, next := range secondFaults(in, o, r.known) {
		if key := fmt.Sprint(next.depth, " ", next.key); !r.tried[key] {
			r.tried[key] = true
			r.awaitFault(next.line, next.sites[0].Name)
			list = append(list, next)
		}
	}
	return slices.Concat(list, shorterOutage(in, o), r.untilJob(in, o))
}

// shorterOutage returns the world in which the outage of an injection ends before the next call has failed too.
func shorterOutage(in *injection, o *pool.Outcome) []*injection {
	if !in.hasSequel || in.scenario.Purpose != results.Alone || o.Sweep.ShorterOutage == 0 {
		return nil
	}
	shorter := *in
	shorter.fault.For, shorter.hasSequel = o.Sweep.ShorterOutage, false
	return []*injection{&shorter}
}

// nextRollout returns the world that goes one commit further than that of an injection.
func (r *requestPlan) nextRollout(in *injection) []*injection {
	rollout, ok := in.scenario.Rollout.Next()
	if !ok {
		return nil
	}
	scenario := *in.scenario
	scenario.Rollout = &rollout
	return []*injection{r.injection(&scenario, in.rank)}
}

// awaitFault notes a line that writes as untested, unless it has been noted before.
func (r *requestPlan) awaitFault(line, name string) {
	if !r.tried[line] {
		r.tried[line] = true
		r.untested[line] = name
	}
}

func (r *requestPlan) afterBaseline(in *injection, o *pool.Outcome) (list []*injection) {
	if in.scenario.Rollout == nil { // the old release's code is not what the test covers
		r.noteCalls(in.scenario, o)
	}
	if !cameToEnd(o) {
		return nil
	}
	inBackground := slices.ContainsFunc(o.Sweep.OfRequest, func(f faults.RequestFault) bool { return f.Writes && !f.Awaited })
	for _, s := range r.list {
		getsFaultsNow := s.Purpose.HasFaults() && s.Reverse == "" && !r.foreign[s]
		if getsFaultsNow && s.Opening == in.scenario.Opening {
			list = append(list, r.injectionsInto(s, o.Sweep.OfRequest)...)
		}
		if s.Purpose == results.Batch && inBackground && s.Single == in.scenario.Opening {
			list = append(list, r.baseline(s)...)
		}
	}
	return list
}

// noteCalls notes the calls of a baseline. They count as covered only once they have got their faults.
func (r *requestPlan) noteCalls(s *results.Scenario, o *pool.Outcome) {
	for _, f := range o.Sweep.OfRequest {
		if (f.Kind != faults.Hold || f.Embedded) && !r.foreign[s] {
			o.Sites = append(o.Sites, f.Site)
		}
	}
	getsAllFaults := (s.Purpose == results.Alone || s.Purpose == results.Job) && !r.foreign[s]
	for _, w := range o.Sweep.Writes {
		if !w.Routine && getsAllFaults {
			r.awaitFault(w.Line, w.Name)
		}
		r.known[w.Line] = true
	}
}

// injectionsInto returns the worlds of one scenario, given the faults that its baseline has made possible.
func (r *requestPlan) injectionsInto(s *results.Scenario, possible []faults.RequestFault) (list []*injection) {
	for _, f := range possible {
		rank := rankOf(s, f)
		if rank == never {
			continue
		}
		in := r.injection(s, r.demote(rank, s.Code+f.Key))
		in.aim(f, 1)
		if s.Purpose == results.Race {
			in.fault.For = min(in.fault.For, results.OvertakingTime(s.Settle, f.Awaited))
		}
		list = append(list, in)
		if s.Purpose == results.Job && f.Replicated && f.Effect == faults.Stalled { // another replica overtakes it
			race := r.injection(s, r.demote(elsewhere, s.Code+f.Key+" overtaken"))
			race.aim(f, 1)
			race.fault.For = min(race.fault.For, results.OvertakingTime(s.Settle, f.Awaited))
			list = append(list, race)
		}
	}
	return list
}

// aim gives an injection its fault, which is the depth-th of its world.
func (in *injection) aim(f faults.RequestFault, depth int) {
	in.fault, in.key, in.depth = f.SweptFault, f.Key, depth
	in.isAtWrite, in.hasSequel = f.Writes, f.HasSequel
	if in.scenario.Rollout == nil { // the old release's code is not what the test covers
		in.line, in.sites = f.Line, []*target{{SweptSite: faults.SweptSite{Site: f.Site}}}
	}
}

// secondFaults returns the worlds with a further fault at the writes that only the fault of an outcome has led to.
func secondFaults(first *injection, o *pool.Outcome, known map[string]bool) (list []*injection) {
	if !cameToEnd(o) || o.Sweep == nil {
		return nil
	}
	for _, f := range o.Sweep.OfRecovery {
		if !known[f.Line] {
			in := &injection{world: o.Case, scenario: first.scenario, rank: second, stage: max(stageOf(second), first.stage)}
			in.aim(f, first.depth+1)
			list = append(list, in)
		}
	}
	return list
}

// cameToEnd reports whether a world has shown all of its calls. A finding about its data does not matter for that, so
// a sweep has the same worlds whether or not the test knows the finding.
func cameToEnd(o *pool.Outcome) bool {
	f := o.Failure
	return o.Passed() || f != nil && len(f.Anomalies) > 0 && f.Wrong != ""
}

package sweep

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// This file decides which faults each scenario of workload.Serial gets, and in which order.

// The ranks of worlds.
const (
	// betweenWrites has a process die between two writes, or two requests for one row overlap.
	betweenWrites = iota
	// atWrite has a write fail, or lose its response.
	atWrite
	// elsewhere has the other errors and races.
	elsewhere
	// slow has timeouts fire and leases expire, which takes long.
	slow
	// unlikely is added for the same fault in the same code with other data. It also has crashes of caches and
	// brokers, and races in the background between requests that write no common table.
	unlikely

	never = -1
)

// rankOf returns the rank of a fault in a scenario.
func rankOf(s worker.Scenario, f faults.RequestFault) int {
	stalls := f.Effect == faults.StandsStill
	switch s.Timing {
	case plan.Overtaking:
		return rankOfRace(s, f)
	case plan.Retried:
		if !f.Awaited || !f.Writes || f.Hangs() || f.IsOutage() {
			return never
		}
		return max(rankOf(worker.Scenario{}, f), atWrite)
	}
	switch {
	case stalls && !f.Writes:
		return never
	case f.Volatile:
		return unlikely
	case f.Hangs(), f.IsOutage() && !f.Writes:
		return slow
	case f.IsOutage():
		return elsewhere
	case f.Effect == faults.Dies && (f.Later || f.When.Edge == faults.AtEnd):
		return betweenWrites
	case f.Effect == faults.LosesAnswer, f.Writes && f.Later:
		return atWrite
	}
	return elsewhere
}

func rankOfRace(s worker.Scenario, f faults.RequestFault) int {
	switch {
	case f.Effect != faults.StandsStill:
		return never
	case s.Overlap == worker.Apart && !f.Awaited:
		return unlikely
	case s.Overlap == worker.Apart, !f.Awaited: // one request may still read what the other writes
		return slow
	case s.Overlap == worker.SameRows:
		return betweenWrites
	}
	return elsewhere
}

// baselinesOf returns a world without faults for each opening of some scenarios. It leaves out the
// pairs of requests that have less in common than some overlap. The list for a closer one is a prefix.
func baselinesOf(seed uint64, list []worker.Scenario, least worker.Overlap) (tasks []pool.Task) {
	seen := make(map[string]bool)
	for _, s := range byOverlap(list) {
		if seen[s.Opening] || s.Timing == plan.Together || s.Overlap > least {
			continue
		}
		seen[s.Opening] = true
		t := pool.Task{Case: plan.Case{Seed: seed, Given: true, Scenario: &s.Scenario}}
		t.ListCallSites = &worker.Survey{OnlyRequest: true}
		t.SharesBeginning = true
		tasks = append(tasks, t)
	}
	return tasks
}

func byOverlap(list []worker.Scenario) []worker.Scenario {
	return slices.SortedStableFunc(slices.Values(list), func(a, b worker.Scenario) int {
		return int(a.Overlap - b.Overlap)
	})
}

// scenarioInjections returns the worlds that follow the baselines of some scenarios. Within a rank, each
// scenario gets one world before any gets its second.
func scenarioInjections(list []worker.Scenario, baselines []*pool.Outcome) (all []*injection) {
	if baselines == nil {
		return nil
	}
	byOpening := make(map[string][]faults.RequestFault)
	for _, o := range baselines {
		i := slices.IndexFunc(list, func(s worker.Scenario) bool { return s.String() == o.Case.Scenario.String() })
		if i >= 0 && o.Passed() && o.Sweep != nil {
			byOpening[list[i].Opening] = o.Sweep.OfRequest
		}
	}
	tried, turns := make(map[string]bool), make(map[*injection]int)
	for _, s := range byOverlap(list) {
		byRank := make(map[int][]*injection)
		for _, in := range injectionsInto(s, byOpening[s.Opening], tried) {
			in.world = plan.Case{Seed: baselines[0].Case.Seed, Given: true, Scenario: &s.Scenario}
			byRank[in.rank], all = append(byRank[in.rank], in), append(all, in)
		}
		for _, same := range byRank {
			for turn, in := range spread(same) {
				turns[in] = turn
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *injection) int { return cmp.Or(a.rank-b.rank, turns[a]-turns[b]) })
	return alternate(all)
}

// spread orders the faults along a request so that each lies far from those before it, because
// neighbours tend to show the same bug. It begins with the last one, and with the first.
func spread(list []*injection) []*injection {
	last := len(list) - 1
	ordered := slices.Compact([]*injection{list[last], list[0]})
	for gaps := [][]*injection{list[min(1, last):last]}; len(gaps) > 0; gaps = gaps[1:] {
		if gap := gaps[0]; len(gap) > 0 {
			middle := len(gap) / 2
			ordered, gaps = append(ordered, gap[middle]), append(gaps, gap[middle+1:], gap[:middle])
		}
	}
	return ordered
}

// alternate has the worlds of one request take turns with those of two. The slow and the unlikely
// ones stay at the end. There are far more pairs than requests, so those would otherwise use up a budget.
func alternate(all []*injection) []*injection {
	type queue struct{ tier, requests int }
	places, counts := make(map[*injection]int), make(map[queue]int)
	tier := func(in *injection) int { return max(in.rank, elsewhere) }
	for _, in := range all {
		own := queue{tier(in), len(in.world.Scenario.Requests)}
		counts[own]++
		places[in] = counts[own]
	}
	slices.SortStableFunc(all, func(a, b *injection) int { return cmp.Or(tier(a)-tier(b), places[a]-places[b]) })
	return all
}

// injectionsInto returns those of one scenario, and notes them as tried.
func injectionsInto(s worker.Scenario, possible []faults.RequestFault, tried map[string]bool) (list []*injection) {
	if s.Timing == plan.Together {
		race := faults.RequestFault{SweptFault: faults.SweptFault{Effect: faults.StandsStill}, Awaited: true}
		in := &injection{rank: max(rankOfRace(s, race), atWrite)}
		if tried[s.Code] {
			in.rank += unlikely
		}
		tried[s.Code] = true
		return []*injection{in}
	}
	for _, f := range possible {
		sites := []*target{{SweptSite: faults.SweptSite{Site: f.Site}}}
		in := &injection{fault: f.SweptFault, rank: rankOf(s, f), sites: sites}
		if in.rank == never {
			continue
		}
		if s.Timing == plan.Overtaking { // long enough for the other request, and too short for most timeouts
			in.fault.For = min(in.fault.For, overtakingTime(s, f))
		}
		if tried[s.Code+f.Key] {
			in.rank += unlikely
		}
		tried[s.Code+f.Key], list = true, append(list, in)
	}
	return list
}

// overtakingTime returns how long a second request may take to get past the call of a fault.
func overtakingTime(s worker.Scenario, f faults.RequestFault) time.Duration {
	if f.Awaited {
		return 800 * time.Millisecond
	}
	return s.Settle * 3 / 4
}

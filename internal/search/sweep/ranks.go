package sweep

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// This file decides which faults each scenario of workload.Serial gets, and in which order.

// The ranks of worlds.
const (
	// betweenWrites has a process die between two writes, or two requests for one row overlap. It also has a write fail
	// while the client waits, which shows whether the handler reports that error.
	betweenWrites = iota
	// atWrite has a write lose its response, or fail in the background.
	atWrite
	// elsewhere has the other errors and races.
	elsewhere
	// second has the second faults and the bursts.
	second
	// slow has timeouts fire and leases expire, which takes long.
	slow
	// unlikely is added for the same fault in the same code with other data. It also has crashes of caches and
	// brokers, and races in the background between requests that write no common table.
	unlikely

	never = -1
)

// The stages of worlds. The likeliest faults need not wait for the baselines of all pairs.
const (
	closeBaselines = iota
	likelyFaults
	otherBaselines
	otherFaults // and one more for each later rank

	unlikelyFaults = otherFaults + unlikely - elsewhere
)

func stageOf(rank int) int {
	if rank < elsewhere {
		return likelyFaults
	}
	return otherFaults + rank - elsewhere
}

// rankOf returns the rank of a fault in a scenario.
func rankOf(s *results.Scenario, f faults.RequestFault) int {
	switch s.Purpose {
	case results.Race:
		return rankOfRace(s, f)
	case results.WithRetry:
		if !f.Awaited || !f.Writes || f.Hangs() || f.IsOutage() {
			return never
		}
		return max(rankAlone(f), atWrite)
	case results.Batch: // the requests themselves have had their faults alone
		if f.Awaited || !f.Writes || f.Hangs() || f.Volatile {
			return never
		}
		return max(rankAlone(f), elsewhere)
	}
	return rankAlone(f)
}

func rankAlone(f faults.RequestFault) int {
	switch {
	case f.Effect == faults.Stalled && !f.Writes:
		return never
	case f.Volatile:
		return unlikely
	case f.Hangs(), f.IsOutage() && !f.Writes:
		return slow
	case f.IsOutage():
		return elsewhere
	case f.Effect == faults.ProcessKilled && (f.Later || f.When.Edge == faults.AtEnd):
		return betweenWrites
	case f.Effect == faults.Fails && f.Writes && f.Awaited:
		return betweenWrites
	case f.Effect == faults.ResponseLost, f.Writes && f.Later:
		return atWrite
	}
	return elsewhere
}

func rankOfRace(s *results.Scenario, f faults.RequestFault) int {
	switch {
	case f.Effect != faults.Stalled:
		return never
	case s.Rollout != nil && !mayMeetOtherRelease(s, f):
		return never
	case f.Kind == faults.Hold && f.Touches.IsEmpty(): // the stall at its next call does the same
		return never
	case f.Kind == faults.Hold && !f.Embedded: // the stalls at its calls cover most of these
		return unlikely
	case s.Rollout != nil: // these are many, and must not use up the budget of the others
		return slow
	case s.HasJob:
		return elsewhere
	case s.Overlap == results.Apart && !f.Awaited:
		return unlikely
	case s.Overlap == results.Apart, !f.Awaited: // one request may still read what the other writes
		return slow
	case s.Overlap == results.SameRows && f.Kind != faults.Hold:
		return betweenWrites
	}
	return elsewhere
}

// inTurns orders the worlds of a stage. Within a rank, each scenario gets one world before any gets its second. The worlds
// of one request take turns with the scenarios of two, since there are far more pairs, which would otherwise use up a
// budget.
func inTurns(all []*injection) []*injection {
	type group struct {
		scenario *results.Scenario
		rank     int
	}
	groups := make(map[group][]*injection)
	for _, in := range all {
		groups[group{in.scenario, in.rank}] = append(groups[group{in.scenario, in.rank}], in)
	}
	turns := make(map[*injection]int)
	for _, same := range groups {
		for turn, in := range spread(same) {
			turns[in] = turn
		}
	}
	slices.SortStableFunc(all, func(a, b *injection) int { return cmp.Or(a.rank-b.rank, turns[a]-turns[b]) })

	places, counts := make(map[*injection]int), make(map[bool]int)
	for _, in := range all {
		isPair := in.scenario.Purpose == results.Race || in.scenario.Purpose == results.AtOnce
		counts[isPair]++
		places[in] = counts[isPair]
	}
	slices.SortStableFunc(all, func(a, b *injection) int { return places[a] - places[b] })
	return all
}

// spread orders the faults along a request so that each lies far from those before it, because
// neighbours tend to show the same bug. It begins with the last one, and with the first.
func spread(list []*injection) []*injection {
	last := len(list) - 1
	ordered := slices.Compact([]*injection{list[last], list[0]})
	for gaps := [][]*injection{list[min(1, last):last]}; len(gaps) > 0; gaps = gaps[1:] {
		if gap := gaps[0]; len(gap) > 0 {
			middle := len(gap) / 2
			ordered = append(ordered, gap[middle])
			gaps = append(gaps, gap[middle+1:], gap[:middle])
		}
	}
	return ordered
}

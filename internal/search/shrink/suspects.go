package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/faults"
)

// This file chooses the calls of a failing run at which a narrow fault is worth a trial.

// mostSuspects limits those calls. Each costs up to four trials, which are wasted if the failure needs a wide fault.
const mostSuspects = 12

// A call is one of those that a node has made at a site.
type call struct {
	site *faults.Calls
	at   time.Duration
}

// An aimed fault waits for a call of the failing run.
type aimed struct {
	faults.Fault
	call
}

// lasting returns the fault with at most some length.
func (a aimed) lasting(most time.Duration) faults.Fault {
	a.For = min(a.For, most)
	return a.Fault
}

// aim returns the faults that the test's storms allow at some calls.
func (r *failing) aim(calls []call) (list []aimed) {
	for _, c := range calls {
		for _, f := range c.site.FaultsAt(c.at, r.Calls) {
			list = append(list, aimed{f, c})
		}
	}
	return list
}

// suspectCalls returns the calls that have handled the value, those around the beginning of some faults, and the last
// ones before the failure. Any of these clues may mislead, so they take turns.
func (r *failing) suspectCalls(numbers []int) (calls []call) {
	clues := [][]call{r.callsAtMarks()}
	for _, i := range numbers[:min(len(numbers), enoughFaults)] {
		clues = append(clues, r.callsNear(r.began(i), r.Faults[i].Nodes()))
	}
	clues = append(clues, r.callsNear(r.At, nil))
	for turn := range mostSuspects {
		for _, clue := range clues {
			if turn < len(clue) && len(calls) < mostSuspects && !slices.Contains(calls, clue[turn]) {
				calls = append(calls, clue[turn])
			}
		}
	}
	return calls
}

// callsAtMarks returns the calls that have handled the value, the last one first. Of the calls that a site has made
// within one second, such as retries, it returns only the last.
func (r *failing) callsAtMarks() (calls []call) {
	latest := make(map[int]time.Duration)
	for _, m := range slices.Backward(r.Marks) {
		i := slices.IndexFunc(r.Calls, func(c faults.Calls) bool {
			return c.Name.Of == m.Node && slices.Contains(c.At, m.At)
		})
		if at, seen := latest[i]; i >= 0 && (!seen || at-m.At >= time.Second) {
			calls, latest[i] = append(calls, call{&r.Calls[i], m.At}), m.At
		}
	}
	return calls
}

// callsNear returns the call of each site that is nearest to a time, the nearest first. For the beginning of a fault,
// these are the calls that were in flight and the first that ran into it. Calls from or to some nodes go before others.
func (r *failing) callsNear(at time.Duration, nodes []string) []call {
	nearer := func(a, b time.Duration) int { return cmp.Compare((a - at).Abs(), (b - at).Abs()) }
	var own, others []call
	for i := range r.Calls {
		site := &r.Calls[i]
		c := call{site, slices.MinFunc(site.At, nearer)}
		if slices.Contains(nodes, site.Name.Of) || slices.Contains(nodes, site.Peer) {
			own = append(own, c)
		} else {
			others = append(others, c)
		}
	}
	for _, calls := range [][]call{own, others} {
		slices.SortStableFunc(calls, func(a, b call) int { return nearer(a.at, b.at) })
	}
	return append(own, others...)
}

package sweep

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// This file lists the worlds for the requests of existing tests. The first world of a pair shows whether it works
// serially. Only then does it get its other worlds, and otherwise a spare pair takes its place.

// startPairs returns the first world of each pair that is no spare.
func (r *requestPlan) startPairs() (list []*injection) {
	for i, s := range r.list {
		if !s.IsSpare && (i == 0 || s.Pair != r.list[i-1].Pair) {
			list = append(list, r.baseline(s)...)
			r.pairHasBegun[s.Pair] = false
		}
	}
	return list
}

// afterBaselineOfPair returns the worlds that follow from one without faults.
func (r *requestPlan) afterBaselineOfPair(own *results.Scenario, o *pool.Outcome) (list []*injection) {
	if !own.IsSpare {
		r.pairHasBegun[own.Pair] = true
	}
	if o.Serial != nil && o.Serial.LeftOut != "" {
		isNext := func(s *results.Scenario) bool { return s.Code == own.Code && s.Pair > own.Pair }
		if i := slices.IndexFunc(r.list, isNext); i >= 0 {
			return r.baseline(r.list[i])
		}
		return nil
	}
	if !cameToEnd(o) {
		return nil
	}
	for _, s := range r.list {
		switch {
		case s.Pair != own.Pair:
		case s.Purpose == results.Race:
			list = append(list, r.baseline(s)...)
		case s.Purpose == results.Alone: // the request's first run is the same in both scenarios
			list = append(list, r.injectionsInto(s, failingWrites(o.Sweep.OfRequest))...)
		case !r.tried[s.Opening]:
			r.tried[s.Opening] = true
			list = append(list, r.injection(s, atWrite))
		}
	}
	return append(list, r.injectionsInto(own, beforeLastWrite(o.Sweep.OfRequest))...)
}

// beforeLastWrite leaves out the stalls at a request's first call and after its last write. Each of those gives a serial
// order.
func beforeLastWrite(all []faults.RequestFault) (list []faults.RequestFault) {
	all = slices.DeleteFunc(slices.Clone(all), func(f faults.RequestFault) bool { return f.Effect != faults.Stalled })
	isFirst, last := true, -1
	for i, f := range all {
		if f.Writes && f.Kind != faults.Hold {
			last = i
		}
	}
	for i, f := range all {
		if f.Kind == faults.Hold || !isFirst && i <= last {
			list = append(list, f)
		}
		isFirst = false
	}
	return list
}

// failingWrites returns the faults by which one write fails while the client waits.
func failingWrites(all []faults.RequestFault) []faults.RequestFault {
	return slices.DeleteFunc(slices.Clone(all), func(f faults.RequestFault) bool {
		return f.Effect != faults.Fails || !f.Writes || !f.Awaited
	})
}

// ofFirstBeginning returns the ready worlds whose test stops at the earliest place. They share a snapshot.
func ofFirstBeginning(ready []*injection) []*injection {
	first := slices.MinFunc(ready, func(a, b *injection) int { return a.scenario.Pair - b.scenario.Pair }).scenario
	return slices.DeleteFunc(ready, func(in *injection) bool { return in.scenario.Steps[0] != first.Steps[0] })
}

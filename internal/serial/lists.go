package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// The order of a list may be all that a request changes, or it may be that of a map. This file tells the two apart.

// oldOrders returns the lists that a GET request shows in the order which they have without some accepted request, as
// a cache does that was not told of it. Any other order may be that in which faults have let the rows be stored.
func (j *judge) oldOrders(got, want state.Changes) (old []compare.Difference) {
	for _, d := range j.model.Reorderings(got, want) {
		isOld := func(o order) bool {
			if len(o.lacks) == 0 {
				return false
			}
			without, with := j.reference(o.script), j.reference(j.allowed[0].usual().script)
			trial := compare.Trial{Without: without.Changes[j.stage], With: with.Changes[j.stage]}
			return j.model.HasOldOrder(trial, got, want, d)
		}
		if slices.ContainsFunc(j.forbidden, isOld) {
			old = append(old, d)
		}
	}
	return old
}

// shuffling returns an order from which a reading differs only in the order of some lists, if that also varies without
// faults. Otherwise it returns nil.
func (j *judge) shuffling(got state.Changes, diff comparison) *order {
	if j.effort == quick {
		return nil
	}
	for _, o := range j.allowed {
		all := diff(got, o)
		isOther := func(d compare.Difference) bool { return !d.Reordered }
		isKept := func(d compare.Difference) bool { return j.keepsOrder(o.usual().script, d) }
		if !slices.ContainsFunc(all, isOther) && !slices.ContainsFunc(all, isKept) {
			return &o
		}
	}
	return nil
}

// keepsOrder reports whether the list of a difference has one order in many twins of a script.
func (j *judge) keepsOrder(script Script, d compare.Difference) bool {
	const twins = 32 // a map of two entries keeps its order in seven of eight runs
	isShuffled := func(other compare.Difference) bool { return other.Reordered && meet(d, other) }
	for n := 1; n <= twins && j.missing == nil; n++ {
		own := j.reference(script).Changes[j.stage]
		twin := j.reference(script.twin(Twin{Salt: n, Schedule: n})).Changes[j.stage]
		if slices.ContainsFunc(append(j.model.Diff(twin, own), j.model.Reorderings(twin, own)...), isShuffled) {
			return false
		}
	}
	return true
}

package guide

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
)

// maxFaults is the length of a plan from which on no fault is added.
const maxFaults = 256

// vary returns a case with other faults, or with another schedule.
func (e *entry) vary(s *prng.Stream) plan.Case {
	c := e.origin.Clone()
	if slices.ContainsFunc(e.faults, movable) && s.Chance(3, 4) {
		c.Given, c.Faults = true, plan.Case{Faults: e.faults}.Clone().Faults
		// One kind of change, several times: added faults then leave the others as they are.
		kind := s.IntN(8)
		for range 1 << s.IntN(3) {
			c.Faults = e.change(s, c.Faults, kind)
		}
		return c
	}
	if s.Chance(1, 2) {
		c.Luck = s.Uint64() | 1
	} else {
		c.Redraw, c.RedrawFrom = s.Uint64()|1, s.Uint64N(e.steps+1)
	}
	return c
}

// movable reports whether a fault may change. Workers can't check settings and fault points against
// the limits of a storm.
func movable(f faults.Fault) bool { return !f.Spec().Setting && f.Spec().Layer != faults.Point }

// change changes one fault. Kinds, victims and lengths come from the same world only, because a
// test may choose other storms for another seed.
func (e *entry) change(s *prng.Stream, list []faults.Fault, kind int) []faults.Fault {
	i := choose(s, list, movable)
	if i < 0 {
		return list
	}
	f := list[i].Clone()
	switch kind {
	case 0:
		return slices.Delete(list, i, i+1)
	case 1: // another fault of its kind takes its place, with that one's victims and length
		alike := func(o faults.Fault) bool { return o.Kind == f.Kind && o.Inject == f.Inject }
		list[i] = list[choose(s, list, alike)].Clone()
		list[i].When = f.When
	case 2, 3:
		list[i].When.At = e.move(s, f.When.At)
	default:
		if f.When.At = e.move(s, f.When.At); len(list) < maxFaults {
			list = append(list, f)
		}
	}
	return list
}

// choose returns the index of a random fault that fits, or -1 if none does.
func choose(s *prng.Stream, list []faults.Fault, fits func(faults.Fault) bool) int {
	chosen, seen := -1, 0
	for i, f := range list {
		if fits(f) {
			if seen++; s.IntN(seen) == 0 {
				chosen = i
			}
		}
	}
	return chosen
}

// move returns any time of the world, or a time within about two seconds of at.
func (e *entry) move(s *prng.Stream, at time.Duration) time.Duration {
	if s.Chance(1, 2) {
		at = time.Duration(s.Float64() * float64(e.elapsed))
	} else {
		at += time.Duration((2*s.Float64() - 1) * float64(time.Millisecond<<s.IntN(12)))
	}
	return max(at, 0).Round(time.Microsecond)
}

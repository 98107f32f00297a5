package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
)

// This file makes the most of a budget that allows few runs. If guessing leaves many faults, each fault has a chance of being needed.
// A run leaves out the least likely ones, so many that it fails about half of the time. If it passes, they become more
// likely. The literature calls this probabilistic delta debugging (Wang and others, 2021).

const (
	// leanRuns is the number of runs below which a budget is small.
	leanRuns = 150
	// leanCuts is how often the end of the storm is halved first.
	leanCuts = 3
	// leanTries is how many runs in a row may pass. After more, each fault moves all that follows; see construct.
	leanTries = 12
	// expected is how many faults a failure is taken to need.
	expected = 1.5
	// repeats is the chance that a case fails again although earlier faults are gone, which moves all that follows.
	repeats = 0.8
)

// Lean reports whether the budget allows only few runs.
func (s *Search) Lean() bool { return s.MaxWork > 0 && s.RunWork*leanRuns > s.MaxWork }

// enoughOps is how many operations a reader still follows.
const enoughOps = 10

// lean searches with few runs, and reports whether that is all that is worth doing. If it has made runs cheap, or has
// left many faults, the usual passes follow.
func (s *Search) lean() (done bool) {
	s.confirmed(func() {
		if size(s.best) > 0 && !s.careful {
			s.guess()
		}
		if s.Lean() {
			s.trim()
		}
		if s.Lean() && size(s.best) > 0 && len(s.best.Faults) <= fewFaults {
			s.polish()
		}
	})
	return size(s.best) == 0 || s.Lean() && len(s.best.Faults) <= enoughFaults
}

// trim leaves out faults and operations blindly. The first operations go early, since that makes each run cheaper.
func (s *Search) trim() {
	s.stage("leaving out faults and operations")
	if len(s.best.Faults) > fewFaults {
		s.firstOperations()
		s.thin()
	}
	if len(s.best.Faults) > fewFaults {
		return
	}
	s.settings()
	s.firstOperations()
	s.singleFaults(nil)
	if len(s.best.Ops) > enoughOps { // they may take the rest of the budget
		s.weaken()
	}
	s.operationsByTime(nil)
	if len(s.best.Faults) > enoughFaults {
		s.singleFaults(otherLuck[:1])
	}
	if len(s.best.Ops) > enoughOps {
		s.operationsByTime(otherLuck[:1])
	}
}

// firstOperations leaves out the earlier half of the operations, as long as the failure stays.
func (s *Search) firstOperations() {
	for s.best.Chosen && len(s.best.Ops) > enoughOps {
		c := s.best.Clone()
		c.Ops = byTime(c.Ops)[len(c.Ops)/2:]
		if c.SortOps(); s.try([]plan.Case{c}) < 0 {
			return
		}
	}
}

// singleFaults tries the best case once without each of its faults.
func (s *Search) singleFaults(luck []uint64) {
	for i := 0; i < len(s.best.Faults); {
		c := s.best.Clone()
		if c.Faults = slices.Delete(c.Faults, i, i+1); s.try(lucky(c, luck)) < 0 {
			i++
		}
	}
}

// operationsByTime leaves out operations in chunks that are close in time, so that those of a race stay together.
func (s *Search) operationsByTime(luck []uint64) {
	if !s.best.Chosen {
		return
	}
	s.reduce(func() int { return len(s.best.Ops) }, func(from, to int) plan.Case {
		c := s.best.Clone()
		c.Ops = slices.Delete(byTime(c.Ops), from, to)
		c.SortOps()
		return c
	}, luck)
}

// polish makes the faults that are left easier to read.
func (s *Search) polish() {
	s.stage("simplifying the faults")
	s.each(func(f faults.Fault) (out []faults.Fault) { // one victim is most often enough
		if len(f.Groups) != 1 || len(f.Groups[0]) <= 2 {
			return nil
		}
		for _, node := range slices.Concat([]string{f.When.Of}, f.Groups[0]) {
			one := f.Clone()
			if one.Groups[0] = []string{node}; slices.Contains(f.Groups[0], node) && one.Validate() == nil {
				out = append(out, one)
			}
		}
		return out
	})
	s.weaken()
	s.each(func(f faults.Fault) []faults.Fault { // the roundest times alone, since each try costs a run
		round := f.Clone()
		if round.For = rounded(f.For); f.When.Nth == 0 {
			return []faults.Fault{round}
		}
		round.When.Plus = rounded(f.When.Plus)
		if f.When.Edge == 0 || f.When.Plus == 0 {
			return []faults.Fault{round}
		}
		atOnce := round.Clone()
		atOnce.When.Edge, atOnce.When.Plus = faults.AtEnd, 0
		return []faults.Fault{atOnce, round}
	})
}

// rounded returns a duration with one significant digit.
func rounded(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for 10*unit <= d {
		unit *= 10
	}
	return d.Round(unit)
}

// A candidate is a fault, with the chance that the failure needs it.
type candidate struct {
	place  int // in the first case
	chance float64
}

// suspicion weighs a fault before any run. Most failures need a process that ends, or a network that fails.
func suspicion(f *faults.Fault) float64 {
	switch k := f.Spec(); {
	case k.Setting || k.Layer == faults.Clock:
		return 0.5
	case k.Layer == faults.Process:
		return 4
	case k.Layer == faults.Network || k.Layer == faults.Service:
		return 2
	}
	return 1
}

// thin takes faults away until few are left, or until each of them is likely to be needed.
func (s *Search) thin() {
	all := s.best.Clone().Faults
	var left []candidate
	sum := 0.0
	for i := range all {
		if s.Until <= 0 || int64(all[i].When.At) <= s.Until {
			left, sum = append(left, candidate{i, suspicion(&all[i])}), sum+suspicion(&all[i])
		}
	}
	for i := range left {
		left[i].chance = min(0.5, left[i].chance*expected/sum)
	}
	// without tries the case without left[from:to], which is sure to fail with some chance if these are not needed.
	without := func(from, to int, sure float64) bool {
		rest := slices.Concat(left[:from], left[to:])
		if s.keepOnly(all, rest) {
			left = rest
			return true
		}
		none := 1.0
		for _, g := range left[from:to] {
			none *= 1 - g.chance
		}
		for i := from; i < to; i++ {
			left[i].chance /= 1 - none*sure
		}
		return false
	}
	// Without its last faults a world runs as before until then. So these runs find the deciding time for sure.
	sooner := func(a, b candidate) int { return cmp.Compare(all[a.place].When.At, all[b.place].When.At) }
	slices.SortStableFunc(left, sooner)
	for i, needed := 0, 0; i < leanCuts && !s.lastNeeded && len(left)-needed > fewFaults && !s.spent(); i++ {
		if middle := (needed + len(left)) / 2; !without(middle, len(left), 1) {
			needed = middle
		}
	}
	for idle := 0; len(left) > 1 && idle < leanTries && !s.spent(); idle++ {
		slices.SortStableFunc(left, func(a, b candidate) int {
			return cmp.Or(cmp.Compare(a.chance, b.chance), sooner(b, a))
		})
		n, none := 0, 1.0
		for ; n < len(left)-1 && none*(1-left[n].chance) >= 0.5; n++ {
			none *= 1 - left[n].chance
		}
		if n == 0 {
			return
		}
		if without(0, n, repeats) {
			idle = -1
		}
	}
}

// keepOnly makes a case with some of all faults the best, and reports whether that fails.
func (s *Search) keepOnly(all []faults.Fault, some []candidate) bool {
	c := s.best.Clone()
	c.Faults = nil
	for _, g := range slices.SortedFunc(slices.Values(some), func(a, b candidate) int { return a.place - b.place }) {
		c.Faults = append(c.Faults, all[g.place])
	}
	return s.try(lucky(c, nil)) == 0
}

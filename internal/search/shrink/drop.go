package shrink

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

const (
	// otherSchedules is in how many more schedules a case is tried after the first round.
	otherSchedules = 3
	// batch is how many candidates are prepared at once.
	batch = 64
)

// dropFaults leaves out chunks of faults.
func (s *Search) dropFaults() { s.dropFaultsOf(s.best) }

// dropFaultsOf leaves out chunks of the faults of a case that is like the best, and goes on from each smaller one that fails.
// Faults of one kind stay together, since most kinds have no part in a failure.
func (s *Search) dropFaultsOf(from failing) {
	kinds := make(map[string]int)
	for i, k := range faults.Kinds() {
		kinds[k.Name] = i
	}
	s.dropChunks(func() []int {
		if len(s.best.Faults) < len(from.Faults) {
			from = s.best
		}
		order := ranked(len(from.Faults), from.began)
		slices.SortStableFunc(order, func(a, b int) int { return kinds[from.Faults[b].Kind] - kinds[from.Faults[a].Kind] })
		return order
	}, func(wanted func(int) bool) plan.Case {
		c := from.withFaults(wanted)
		if len(c.Faults) < enoughFaults { // without a fault that only hastens the failure, it may come much later
			c.Until = forEver
		}
		return c
	})
}

// stretchFaults leaves out faults again while one of them lasts until the failure, since the others are often needed only
// to delay its effect. It does that for each fault in turn, so it waits until few are left.
func (s *Search) stretchFaults() {
	best := s.best
	if n := len(best.Faults); n < enoughFaults || n > 3*enoughFaults {
		return
	}
	for _, i := range best.byDistance() {
		if f := &best.Faults[i]; !timed(f) || f.For == 0 {
			continue
		}
		stretched := failing{best.Clone(), best.Result}
		f := &stretched.Faults[i]
		if f.When.Edge == 0 { // an event that it waits for may come sooner without the others
			f.When = faults.When{At: best.began(i)}
		}
		f.For = max(f.For, (best.At - best.began(i)).Round(time.Millisecond))
		if s.dropFaultsOf(stretched); len(s.best.Faults) < len(best.Faults) {
			return
		}
	}
}

// dropOps leaves out chunks of operations. Those that are close in time stay together, as the operations of a race are.
func (s *Search) dropOps() {
	s.dropChunks(func() []int { return ranked(len(s.best.Ops), s.best.opAt) }, s.best.withOps)
}

// dropChunks leaves out all elements of the best case, then each half, each quarter and so on. Elements returns their
// numbers in order, and with returns the case with some of them.
func (s *Search) dropChunks(elements func() []int, with func(wanted func(number int) bool) plan.Case) {
	for chunk := len(elements()); chunk >= 1; chunk = min(chunk-chunk/2, chunk-1, len(elements())) {
		for from := 0; from < len(elements()) && !s.passEnds(); {
			// These are the next candidates, as if none of them failed.
			var candidates []plan.Case
			var starts []int
			for order := elements(); from < len(order) && len(candidates) < batch; from += chunk {
				dropped := order[from:min(from+chunk, len(order))]
				for _, c := range s.inSchedules(with(func(i int) bool { return !slices.Contains(dropped, i) })) {
					candidates, starts = append(candidates, c), append(starts, from)
				}
			}
			if i := s.try(candidates...); i >= 0 {
				from = starts[i]
			}
		}
	}
}

// inSchedules returns a case in its own schedule and, after the first round, in some others.
func (s *Search) inSchedules(c plan.Case) []plan.Case {
	cases := []plan.Case{c}
	for luck := uint64(1); luck <= otherSchedules && s.round > 0; luck++ {
		c.Luck = luck
		cases = append(cases, c)
	}
	return cases
}

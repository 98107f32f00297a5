package shrink

import (
	"math"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// A Cost is a number of runs, and their work in the caller's unit.
type Cost struct {
	Runs int
	Work int64
}

func (c Cost) since(before Cost) Cost { return Cost{c.Runs - before.Runs, c.Work - before.Work} }

// reaches reports whether a cost is at least some part of a budget.
func (c Cost) reaches(budget Cost, part float64) bool {
	return budget.Runs > 0 && float64(c.Runs) >= part*float64(budget.Runs) ||
		budget.Work > 0 && float64(c.Work) >= part*float64(budget.Work)
}

const (
	// patience is the part of the budget in which a pass has to take away a quarter of the case. It doubles in each round.
	patience = 1. / 8
	// polishing is the part that may go into a case with few faults and operations. Wide faults get no more,
	// because many failures of a cluster do need a partition.
	polishing = 1. / 4
)

// spending is what a search has used of its budget.
type spending struct {
	used      Cost
	gained    Cost  // what was used when the present pass began, or last made the case a quarter smaller
	sizeThen  int   // of the case at that time
	impatient bool  // a pass of this round has run out of patience
	small     *Cost // what was used when the case became short; nil if it is not
}

// Used returns what the search has cost so far.
func (s *Search) Used() Cost { return s.used }

func (s *Search) count(r Result) { s.used = Cost{s.used.Runs + 1, s.used.Work + r.Work} }

// spent reports whether the search has to end.
func (s *Search) spent() bool {
	return s.used.reaches(s.Budget, 1) || s.small != nil && s.used.since(*s.small).reaches(s.Budget, polishing)
}

// passEnds reports whether the present pass has to end.
func (s *Search) passEnds() bool {
	if s.used.since(s.gained).reaches(s.Budget, math.Ldexp(patience, s.round)) {
		s.impatient = true
		return true
	}
	return s.spent()
}

func (s *Search) renewPatience() { s.gained, s.sizeThen = s.used, size(s.best.Case) }

// noteSize is called whenever another case becomes the best.
func (s *Search) noteSize() {
	if 4*size(s.best.Case) <= 3*s.sizeThen {
		s.renewPatience()
	}
	if used := s.used; !short(s.best.Case) {
		s.small = nil
	} else if s.small == nil {
		s.small = &used
	}
}

func size(c plan.Case) int {
	n := len(c.Ops)
	for i := range c.Faults {
		n += 1 + len(c.Faults[i].Victims())
	}
	return n
}

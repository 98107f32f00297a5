package shrink

import (
	"math"
	"math/rand/v2"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// Where each fault moves all that follows, as in a system with elections, hardly any fault can be left out. But some of the
// same faults may do the same harm at another moment, with some probability. So the search draws smaller plans at random.

// mostMisses is how many of them in a row may pass. The first round tries only one batch, because other schedules are a
// cheaper way out, and they come in the second.
const mostMisses = 1000

// drawFaults tries random plans for as long as too many faults are left.
func (s *Search) drawFaults() {
	most := mostMisses
	if s.round == 0 {
		most = batch
	}
	for misses := 0; misses < most && len(s.best.Faults) > enoughFaults && !s.passEnds(); misses += batch {
		order := s.best.byDistance()
		var cases []plan.Case
		for i := 0; i < batch && len(order) > 0; i++ {
			if c := s.draw(i, order); len(c.Faults) < len(s.best.Faults) {
				cases = append(cases, c)
			}
		}
		if s.try(cases...) >= 0 {
			misses = -batch
		}
	}
}

// draw returns the i-th plan of a batch, given the faults by their distance. Most plans keep a beginning of the run. The
// others have a schedule of their own.
func (s *Search) draw(i int, numbers []int) (c plan.Case) {
	chain := s.best.inOrder(numbers)
	switch i % 8 {
	case 0:
		c = s.drawFew(numbers)
	case 4:
		c = s.drawStretch(chain)
	case 2, 6:
		return s.drawSplice(chain)
	default:
		return s.drawMerge(chain)
	}
	c.Luck, c.FIFO = otherSchedules+1+s.rand.Uint64N(1<<20), false
	return c
}

// mostlyLow returns a number from 1 to n.
func (s *Search) mostlyLow(n int) int { return int(math.Pow(float64(n+1), s.rand.Float64())) }

// drawFew returns a case with a few of some faults, most often the first ones. They begin a little sooner, as all does in a
// quieter world. They may last longer, since one long fault can do the work of several.
func (s *Search) drawFew(numbers []int) plan.Case {
	var some []int
	for range s.mostlyLow(min(len(numbers), enoughFaults<<min(s.round, 8))) {
		some = append(some, numbers[s.mostlyLow(len(numbers))-1])
	}
	c := s.best.only(some...)
	s.moveUp(c.Faults, upTo(s.rand, margin))
	for i := range c.Faults {
		c.Faults[i].For <<= s.rand.IntN(3)
	}
	return c
}

// drawStretch returns a case with some faults that have followed each other, moved to the start of the storm. If the failure
// has come soon after the last fault, the trial ends as soon after its own, which makes it cheap.
func (s *Search) drawStretch(numbers []int) plan.Case {
	r := &s.best
	wait, n := r.At-r.began(numbers[len(numbers)-1]), 1+s.rand.IntN(len(numbers))
	from := []int{0, len(numbers) - n, s.rand.IntN(len(numbers) - n + 1)}[s.rand.IntN(3)] // the first, the last, or any
	c := r.only(numbers[from : from+n]...)
	by := max(r.began(numbers[from])-s.start-upTo(s.rand, margin), 0).Round(time.Millisecond)
	if s.moveUp(c.Faults, by); wait < 2*margin {
		c.Until = r.began(numbers[from+n-1]) - by + wait + time.Second
	}
	return c
}

// moveUp has faults begin sooner, but not before the storm did.
func (s *Search) moveUp(list []faults.Fault, by time.Duration) {
	for i := range list {
		if f := &list[i]; timed(f) {
			f.When.At = max(f.When.At-by, s.start)
		}
	}
}

func upTo(r *rand.Rand, most time.Duration) time.Duration {
	return time.Duration(r.Int64N(int64(most))).Round(time.Millisecond)
}

package shrink

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A run is the same up to its first change, so the early part of a chain still does its damage. The draws of this file
// keep such a beginning as it is, and look for a shorter way from there to the failure.

// drawSplice returns a case without a few faults that have followed each other. What came after them may come sooner,
// and a fault next to them may last longer. The chain has the numbers of the faults, in the order of the run.
func (s *Search) drawSplice(chain []int) plan.Case {
	r := &s.best
	n := s.mostlyLow(s.mostlyLow(len(chain)))
	from := s.rand.IntN(len(chain) - n + 1)
	gone, later := chain[from:from+n], chain[from+n:]
	c := r.Clone()
	if len(later) > 0 && s.rand.IntN(2) == 0 {
		c = r.withoutTime(r.began(gone[0]), r.began(later[0]), later)
	}
	if neighbour := []int{from - 1, from + n}[s.rand.IntN(2)]; 0 <= neighbour && neighbour < len(chain) {
		c.Faults[chain[neighbour]].For <<= s.rand.IntN(3)
	}
	c.Faults = keep(c.Faults, func(i int) bool { return !slices.Contains(gone, i) })
	return c
}

// drawMerge returns a case in which one fault stands for several on the same node. Often these only keep the node away.
func (s *Search) drawMerge(chain []int) plan.Case {
	r := &s.best
	victims := r.Faults[chain[s.rand.IntN(len(chain))]].Victims()
	own := keep(chain, func(k int) bool {
		return len(victims) > 0 && slices.Contains(r.Faults[chain[k]].Victims(), victims[0])
	})
	if len(own) < 2 {
		return s.drawSplice(chain)
	}
	n := 1 + s.mostlyLow(len(own)-1)
	gone := own[s.rand.IntN(len(own)-n+1):][:n]
	first, last := gone[0], gone[n-1]
	f := r.Faults[first].Clone()
	if other := r.Faults[gone[s.rand.IntN(n)]]; s.rand.IntN(2) == 0 && timed(&other) {
		f = other.Clone()
		f.When = faults.When{At: r.began(first)}
	}
	if span := r.began(last) + r.Faults[last].For - r.began(first); f.For > 0 {
		f.For = []time.Duration{span, upTo(s.rand, span+time.Second)}[s.rand.IntN(2)].Round(time.Millisecond)
		f.For = max(f.For, time.Millisecond)
	}
	if f.Validate() != nil {
		return s.drawSplice(chain)
	}
	c := r.Clone()
	c.Faults[first] = f
	c.Faults = keep(c.Faults, func(i int) bool { return !slices.Contains(gone[1:], i) })
	return c
}

// withoutTime returns the case with a span of time cut out, for its operations and for some later faults. The
// operations of that span come at its beginning.
func (r *failing) withoutTime(from, until time.Duration, later []int) plan.Case {
	by := max(until-from, 0).Round(time.Millisecond)
	moved := func(at time.Duration) time.Duration { return max(at-by, min(at, from)) }
	c := r.Clone()
	for _, i := range later {
		c.Faults[i].When.At = moved(c.Faults[i].When.At)
	}
	for i := range c.Ops {
		c.Ops[i].At = plan.Duration(moved(r.opAt(i)))
	}
	return c
}

package shrink

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
)

// keyOf identifies a case among those of one search.
func keyOf(c plan.Case) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d %d %v %d\n", c.Seed, c.Luck, c.FIFO, c.Until)
	for i := range c.Faults {
		b.WriteString(c.Faults[i].String())
		b.WriteByte('\n')
	}
	for i := range c.Ops {
		op := &c.Ops[i]
		fmt.Fprintf(&b, "%s %d %d", op.Node, op.N, op.At)
		for _, d := range op.Draws {
			if d.Fixed {
				fmt.Fprintf(&b, " %s %d %s", d.Label, d.Index, d.Value)
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// weaken tries for each fault what does less: fewer victims, a weaker kind, a smaller amount.
func (s *Search) weaken() { s.each(func(f faults.Fault) []faults.Fault { return f.Weaker() }) }

// each replaces each fault by the first simpler one with which the case fails, again and again.
func (s *Search) each(simpler func(faults.Fault) []faults.Fault) {
	for i := 0; i < len(s.best.Faults) && !s.spent(); i++ {
		for range 16 {
			var candidates []plan.Case
			for _, f := range simpler(s.best.Faults[i]) {
				c := s.best.Clone()
				if f.String() != c.Faults[i].String() {
					c.Faults[i] = f
					candidates = append(candidates, c)
				}
			}
			if s.try(candidates) < 0 {
				break
			}
		}
	}
}

// merge tries for each pair of faults to do with one of them, lasting from the earlier begin to the
// later end: several short faults may only do together what one longer would.
func (s *Search) merge(luck []uint64) {
	for n := len(s.best.Faults); n > 1 && n <= fewFaults && !s.spent(); n = len(s.best.Faults) {
		var candidates []plan.Case
		for keep := range s.best.Faults {
			for drop := range s.best.Faults {
				for _, c := range s.merged(keep, drop) {
					candidates = append(candidates, lucky(c, luck)...)
				}
			}
		}
		if s.try(candidates) < 0 {
			return
		}
	}
}

// merged returns the cases in which one fault lasts as long as two, or until the failure, and the
// other is gone.
func (s *Search) merged(keep, drop int) []plan.Case {
	a, b := s.best.Faults[keep], s.best.Faults[drop]
	if keep == drop || a.For == 0 || isSetting(b) {
		return nil
	}
	var out []plan.Case
	add := func(from, to time.Duration) {
		c := s.best.Clone()
		c.Faults[keep].When.At, c.Faults[keep].For = from, to-from
		c.Faults = slices.Delete(c.Faults, drop, drop+1)
		out = append(out, c)
	}
	from := min(a.When.At, b.When.At)
	aEnd, _ := a.End()
	bEnd, _ := b.End()
	if end := max(aEnd, bEnd); end > from && a.When.Nth == 0 {
		add(from, end)
	}
	if until := time.Duration(s.Until); until > aEnd {
		add(a.When.At, until)
	}
	return out
}

// untie takes away an operation that only causes the event at which a fault begins. The fault then
// begins at a time instead.
func (s *Search) untie() {
	for i := 0; i < len(s.best.Faults) && len(s.best.Ops) <= 2*fewOps; i++ {
		f := s.best.Faults[i]
		if f.When.Nth == 0 || f.Spec().Layer == faults.Point {
			continue
		}
		var candidates []plan.Case
		for j := range s.best.Ops {
			c := s.best.Clone()
			c.Faults[i].When = faults.When{At: f.When.At}
			c.Ops = slices.Delete(c.Ops, j, j+1)
			candidates = append(candidates, c)
		}
		s.try(candidates)
	}
}

// shorten tries for each fault to last less long.
func (s *Search) shorten() {
	s.each(func(f faults.Fault) []faults.Fault {
		var out []faults.Fault
		if f.For == 0 {
			return nil
		}
		for _, d := range []time.Duration{f.For / 16, f.For / 4, f.For / 2} {
			w := f.Clone()
			w.For = max(d.Round(time.Millisecond), time.Millisecond)
			if w.For < f.For {
				out = append(out, w)
			}
		}
		return out
	})
}

// round tries for each time to be a round number, the roundest first, and for events to be the
// first of their kind.
func (s *Search) round() {
	s.each(func(f faults.Fault) []faults.Fault {
		var out []faults.Fault
		if f.When.Nth > 1 && f.Spec().Layer != faults.Point {
			w := f.Clone()
			w.When.Nth = 1
			out = append(out, w)
		}
		for _, unit := range units {
			if at := f.When.At.Round(unit); at != f.When.At {
				w := f.Clone()
				w.When.At = at
				out = append(out, w)
			}
		}
		return out
	})
	s.each(func(f faults.Fault) []faults.Fault {
		var out []faults.Fault
		for _, unit := range units {
			if d := f.For.Round(unit); d != f.For && d > 0 {
				w := f.Clone()
				w.For = d
				out = append(out, w)
			}
		}
		return out
	})
}

var units = []time.Duration{time.Second, 100 * time.Millisecond, 10 * time.Millisecond, time.Millisecond}

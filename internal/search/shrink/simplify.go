package shrink

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// simplifyFaults makes the faults easier to read, once few are left. It also takes the noise out of the schedule.
func (s *Search) simplifyFaults() {
	if len(s.best.Faults) > 2*enoughFaults {
		return
	}
	for s.try(s.best.merged()...) >= 0 {
	}
	for _, simpler := range []func(*faults.Fault) []faults.Fault{(*faults.Fault).Weaker, atOwnCall, shorter, rounder} {
		for i := range s.best.Faults {
			for s.replace(i, simpler(&s.best.Faults[i])) {
			}
		}
	}
	if c := s.best.Clone(); !c.FIFO {
		c.FIFO = true
		s.try(c)
	}
}

// merged returns the cases in which one fault lasts as long as two of its kind, and the later one is gone.
func (r *failing) merged() (cases []plan.Case) {
	for a, first := range r.Faults {
		for b, second := range r.Faults {
			if a != b && first.Kind == second.Kind && first.For > 0 && r.began(a) <= r.began(b) {
				c := r.Clone()
				c.Faults[a].For = max(first.For, r.began(b)-r.began(a)+second.For)
				c.Faults = slices.Delete(c.Faults, b, b+1)
				cases = append(cases, c)
			}
		}
	}
	return cases
}

// replace puts the first fault with which the case fails in the place of another, and reports whether there is one.
func (s *Search) replace(i int, others []faults.Fault) bool {
	var candidates []plan.Case
	for _, f := range others {
		if c := s.best.Clone(); f.String() != c.Faults[i].String() {
			c.Faults[i] = f
			candidates = append(candidates, c)
		}
	}
	return s.try(candidates...) >= 0
}

// atOwnCall returns a fault that waits for a call of its only victim, in place of one that waits for that of any node.
func atOwnCall(f *faults.Fault) []faults.Fault {
	if f.When.Edge == 0 || f.When.Of != "" || len(f.Victims()) != 1 {
		return nil
	}
	o := f.Clone()
	if o.When.Of = f.Victims()[0]; o.Validate() != nil {
		return nil
	}
	return []faults.Fault{o}
}

// shorter returns faults that last less long.
func shorter(f *faults.Fault) (out []faults.Fault) {
	for _, d := range []time.Duration{0, f.For / 16, f.For / 4, f.For / 2} {
		o := f.Clone()
		if o.For = max(d.Round(time.Millisecond), time.Millisecond); o.For < f.For {
			out = append(out, o)
		}
	}
	return out
}

// rounder returns faults that begin at the first event of their kind, or have rounder times. The roundest come first.
func rounder(f *faults.Fault) (out []faults.Fault) {
	if f.When.Nth > 1 && timed(f) {
		o := f.Clone()
		o.When.Nth = 1
		out = append(out, o)
	}
	for _, unit := range []time.Duration{time.Second, 100 * time.Millisecond, 10 * time.Millisecond, time.Millisecond} {
		at, length := f.Clone(), f.Clone()
		at.When.At, length.For = f.When.At.Round(unit), f.For.Round(unit)
		if out = append(out, at); length.For > 0 {
			out = append(out, length)
		}
	}
	return out
}

// simplifyValues makes what the operations have drawn simpler.
func (s *Search) simplifyValues() {
	isTooEarly := s.round == 0 && len(s.best.Faults) > 2*enoughFaults // most operations may still go
	if s.Values != nil && len(s.best.Ops) > 0 && !isTooEarly {
		s.Values(s.best.Clone(), func(c plan.Case) bool { return s.try(c) == 0 })
	}
}

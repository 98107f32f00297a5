package shrink

import (
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A long chain of faults needs many trials, and most of what these cost is time in which nothing goes wrong. The passes
// of this file cut that time out.

// findCalm looks how soon after the plan's end the test can go on to its checks, and still fail. Later trials wait no
// longer, unless one of them misleads the search, or the case has become short.
func (s *Search) findCalm() {
	if s.calm > 0 || len(s.best.Faults) <= enoughFaults {
		return
	}
	for _, calm := range []time.Duration{margin, 4 * margin} {
		c := s.best.Clone()
		c.Haste.Calm = s.endOf(c) + calm
		if i, _ := s.firstFailing([]plan.Case{c}); i == 0 {
			s.calm = calm
			return
		}
	}
}

// hurried returns a case whose trial ends the test's wait as findCalm has allowed.
func (s *Search) hurried(c plan.Case) plan.Case {
	if s.calm > 0 && !s.careful && !short(s.best.Case) && c.Until != forEver {
		c.Haste.Calm = s.endOf(c) + s.calm
	}
	return c
}

// beyondBest returns how much later than the best such a trial comes to the test's checks.
func (s *Search) beyondBest(c plan.Case) time.Duration {
	if c.Haste.Calm == 0 {
		return 0
	}
	return max(c.Haste.Calm-s.calm-s.endOf(s.best.Case), 0)
}

// endOf returns when the last fault of a case is over, and its last operation is due. Checkups come after that anyway.
func (s *Search) endOf(c plan.Case) (end time.Duration) {
	r := failing{c, s.best.Result}
	for i := range c.Faults {
		if f := &c.Faults[i]; timed(f) && f.When.Event != faults.Checkup {
			end = max(end, max(r.began(i), f.When.At)+f.For)
		}
	}
	for i := range c.Ops {
		end = max(end, r.opAt(i))
	}
	return end
}

// closeGaps shortens the times in which no fault is in force. It takes out whole seconds, which most timers of a
// program divide.
func (s *Search) closeGaps() {
	if len(s.best.Faults) <= enoughFaults || len(s.best.Ops) > 2*enoughOps {
		return
	}
	for s.try(s.best.withoutGaps(s.start)...) >= 0 && s.confirmBest() {
	}
}

// withoutGaps returns cases in which one such time after the start is shorter.
func (r *failing) withoutGaps(start time.Duration) (cases []plan.Case) {
	chain, idleFrom := r.inOrder(r.byDistance()), start
	for k, i := range chain {
		f, from := &r.Faults[i], idleFrom+margin/2
		for gap := (f.When.At - from).Truncate(time.Second); gap >= margin; gap = (gap / 2).Truncate(time.Second) {
			cases = append(cases, r.withoutTime(from, from+gap, chain[k:]))
		}
		idleFrom = max(idleFrom, r.began(i)+f.For)
	}
	return cases
}

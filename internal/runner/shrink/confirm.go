package shrink

import "github.com/terrella-go/terrella/internal/plan"

// Where runs are costly, Try may end them early, and may mistake another bug for the one that is wanted. So the search
// confirms its best case after each stage, and goes back if that fails.

// An adopted case was the best for a while.
type adopted struct {
	plan.Case
	at, work int64
}

// confirms runs a case in full, and reports whether it shows the bug.
func (s *Search) confirms(c plan.Case) bool {
	if s.Confirm == nil {
		return true
	}
	c.Until = 0
	r := s.Confirm(c)
	s.runs += r.Runs
	s.work += r.Work
	return r.Fails
}

// confirmed runs a stage of the search. If its result is not confirmed, it runs the stage once more, and confirms each
// step.
func (s *Search) confirmed(stage func()) {
	if stage(); !s.settle() {
		stage()
		s.settle()
	}
}

// settle reports whether the best case is confirmed. If not, the search goes back to the last one that is.
func (s *Search) settle() bool {
	if len(s.unconfirmed) == 1 {
		return true
	}
	s.stage("confirming the result in a full run")
	good, bad := 0, len(s.unconfirmed)
	for next := bad - 1; next > good; next = (good + bad) / 2 {
		if s.confirms(s.unconfirmed[next].Case) {
			good = next
		} else {
			bad = next
		}
	}
	last, wrong := s.unconfirmed[good], s.unconfirmed[bad:]
	if s.unconfirmed = []adopted{last}; len(wrong) == 0 {
		return true
	}
	s.seen[keyOf(wrong[0].Case)], s.careful = true, true
	s.adopt(last.Case, Result{At: last.at, Work: last.work, Runs: 1})
	return false
}

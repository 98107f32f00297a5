package shrink

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// try runs candidates in order, and makes the first that fails the best. It returns the number of that one, or -1.
func (s *Search) try(candidates ...plan.Case) int {
	for from := 0; ; from++ {
		i, r := s.firstFailing(candidates[from:])
		if i < 0 {
			return -1
		}
		if from += i; s.adopt(candidates[from], r) {
			return from
		}
	}
}

// firstFailing runs candidates in order until one fails, and returns its number, or -1. It skips those that have passed
// before.
func (s *Search) firstFailing(candidates []plan.Case) (int, Result) {
	var numbers []int
	var keys []string
	var cases []plan.Case
	for i, c := range candidates {
		c = s.hurried(c)
		if key := keyOf(c); !s.passed[key] && !slices.Contains(keys, key) {
			if c.Until == 0 { // what has not failed some time after the best did is as good as passing
				c.Until = s.best.At + s.best.At/4 + time.Second + s.beyondBest(c)
			}
			numbers, keys, cases = append(numbers, i), append(keys, key), append(cases, c)
		}
	}
	if len(cases) == 0 || s.passEnds() {
		return -1, Result{}
	}
	i := 0
	for r := range s.Try(cases) {
		if s.count(r); r.Fails {
			return numbers[i], r
		}
		if s.passed[keys[i]] = true; s.passEnds() {
			break
		}
		i++
	}
	return -1, Result{}
}

// forEver lets a trial run to the end of its world.
const forEver = 100 * 365 * 24 * time.Hour

// adopt makes a case the best that has failed in a trial. It reports false if the case is not confirmed.
func (s *Search) adopt(c plan.Case, r Result) bool {
	next := failing{c.Clone(), r}
	next.Until, next.Haste, next.Clues = 0, plan.Haste{}, s.best.Clues
	if s.careful {
		if !s.confirm(&next) {
			s.passed[keyOf(c)] = true
			return false
		}
		s.adopted = nil
	}
	s.best, s.adopted = next, append(s.adopted, next)
	s.noteSize()
	s.tell()
	return true
}

// confirm runs a case in full, and reports whether it shows the bug. If so, it notes what the run has shown.
func (s *Search) confirm(f *failing) bool {
	r := s.Confirm(f.Case)
	if s.count(r); r.Fails {
		f.Result = r
	}
	return r.Fails
}

// confirmBest reports whether the best case is confirmed. If not, the search goes back to the last one that is.
func (s *Search) confirmBest() bool {
	if len(s.adopted) == 1 {
		return true
	}
	good, bad := 0, len(s.adopted)
	for next := bad - 1; next > good; next = (good + bad) / 2 {
		if s.confirm(&s.adopted[next]) {
			good = next
		} else {
			bad = next
		}
	}
	wrong := s.adopted[bad:]
	s.best, s.adopted = s.adopted[good], []failing{s.adopted[good]}
	if s.noteSize(); len(wrong) > 0 {
		s.passed[keyOf(wrong[0].Case)], s.careful = true, true
	}
	return len(wrong) == 0
}

// keyOf identifies a case among those of one search.
func keyOf(c plan.Case) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d %d %v %d\n", c.Seed, c.Luck, c.FIFO, c.Until)
	if c.Haste.Calm != 0 { // it may fail with the whole wait
		fmt.Fprintln(&b, c.Haste.Calm)
	}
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

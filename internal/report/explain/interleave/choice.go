package interleave

import (
	"cmp"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// mostRows is the length from which a table takes no more conflicts.
const mostRows = 11

// A choice is the steps that a table shows, by their indexes.
type choice struct {
	*journal
	users  index          // of all steps
	notes  map[int]string // has an entry for each step, which may be empty
	marked map[int]bool
	// standsAt is the step whose line the row of the preemption has.
	standsAt *step
}

// add does nothing for nil.
func (c *choice) add(s *step) { c.note(s, "") }

func (c *choice) note(s *step, text string) {
	if s != nil {
		i := c.row(s).index
		c.notes[i] = cmp.Or(text, c.notes[i])
	}
}

func (c *choice) mark(s *step, text string) {
	c.note(s, text)
	c.marked[c.row(s).index] = true
}

// row returns the step that stands for another in a table. The operations that one statement makes in a row share
// the last of them.
func (c *choice) row(s *step) *step {
	for _, next := range c.steps[s.index+1:] {
		if !s.isContinuedBy(next) {
			break
		}
		s = next
	}
	return s
}

func (s *step) isContinuedBy(next *step) bool {
	sameStatement := next.Goroutine == s.Goroutine && next.Place == s.Place
	return sameStatement && s.runs() && (next.runs() || next.Op == trace.OpBlock)
}

func (c *choice) has(s *step) bool {
	_, ok := c.notes[c.row(s).index]
	return ok
}

// hasAlike reports whether another step is chosen in which the same goroutine runs the same line.
func (c *choice) hasAlike(s *step) bool {
	s = c.row(c.lift(s))
	return slices.ContainsFunc(c.chosen(), func(o *step) bool {
		return o != s && o.Goroutine == s.Goroutine && o.Place == s.Place
	})
}

func (c *choice) isFull() bool { return len(c.notes) >= mostRows }

// lifted is lift for a step that may be nil.
func (c *choice) lifted(s *step) *step {
	if s == nil {
		return nil
	}
	return c.lift(s)
}

// addWithDecision adds a step, and the decision that rests on what it has read.
func (c *choice) addWithDecision(s *step) {
	s = c.lift(s)
	c.add(s)
	if !s.decides() {
		c.add(find(c.after(s, longestHelper), func(o *step) bool { return o.decides() && s.feeds(o) }))
	}
}

// chosen returns the steps in the order of the run.
func (c *choice) chosen() (all []*step) {
	for _, i := range slices.Sorted(maps.Keys(c.notes)) {
		all = append(all, c.steps[i])
	}
	return all
}

// goroutines returns those of the chosen steps, in the order in which they appear.
func (c *choice) goroutines() (all []uint64) {
	for _, s := range c.chosen() {
		if !slices.Contains(all, s.Goroutine) {
			all = append(all, s.Goroutine)
		}
	}
	return all
}

// writerOf returns the last step before another that has changed a variable, if it is of another goroutine.
func (c *choice) writerOf(s *step, v variable) *step {
	write := find(c.users.conflicting(s, use{v, reads}), func(o *step) bool { return o.index < s.index })
	if write == nil || write.Goroutine == s.Goroutine {
		return nil
	}
	return write
}

// inputs returns a decision, and the steps that have read something for it: those in the helpers that it calls, and
// the one that has assigned to its local variable.
func (c *choice) inputs(decision *step) []*step {
	all, defined := []*step{decision}, c.definition(decision)
	for _, s := range c.before(decision, stepsBefore) {
		if lifted := c.lift(s); c.row(lifted) == c.row(decision) || lifted == defined {
			all = append(all, s)
		}
	}
	return all
}

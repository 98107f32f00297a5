package interleave

// This file chooses the steps around the preemption that decides a failure.

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// How many steps of the preempted goroutine are looked at.
const stepsBefore, stepsAfter = 40, 400

// A race is a preemption, with what happens around it.
type race struct {
	focus *step
	// stop is where the goroutine had yielded or blocked. It is nil if the goroutine is new.
	stop *step
	// before and after are its own steps, the nearest first. Meanwhile has the steps of the others between those.
	before, after, meanwhile []*step
	// instead is what it does in the twin from the focus on.
	instead []*step
	twin    *journal
}

// race returns nil unless the journal has a focus in the program, and a twin.
func (j *journal) race(twin *journal) *race {
	focus := find(j.steps, func(s *step) bool { return s.Op == trace.OpFocus })
	if focus == nil || twin == nil {
		return nil
	}
	r := &race{focus: focus, before: j.before(focus, stepsBefore), after: j.after(focus, stepsAfter), twin: twin}
	r.instead = twin.since(focus, focus.Goroutine)
	if len(r.before) > 0 {
		r.stop = r.before[0]
		if r.stop.Op == trace.OpBlock { // what it did before its wait has not been interrupted by the scheduler
			r.before = first(r.before, longestHelper/2)
		}
	} else if len(r.instead) == 0 {
		return nil // it is a goroutine of the simulator or of the standard library
	}
	r.meanwhile = j.steps[focus.index+1:]
	if len(r.after) > 0 {
		r.meanwhile = j.steps[focus.index+1 : r.after[0].index]
	}
	return r
}

// since returns what a goroutine does from a focus on.
func (j *journal) since(focus *step, goroutine uint64) []*step {
	all := slices.DeleteFunc(slices.Clone(j.of[goroutine]), func(s *step) bool {
		return s.Number < focus.Number || !s.runs()
	})
	return first(all, stepsAfter)
}

// parting returns the first decision from the focus on that a goroutine makes otherwise in the twin, and its outcome
// there. It returns nil if the goroutine goes another way for a reason that the journal does not show.
func (j *journal) parting(r *race, goroutine uint64) (here *step, there string) {
	decisions := func(of *journal) []*step {
		all := slices.DeleteFunc(of.since(r.focus, goroutine), func(s *step) bool {
			return !s.decides() || s.isLocking() || s.Op == trace.OpSend // a lost signal shows in its own row
		})
		slices.Reverse(all) // the last step of a select statement is that of its case
		all = slices.CompactFunc(all, func(a, b *step) bool { return a.Place == b.Place && a.Outcome == b.Outcome })
		slices.Reverse(all)
		return all
	}
	these, those := decisions(j), decisions(r.twin)
	for i := 0; i < min(len(these), len(those)) && these[i].Place == those[i].Place; i++ {
		if these[i].Outcome != those[i].Outcome {
			return these[i], those[i].Outcome
		}
	}
	return nil, ""
}

// addRace adds the preemption, and the steps of its goroutine that frame it.
func (c *choice) addRace(r *race) {
	c.mark(r.focus, c.describeDelay(r))
	c.standsAt = cmp.Or(r.stop, find(r.instead, (*step).runs))
	if r.stop != nil && r.stop.Op == trace.OpYield {
		matters := func(s *step) bool {
			findsNoError := s.Text == "if err != nil" && s.Outcome == "false"
			return s.decides() && !findsNoError || s.changes() || s.runs() && s.Object != 0
		}
		c.add(c.lastDecision(r.stop))
		c.add(c.lifted(find(r.before, matters)))
		c.add(c.lifted(find(r.after, matters)))
	}
	c.addParting(r, r.focus.Goroutine)
}

// addParting adds the first decision that a goroutine makes otherwise than in the twin.
func (c *choice) addParting(r *race, goroutine uint64) {
	here, there := c.parting(r, goroutine)
	if here == nil {
		return
	}
	c.note(here, "in the run that passes: "+there)
	c.addInputs(r, here)
}

// addInputs adds who has written what a step rests on, if that was after the preemption.
func (c *choice) addInputs(r *race, reader *step) {
	for _, s := range c.inputs(reader) {
		for _, u := range s.uses {
			if write := c.writerOf(s, u.variable); write != nil && write.index > r.focus.index && !c.isFull() {
				c.add(c.lift(s))
				c.add(c.lift(write))
			}
		}
	}
}

// addVictim adds how the goroutine that fails has come to do so.
func (c *choice) addVictim(r *race, failing uint64) {
	last := c.last(failing)
	if last == nil {
		return
	}
	c.addParting(r, failing)
	switch {
	case c.has(last):
	case last.Op == trace.OpFail && !inTest(last.Frame):
		c.mark(last, "")
		c.addInputs(r, last)
	case failing != r.focus.Goroutine:
		inProgram := find(c.before(last, longestHelper), func(s *step) bool { return !inTest(s.Frame) })
		if inProgram != nil {
			c.add(c.lastDecision(inProgram))
			c.add(inProgram)
		}
	}
}

// addConflicts adds the steps of the preempted goroutine that conflict with what the others did meanwhile, and those
// of the others. It begins with the steps that are chosen already, and goes on from the preemption outwards.
func (c *choice) addConflicts(r *race) {
	others := indexOf(r.meanwhile)
	own := slices.DeleteFunc(slices.Concat(r.after, r.before), func(s *step) bool { return !c.has(c.lift(s)) })
	if len(r.after) > 0 {
		own = append(own, alternate(r.after, r.before)...)
	} else { // the run has failed before it went on
		own = slices.Concat(own, first(r.before, longestHelper/2), first(r.instead, stepsBefore))
	}
	if r.stop != nil { // the fields of a helper's package, such as those of a hash, belong to private objects
		own = slices.DeleteFunc(own, func(s *step) bool {
			return s.Object == 0 && !s.Own && !r.stop.isWithin(s.Package()) && !s.holdsOwnLock()
		})
	}
	type side struct {
		variable
		after bool
	}
	done := make(map[side]bool)
	for _, s := range own {
		for _, u := range s.uses {
			key, conflicts := side{u.variable, s.Number > r.focus.Number}, others.conflicting(s, u)
			if done[key] || conflicts == nil || c.isFull() {
				continue
			}
			done[key] = true
			if !slices.Contains(r.instead, s) {
				c.addWithDecision(s)
			}
			conflicts = slices.DeleteFunc(conflicts, c.hasAlike)
			for _, other := range distinct(conflicts, 2) {
				c.addWithDecision(other)
				c.addEarlierUse(r, other, u)
			}
		}
	}
	if !slices.ContainsFunc(r.meanwhile, c.has) {
		c.addLockUsers(r)
	}
	for _, goroutine := range c.goroutines() {
		if here, _ := c.parting(r, goroutine); here != nil && (c.has(here) || !c.isFull()) {
			c.addParting(r, goroutine)
		}
	}
}

// addLockUsers is for state that has no name in common, as when it is changed through a pointer. It adds what the
// others did under the lock that the preempted goroutine has just used, or is about to.
func (c *choice) addLockUsers(r *race) {
	for _, own := range first(alternate(r.after, r.before), longestHelper) {
		guarded := slices.DeleteFunc(slices.Clone(r.meanwhile), func(s *step) bool {
			return s.guard == nil || s.guard.Object != own.Object || s.uses == nil
		})
		if own.takesLock() && own.isDirect() && len(guarded) > 0 {
			c.add(own)
			for _, s := range distinct(guarded, mostOperations) {
				c.add(s)
			}
			return
		}
	}
}

// addEarlierUse is for a race that needs two preemptions, as when both goroutines check before either acts. If the
// goroutine of a step was itself preempted at the focus, it adds how that one had used the variable before.
func (c *choice) addEarlierUse(r *race, s *step, u use) {
	earlier := slices.DeleteFunc(c.before(s, stepsBefore), func(o *step) bool { return o.index > r.focus.index })
	if len(earlier) == 0 || earlier[0].Op != trace.OpYield {
		return
	}
	if used := find(earlier, func(o *step) bool { return slices.ContainsFunc(o.uses, u.conflictsWith) }); used != nil {
		c.addWithDecision(used)
	}
}

// alternate takes the steps of two lists in turns.
func alternate(these, those []*step) (all []*step) {
	for i := range max(len(these), len(those)) {
		all = append(all, these[min(i, len(these)):min(i+1, len(these))]...)
		all = append(all, those[min(i, len(those)):min(i+1, len(those))]...)
	}
	return all
}

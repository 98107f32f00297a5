package interleave

// This file chooses the steps that lead up to the failure itself.

import (
	"cmp"
	"go/doc"
	"slices"

	"github.com/terrella-go/terrella/internal/world/trace"
)

const stillWaits = "still waits here when the test fails"

const (
	mostWaiters    = 2
	mostOperations = 3 // on one object
)

func (c *choice) addEnding(end Ending) {
	if s := c.last(end.Failing); s != nil && s.isDirect() && s.mayPanic() {
		c.mark(s, "")
		c.add(c.definition(s))
		c.addOperations(s.Object, s)
	}
	var waits []*step
	for _, goroutine := range end.Waiting {
		if s := c.last(goroutine); s != nil && s.Op == trace.OpBlock && s.isDirect() {
			waits = append(waits, s)
		}
	}
	// A test or a parent that waits for its goroutines hangs only as a result.
	hasStuckChild := func(s *step) bool {
		return slices.ContainsFunc(waits, func(o *step) bool {
			return slices.ContainsFunc(c.of[s.Goroutine], startsGoroutine(o.Goroutine))
		})
	}
	waits = unlessAll(waits, func(s *step) bool { return s.Inside == "sync.(*WaitGroup).Wait" && hasStuckChild(s) })
	waits = unlessAll(waits, func(s *step) bool { return inTest(s.Frame) })
	for _, s := range distinct(waits, mostWaiters) {
		c.addWait(s)
	}
}

// unlessAll leaves out some steps, unless none would remain.
func unlessAll(steps []*step, unwanted func(*step) bool) []*step {
	if rest := slices.DeleteFunc(slices.Clone(steps), unwanted); len(rest) > 0 {
		return rest
	}
	return steps
}

// mayPanic reports whether an operation is one with which Go finds fault.
func (s *step) mayPanic() bool {
	return s.Finds == trace.FindsClosed && s.Op != trace.OpReceive || s.Op == trace.OpCount
}

// addWait adds a wait that never ends, the decision that has led to it, and the last operations on its objects.
func (c *choice) addWait(wait *step) {
	c.mark(wait, stillWaits)
	earlier := c.before(wait, stepsBefore)
	for _, s := range earlier {
		if s.Place != wait.Place && !s.isLocking() { // a sync.Cond releases its lock before it waits
			break
		}
		isLock := s.isLocking() && s.Op != trace.OpUnlock && s.nth == wait.nth-1
		switch {
		case s.Object == 0:
		case isLock:
			c.addHolders(s)
		case s.Finds == trace.FindsWait || s.Op == trace.OpAwait:
			c.addOperations(s.Object, s)
			c.addCondition(wait)
		}
	}
}

// addCondition adds the decisions that have led to a wait, if other goroutines have since changed what they rest on.
// A change without a signal is the usual reason for a wait that never ends.
func (c *choice) addCondition(wait *step) {
	earlier := c.before(wait, stepsBefore)
	if len(earlier) < longestHelper { // a new goroutine may only wait on behalf of the one that has started it
		if start := find(c.steps, startsGoroutine(wait.Goroutine)); start != nil {
			earlier = append(earlier, c.before(start, stepsBefore)...)
		}
	}
	for _, decision := range earlier {
		if !decision.decides() || decision.isLocking() || c.lift(decision) != decision {
			continue
		}
		if change := c.laterChange(decision, wait); change != nil {
			c.add(decision)
			c.add(c.lift(change))
			c.addEnd(change.Goroutine)
			return
		}
	}
	c.add(c.lastDecision(wait))
}

// laterChange returns the last step that changes what a decision has read, or nil. Those of goroutines that end up in
// the same wait don't count.
func (c *choice) laterChange(decision, wait *step) (last *step) {
	for _, s := range c.inputs(decision) {
		for _, u := range s.uses {
			isLater := func(o *step) bool { return o.index > s.index && c.last(o.Goroutine).Place != wait.Place }
			change := find(c.users.conflicting(s, use{u.variable, reads}), isLater)
			if change != nil && (last == nil || change.index > last.index) {
				last = change
			}
		}
	}
	return last
}

// lastDecision returns the last one before a step that rests on shared state, and has entered a branch if any has.
func (c *choice) lastDecision(s *step) *step {
	decisions := slices.DeleteFunc(c.before(s, longestHelper), func(o *step) bool {
		onState := o.decides() && !o.isLocking() && slices.ContainsFunc(o.Reads, isState)
		inFinishedHelper := s.Op != trace.OpExit && !s.isWithin(o.Package())
		return !onState || inFinishedHelper || o.Place == s.Place || inTest(o.Frame) != inTest(s.Frame)
	})
	if entered := find(decisions, func(o *step) bool { return o.Outcome == "true" }); entered != nil {
		return entered
	}
	return find(decisions, (*step).runs)
}

// isState reports whether a name that a statement reads is more than one of Go's own, such as nil or len.
func isState(name string) bool { return !doc.IsPredeclared(name) }

// addOperations adds the last ones on an object, apart from one step. It also adds what has become of the goroutine
// at the other end.
func (c *choice) addOperations(object uint64, except *step) {
	var all []*step
	atOtherEnd := func(s *step) bool { return s.Op != except.Op }
	for _, s := range slices.Backward(c.steps) {
		idle := s.mode() == reads || s.Finds == trace.FindsWait || s.Finds == trace.FindsChoice
		if s.Finds == trace.FindsWait && atOtherEnd(s) && !slices.ContainsFunc(all, atOtherEnd) {
			idle = false // it has waited there, and has been served or has given up
		}
		repeats := s.Op == trace.OpSend && except.Finds == trace.FindsClosed // what came before the close is harmless
		if s.Object == object && s != except && !(idle || repeats) {
			all = append(all, s)
		}
	}
	all = distinct(all, mostOperations)
	for _, s := range all {
		c.add(s)
	}
	if len(all) == 0 || except.mayPanic() {
		return
	}
	partner := cmp.Or(find(all, atOtherEnd), all[0])
	if atOtherEnd(partner) && partner.Finds == "" {
		c.note(partner, lastOperations[partner.Op])
	}
	c.addFate(partner.Goroutine)
}

var lastOperations = map[trace.Op]string{
	trace.OpSend:    "this is the last send on that channel",
	trace.OpReceive: "this is the last receive from that channel",
	trace.OpSignal:  "this is the last signal",
}

// addHolders adds where the lock of a wait was taken, and what its holder is doing instead of releasing it.
func (c *choice) addHolders(wait *step) {
	for _, s := range distinct(c.holders[wait.Object], mostWaiters) {
		c.note(s, "takes the lock, which is never released")
		c.addFate(s.Goroutine)
	}
}

// addFate adds why a goroutine does nothing more: it waits too, or it has ended.
func (c *choice) addFate(goroutine uint64) {
	if last := c.last(goroutine); last.Op == trace.OpBlock && !c.marked[last.index] && !c.isFull() {
		c.addWait(last)
	}
	c.addEnd(goroutine)
}

// addEnd adds the end of a goroutine and its last decision, if it has ended.
func (c *choice) addEnd(goroutine uint64) {
	if end := c.last(goroutine); end.Op == trace.OpExit {
		c.add(c.lastDecision(end))
		c.note(end, "the goroutine ends")
	}
}

func startsGoroutine(number uint64) func(*step) bool {
	return func(s *step) bool { return s.Started == number }
}

package interleave

// This file chooses the steps for a failure that needs no preemption, and that is neither a panic nor a wait.

import (
	"slices"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// mostWriters is for how many variables the last write is shown.
const mostWriters = 3

// addLastWriters adds the last reads of the failing goroutine that have seen the write of another, and those writes.
func (c *choice) addLastWriters(failing uint64) {
	last := c.last(failing)
	if last == nil {
		return
	}
	shown := make(map[variable]bool)
	for _, s := range append([]*step{last}, c.before(last, stepsBefore)...) {
		if s.Blind && s.Op != trace.OpRead || s.takesFromPool() {
			continue
		}
		for _, u := range s.uses {
			if slices.Contains(s.Writes, u.name) && !s.decides() {
				continue // it only replaces what was there
			}
			write := c.writerOf(s, u.variable)
			isFull := len(shown) == mostWriters || len(shown) > 0 && inTest(s.Frame)
			if write == nil || shown[u.variable] || isFull {
				continue
			}
			if slices.ContainsFunc(c.after(write, len(c.steps)), startsGoroutine(failing)) {
				continue // it has only set things up
			}
			shown[u.variable] = true
			c.addWithDecision(s)
			c.add(c.lift(write))
		}
	}
}

// addLastSignals adds the last operations on channels and WaitGroups that the failing goroutine has made outside of
// the test, and what the others have last done with those objects.
func (c *choice) addLastSignals(failing uint64) {
	last := c.last(failing)
	if last == nil {
		return
	}
	signals := slices.DeleteFunc(c.before(last, stepsBefore), func(s *step) bool {
		return !s.isSignal() || !s.isDirect() || inTest(s.Frame)
	})
	for _, s := range distinct(signals, mostOperations) {
		others := slices.DeleteFunc(slices.Clone(c.steps), func(o *step) bool {
			return o.Object != s.Object || o.Goroutine == failing
		})
		if len(others) > 0 {
			c.add(s)
			c.add(others[len(others)-1])
		}
	}
}

func (s *step) isSignal() bool {
	signals := []trace.Op{trace.OpSend, trace.OpReceive, trace.OpClose, trace.OpAwait, trace.OpSignal}
	return s.Object != 0 && slices.Contains(signals, s.Op)
}

// addReady adds the work that the failing goroutine has overtaken: the goroutines of the table that are ready to run,
// and those that they have started since their last row.
func (c *choice) addReady(ready []uint64) {
	for _, s := range c.chosen() {
		if last := c.last(s.Goroutine); slices.Contains(ready, s.Goroutine) && !last.runs() {
			c.note(last, "could go on from here, but has not run yet when the test fails")
		}
		isPending := func(o *step) bool {
			return o.Started != 0 && (c.last(o.Started) == nil || c.last(o.Started).Op != trace.OpExit)
		}
		c.note(find(c.after(s, longestHelper/4), isPending), "this goroutine has not finished when the test fails")
	}
}

// addUnstarted adds the last goroutine that the failing one has started, if that has not run at all.
func (c *choice) addUnstarted(failing uint64) {
	last := c.last(failing)
	if last == nil {
		return
	}
	start := find(c.before(last, stepsBefore), func(s *step) bool { return s.Started != 0 && s.isDirect() })
	if start != nil && c.last(start.Started) == nil {
		c.note(start, "this goroutine has not run yet when the test fails")
		c.add(last)
	}
}

// takesFromPool reports whether a step gets an item of a sync.Pool. Which one that is rarely matters, unless another
// goroutine still uses it.
func (s *step) takesFromPool() bool { return s.Inside == "sync.(*Pool).Get" }

package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A History is what the clients of a scenario have seen so far.
type History struct {
	Seed     uint64 // of its world
	Scenario *Scenario
	Calls    []Call
	Ending   Ending
}

// An order is a serial order of some of a history's calls.
type order struct {
	script Script
	calls  []Call // for its Steps and Later, with their responses in the history
	lacks  []Call // the accepted calls that it leaves out
}

// mostFinal is how many attempts at the final request may have taken effect.
const mostFinal = 3

// orders returns all serial orders of all subsets of a history's calls, the longest first. With
// delayed, a call whose outcome is unknown may also come after the final request.
func (s *Spec) orders(h History, delayed bool) (all []order) {
	var calls, final []Call
	for i, c := range h.Calls {
		switch {
		case s.Requests[c.Request].Reads || c.Outcome == Unsent:
		case c.Use == Final && c.Outcome == Refused && (c.LoggedOut || i < len(h.Calls)-1): // unlike in any reference
		case c.Use == Final:
			final = append(final, c)
		default:
			calls = append(calls, c)
		}
	}
	if h.Calls[len(h.Calls)-1].Use != Final && h.Ending != Patient { // its references serve before it is sent, too
		final = []Call{{h.Scenario.Final, Response{Outcome: Accepted}}}
	}
	final = final[max(len(final)-mostFinal, 0):]
	permute(nil, calls, func(chosen, rest []Call) {
		for n := range len(final) + 1 {
			all = append(all, h.order(chosen, final[n:], slices.Concat(rest, final[:n])))
		}
		for i, c := range rest {
			if delayed && c.Outcome == Unknown && final != nil {
				all = append(all, h.order(chosen, append(slices.Clip(final), c), slices.Concat(rest[:i], rest[i+1:])))
			}
		}
	})
	slices.SortStableFunc(all, func(a, b order) int { return len(b.calls) - len(a.calls) })
	return all
}

// permute calls f for the chosen calls followed by each ordered subset of the rest.
func permute(chosen, rest []Call, f func(chosen, rest []Call)) {
	for i, c := range rest {
		permute(append(slices.Clip(chosen), c), slices.Concat(rest[:i], rest[i+1:]), f)
	}
	f(chosen, rest)
}

func (h History) order(first, later, rest []Call) order {
	o := order{calls: slices.Concat(first, later)}
	o.script = Script{Setup: h.Scenario.Setup, Settle: h.Scenario.Settle, Ending: h.Ending}
	o.script.Steps, o.script.Later = stepsOf(first), stepsOf(later)
	o.lacks = slices.DeleteFunc(rest, func(c Call) bool { return c.Outcome != Accepted })
	return o
}

func stepsOf(calls []Call) (steps []Step) {
	for _, c := range calls {
		steps = append(steps, c.Step)
	}
	return steps
}

// overruled returns the calls of an order that have some outcome in the history, although the
// opposite holds without faults.
func (s *Spec) overruled(o order, outcome Outcome) (calls []Call) {
	for i, c := range o.calls {
		if c.Outcome == outcome && (outcome == Accepted) != (s.reference(o.script).Responses[i].Outcome == Accepted) {
			calls = append(calls, c)
		}
	}
	return calls
}

// honourKeys returns an order in which a request with an idempotency key has one effect, however
// often it is sent. That is the given order, unless the program ignores the key even without faults.
func (s *Spec) honourKeys(o order) order {
	steps := o.script.Steps
	if len(steps) != 2 || steps[0] != steps[1] || !s.Requests[steps[0].Request].Keyed {
		return o
	}
	once := o
	once.script.Steps, once.calls = steps[:1], slices.Concat(o.calls[:1], o.calls[2:])
	stored := func(o order) state.State { return s.reference(o.script).States[AfterHours] }
	for _, d := range s.learn(s.study().scripts, AfterHours).Diff(stored(o), stored(once)) {
		if s.study().repeats(steps, d) {
			return once
		}
	}
	return o
}

package serial

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// An order is a serial order of some of a history's calls.
type order struct {
	script Script
	calls  []Call // for the requests of its script, with their responses in the history
	lacks  []Call // the accepted calls that it leaves out
	pace   pace
}

// A pace says how far apart the requests of an order are.
type pace int

const (
	usualPace  pace = iota // each waits for the work of the one before
	backToBack             // each waits only for the response
	asRecorded             // they are as far apart as faults have made them
)

// maxFinalAttempts is how many attempts at a final request may have taken effect.
const maxFinalAttempts = 3

// orders returns all serial orders of all subsets of a history's calls, the longest first. With
// delayed, a call whose outcome is unknown may also come after the final requests.
func (s *Spec) orders(h History, delayed bool) (all []order) {
	calls := slices.DeleteFunc(slices.Clone(h.Calls), func(c Call) bool {
		return s.Actions[c.Action].Reads || c.Outcome == Unsent || c.Use == Final
	})
	endings := finalSubsets(h)
	permute(nil, calls, func(chosen, rest []Call) {
		for _, steps := range withSkips(h.Scenario, chosen) {
			for _, e := range endings {
				all = append(all, newOrder(h, steps, slices.Concat(chosen, e.taken), slices.Concat(rest, e.left)))
			}
			for i, c := range rest {
				if finals := endings[0].taken; delayed && c.Outcome == Unknown && finals != nil {
					others := slices.Concat(rest[:i], rest[i+1:])
					all = append(all, newOrder(h, steps, slices.Concat(chosen, finals, []Call{c}), others))
				}
			}
		}
	})
	if h.Scenario.Rollout != nil {
		all = inEitherRelease(h.Scenario, all)
	}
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

// A subset divides calls by whether they have taken effect.
type subset struct{ taken, left []Call }

// finalSubsets returns the ways in which the attempts at the final requests may have taken effect. The first has them
// all. Requests that are still to come count as accepted, so that the same references serve before and after them.
func finalSubsets(h History) []subset {
	all := []subset{{}}
	for _, final := range h.Scenario.Finals {
		attempts := slices.DeleteFunc(slices.Clone(h.Calls), func(c Call) bool { return c.Input != final })
		if len(attempts) == 0 && h.Ending != Extended {
			attempts = []Call{{Input: final, Response: Response{Outcome: Accepted}}}
		}
		var counted []Call
		for i, c := range attempts {
			isUnlikeAnyReference := c.Outcome == Refused && (c.LoggedOut || i < len(attempts)-1)
			if c.Outcome != Unsent && !isUnlikeAnyReference {
				counted = append(counted, c)
			}
		}
		counted = counted[max(len(counted)-maxFinalAttempts, 0):]
		var longer []subset
		for _, e := range all {
			for n := range len(counted) + 1 {
				longer = append(longer, subset{slices.Concat(e.taken, counted[n:]), slices.Concat(e.left, counted[:n])})
			}
		}
		all = longer
	}
	return all
}

// withSkips returns the ways to put the skips of a scenario among some of its calls. A call stays on its side of each
// skip, except that one which overtakes a job may come before that job.
func withSkips(sc *Scenario, calls []Call) [][]Step {
	var all [][]Step
	var extend func(steps []Step, calls []Call, next int)
	extend = func(steps []Step, calls []Call, next int) { // next is the first step of the scenario that may be a skip
		for next < len(sc.Steps) && !sc.Steps[next].IsSkip() {
			next++
		}
		hasSkip := next < len(sc.Steps)
		if !hasSkip && len(calls) == 0 {
			all = append(all, steps)
		}
		if hasSkip && !slices.ContainsFunc(calls, func(c Call) bool { return c.Step < next }) {
			extend(append(slices.Clip(steps), sc.Steps[next]), calls, next+1)
		}
		if len(calls) == 0 {
			return
		}
		c := calls[0]
		overtakesJob := c.Step == next+1 && c.Step < len(sc.Steps) && sc.Steps[c.Step].Start == plan.Overtaking
		if !hasSkip || c.Step < next || overtakesJob {
			extend(append(slices.Clip(steps), Step{Input: c.Input, To: sc.Steps[c.Step].To}), calls[1:], next)
		}
	}
	extend(nil, calls, 0)
	return all
}

// newOrder returns the order that takes some steps, and then the calls that are beyond those steps.
func newOrder(h History, steps []Step, calls, rest []Call) order {
	o := order{calls: calls}
	sc := h.Scenario
	o.script = Script{Setup: sc.Setup, Steps: steps, Settle: sc.Settle, Period: sc.Period, Ending: h.Ending}
	for _, c := range calls[len(inputsOf(steps)):] {
		o.script.Later = append(o.script.Later, Step{Input: c.Input})
	}
	o.lacks = slices.DeleteFunc(rest, func(c Call) bool { return c.Outcome != Accepted })
	return o
}

// NoPause is the Pause of a step that waits for no work.
const NoPause = time.Nanosecond

// at returns the order at another pace. It reports false if that would be the same run.
func (o order) at(p pace) (_ order, differs bool) {
	const grid = 10 * time.Second // so that worlds can share references
	steps, first := slices.Concat(o.script.Steps, o.script.Later), len(o.script.Steps)
	next := 0 // of the calls
	for i := range steps {
		if steps[i].IsSkip() {
			continue
		}
		c := next
		next++
		if i == 0 || steps[i-1].IsSkip() {
			continue
		}
		gap := o.calls[c].Done.Sub(o.calls[c-1].Sent)
		switch {
		case p == backToBack && i < first:
			steps[i].Pause, differs = NoPause, true
		case p == asRecorded && gap > o.script.Settle+grid && !o.calls[c-1].Sent.IsZero():
			steps[i].Pause, differs = gap.Truncate(grid)+grid, true
		}
	}
	o.script.Steps, o.script.Later, o.pace = steps[:first:first], steps[first:], p
	return o, differs
}

// usual returns the order at the usual pace, in its first variation.
func (o order) usual() order {
	o, _ = o.at(usualPace)
	for _, steps := range [][]Step{o.script.Steps, o.script.Later} {
		for i := range steps {
			steps[i].Pause = 0
		}
	}
	o.script.Variation, o.script.Seed = 0, 0
	return o
}

// once returns an order of two steps without its second.
func (o order) once() order {
	o.script.Steps, o.calls = o.script.Steps[:1], slices.Concat(o.calls[:1], o.calls[2:])
	return o
}

// inputs returns the inputs of the order that come before the final requests.
func (o order) inputs() []Input { return inputsOf(o.script.Steps) }

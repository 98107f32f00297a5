package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// This file has the passes that bring in a new fault: a stall, a reset or a kill at one call. All other passes only
// take away from the faults that the failure was found with.

// briefStall lets a few other operations overtake a call, but is shorter than most timeouts.
const briefStall = 500 * time.Millisecond

// narrowStorm replaces a whole storm by a kill after a call that has handled the value. In a world without other
// faults another replica may get the work, so all nodes that make such calls are killed.
func (s *Search) narrowStorm() {
	r := &s.best
	if s.round > 0 || len(r.Faults) <= enoughFaults {
		return
	}
	var cases []plan.Case
	for _, a := range r.aim(r.callsAtMarks()) {
		if a.Spec().Ending {
			// Without the storm the call comes at another time, so any such call in that second will do.
			a.When.Nth, a.When.At = 1, max(a.at.Truncate(time.Second), a.site.From)
			cases = append(cases, adding(r.withFaults(r.isSetting), atReplicas(a.Fault, r.Calls)))
		}
	}
	s.try(cases[:min(len(cases), mostSuspects)]...)
}

// narrowFaults replaces faults that are too many, or touch too many nodes, by one fault at one call. If they are few,
// it also tries to replace each wide fault alone.
func (s *Search) narrowFaults() {
	if s.round > 1 || !s.best.isWide() {
		return
	}
	if s.round == 1 && len(s.best.byDistance()) > 2*enoughFaults { // the first round has found no such call for a long chain
		return
	}
	s.narrow(func(r *failing) []plan.Case {
		all := r.byDistance()
		cases := r.replacing(all)
		for _, i := range all {
			if len(all) <= enoughFaults && Touched(r.Faults[i:i+1]) > enoughNodes {
				cases = append(cases, r.replacing([]int{i})...)
			}
		}
		return cases
	})
}

// narrowOps replaces operations that only provide the timing by a stall. A failure is clearer without that fault, so
// the pass waits until other schedules have been tried, unless the budget is too tight for them.
func (s *Search) narrowOps() {
	if len(s.best.Ops) <= enoughOps || len(s.best.byDistance()) >= enoughFaults || s.round == 0 && !s.impatient {
		return
	}
	narrowed := s.narrow((*failing).stalling)
	if narrowed {
		s.dropOps()
	}
}

// stalling returns the cases that have a stall at one call, and at most half of the operations. With fewer operations
// the call may come before the stall waits for it, so the stall is also tried in the first operation that is left.
func (r *failing) stalling() []plan.Case {
	var first, later []plan.Case
	half := len(r.Ops) / 2
	for _, a := range r.aim(r.suspectCalls(r.byDistance())) {
		if !a.Hangs() {
			continue
		}
		few, stall := r.withOpsNear(a.at, min(enoughOps, half)), a.lasting(briefStall)
		early := stall
		for _, op := range few.Ops {
			early.When.At = min(early.When.At, max(time.Duration(op.At), a.site.From))
		}
		first = append(first, adding(few, stall), adding(few, early))
		later = append(later, adding(r.withOpsNear(a.at, half), stall))
	}
	return append(first, later...)
}

// narrow makes the first candidate the best that a full run confirms, and reports whether there is one. The candidates
// need the calls of the best case itself, so that is confirmed first.
func (s *Search) narrow(candidates func(*failing) []plan.Case) bool {
	if s.KeepCause || len(s.best.Calls) == 0 {
		return false
	}
	s.confirmBest()
	wide := s.best
	cases := candidates(&wide)
	for s.try(cases...) >= 0 {
		confirmed := s.confirmBest()
		if confirmed {
			s.wide = cmp.Or(s.wide, &wide.Case)
			return true
		}
	}
	return false
}

// Wide returns the case as it was before narrowFaults or narrowOps gave it a new fault, or nil if they have not.
func (s *Search) Wide() *plan.Case { return s.wide }

// replacing returns the cases that have one fault at one call in place of some faults. A stall first lasts as long as
// the longest of them, and then as long as the storm allows. A kill is tried only if one of them ends a process, since
// it would otherwise show another bug.
func (r *failing) replacing(numbers []int) []plan.Case {
	length, ending := briefStall, false
	for _, i := range numbers {
		length, ending = max(length, r.Faults[i].For), ending || r.Faults[i].Spec().Ending
	}
	rest := r.withFaults(func(i int) bool { return r.struck(i) && !slices.Contains(numbers, i) })
	var first, later []plan.Case
	for _, a := range r.aim(r.suspectCalls(numbers)) {
		switch {
		case a.Hangs():
			first, later = append(first, adding(rest, a.lasting(length))), append(later, adding(rest, a.Fault))
		case ending || !a.Spec().Ending:
			first = append(first, adding(rest, a.Fault))
		}
	}
	return append(first, later...)
}

// adding returns a case with one more fault. Its trial runs to the end, because the failure may now come much later.
func adding(c plan.Case, f faults.Fault) plan.Case {
	c.Faults, c.Until = append(slices.Clone(c.Faults), f), forEver
	return c
}

// withOpsNear returns the case with the n operations that are nearest to a time.
func (r *failing) withOpsNear(at time.Duration, n int) plan.Case {
	near := ranked(len(r.Ops), func(i int) time.Duration { return (r.opAt(i) - at).Abs() })[:n]
	return r.withOps(func(i int) bool { return slices.Contains(near, i) })
}

// atReplicas returns a fault at a call that also strikes the other nodes with such calls, whichever of them makes it.
func atReplicas(f faults.Fault, all []faults.Calls) faults.Fault {
	f = f.Clone()
	isAlike := func(o faults.Fault) bool {
		sameCall := o.When.Event == f.When.Event && o.When.Named == f.When.Named && o.When.In == f.When.In
		return o.Kind == f.Kind && sameCall
	}
	for _, c := range all {
		if slices.ContainsFunc(c.Faults, isAlike) && !slices.Contains(f.Groups[0], c.Name.Of) {
			f.Groups[0], f.When.Of = append(f.Groups[0], c.Name.Of), ""
		}
	}
	return f
}

package faults

import (
	"cmp"
	"slices"
)

// A branch of a snapshot goes on with another plan than the one with which its world began. That gives the world of
// the new plan, as long as the two differ only in faults that have had no effect on the injector yet.

// unused reports whether the world so far would be the same with and without a fault in its plan.
func (in *Injector) unused(f Fault) bool {
	switch {
	case f.Validate() != nil, f.Kind == model && f.Groups[0][0] == "*": // see models.begin
		return false
	case f.Kind == Hold:
		return f.Inject > len(in.feeds)
	case f.Inject >= len(in.feeds):
		return true
	}
	calledOff := in.feeds[f.Inject].healed != in.healed
	return in.CanDefer(f) && !calledOff && in.sites.lastCall < f.When.At
}

// CanDefer reports whether a fault can join the plan after its call of Inject, up to the first call at f.When.At.
// For that, the injector has to see all calls, as it does in a sweep.
func (in *Injector) CanDefer(f Fault) bool {
	return f.When.Edge != 0 && in.Surveyor.clocks != nil && !in.Within
}

// CanReplace reports whether the world so far is also the beginning of the world of another plan. It takes no lock,
// so the world has to be paused.
func (in *Injector) CanReplace(plan []Fault) bool {
	used := func(list []Fault) []Fault { return slices.DeleteFunc(slices.Clone(list), in.unused) }
	return slices.EqualFunc(used(in.Plan), used(plan), sameFault)
}

func sameFault(a, b Fault) bool { return a.Inject == b.Inject && a.String() == b.String() }

// Replace has the world go on with a plan that CanReplace has accepted. The caller is inside kernel.Aside.
func (in *Injector) Replace(plan []Fault) {
	s := &in.sites
	in.Plan = plan
	in.planned = slices.DeleteFunc(in.planned, in.unused)
	s.ambushes = slices.DeleteFunc(s.ambushes, func(a *ambush) bool { return in.unused(a.Fault) })
	for _, f := range plan {
		if f.Inject < len(in.feeds) && in.unused(f) && in.admits(f) {
			in.feeds[f.Inject].add(f)
		}
	}
	// Faults at the same call begin in the order in which the calls of Inject would have given them.
	place := func(a *ambush) int {
		return slices.IndexFunc(plan, func(f Fault) bool { return sameFault(f, a.Fault) })
	}
	slices.SortStableFunc(s.ambushes, func(a, b *ambush) int { return cmp.Or(a.Inject-b.Inject, place(a)-place(b)) })
}

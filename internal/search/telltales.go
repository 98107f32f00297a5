package search

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A fault that lasts may begin at any call before the one that it harms, so its window says little about its bug. The
// code that it makes the program run says more, such as the branch that gives a job up.

// Telltales returns the branches of the user's code that the plan of a bug takes whenever it fails, but neither
// without its fault nor in most similar runs that pass. It returns none if that fault ends a process, or if the plan no
// longer fails.
func Telltales(p pool.Serial, b Bug) []string {
	isGuilty := func(f faults.Fault) bool { return f.Class() == b.Cause.Class && !f.Spec().Ending }
	guilty := slices.IndexFunc(b.Plan.Faults, isGuilty)
	if guilty < 0 {
		return nil
	}
	t := pool.Task{Case: b.Plan, Options: worker.Options{Unaccept: true, Hits: b.Cause.Class}}
	first := p(t)
	if !samebug.CoversSymptom(b.Failure, first.Failure) {
		return nil
	}
	surveying := t
	surveying.Window = b.Plan.Faults[guilty].String()
	idle := p(surveying)
	var failing, passing []*pool.Outcome
	for _, similar := range similarTasks(t, guilty, idle.Window) {
		switch o := p(similar); {
		case !samebug.CoversSymptom(b.Failure, o.Failure):
			passing = append(passing, o)
		case isSameInstance(first.Failure, o.Failure): // any other may be a second bug's
			failing = append(failing, o)
		}
	}
	return slices.DeleteFunc(slices.Clone(first.Branches), func(line string) bool {
		isUsual := slices.Contains(idle.Branches, line) || 2*countTaking(passing, line) > len(passing)
		return isUsual || countTaking(failing, line) < len(failing)
	})
}

func countTaking(runs []*pool.Outcome, branch string) (n int) {
	for _, o := range runs {
		if slices.Contains(o.Branches, branch) {
			n++
		}
	}
	return n
}

// similarTasks returns a task in other schedules, and with its i-th fault at each site of a window, which may be nil.
func similarTasks(t pool.Task, i int, w *faults.Window) (all []pool.Task) {
	const schedules = 3
	for luck := range uint64(schedules) {
		other := t
		other.Luck, other.FIFO = t.Luck+luck+1, false
		all = append(all, other)
	}
	if w == nil {
		return all
	}
	for _, at := range slices.Concat(w.Earlier, w.Later) {
		moved := t
		moved.Faults = slices.Clone(t.Faults)
		moved.Faults[i] = at.Fault
		all = append(all, moved)
	}
	return all
}

// isSameInstance reports whether two failures with one symptom are about the same values.
func isSameInstance(a, b *results.Failure) bool {
	return a.Message == b.Message || a.Harmed != nil && slices.Equal(a.Harmed, b.Harmed)
}

// onFewerLinks runs a world with parts of the network faults that a known bug explains. That bug may need one link, and
// a second one another. Like lookPast, it returns a run with a failure that is not known, or else only the bugs so far.
func (k Known) onFewerLinks(p pool.Pool, r Remainder, e *explanation, met []int) Remainder {
	bug := k[e.bug]
	if bug.Telltales == nil || len(bug.Telltales()) == 0 { // nothing would tell the two bugs apart
		return Remainder{Met: met}
	}
	for _, c := range withFewerLinks(r.PlainCase(), e.hits) {
		t := forOtherFaults(r.Task)
		t.Case, t.Withheld = c, nil
		surveying := unobserved(t)
		surveying.Hits = faults.AllClasses
		o := pool.Run(p, surveying)
		if o == nil || !samebug.CoversSymptom(bug.Failure, o.Failure) || o.HasTaken(bug.Telltales()) {
			continue
		}
		if o = pool.Run(p, t); o == nil {
			continue
		}
		if rest := k.Subtract(p, t, o); samebug.CoversSymptom(bug.Failure, rest.Failure) {
			rest.Met = append(met, rest.Met...)
			return rest
		}
	}
	return Remainder{Met: met}
}

// withFewerLinks returns the cases in which one of some faults of the network touches fewer nodes.
func withFewerLinks(c plan.Case, hits []faults.Hit) (cases []plan.Case) {
	for i, f := range c.Faults {
		isHit := slices.ContainsFunc(hits, func(hit faults.Hit) bool { return hit.Fault.String() == f.String() })
		if !isHit || f.Spec().Layer != faults.Network {
			continue
		}
		for _, weaker := range f.Weaker() {
			if weaker.Kind == f.Kind && len(weaker.Victims()) == len(f.Victims())-1 {
				fewer := c.Clone()
				fewer.Faults[i] = weaker
				cases = append(cases, fewer)
			}
		}
	}
	return cases
}

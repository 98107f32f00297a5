package follow

import (
	"cmp"
	"slices"
	"time"
)

// mostTroubles is how many faults a trail shows, and how many ends of processes.
const mostTroubles = 2

// troubles adds the faults that struck some nodes from one time until another, and the ends of their processes. It
// prefers those that are near a moment.
func (q *inquiry) troubles(from, moment, until time.Duration, nodes ...string) {
	concerned := func(node string) bool { return slices.Contains(nodes, node) }
	distance := func(s Step) time.Duration { return max(0, s.At-moment, moment-max(s.At, s.Until)) }
	nearest := func(all []Step, wanted func(Step) bool) []Step {
		all = slices.DeleteFunc(slices.Clone(all), func(s Step) bool {
			return s.At > until || max(s.At, s.Until) < from || !wanted(s)
		})
		slices.SortStableFunc(all, func(a, b Step) int { return cmp.Compare(distance(a), distance(b)) })
		return all[:min(len(all), mostTroubles)]
	}
	faults := nearest(q.faults, func(s Step) bool {
		return len(s.Nodes) == 0 || slices.ContainsFunc(s.Nodes, concerned)
	})
	ends := nearest(q.ends, func(s Step) bool {
		told := func(f Step) bool { return slices.Contains(f.Nodes, s.From) && (s.At-f.At).Abs() < time.Millisecond }
		return concerned(s.From) && !slices.ContainsFunc(faults, told)
	})
	q.extra = slices.Concat(q.extra, faults, ends)
}

// troubleAt adds what ended the process of a node at a moment: the fault, or else the end itself.
func (q *inquiry) troubleAt(moment time.Duration, node string) {
	for _, s := range slices.Concat(q.faults, q.ends) {
		if (s.At-moment).Abs() < time.Millisecond && (s.From == node || slices.Contains(s.Nodes, node)) {
			q.extra = append(q.extra, s)
			return
		}
	}
}

// fewFaults is how many faults a run may have for all of them to be shown. So few are likely to matter.
const fewFaults = 3

// allTroubles adds the faults of a run that has only a few.
func (q *inquiry) allTroubles() {
	if len(q.faults) > fewFaults {
		return
	}
	for _, f := range q.faults {
		told := func(s Step) bool { return s.Kind == Fault && s.Event == f.Event }
		if !slices.ContainsFunc(q.extra, told) {
			q.extra = append(q.extra, f)
		}
	}
}

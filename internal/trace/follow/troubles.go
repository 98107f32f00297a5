package follow

import (
	"cmp"
	"slices"
	"time"
)

// mostTroubles is how many faults and ends of processes a trail shows.
const mostTroubles = 3

// troubles adds the faults that struck some nodes from one time until another, and the ends of their processes. It
// prefers those that are near a moment.
func (q *inquiry) troubles(from, moment, until time.Duration, nodes ...string) {
	concerned := func(node string) bool { return slices.Contains(nodes, node) }
	var all []Step
	for _, s := range q.faults {
		struck := len(s.Nodes) == 0 || slices.ContainsFunc(s.Nodes, concerned)
		if struck && s.At <= until && max(s.At, s.Until) >= from {
			all = append(all, s)
		}
	}
	faults := all
	for _, s := range q.ends {
		told := func(f Step) bool { return slices.Contains(f.Nodes, s.From) && (s.At-f.At).Abs() < time.Millisecond }
		if concerned(s.From) && from <= s.At && s.At <= until && !slices.ContainsFunc(faults, told) {
			all = append(all, s)
		}
	}
	distance := func(s Step) time.Duration { return max(0, s.At-moment, moment-max(s.At, s.Until)) }
	slices.SortStableFunc(all, func(a, b Step) int { return cmp.Compare(distance(a), distance(b)) })
	q.extra = append(q.extra, all[:min(len(all), mostTroubles)]...)
}

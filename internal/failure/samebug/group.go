package samebug

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// SameSymptom reports whether one of two failures covers the symptom of the other.
func SameSymptom(a, b *results.Failure) bool {
	if haveAnomalies(a, b) {
		return ShowsAny(a.Anomalies, b.Anomalies)
	}
	if len(b.Signature) == 0 {
		return CoversSymptom(b, a)
	}
	return CoversSymptom(a, b) || len(a.Signature) > 0 && CoversSymptom(b, a)
}

// SameBug reports whether two minimized failures of one test are probably one bug. One bug may trip
// several checks, so failures whose windows open together are one whatever their symptoms.
func SameBug(a, b *results.Failure) bool {
	x, y := a.Cause, b.Cause
	switch {
	case haveAnomalies(a, b):
		return ShowsAny(a.Anomalies, b.Anomalies)
	case openTogether(x, y):
		return true
	case !SameSymptom(a, b), Apart(a, b):
		return false
	case x == nil || y == nil:
		return x == y
	}
	return a.Own() || x.Class == y.Class || bothExact(x, y) && overlap(x, y)
}

// Apart reports whether their windows show that two failures are different bugs.
func Apart(a, b *results.Failure) bool {
	x, y := a.Cause, b.Cause
	namesValues := a.Wrong == string(trace.Missing) || a.Wrong == string(trace.Doubled)
	switch {
	case haveAnomalies(a, b): // these have no windows that matter
		return false
	case a.Own() && !namesValues: // a panic names its bug, whichever fault has led to it
		return false
	case !bothExact(x, y):
		return disjoint(x, y) && x.HasWindow() && y.HasWindow()
	case !x.HasPaths() && !y.HasPaths() && !namesValues: // release 29d296cd has given them one bucket
		return false
	}
	return !overlap(x, y)
}

// Repeats reports whether a report that shows one failure of a bug may leave out another. A window
// that depends on the schedule differs from run to run, so there one common line is enough.
func Repeats(shown, b *results.Failure) bool {
	if !CoversSymptom(shown, b) {
		return false
	}
	if shown.Own() || haveAnomalies(shown, b) {
		return true
	}
	if !bothExact(shown.Cause, b.Cause) {
		return !disjoint(shown.Cause, b.Cause)
	}
	sameFaults := *b.Cause // several kinds of faults may do harm in one window
	sameFaults.Class, sameFaults.With = shown.Cause.Class, nil
	return coversCause(shown.Cause, &sameFaults)
}

// Group sorts some failures into bugs. It returns the indexes of each bug's failures, in order. A vague
// failure that fits two bugs joins the first, and does not make one bug of them.
func Group(all []*results.Failure) (groups [][]int) {
	sorted := make([]bool, len(all))
	for first := range all {
		if sorted[first] {
			continue
		}
		group := []int{first}
		for k := 0; k < len(group); k++ {
			for i := first + 1; i < len(all); i++ {
				isApart := func(member int) bool { return Apart(all[member], all[i]) }
				if !sorted[i] && SameBug(all[group[k]], all[i]) && !slices.ContainsFunc(group, isApart) {
					group, sorted[i] = append(group, i), true
				}
			}
		}
		slices.Sort(group)
		groups = append(groups, group)
	}
	return groups
}

package cause

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/variations"
	"github.com/terrella-go/terrella/internal/worker"
)

// TwinRuns is how many runs the search for a twin may take when a failure is found.
const TwinRuns = 4

// TwinRunsAgain returns how many it may take when a failure is only shown again, which users do for each question.
func TwinRunsAgain(d *worker.Detail) int {
	if len(d.Begun) > MaxFaults {
		return 1
	}
	return 2
}

// FindTwin looks for the case that is most like that of a failure and passes. It calls passes at most so often, and the
// last call that returns true has that case.
//
// The twin has only the faults that began before the last one that is needed. That is the last of all in a minimized failure.
// Otherwise a binary search comes as close to it as it can. If no fault is needed, the twin has another schedule.
func FindTwin(d *worker.Detail, f *worker.Failure, most int, passes func(plan.Case) bool) {
	c := d.Case
	c.Until = f.At + f.At/8 + time.Second // the same check may come a little later
	runs, found := 0, false
	if c.Given {
		for low, high := 0, len(d.Begun)-1; low <= high && runs < most; runs++ {
			kept := (low + high + 1) / 2
			if runs == most-1 && !found {
				kept = 0
			} else if runs == 0 {
				kept = high
			}
			twin := c.Clone()
			twin.Faults = nil
			for _, i := range slices.Sorted(slices.Values(d.Begun[:kept])) {
				twin.Faults = append(twin.Faults, c.Faults[i])
			}
			if passes(twin) {
				low, found = kept+1, true
			} else {
				high = kept - 1
			}
		}
	}
	from := []uint64{f.Step - f.Step/8, f.Step / 2, 0, 0} // a late change leaves more in common
	for i := (TwinRuns - most) / 2; !found && runs < most; i, runs = i+1, runs+1 {
		twin := c.Clone()
		twin.Redraw, twin.RedrawFrom = variations.FirstSeed+uint64(i), from[i]
		found = passes(twin)
	}
}

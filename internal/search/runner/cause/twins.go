package cause

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/runner/variations"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A TwinSearch looks for the case that is most like that of a failure and passes.
//
// The twin has only the faults that began before the last one that is needed. That is the last of all in a minimized
// failure. Otherwise a binary search comes as close to it as it can. If no fault is needed, the twin has another
// schedule.
type TwinSearch struct {
	// Replay says that the failure is only shown again. Users do that for each question, so it gets fewer runs.
	Replay bool
	// Saved is the twin that a failure file has, or nil. It is tried first.
	Saved *plan.Twin
	// Always says that the failure has occurred in every schedule that was tried.
	Always bool
}

// runs returns how many the search may take.
func (s TwinSearch) runs(d *results.Detail) int {
	switch {
	case s.Always && len(d.Case.Faults) == 0:
		return 0
	case !s.Replay:
		return 4
	case len(d.Begun) > MaxLinks:
		return 1
	}
	return 2
}

// Find returns the twin, or nil. Its case is that of the last call of passes that has returned true.
func (s TwinSearch) Find(d *results.Detail, f *results.Failure, passes func(plan.Case) bool) (found *plan.Twin) {
	if f.Wrong == string(trace.Differs) {
		return serialTwin(d.Case, passes)
	}
	left := s.runs(d)
	try := func(twin plan.Twin) bool {
		left--
		ok := passes(caseOfTwin(d, f, twin))
		if ok {
			found = &twin
		}
		return ok
	}
	if t := s.Saved; t != nil && left > 0 && t.Faults >= 0 && t.Faults <= len(d.Begun) && try(*t) {
		return found
	}
	for low, high, first := 0, len(d.Begun)-1, true; d.Case.Given && low <= high && left > 0; first = false {
		kept := (low + high + 1) / 2
		if left == 1 && found == nil {
			kept = 0
		} else if first {
			kept = high
		}
		if try(plan.Twin{Faults: kept}) {
			low = kept + 1
		} else {
			high = kept - 1
		}
	}
	// A late change of the schedule leaves more in common, but an early one is more likely to pass.
	from := []uint64{f.Step - f.Step/8, f.Step / 2, 0, 0}
	for i := len(from) - left; found == nil && i < len(from); i++ {
		try(plan.Twin{Redraw: plan.Number(variations.FirstSeed + uint64(i)), RedrawFrom: from[i]})
	}
	return found
}

// serialTwin tries the requests of a scenario one at a time, without faults.
func serialTwin(c plan.Case, passes func(plan.Case) bool) *plan.Twin {
	scenario := plan.Scenario{Steps: slices.Clone(c.Scenario.Steps), Rollout: c.Scenario.Rollout}
	for i := range scenario.Steps {
		step := &scenario.Steps[i]
		if step.Start == plan.Together {
			step.Start = plan.Overtaking
		}
	}
	if len(c.Faults) == 0 && slices.Equal(scenario.Steps, c.Scenario.Steps) {
		return nil
	}
	c.Scenario, c.Faults = &scenario, nil
	if !passes(c) {
		return nil
	}
	return new(plan.Twin)
}

func caseOfTwin(d *results.Detail, f *results.Failure, twin plan.Twin) plan.Case {
	if twin.Redraw == 0 {
		return withOnly(d, f, d.Begun[:twin.Faults])
	}
	c := d.Case.Clone()
	c.Until, c.Redraw, c.RedrawFrom = waitedFor(f), uint64(twin.Redraw), twin.RedrawFrom
	return c
}

// waitedFor returns how long a similar run waits for a failure. The same check may come a little later there.
func waitedFor(f *results.Failure) time.Duration { return f.At + f.At/8 + time.Second }

// withOnly returns the case of a failure with some of the faults that have begun, by their indexes. It keeps the
// settings that never begin, such as the load, since the runs would otherwise differ from the start.
func withOnly(d *results.Detail, f *results.Failure, kept []int) plan.Case {
	c := d.Case.Clone()
	c.Until, c.Faults = waitedFor(f), nil
	for i, fault := range d.Case.Faults {
		if slices.Contains(kept, i) || fault.Spec().Setting && !slices.Contains(d.Begun, i) {
			c.Faults = append(c.Faults, fault)
		}
	}
	return c
}

package cause

import (
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/variations"
	"github.com/terrella-go/terrella/internal/worker"
)

// Twins returns one or two cases that are almost the same as that of a failure and may pass, the more similar one first.
// They lack the last fault or all faults. If there are no faults, they have other schedules.
func Twins(c plan.Case, f *worker.Failure) []plan.Case {
	c.Until = f.At
	near, far := c.Clone(), c.Clone()
	switch n := len(c.Faults); {
	case !c.Given || n == 0:
		near.Redraw, near.RedrawFrom = variations.FirstSeed, f.Step/2
		far.Redraw, far.RedrawFrom = variations.FirstSeed+1, 0
	case n == 1 || n > MaxFaults:
		far.Faults = nil
		return []plan.Case{far}
	default:
		near.Faults, far.Faults = near.Faults[:n-1], nil
	}
	return []plan.Case{near, far}
}

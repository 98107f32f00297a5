package samebug

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// SweptFault returns the last fault of a world of a sweep, or nil if it is another world.
func SweptFault(o *results.Outcome) *faults.Hit {
	if o.Sweep == nil {
		return nil
	}
	return o.Sweep.Struck
}

// Explains reports whether the outcome of a world is enough to tell that it has failed by the bug of f.
func Explains(f *results.Failure, o *results.Outcome) bool {
	hit := SweptFault(o)
	switch {
	case !CoversSymptom(f, o.Failure):
		return false
	case haveAnomalies(f, o.Failure):
		return true
	case f.Cause == nil:
		return len(o.Faults) == 0
	case f.Own() && f.Wrong == "":
		return true
	case hit == nil:
		return false
	case f.Cause.Exact: // whichever fault strikes in its window
		return slices.ContainsFunc(f.Cause.Forms(), func(c *plan.Cause) bool { return InWindow(c, *hit) })
	}
	return f.Cause.Class == hit.Fault.Class() && InWindow(f.Cause, *hit)
}

package accept

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// Relocate returns the cause of an accepted file with the call paths that it has in today's program, or nil if the
// file's plan does not show them. A path changes with each line that is added to one of its functions, and that alone
// should not fail the test.
func Relocate(file *plan.File, run pool.Serial) *plan.Cause {
	if !file.Cause.HasPaths() {
		return nil
	}
	c, _ := file.Plan.Case() // was read already
	saved := results.FailureIn(file)
	moved := locate(saved, c, run)
	if stronger := file.Cause.Stronger; moved != nil && stronger != nil {
		moved.Stronger = locate(saved.With(stronger), c.Strengthened(moved.Class, stronger.Class), run)
	}
	return moved
}

// locate is Relocate for one form of a cause, and the case that has its fault.
func locate(saved *results.Failure, c plan.Case, run pool.Serial) *plan.Cause {
	for i, f := range slices.Backward(c.Faults) {
		if f.Class() != saved.Cause.Class {
			continue
		}
		around := run(pool.Task{Case: c, Options: worker.Options{Unaccept: true, Window: f.String()}}).Window
		return samebug.Moved(saved, around, func(instead faults.Fault) *results.Failure {
			other := c.Clone()
			other.Faults[i] = instead
			return run(pool.Task{Case: other, Options: worker.Options{Unaccept: true}}).Failure
		})
	}
	return nil
}

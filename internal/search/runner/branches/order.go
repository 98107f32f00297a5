package branches

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A snapshot can go forward, but not back. So the tasks of a batch run in the order of their faults' times. A search
// may end at any outcome, and the rest of its batch has then run in vain. So batches grow with the work that is done.
const (
	maxBatch      = 64
	tasksPerBatch = 4 // that are done, for each task of the next batch
)

// order returns the indexes of some tasks, in the order in which they are to run. So many have run before.
func order(tasks []pool.Task, earlier int) []int {
	indexes := make([]int, len(tasks))
	for i := range indexes {
		indexes[i] = i
	}
	for done := 0; done < len(tasks); {
		size := min(max((earlier+done)/tasksPerBatch, 1), maxBatch, len(tasks)-done)
		slices.SortStableFunc(indexes[done:done+size], func(a, b int) int {
			return compareCases(&tasks[a].Case, &tasks[b].Case)
		})
		done += size
	}
	return indexes
}

// compareCases puts the cases together that differ only in their last fault, with the earliest fault first.
func compareCases(a, b *plan.Case) int {
	byTime := func(f, g faults.Fault) int {
		return cmp.Or(cmp.Compare(f.When.At, g.When.At), cmp.Compare(f.String(), g.String()))
	}
	byScenario := 0
	if a.Scenario != nil && b.Scenario != nil {
		byScenario = cmp.Compare(a.Scenario.String(), b.Scenario.String())
	}
	return cmp.Or(byScenario, slices.CompareFunc(a.Faults, b.Faults, byTime))
}

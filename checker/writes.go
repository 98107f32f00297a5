package checker

import (
	"cmp"

	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// countWrites finds out whether a legal history ever leaves the initial state of its model. If all writes
// fail, the reads are right and prove nothing.
func countWrites[S, In, Out any](m Model[S, In, Out], ops []*Operation[In, Out]) (writes checkerclock.Writes) {
	m, _ = m.filled() // the check has accepted it
	initial := m.Init()
	for _, op := range ops {
		if op.Outcome != OutcomeOK {
			continue
		}
		if next, fits := m.Step(initial, op.In, &op.Out); !fits || !m.Equal(initial, next) {
			return checkerclock.Writes{Succeeded: true}
		}
	}
	for _, op := range ops {
		if op.Outcome == OutcomeOK {
			continue
		}
		if next, fits := m.Step(initial, op.In, nil); fits && !m.Equal(initial, next) {
			writes.Failed++
			writes.Error = cmp.Or(op.Err, writes.Error, "no answer")
		}
	}
	return writes
}

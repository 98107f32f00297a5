package serial

import (
	"math/big"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A program may touch a row at each start, as when it saves its settings again, or takes the next fencing token. No
// usual reference restarts, so before an alarm one does.

// restarting returns an order from which a reading differs only by what a start renews, or nil.
func (j *judge) restarting(got state.Changes, diff comparison) *order {
	if j.effort == quick || j.history.Faults == 0 || j.IsPair() {
		return nil
	}
	for _, o := range j.allowed {
		all := diff(got, o)
		if slices.ContainsFunc(all, func(d compare.Difference) bool { return !j.isRenewal(d, j.history.Faults) }) {
			continue
		}
		if !slices.ContainsFunc(all, func(d compare.Difference) bool { return !j.isRenewedByStart(d) }) {
			return &o
		}
	}
	return nil
}

// isRenewal reports whether a run has only renewed a row that the reference leaves alone. Each of its times may have
// become the present, and each of its numbers may have counted some starts.
func (j *judge) isRenewal(d compare.Difference, starts int) bool {
	if d.Columns == nil || !d.Got.IsEarlier() || !d.Want.IsUntouched() {
		return false
	}
	for _, column := range d.Columns {
		by := change(d, column)
		hasCounted := by != nil && by.IsInt() && by.Sign() > 0 && by.Cmp(big.NewRat(int64(starts), 1)) <= 0
		if !hasCounted && !d.Got.IsRefreshed(column, j.options.Start) {
			return false
		}
	}
	return true
}

// isRenewedByStart reports whether one restart of the idle system renews the columns of a difference too.
func (j *judge) isRenewedByStart(d compare.Difference) bool {
	idle := Script{Setup: j.history.Scenario.Setup, Settle: j.history.Scenario.Settle, Ending: Extended}
	restarted := j.reference(idle.twin(Twin{Restart: true}))
	for _, e := range j.model.Diff(restarted.Changes[AfterSteps], j.reference(idle).Changes[AfterSteps]) {
		if e.Table().ID() != d.Table().ID() || !j.isRenewal(e, restarted.Restarts) {
			continue
		}
		if !slices.ContainsFunc(d.Columns, func(column string) bool { return !slices.Contains(e.Columns, column) }) {
			return true
		}
	}
	return false
}

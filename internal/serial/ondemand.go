package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/worker"
)

// MadeOnDemand returns the names of what a state lacks, if all of that looks like data which the program
// makes when it first needs it, such as the key pair of a user. Otherwise it returns nil.
//
// Such data is an effect of the first request. It is no effect of the final one, although that has
// another value and adds rows of its own.
func (s *Spec) MadeOnDemand(h History, got state.State) []string {
	j := s.newJudge(h, AfterSteps, false)
	o := j.nearest(got)
	r, strict := s.reference(o.script), *j.model
	strict.Ignore = nil
	ofFinal := strict.Diff(r.States[AfterFinal].Only(state.Stored), r.States[AfterSteps])
	if !s.Requests[h.Scenario.Final.Request].Varies || !slices.ContainsFunc(ofFinal, isInsert) {
		return nil
	}
	all := j.diff(got, o)
	for _, d := range all {
		again := slices.ContainsFunc(ofFinal, func(e compare.Difference) bool { return meet(d, e) })
		if again || d.Table().Origin != state.Stored || j.kindOf(d) != worker.PartialEffect {
			return nil
		}
	}
	return ignoreEntries(all)
}

func isInsert(d compare.Difference) bool { return d.Want == nil }

// meet reports whether two differences may be about the same column.
func meet(a, b compare.Difference) bool {
	common := slices.ContainsFunc(a.Columns, func(column string) bool { return slices.Contains(b.Columns, column) })
	return a.Table().ID() == b.Table().ID() && (common || a.Columns == nil || b.Columns == nil)
}

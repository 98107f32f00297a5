package compare

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// The result of a GET request has no earlier version from which its elements could have moved, and faults may change
// the order in which new rows were stored. So [Model.Diff] leaves out its order, and the caller has to judge that.

// Reorderings returns a difference for each list in the results of GET requests that two runs have in different orders.
// It leaves out the lists whose order varies without faults.
func (m *Model) Reorderings(got, want state.Changes) []Difference {
	got, want = got.Only(state.Read), want.Only(state.Read)
	return slices.DeleteFunc(reorderings(m.view(got, want), m.view(want, got)), func(d Difference) bool {
		return m.anyOrder[d.Table().ListID()]
	})
}

// HasSameOrder reports whether two runs have the same elements of a list in the same order.
func (m *Model) HasSameOrder(a, b state.Changes, list *state.Delta) bool {
	a, b = a.Only(state.Read), b.Only(state.Read)
	return slices.EqualFunc(m.view(a, b)[list.ListID()].written, m.view(b, a)[list.ListID()].written, isAlike)
}

func isAlike(a, b *Row) bool { return a.text == b.text }

func reorderings(got, want view) (all []Difference) {
	for _, id := range tablesOf(got, nil) {
		own, wanted := got[id].written, want[id].written
		if got[id].table.Origin != state.Read || len(own) != len(wanted) {
			continue
		}
		if slices.EqualFunc(own, wanted, isAlike) || state.Subtract(own, wanted, textOf) != nil {
			continue
		}
		all = append(all, Difference{Got: own[0], Want: own[0], Columns: own[0].ownColumns(), Reordered: true})
	}
	return all
}

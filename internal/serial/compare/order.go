package compare

import (
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A program that edits a stored list, such as a playlist, decides where each element goes. So the earlier elements have
// to end up in the same order, and the new ones in the same places among them. The order of the new elements among
// themselves is left open, since it follows from which work has finished first.

// newElement stands in a list for any value that the run has written. No cell has this byte.
const newElement = "\xff"

// listsOf returns the values of each column that has several, in their order. It is given some cells of
// the row, both masked and raw.
func (r *Row) listsOf(masked, raw state.Row) map[string][]string {
	if !r.IsEarlier() || r.Table.Origin != state.Stored {
		return nil
	}
	lists := make(map[string][]string)
	for i, c := range masked {
		if r.isWritten(raw[i]) {
			c.Value = newElement
		}
		if !c.IsUnderKey() { // an object has no order
			lists[c.Column] = append(lists[c.Column], c.Value)
		}
	}
	maps.DeleteFunc(lists, func(_ string, values []string) bool { return len(values) < 2 })
	return lists
}

// reordered returns the lists whose order differs between two rows that agree.
func (m *Model) reordered(got, want *Row) (all []Difference) {
	sorted := func(values []string) []string { return slices.Sorted(slices.Values(values)) }
	for _, name := range slices.Sorted(maps.Keys(want.lists)) {
		own, wanted := got.lists[name], want.lists[name]
		switch r := m.rules[column{want.Table.ID(), name}]; {
		case r == nil, r.anyOrder, slices.Equal(own, wanted):
		case slices.Equal(sorted(own), sorted(wanted)): // otherwise the runs have written different elements
			all = append(all, Difference{Got: got, Want: want, Columns: []string{name}, Reordered: true})
		}
	}
	return all
}

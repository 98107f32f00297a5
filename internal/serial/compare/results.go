package compare

import (
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// The result of a GET request has no earlier version from which its elements could have moved, and faults may change
// the order in which new rows were stored. So [Model.Diff] leaves out its order, and the caller has to judge that.

// Reorderings returns a difference for each list in the results of GET requests that two runs have in different orders.
// It leaves out the lists whose order varies without faults.
func (m *Model) Reorderings(got, want state.Changes) []Difference {
	return slices.DeleteFunc(reorderings(m.resultsOf(got, want), m.resultsOf(want, got)), func(d Difference) bool {
		return m.anyOrder[listOf(d.Got)]
	})
}

// HasOrderOf reports whether a list that is reordered has the order of some other run, and not the wanted one. It tells
// the elements apart by the columns that have the same values in that run, since a cached ranking may get fresh scores.
func (m *Model) HasOrderOf(other, got, want state.Changes, reordered Difference) bool {
	list := listOf(reordered.Got)
	own, wanted := listsIn(m.resultsOf(got, want))[list], listsIn(m.resultsOf(want, got))[list]
	others := listsIn(m.resultsOf(other, got))[list]
	isOld := func(column string) bool {
		values := func(rows []*Row) (all []string) {
			for _, row := range rows {
				value, _ := row.Value(column)
				all = append(all, value)
			}
			return all
		}
		return slices.Equal(values(own), values(others)) && !slices.Equal(values(own), values(wanted))
	}
	return slices.ContainsFunc(reordered.Columns, isOld)
}

func (m *Model) resultsOf(own, other state.Changes) view { return m.view(own.Only(state.Read), other) }

// listOf returns the list to which a row of a result belongs. All outermost lists of a document are in one table, so
// only their columns tell them apart.
func listOf(row *Row) string { return row.Table.ListID() + "\xff" + row.Raw[0].Column }

// listsIn returns the rows of a run's results in their order, by listOf.
func listsIn(v view) map[string][]*Row {
	lists := make(map[string][]*Row)
	for _, r := range v {
		if r.table.Origin != state.Read {
			continue
		}
		for _, row := range r.written {
			lists[listOf(row)] = append(lists[listOf(row)], row)
		}
	}
	return lists
}

func reorderings(got, want view) (all []Difference) {
	lists, wanted := listsIn(got), listsIn(want)
	for _, list := range slices.Sorted(maps.Keys(lists)) {
		own := lists[list]
		hasSameElements := len(own) == len(wanted[list]) && state.Subtract(own, wanted[list], textOf) == nil
		if hasSameElements && !slices.EqualFunc(own, wanted[list], (*Row).Same) {
			all = append(all, Difference{Got: own[0], Want: own[0], Columns: own[0].ownColumns(), Reordered: true})
		}
	}
	return all
}

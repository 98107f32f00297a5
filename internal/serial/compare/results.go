package compare

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// The result of a GET request has no earlier version from which its elements could have moved, and faults may change
// the order in which new rows were stored. So [Model.Diff] leaves out its order, and the caller has to judge that.

// Reorderings returns a difference for each list in the results of GET requests that two runs have in different orders.
// It leaves out the lists whose order varies without faults.
func (m *Model) Reorderings(got, want state.Changes) []Difference {
	if len(got.Only(state.Read)) == 0 {
		return nil
	}
	return slices.DeleteFunc(reorderings(m.view(got, want), m.view(want, got)), func(d Difference) bool {
		return m.anyOrder[listOf(d.Got)]
	})
}

// A Trial has two runs with the same ids. Only one has had some request.
type Trial struct{ Without, With state.Changes }

// HasOldOrder reports whether a list that is reordered has its order from before a trial's request, and not the wanted
// one. It tells the elements apart by the columns that keep their values, since a cached ranking may get fresh scores.
func (m *Model) HasOldOrder(t Trial, got, want state.Changes, reordered Difference) bool {
	list, g, w := listOf(reordered.Got), m.view(got, want), m.view(want, got)
	own, wanted := g.lists(g)[list], w.lists(w)[list]
	others := m.view(t.Without, got).lists(m.view(t.With, got))[list]
	isOld := func(column string) bool {
		values := func(list []element) (all []string) {
			for _, e := range list {
				value, _ := e.Value(column)
				all = append(all, value+e.stands)
			}
			return all
		}
		return slices.Equal(values(own), values(others)) && !slices.Equal(values(own), values(wanted))
	}
	return slices.ContainsFunc(reordered.Columns, isOld)
}

// listOf returns the list to which a row of a result belongs. All outermost lists of a document are in one table, so
// only their columns tell them apart.
func listOf(row *Row) string { return row.Table.ListID() + "\xff" + row.Raw[0].Column }

// lists returns the rows of a run's results in their order, by listOf. If the rows of a list differ only in their ids,
// they are told apart by what some run has stored for those ids.
func (v view) lists(stored view) map[string][]element {
	lists := make(map[string][]element)
	for _, r := range v {
		if r.table.Origin != state.Read {
			continue
		}
		for _, row := range r.written {
			lists[listOf(row)] = append(lists[listOf(row)], element{Row: row})
		}
	}
	changed := sync.OnceValue(stored.changedRows)
	for _, list := range lists {
		isOther := func(e element) bool { return !e.Same(list[0].Row) }
		if len(list[0].ids) == 0 || slices.ContainsFunc(list, isOther) {
			continue
		}
		for i := range list {
			list[i].identify(changed())
		}
	}
	return lists
}

// changedRows returns the texts of the stored rows that a run has written, by each of their values.
func (v view) changedRows() map[string][]string {
	texts := make(map[string][]string)
	for _, r := range v {
		if r.table.Origin != state.Stored {
			continue
		}
		for _, row := range r.written {
			for _, c := range row.Raw {
				texts[c.Value] = append(texts[c.Value], row.text)
			}
		}
	}
	return texts
}

// An element is a row of a result.
type element struct {
	*Row
	// stands has the texts of the changed rows for which its ids stand, if only those tell it from the other elements.
	stands string
}

func (e element) String() string { return e.text + e.stands }

func (e *element) identify(changed map[string][]string) {
	for _, id := range e.ids {
		e.stands += "\xfa" + strings.Join(slices.Sorted(slices.Values(changed[id.Value])), "\xfb")
	}
}

func reorderings(got, want view) (all []Difference) {
	lists, wanted := got.lists(got), want.lists(want)
	for _, list := range slices.Sorted(maps.Keys(lists)) {
		own := lists[list]
		hasSameElements := len(own) == len(wanted[list]) && state.Subtract(own, wanted[list], element.String) == nil
		isSame := func(a, b element) bool { return a.String() == b.String() }
		if hasSameElements && !slices.EqualFunc(own, wanted[list], isSame) {
			all = append(all, Difference{Got: own[0].Row, Want: own[0].Row, Columns: own[0].ownColumns(), Reordered: true})
		}
	}
	return all
}

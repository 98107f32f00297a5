package compare

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// The elements of nested JSON are compared as rows, first regardless of their owners. This file then checks that each
// has the right owner, and that an edited list has the right order.

// split returns the tables of a run and their lists. As in a tracker, an id leads only to an earlier row that was
// read in the same way.
func (m *Model) split(run state.Changes) (all state.Changes) {
	for _, origin := range []state.Origin{state.Stored, state.Read, state.Response} {
		all = append(all, m.memo.splitOf(run.Only(origin), m.Ignore.Repeats)...)
	}
	return all
}

func (m *Model) allSplit(runs []state.Changes) (all []state.Changes) {
	for _, run := range runs {
		all = append(all, m.split(run))
	}
	return all
}

// withElements moves the differences of the elements whose whole row is missing or extra into such a difference. The
// differences of a table come before those of its lists.
func withElements(differences []Difference) (all []Difference) {
	holders := make(map[string][]int) // the indexes of the missing and extra rows, by the IDs of their tables
	for _, d := range differences {
		if d.Got != nil && d.Want != nil {
			all = append(all, d)
			continue
		}
		row, id := d.row(), d.Table().ID()
		holds := func(i int) bool {
			outer := all[i].Table().List
			return (all[i].Got == nil) == (d.Got == nil) && outer != row.Table.List && strings.HasPrefix(row.Table.List, outer)
		}
		if i := slices.IndexFunc(holders[id], holds); i >= 0 && !row.owner.of.IsLasting {
			all[holders[id][i]].Elements = append(all[holders[id][i]].Elements, row)
			continue
		}
		if len(holders[id]) < maxPaired {
			holders[id] = append(holders[id], len(all))
		}
		all = append(all, d)
	}
	return all
}

// A family has the elements that a run has changed in one list.
type family struct {
	text string
	rows []*Row
}

// familiesOf returns nothing unless the rows are elements.
func familiesOf(r rows) (all []family) {
	var owners []*Row
	members := make(map[*Row]*rows)
	of := func(row *Row) *rows {
		if members[row.owner] == nil {
			members[row.owner], owners = new(rows), append(owners, row.owner)
		}
		return members[row.owner]
	}
	for _, row := range r.written {
		of(row).written = append(of(row).written, row)
	}
	for _, row := range r.replaced {
		of(row).replaced = append(of(row).replaced, row)
	}
	for _, owner := range owners {
		own := members[owner]
		added, removed := without(own.written, own.replaced, textOf), without(own.replaced, own.written, textOf)
		if len(added)+len(removed) > 0 {
			text := owner.text + "\xfd" + joinTexts(added) + "\xfc" + joinTexts(removed) // no cell has these bytes
			all = append(all, family{text, slices.Concat(added, removed)})
		}
	}
	return all
}

func joinTexts(rows []*Row) string {
	var b strings.Builder
	for _, row := range rows {
		b.WriteString(row.text + "\xfb")
	}
	return b.String()
}

// diffLists compares the owners and the orders of elements, in the tables whose rows and elements agree.
func (m *Model) diffLists(got, want view, found []Difference) (all []Difference) {
	differs := make(map[string]bool)
	for _, d := range found {
		differs[d.Table().ID()] = true
	}
	for _, id := range tablesOf(got, want) {
		table := got[id].table
		if table == nil {
			table = want[id].table
		}
		if table.List == "" || differs[table.ID()] {
			continue
		}
		if d, ok := moved(got[id].families, want[id].families, m.Ignore.Repeats(table.Name)); ok {
			all = append(all, d)
		} else if d, ok := m.reordered(got[id].reordered, want[id].reordered); ok && !m.anyOrder[id] {
			all = append(all, d)
		}
	}
	return all
}

// moved returns a difference if some elements have other owners than they should.
func moved(got, want []family, allowsRepeats bool) (_ Difference, ok bool) {
	text := func(f family) string { return f.text }
	if allowsRepeats {
		isSame := func(a, b family) bool { return a.text == b.text }
		got, want = slices.CompactFunc(without(got, nil, text), isSame), slices.CompactFunc(without(want, nil, text), isSame)
	}
	wrong := slices.Concat(without(got, want, text), without(want, got, text))
	if len(wrong) == 0 {
		return Difference{}, false
	}
	row := wrong[0].rows[0]
	return Difference{Got: row, Want: row, Columns: row.ownColumns(), Moved: true}, true
}

// reordered is given the owners whose lists have not merely grown or shrunk. A program that edits a stored list, such as
// a playlist, decides where each element goes. So the earlier elements have to end up in the same order, and the new ones
// in the same places among them. The order of the new ones follows from which work has finished first.
func (m *Model) reordered(got, want []*Row) (_ Difference, ok bool) {
	text := func(owner *Row) string { return fmt.Sprint(owner.text, owner.of.Order) }
	for _, owner := range slices.Concat(without(got, want, text), without(want, got, text)) {
		isIgnored := func(name string) bool { return m.Ignore.CoversColumn(owner.Table.Name, name) }
		if columns := slices.DeleteFunc(slices.Clone(owner.of.Columns), isIgnored); len(columns) > 0 {
			return Difference{Got: owner, Want: owner, Columns: columns, Reordered: true}, true
		}
	}
	return Difference{}, false
}

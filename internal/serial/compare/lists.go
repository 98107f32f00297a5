package compare

import (
	"cmp"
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
		all = append(all, m.memo.splitOf(run.Only(origin))...)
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
			rest, isWithin := strings.CutPrefix(row.Table.List, all[i].Table().List)
			isOnSameSide := (all[i].Got == nil) == (d.Got == nil)
			return isOnSameSide && isWithin && rest != ""
		}
		if i := slices.IndexFunc(holders[id], holds); i >= 0 && !row.owner.tree.IsLasting {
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

// diffLists compares which rows have which elements, and in which order. It leaves out the tables with other
// differences.
func (m *Model) diffLists(got, want view, found []Difference) (all []Difference) {
	differs := make(map[string]bool)
	for _, d := range found {
		differs[d.Table().ID()] = true
	}
	for _, id := range slices.Backward(tablesOf(got, want)) { // an element says more than the row that holds it
		table := cmp.Or(got[id].table, want[id].table)
		if differs[table.ID()] {
			continue
		}
		if d, ok := crossedKeys(got[id], want[id]); ok {
			all, differs[table.ID()] = append(all, d), true
			continue
		}
		if got[id].trees == nil && want[id].trees == nil {
			continue
		}
		hasPlaces := !m.anyOrder[id]
		if d, ok := moved(siblingsIn(got[id], hasPlaces), siblingsIn(want[id], hasPlaces)); ok {
			all, differs[table.ID()] = append(all, d), true
		} else if d, ok := m.reordered(got[id].orders, want[id].orders); ok && !m.anyOrder[id] {
			all = append(all, d)
		}
	}
	return all
}

// siblings are what a run has changed in one list, one row, or one key of a store such as Redis.
type siblings struct {
	text string
	rows []*Row
}

func (s siblings) String() string { return s.text }

// siblingsIn is told whether the places of earlier elements count. Only they tell apart two that differ in their ids.
func siblingsIn(r rows, hasPlaces bool) (all []siblings) {
	var owners []*Row
	members := make(map[*Row]*rows)
	of := func(row *Row) *rows {
		owner := cmp.Or(row.owner, row.self)
		if members[owner] == nil {
			members[owner], owners = new(rows), append(owners, owner)
		}
		return members[owner]
	}
	isFlat := func(row *Row) bool { return row.owner == nil && !row.hasElements() }
	for _, row := range slices.DeleteFunc(slices.Clone(r.written), isFlat) {
		of(row).written = append(of(row).written, row)
	}
	for _, row := range slices.DeleteFunc(slices.Clone(r.replaced), isFlat) {
		of(row).replaced = append(of(row).replaced, row)
	}
	for _, owner := range owners {
		if own := members[owner].netChanges(hasPlaces); len(own.rows) > 0 {
			all = append(all, own)
		}
	}
	return all
}

// netChanges leaves out the rows that look as they did before.
func (r rows) netChanges(hasPlaces bool) siblings {
	added, removed := without(r.written, r.replaced, fullTextOf), without(r.replaced, r.written, fullTextOf)
	text := joinTexts(added) + "\xfa" + joinTexts(removed)
	if hasPlaces {
		text += fmt.Sprint(placesOf(removed))
	}
	return siblings{shortened(text), slices.Concat(added, removed)}
}

func placesOf(rows []*Row) (places []int) {
	for _, row := range rows {
		places = append(places, row.place)
	}
	slices.Sort(places)
	return places
}

func joinTexts(rows []*Row) string {
	var b strings.Builder
	for _, row := range rows {
		b.WriteString(fullTextOf(row) + "\xfb") // no cell has this byte, or the one before it
	}
	return b.String()
}

// moved returns a difference if two runs have made the same changes, but in other rows.
func moved(got, want []siblings) (_ Difference, ok bool) {
	rowsOf := func(own, others []siblings) (rows []*Row) {
		for _, s := range without(own, others, siblings.String) {
			rows = append(rows, s.rows...)
		}
		return rows
	}
	own, wanted := rowsOf(got, want), rowsOf(want, got)
	if own == nil && wanted == nil {
		return Difference{}, false
	}
	row := slices.Concat(state.Subtract(own, wanted, fullTextOf), own, wanted)[0]
	return Difference{Got: row, Want: row, Columns: row.ownColumns(), Moved: true}, len(row.Masked) > 0
}

// reordered compares the lists that have not merely grown or shrunk. A program that edits a stored list, such as a
// playlist, decides where each element goes. So the earlier elements have to end up in the same order, and the new ones
// in the same places among them. The order of the new ones follows from which work has finished first.
func (m *Model) reordered(got, want []order) (_ Difference, ok bool) {
	text := func(o order) string { return fmt.Sprint(fullTextOf(o.owner), o.Places) }
	for _, o := range slices.Concat(without(got, want, text), without(want, got, text)) {
		isIgnored := func(name string) bool { return m.Ignore.CoversColumn(o.owner.Table.Name, name) }
		if columns := slices.DeleteFunc(slices.Clone(o.Columns), isIgnored); len(columns) > 0 {
			return Difference{Got: o.owner, Want: o.owner, Columns: columns, Reordered: true}, true
		}
	}
	return Difference{}, false
}

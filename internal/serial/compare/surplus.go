package compare

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Some tables have rows whose number says nothing. This file leaves those out, and keeps the other rows of
// such a table.

// A shape is the same for the rows of one table that agree.
type shape struct{ table, text string }

// learnSteady notes which rows of background tables are there equally often in all runs of a group.
func (m *Model) learnSteady(g Group) {
	counts, examples := make(map[shape][]int), make(map[shape]*Row)
	for i, changes := range m.allSplit(g.all()) {
		for _, d := range changes {
			if !m.background[d.ListID()] {
				continue
			}
			r := m.rowsOf(d)
			for _, row := range slices.Concat(r.written, r.replaced) {
				row = row.whole()
				own := shape{d.ListID(), row.text}
				if counts[own] == nil {
					counts[own] = make([]int, len(g.all()))
				}
				counts[own][i]++
				examples[own] = row
			}
		}
	}
	// Rows that an idle system numbers, as in a log, are there once each. All runs have the first ones, but no more
	// surely than the last.
	isNumbered := make(map[shape]bool) // by the kinds of rows
	kindOf := func(own shape) shape { return shape{own.table, examples[own].Kind()} }
	for own, n := range counts {
		if g.Idle && slices.Min(n) == 0 && slices.Max(n) == 1 {
			isNumbered[kindOf(own)] = true
		}
	}
	for own, n := range counts {
		steady, known := m.steady[own]
		m.steady[own] = (steady || !known) && slices.Min(n) == slices.Max(n)
		if slices.Max(n) == 1 && isNumbered[kindOf(own)] {
			m.steady[own] = false
		}
		if g.Idle && !g.IsReread {
			m.routine[own.table] = append(m.routine[own.table], examples[own])
		}
	}
}

// isRoutine reports whether a row of a background table may have come without any request. For example, a table
// of jobs has one for each round of a periodic job, beside those that requests have put there.
func (m *Model) isRoutine(row *Row) bool {
	row = row.whole()
	if steady, known := m.steady[shape{row.Table.ListID(), row.text}]; known {
		return !steady
	}
	if mentions(row.Raw, func(word string) bool { return slices.Contains(m.Names, word) }) {
		return false
	}
	examples := m.routine[row.Table.ListID()]
	// If there are none, the GET requests write its rows.
	return examples == nil || slices.ContainsFunc(examples, row.resembles)
}

// resembles reports whether a row has at least half of the values of another that are not masked. A
// round that has failed resembles the usual ones, but a refund is unlike a periodic fee.
func (r *Row) resembles(other *Row) bool {
	own, balance := r.Masked.Set(), 0
	for _, c := range other.Masked {
		switch {
		case c.Value == Blank:
		case own[c.Bare()]:
			balance++
		default:
			balance--
		}
	}
	return balance >= 0
}

// dropSurplus takes the routine rows and the repeats out of a view, each with its elements. It is given the IDs of the
// view, with each table before its lists.
func (m *Model) dropSurplus(v view, ids []string) {
	dropped := make(map[*state.Tree]bool)
	isInDropped := func(owner *Row) bool {
		for ; owner != nil; owner = owner.owner {
			if dropped[owner.tree] {
				return true
			}
		}
		return false
	}
	drop := func(rows []*Row, isSurplus func(*Row) bool) []*Row {
		return slices.DeleteFunc(rows, func(row *Row) bool {
			goes := isInDropped(row.owner) || isSurplus(row)
			if goes && row.self != nil {
				dropped[row.self.tree] = true
			}
			return goes
		})
	}
	for _, id := range ids {
		isRoutine := func(row *Row) bool {
			isPartOfRow := row.owner != nil && !row.owner.tree.IsLasting
			return m.background[id] && !isPartOfRow && m.isRoutine(row)
		}
		r := v[id]
		r.written, r.replaced = drop(r.written, isRoutine), drop(r.replaced, isRoutine)
		if m.Ignore.Repeats(r.table.Name) {
			elsewhere := m.idsElsewhere(v)
			repeats := m.repeatsIn(r, elsewhere)
			r.written = withIDs(drop(r.written, func(row *Row) bool { return repeats[row] }), elsewhere)
		}
		r.orders = slices.DeleteFunc(slices.Clone(r.orders), func(o order) bool { return isInDropped(o.owner) })
		v[id] = r
	}
}

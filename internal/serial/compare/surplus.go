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
				own := shape{d.ListID(), row.text}
				if counts[own] == nil {
					counts[own] = make([]int, len(g.all()))
				}
				counts[own][i]++
				examples[own] = row
			}
		}
	}
	for own, n := range counts {
		steady, known := m.steady[own]
		m.steady[own] = (steady || !known) && slices.Min(n) == slices.Max(n)
		if g.Idle && !g.IsReread {
			m.routine[own.table] = append(m.routine[own.table], examples[own])
		}
	}
}

// isRoutine reports whether a row of a background table may have come without any request. For example, a table
// of jobs has one for each round of a periodic job, beside those that requests have put there.
func (m *Model) isRoutine(row *Row) bool {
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

// dropRepeats leaves out the inserted rows that repeat another, in the tables with some IDs.
//
// An id tells two such rows apart only if another table has it, as with the webhooks of two orders. Any other
// id may be new in each attempt.
func (m *Model) dropRepeats(v view, tables []string) {
	if tables == nil {
		return
	}
	elsewhere := make(map[string]bool)
	for table, r := range v {
		if slices.Contains(tables, table) {
			continue
		}
		for _, row := range r.all() {
			for _, id := range slices.Concat(row.ids, row.Raw) {
				elsewhere[id.Value] = true
			}
		}
	}
	for _, table := range tables {
		r := v[table]
		var earlier []*Row
		for _, row := range r.earlier {
			earlier = append(earlier, m.mask(&Row{Table: row.Table, Raw: row.Raw, owner: row.owner}, row.Table.ID()))
		}
		for i, shared := range r.written {
			own := *shared
			r.written[i] = &own
		}
		for _, row := range slices.Concat(earlier, r.written) {
			row.ids = slices.DeleteFunc(slices.Clone(row.ids), func(id state.Cell) bool { return !elsewhere[id.Value] })
		}
		r.written = withoutRepeats(r.written, earlier)
		v[table] = r
	}
}

// withoutRepeats keeps a row unless others, which may be earlier ones, agree with it and have all of its ids.
func withoutRepeats(rows, earlier []*Row) []*Row {
	slices.SortStableFunc(rows, func(a, b *Row) int { return len(b.ids) - len(a.ids) })
	seen := make(map[string]map[state.Cell]bool) // ids, by the text of their rows
	isRepeat := func(row *Row) bool {
		_, repeats := seen[row.text]
		if !repeats {
			seen[row.text] = make(map[state.Cell]bool)
		}
		for _, id := range row.ids {
			repeats = repeats && seen[row.text][id.Bare()]
			seen[row.text][id.Bare()] = true
		}
		return repeats && row.before == nil
	}
	for _, row := range earlier {
		isRepeat(row)
	}
	return slices.DeleteFunc(rows, isRepeat)
}

package compare

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Some tables have rows whose number says nothing. This file leaves those out, and keeps the other rows of
// such a table.

// A shape is the same for the rows of one table that agree.
type shape struct{ table, text string }

// learnSteady notes which rows of restless tables are there equally often in all states of a group.
func (m *Model) learnSteady(g Group) {
	counts := make(map[shape][]int)
	for i, s := range g.States {
		for _, t := range s {
			if !m.restless[t.ID()] {
				continue
			}
			for _, row := range m.maskRows(t) {
				own := shape{t.ID(), row.text}
				if counts[own] == nil {
					counts[own] = make([]int, len(g.States))
				}
				counts[own][i]++
			}
		}
	}
	for own, n := range counts {
		steady, known := m.steady[own]
		m.steady[own] = (steady || !known) && slices.Min(n) == slices.Max(n)
	}
}

// isRoutine reports whether a row of a restless table may have come without any request. For example, a table
// of jobs has one for each round of a periodic job, beside those that requests have put there.
func (m *Model) isRoutine(row *Row) bool {
	if steady, known := m.steady[shape{row.Table.ID(), row.text}]; known {
		return !steady
	}
	return !mentions(row.Raw, func(word string) bool { return slices.Contains(m.Names, word) })
}

// dropRepeats leaves out the rows that repeat another, in the tables with some IDs.
//
// An id tells two such rows apart only if another table has it, as with the webhooks of two orders. Any other
// id may be new in each attempt.
func (v view) dropRepeats(tables []string) {
	if tables == nil {
		return
	}
	elsewhere := make(map[string]bool)
	for table, rows := range v {
		if slices.Contains(tables, table) {
			continue
		}
		for _, row := range rows {
			for _, id := range row.ids {
				elsewhere[id.Value] = true
			}
		}
	}
	for _, table := range tables {
		for _, row := range v[table] {
			row.ids = slices.DeleteFunc(row.ids, func(id state.Cell) bool { return !elsewhere[id.Value] })
		}
		v[table] = withoutRepeats(v[table])
	}
}

// withoutRepeats keeps a row unless others agree with it and have all of its ids.
func withoutRepeats(rows []*Row) []*Row {
	slices.SortStableFunc(rows, func(a, b *Row) int { return len(b.ids) - len(a.ids) })
	seen := make(map[string]map[state.Cell]bool) // ids, by the text of their rows
	return slices.DeleteFunc(rows, func(row *Row) bool {
		_, repeats := seen[row.text]
		if !repeats {
			seen[row.text] = make(map[state.Cell]bool)
		}
		for _, id := range row.ids {
			repeats = repeats && seen[row.text][id]
			seen[row.text][id] = true
		}
		return repeats
	})
}

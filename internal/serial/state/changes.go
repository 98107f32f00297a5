package state

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// Changes are what a run has done to the tables of a system since its scenario began. Rows that nothing has touched
// are left out, so they cost nothing to keep or to compare, and may differ from run to run.
type Changes []*Delta

// A Delta has the changes of one table. Its Rows are earlier rows that the changes refer to by an id.
type Delta struct {
	Table
	// Began is when the scenario began.
	Began time.Time
	// Skipped is how much time the run has skipped to reach a job, if all that it does is on a
	// fixed side of those skips.
	Skipped time.Duration `json:",omitempty"`
	Changes []Change      `json:",omitempty"`
	// HasDetourRows says that a [Detour] has added some of Rows, which stand for earlier ones.
	HasDetourRows bool `json:",omitempty"`
	// These are set by [Changes.Split]. Lineages has one for each of Rows, or none.
	Lineages []Lineage `json:"-"`
	Orders   []Order   `json:"-"`
}

// A Change is an inserted, updated or deleted row.
type Change struct {
	// Before is nil for an insert, and After is nil for a delete.
	Before, After Row
	// Seen says for each cell of After how long after Delta.Began its value was first read.
	Seen    []time.Duration `json:",omitempty"`
	Lineage `json:"-"`
}

// Written returns the cells of After that Before lacks.
func (c Change) Written() Row {
	old := c.Before.Set()
	return slices.DeleteFunc(slices.Clone(c.After), func(cell Cell) bool { return old[cell.Bare()] })
}

// Columns returns those that have gained or lost a value, in alphabetical order.
func (c Change) Columns() []string {
	return Columns(c.Written(), Change{Before: c.After, After: c.Before}.Written())
}

// LastSeen returns the latest time in Seen, or 0.
func (c Change) LastSeen() (last time.Duration) {
	for _, seen := range c.Seen {
		last = max(last, seen)
	}
	return last
}

// Only returns the deltas of the tables with some origins.
func (all Changes) Only(origins ...Origin) Changes {
	return slices.DeleteFunc(slices.Clone(all), func(d *Delta) bool { return !slices.Contains(origins, d.Origin) })
}

// Written returns the inserted and updated rows, as they are now.
func (d *Delta) Written() (rows []Row) {
	for _, c := range d.Changes {
		if c.After != nil {
			rows = append(rows, c.After)
		}
	}
	return rows
}

// Replaced returns the updated and deleted rows, as they were.
func (d *Delta) Replaced() (rows []Row) {
	for _, c := range d.Changes {
		if c.Before != nil {
			rows = append(rows, c.Before)
		}
	}
	return rows
}

// Insert adds a row whose values were all first read at one time.
func (d *Delta) Insert(row Row, seen time.Time) {
	times := slices.Repeat([]time.Duration{seen.Sub(d.Began)}, len(row))
	d.Changes = append(d.Changes, Change{After: present(row), Seen: times})
}

// present returns a row that is not nil, even if all of its values are NULL.
func present(row Row) Row {
	if row == nil {
		return Row{}
	}
	return row
}

// Diff returns a delta for each table of two states, even for one that is the same in both. All rows count as inserted
// in a table that before lacks, and as deleted in a table that after lacks.
func Diff(before, after State) (all Changes) {
	byID := make(map[string]*Delta)
	delta := func(table *Table) *Delta {
		if byID[table.ID()] == nil {
			d := &Delta{Table: *table}
			d.Rows, d.Revealed = nil, nil
			byID[table.ID()] = d
			all = append(all, d)
		}
		return byID[table.ID()]
	}
	earlier := make(map[string]*Table)
	for _, table := range before {
		earlier[table.ID()] = table
	}
	for _, table := range after {
		oldRows := table.Revealed
		if old := earlier[table.ID()]; old != nil {
			oldRows = append(slices.Clip(old.Rows), oldRows...)
		}
		delete(earlier, table.ID())
		delta(table).Changes = diffRows(oldRows, table.Rows, table.Key)
	}
	for _, table := range before {
		if earlier[table.ID()] != nil { // it was dropped
			delta(table).Changes = diffRows(table.Rows, nil, nil)
		}
	}
	return all
}

// ChangedColumns returns the columns that have gained or lost a value, in alphabetical order.
func (d *Delta) ChangedColumns() []string {
	balance := make(map[Cell]int)
	for _, c := range slices.Concat(d.Written()...) {
		balance[c.Bare()]++
	}
	for _, c := range slices.Concat(d.Replaced()...) {
		balance[c.Bare()]--
	}
	maps.DeleteFunc(balance, func(_ Cell, n int) bool { return n == 0 })
	return Columns(slices.Collect(maps.Keys(balance)))
}

// diffRows returns the changes that turn one list of rows into another. Key may be empty.
func diffRows(before, after []Row, key []string) (changes []Change) {
	for len(before) > 0 && len(after) > 0 && slices.Equal(before[0], after[0]) {
		before, after = before[1:], after[1:]
	}
	removed, added := Subtract(before, after, Row.Text), Subtract(after, before, Row.Text)
	for i, row := range removed {
		removed[i] = present(row)
	}
	find := finder(removed, key, len(added) == 1)
	for _, row := range added {
		c := Change{After: present(row)}
		if i := find(row); i >= 0 {
			c.Before = removed[i]
			removed[i] = nil
		}
		changes = append(changes, c)
	}
	for _, row := range removed {
		if row != nil {
			changes = append(changes, Change{Before: row})
		}
	}
	return changes
}

// Subtract returns what remains of the multiset all when others is taken away. Two items are equal if text returns the
// same for both. Of equal items, the last ones remain.
func Subtract[T any](all, others []T, text func(T) string) (left []T) {
	counts := make(map[string]int, len(others))
	for _, other := range others {
		counts[text(other)]++
	}
	for _, item := range all {
		if key := text(item); counts[key] > 0 {
			counts[key]--
		} else {
			left = append(left, item)
		}
	}
	return left
}

// maxSearched limits the rows among which an earlier version is sought without a key.
const maxSearched = 256

// finder returns a function that finds the earlier version of a row among the removed ones, or else returns -1. The
// caller sets the rows to nil that it has used. In a table without a key, the earlier version is the row with the most
// equal cells, or the only removed row if only one was added.
func finder(removed []Row, key []string, oneAdded bool) func(Row) int {
	if len(key) > 0 {
		indexes := make(map[string]int)
		for i, row := range removed {
			indexes[row.values(key)] = i
		}
		return func(row Row) int {
			if i, ok := indexes[row.values(key)]; ok && removed[i] != nil {
				return i
			}
			return -1
		}
	}
	return func(row Row) int {
		if oneAdded && len(removed) == 1 {
			return 0
		}
		best, most, cells := -1, 0, row.Set()
		for i, old := range removed[:min(len(removed), maxSearched)] {
			if n := old.countIn(cells); n > most {
				best, most = i, n
			}
		}
		return best
	}
}

func (r Row) countIn(cells map[Cell]bool) (n int) {
	for _, c := range r {
		if cells[c.Bare()] {
			n++
		}
	}
	return n
}

func (r Row) values(columns []string) (text string) {
	for _, column := range columns {
		value, _ := r.Value(column)
		text += value + "\xff"
	}
	return text
}

// Text is the same for rows with the same cells in the same order.
func (r Row) Text() string {
	var b strings.Builder
	for _, c := range r {
		b.WriteString(c.Column)
		b.WriteString(c.Path)
		b.WriteByte(0xfe) // no cell has these two bytes
		b.WriteString(c.Value)
		b.WriteByte(0xff)
	}
	return b.String()
}

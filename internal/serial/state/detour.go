package state

import (
	"slices"
	"strconv"
	"time"
)

// A Detour is something that one run has done and no other, such as a second login. It is given as the changes since
// the start that were read just before it, and just after it.
type Detour struct {
	Before, After Changes
	// Within is nil unless only these columns are undone, by the IDs of their tables.
	Within map[string][]string
}

// Columns returns those in which the two readings differ, by the IDs of their tables.
func (d Detour) Columns() map[string][]string {
	columns := make(map[string][]string)
	for _, table := range d.After {
		before, after := d.Before.byRow(table), d.After.byRow(table)
		for row := range after {
			if changed := stepOf(row, before, after).Columns(); changed != nil {
				columns[table.ID()] = append(columns[table.ID()], changed...)
			}
		}
	}
	return columns
}

// stepOf returns what has become of a row between two readings. It is empty if the second does not have that row.
func stepOf(row string, before, after map[string]Change) Change {
	made, isKnown := after[row]
	if was, isOlder := before[row]; isOlder && isKnown {
		made.Before = was.After
	}
	return made
}

// Undo returns later changes as they would be without the detour.
func (d Detour) Undo(later Changes) (all Changes) {
	for _, table := range later {
		before, after := d.Before.byRow(table), d.After.byRow(table)
		isWithin := func(column string) bool { return d.Within == nil || slices.Contains(d.Within[table.ID()], column) }
		undone := *table
		undone.Changes = nil
		for i, row := range table.identities() {
			c, step := table.Changes[i], stepOf(row, before, after)
			if !slices.ContainsFunc(step.Columns(), isWithin) {
				undone.Changes = append(undone.Changes, c)
			} else if c = c.without(step, isWithin); !c.isEmpty() {
				undone.Changes = append(undone.Changes, c)
			} else if c.Before == nil && later.referTo(step.After, table) {
				undone.Rows = append(slices.Clip(undone.Rows), step.After) // as the row of the first login is
				undone.HasDetourRows = true
			}
		}
		all = append(all, &undone)
	}
	return all
}

// referTo reports whether another table has got a value that may be the id of a row in some table.
func (all Changes) referTo(row Row, table *Delta) bool {
	isID := func(c Cell) bool {
		return mayBeID(c.Value) && slices.ContainsFunc(row, func(own Cell) bool { return own.Value == c.Value })
	}
	return slices.ContainsFunc(all, func(d *Delta) bool {
		return d != table && slices.ContainsFunc(slices.Concat(d.Written()...), isID)
	})
}

// byRow returns the changes of a table by the identities of their rows.
func (all Changes) byRow(table *Delta) map[string]Change {
	rows := make(map[string]Change)
	if i := slices.IndexFunc(all, func(d *Delta) bool { return d.ID() == table.ID() }); i >= 0 {
		for k, row := range all[i].identities() {
			rows[row] = all[i].Changes[k]
		}
	}
	return rows
}

// identities returns for each change a text that is the same for its row in all readings of a run. Equal rows are
// numbered.
func (d *Delta) identities() (all []string) {
	counts := make(map[string]int)
	for _, c := range d.Changes {
		text := c.identity(d.Key)
		counts[text]++
		all = append(all, text+strconv.Itoa(counts[text]))
	}
	return all
}

func (c Change) identity(key []string) string {
	switch {
	case c.Before != nil:
		return c.Before.Text()
	case len(key) > 0:
		return c.After.values(key)
	}
	return c.After.Text()
}

func (c Change) isEmpty() bool { return (c.Before == nil) == (c.After == nil) && len(c.Columns()) == 0 }

// without returns a change without some columns of one of its steps.
func (c Change) without(step Change, isChosen func(column string) bool) Change {
	switch {
	case c.After == nil && step.After != nil: // something else has deleted the row since
		return c
	case step.Before == nil, step.After == nil: // the step has inserted or deleted the row
		return Change{Before: c.Before, After: step.Before, Seen: make([]time.Duration, len(step.Before))}
	}
	was, made, now := step.Before.byPosition(), step.After.byPosition(), c.After.byPosition()
	return c.WithCellsOf(step.Before, func(cell Cell) bool {
		at := position{cell.Column, cell.Path}
		return isChosen(cell.Column) && was[at] != made[at] && now[at] == made[at]
	})
}

func (r Row) byPosition() map[position]string {
	values := make(map[position]string)
	for _, c := range r {
		values[position{c.Column, c.Path}] += c.Value + "\xff"
	}
	return values
}

// WithCellsOf returns an insert or an update in which some cells are those of another row.
func (c Change) WithCellsOf(other Row, isChosen func(Cell) bool) Change {
	mixed := Change{Before: c.Before, After: Row{}}
	for i, cell := range c.After {
		if !isChosen(cell) {
			mixed.After, mixed.Seen = append(mixed.After, cell), append(mixed.Seen, c.Seen[i])
		}
	}
	for _, cell := range other {
		if isChosen(cell) {
			mixed.After, mixed.Seen = append(mixed.After, cell), append(mixed.Seen, c.LastSeen())
		}
	}
	return mixed
}

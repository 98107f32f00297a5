package state

import (
	"slices"
	"strconv"
	"time"
)

// A Detour is something that one run has done and no other, such as a second login. It is given as the changes since
// the start that were read just before it, and just after it.
type Detour struct{ Before, After Changes }

// Undo returns later changes as they would be without the detour.
func (d Detour) Undo(later Changes) (all Changes) {
	for _, table := range later {
		before, after := d.Before.byRow(table), d.After.byRow(table)
		undone := *table
		undone.Changes = nil
		for i, row := range table.identities() {
			c := table.Changes[i]
			made, isKnown := after[row]
			was, isOlder := before[row]
			if !isOlder {
				was.After = made.Before
			}
			if !isKnown || slices.Equal(was.After, made.After) {
				undone.Changes = append(undone.Changes, c)
			} else if c = c.without(was.After, made.After); !c.isEmpty() {
				undone.Changes = append(undone.Changes, c)
			} else if made.Before == nil && later.referTo(made.After, table) {
				undone.Rows = append(slices.Clip(undone.Rows), made.After) // as the row of the first login is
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

// without returns a change without the step that has turned its row from one version into another.
func (c Change) without(from, to Row) Change {
	switch {
	case c.After == nil && to != nil: // something else has deleted the row since
		return c
	case from == nil, to == nil: // the step has inserted or deleted the row
		return Change{Before: c.Before, After: from, Seen: make([]time.Duration, len(from))}
	}
	for _, column := range (Change{Before: from, After: to}).Columns() {
		now, _ := c.After.Value(column)
		if made, _ := to.Value(column); now == made {
			c = c.WithColumnOf(from, column)
		}
	}
	return c
}

// WithColumnOf returns an insert or an update in which one column has the values that it has in another row.
func (c Change) WithColumnOf(other Row, column string) Change {
	mixed := Change{Before: c.Before, After: Row{}}
	for i, cell := range c.After {
		if cell.Column != column {
			mixed.After, mixed.Seen = append(mixed.After, cell), append(mixed.Seen, c.Seen[i])
		}
	}
	for _, cell := range other {
		if cell.Column == column {
			mixed.After, mixed.Seen = append(mixed.After, cell), append(mixed.Seen, c.LastSeen())
		}
	}
	return mixed
}

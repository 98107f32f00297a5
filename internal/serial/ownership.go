package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// An ownership tells the changes of a request from the changes that the program makes anyway, such as heartbeats. It
// compares a run with the idle run of the same variation, which has begun with the very same rows.
type ownership struct {
	// model ignores nothing.
	model *compare.Model
	// idle and cached are for the second variation. Cached has the rows that GET requests have written.
	idle, cached state.Changes
	// first and firstIdle are the readings of the first variation.
	first, firstIdle state.Changes
}

func (j *judge) newOwnership(with []Script) ownership {
	without := idleScript(j.history.Scenario).variations(2)
	read := func(script Script) state.Changes { return j.model.WithKeys(j.reference(script).Changes[AfterHours]) }
	j.need(without...)
	return ownership{
		model: j.model.WithIgnore(nil),
		idle:  read(without[1]), cached: j.model.WithKeys(j.cachedIn(with[1], without[1])),
		first: read(with[0]), firstIdle: read(without[0]),
	}
}

// deltaOf returns the changes of a table in a reading. They are empty if it lacks the table.
func deltaOf(reading state.Changes, table *state.Delta) *state.Delta {
	if i := slices.IndexFunc(reading, func(d *state.Delta) bool { return d.ID() == table.ID() }); i >= 0 {
		return reading[i]
	}
	return &state.Delta{Table: table.Table}
}

// idleChangeOf returns what the idle run has done to the row that a change has found.
func (own ownership) idleChangeOf(table *state.Delta, c state.Change) (_ state.Change, ok bool) {
	changes := deltaOf(own.idle, table).Changes
	i := slices.IndexFunc(changes, func(other state.Change) bool { return slices.Equal(other.Before, c.Before) })
	if i < 0 {
		return state.Change{}, false
	}
	return changes[i], true
}

func (own ownership) deletes(table *state.Delta, c state.Change) bool {
	other, ok := own.idleChangeOf(table, c)
	return !(ok && other.After == nil) && !own.isCached(table, c.Before)
}

// inserts reports whether the idle run has no row of the same kind.
func (own ownership) inserts(table *state.Delta, row *compare.Row) bool {
	isAlike := func(other *compare.Row) bool { return other.Kind() == row.Kind() }
	return !slices.ContainsFunc(own.model.Written(deltaOf(own.idle, table)), isAlike) && !own.isCached(table, row.Raw)
}

// updates reports whether a request has changed a column of a row, or with "" any of it. If the idle run changes that
// column too, the request has to make a difference in both variations.
func (own ownership) updates(table *state.Delta, c state.Change, column string) bool {
	other, ok := own.idleChangeOf(table, c)
	switch {
	case own.isCached(table, c.After):
		return false
	case !ok:
		return true
	case column == "":
		return false
	case !slices.Contains(other.Columns(), column):
		return other.After != nil
	}
	return own.differ(table, c.After, other.After, column) &&
		own.differ(table, allCells(own.first, table), allCells(own.firstIdle, table), column)
}

func allCells(reading state.Changes, table *state.Delta) state.Row {
	return slices.Concat(deltaOf(reading, table).Written()...)
}

// differ reports whether two lists of cells have other values in a column, apart from ids and from
// times that are close.
func (own ownership) differ(table *state.Delta, a, b state.Row, column string) bool {
	one, _ := a.Value(column)
	other, _ := b.Value(column)
	return own.model.AreApart(table, column, one, other)
}

// isCached reports whether a GET request has written a row with the same key.
func (own ownership) isCached(table *state.Delta, row state.Row) bool {
	if len(table.Key) == 0 {
		return deltaOf(own.cached, table).Changes != nil
	}
	key, _ := row.Value(table.Key[0])
	return slices.ContainsFunc(deltaOf(own.cached, table).Written(), func(other state.Row) bool {
		value, _ := other.Value(table.Key[0])
		return value == key
	})
}

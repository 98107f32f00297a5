package suite

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// EffectOf returns the effect of a request that has just made the given changes, or nil if it only renewed timestamps.
// Its world has begun at start.
func EffectOf(changes state.Changes, start, now time.Time) *serial.Effect {
	e := new(serial.Effect)
	isTime := func(c state.Cell) bool { return compare.IsTime(c.Value) }
	for _, d := range changes {
		for _, c := range d.Changes {
			if !serial.OnlyRenews(c, isTime, start, now) {
				add(e, d, c)
			}
		}
	}
	if e.Tables == nil {
		return nil
	}
	for _, list := range []*[]string{&e.Tables, &e.Replaced, &e.Keys, &e.Values} {
		*list = distinct(*list)
	}
	return e
}

func add(e *serial.Effect, d *state.Delta, c state.Change) {
	const maxKeyLen = 64
	e.Tables = append(e.Tables, d.Name)
	for _, cell := range slices.Concat(c.Before, c.After) {
		if len(cell.Value) <= maxKeyLen && !slices.Equal(d.Key, []string{cell.Column}) {
			e.Values = append(e.Values, cell.Value)
		}
	}
	if c.Before == nil {
		return
	}
	row := d.ID()
	for _, column := range d.Key {
		value, _ := c.Before.Value(column)
		row += "/" + value
		if len(d.Key) == 1 {
			e.Keys = append(e.Keys, value)
		}
	}
	e.Replaced = append(e.Replaced, row) // the rows of a table without a key all count as one
}

// touchSameRows reports whether one request replaces a row that the other replaces too, or refers to.
func touchSameRows(a, b *serial.Effect) bool {
	return intersect(a.Replaced, b.Replaced) || intersect(a.Keys, b.Values) || intersect(b.Keys, a.Values)
}

// intersect is given sorted lists.
func intersect(a, b []string) bool {
	return slices.ContainsFunc(a, func(text string) bool {
		_, found := slices.BinarySearch(b, text)
		return found
	})
}

func distinct(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }

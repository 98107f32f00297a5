package serial

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// Each mask and each exemption could hide a write. To find out whether one does, this file takes a
// reference, damages one of the request's changes at a time, and asks the judge about the result.

// A damage replaces one change of a table by others.
type damage struct {
	table  *state.Delta
	index  int
	others []state.Change
	// column is empty if the whole row is damaged.
	column string
	// effect says what has become of the change, as in "is lost".
	effect string
}

// applyTo returns the damaged copy of a reading.
func (d damage) applyTo(reading state.Changes) state.Changes {
	damaged := *d.table
	damaged.Changes = slices.Concat(d.table.Changes[:d.index], d.others, d.table.Changes[d.index+1:])
	reading = slices.Clone(reading)
	reading[slices.Index(reading, d.table)] = &damaged
	return reading
}

// maxDamages is how often one column or the rows of one table are damaged, each time in another
// kind of row. Each damage costs a comparison of all data.
const maxDamages = 8

// unnoticedDamage returns the places in which a damage passes. The judge is the thorough one for a single request.
func (j *judge) unnoticedDamage() (spots []blindSpot) {
	const judged = 1 // variation, since the first is what most others are compared with
	with := j.allowed[0].usual().script.variations(2)
	reading := j.model.WithKeys(j.reference(with[judged]).Changes[AfterHours])
	hasty := j.newJudge(j.history, AfterHours, quick)
	counts := make(map[string]int)
	for _, d := range j.damagesOf(reading, with) {
		name := strings.TrimSuffix(d.table.Name+"."+d.column, ".")
		if counts[name+d.effect]++; counts[name+d.effect] > maxDamages {
			continue
		}
		damaged := d.applyTo(reading)
		if hasty.explaining(damaged, hasty.diff) == nil && j.explaining(damaged, j.diff) == nil {
			continue
		}
		spot := blindSpot{
			remedy: "It can't be told from what varies without faults, or from what the program writes by itself.",
		}
		if d.column == "" {
			spot.difference = differencesOf(d.table.Name, nil, true)[0]
			spot.what = fmt.Sprintf("if a row that %s changes in %s %s, the test passes", j.subject(), name, d.effect)
		} else {
			spot.difference = differencesOf(d.table.Name, []string{d.column}, false)[0]
			spot.what = fmt.Sprintf("if what %s writes to %s %s, the test passes", j.subject(), name, d.effect)
		}
		spots = append(spots, spot)
	}
	return spots
}

// damagesOf returns the damages for the changes that a request has made in the reading of one of its variations.
func (j *judge) damagesOf(reading state.Changes, with []Script) (all []damage) {
	own, model := j.newOwnership(with), j.model.WithIgnore(nil)
	user := compare.Ignore(j.Ignore)
	for _, table := range reading {
		if user.Covers(table.Name) || table.Origin == state.Read && j.history.Scenario.Stored {
			continue
		}
		if j.isOnlySometimesDue(table) {
			continue
		}
		rows, isDamaged := model.Written(table), make(map[string]bool)
		for i, c := range table.Changes {
			var row *compare.Row
			if c.After != nil {
				row, rows = rows[0], rows[1:]
			}
			for _, d := range own.damagesOf(table, c, row) {
				d.table, d.index = table, i
				key := d.column + "\xff" + d.effect + "\xff" + row.Kind()
				if !isDamaged[key] && !isExcused(user, d, c) {
					isDamaged[key] = true
					all = append(all, d)
				}
			}
		}
	}
	return all
}

// isOnlySometimesDue reports whether a table has the work of a later job whose time only some variations reach, as with
// a job at midnight. The scenario that skips to that job checks it.
func (j *judge) isOnlySometimesDue(table *state.Delta) bool {
	skipped := Skipped(j.history.Scenario.Steps)
	hasJob := func(t *trial) bool {
		i := slices.IndexFunc(t.jobs, func(found job) bool {
			return found.isOwn && slices.Contains(found.places, place{table: table.ID()})
		})
		return i >= 0 && Skipped(t.jobs[i].skips) > skipped
	}
	if !slices.ContainsFunc(j.profile.trials[j.inputs()[0].Action], hasJob) {
		return false
	}
	return slices.ContainsFunc(j.allowed, func(o order) bool {
		return deltaOf(j.model.WithKeys(j.reference(o.script).Changes[AfterHours]), table).Changes == nil
	})
}

// isExcused reports whether the test's entries of Ignore allow a damage of a change.
func isExcused(user compare.Ignore, d damage, c state.Change) bool {
	name := d.table.Name
	switch {
	case user.Marks(name, c.Before), user.Marks(name, c.After):
		return true
	case d.column != "":
		return user.CoversColumn(name, d.column)
	case user.Repeats(name): // an equal row may take the place of a lost one
		return true
	}
	isCompared := func(cell state.Cell) bool { return !user.CoversColumn(name, cell.Column) }
	return !slices.ContainsFunc(slices.Concat(c.Before, c.After), isCompared)
}

// damagesOf returns the damages of one change, without their table. Row is its masked result, and is nil for a delete.
func (own ownership) damagesOf(table *state.Delta, c state.Change, row *compare.Row) (all []damage) {
	switch {
	case c.After == nil && own.deletes(table, c):
		return []damage{{effect: "is not deleted"}}
	case c.After == nil, c.Before == nil && !own.inserts(table, row):
		return nil
	case c.Before == nil && table.Origin == state.Read:
		return []damage{{effect: "is lost"}}
	case c.Before == nil:
		return []damage{{effect: "is lost"}, {effect: "is there twice", others: []state.Change{c, c}}}
	}
	columns := c.Columns()
	if len(columns) == 0 && own.updates(table, c, "") { // its values have only moved within their lists
		return []damage{{effect: "stays as it was"}}
	}
	for _, column := range columns {
		if own.updates(table, c, column) {
			undone := c.WithCellsOf(c.Before, func(cell state.Cell) bool { return cell.Column == column })
			all = append(all, damage{column: column, effect: "is lost", others: []state.Change{undone}})
		}
	}
	return all
}

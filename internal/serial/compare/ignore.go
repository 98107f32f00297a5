package compare

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Ignore has what a test does not want compared, as workload.Serial describes it: "table",
// "table.column", "*.column", "table.column=value" or "repeats of table".
type Ignore []string

// RepeatsOf returns the entry by which the equal rows of a table count once.
func RepeatsOf(table string) string { return "repeats of " + table }

// Covers reports whether a whole table is ignored.
func (all Ignore) Covers(table string) bool { return slices.Contains(all, table) }

// Repeats reports whether the equal rows of a table count once.
func (all Ignore) Repeats(table string) bool { return slices.Contains(all, RepeatsOf(table)) }

// CoversColumn reports whether a column is ignored, perhaps with its whole table.
func (all Ignore) CoversColumn(table, column string) bool {
	return slices.ContainsFunc(all, func(entry string) bool {
		name, ok := within(entry, table)
		return entry == table || ok && (column == name || strings.HasPrefix(column, name+"."))
	})
}

// within returns what follows the name of a table in an entry. That name may have dots itself.
func within(entry, table string) (rest string, ok bool) {
	if rest, ok := strings.CutPrefix(entry, "*."); ok {
		return rest, true
	}
	return strings.CutPrefix(entry, table+".")
}

// Marks reports whether a row has a value by which the program says that it has given up.
func (all Ignore) Marks(table string, row state.Row) bool {
	return slices.ContainsFunc(all, func(entry string) bool {
		rest, inTable := within(entry, table)
		name, want, hasValue := strings.Cut(rest, "=")
		if !inTable || !hasValue {
			return false
		}
		value, ok := row.Value(name)
		return ok && (want == value || want == "*" && IsSet(value))
	})
}

// IsSet reports whether a value is more than what programs write in the place of NULL.
func IsSet(value string) bool {
	return value != "" && value != "0" && value != "false" && !isZeroTime(value)
}

// Abandoned counts the rows that some changes have marked with a value for which they are ignored.
func (all Ignore) Abandoned(changes state.Changes) (n int) {
	for _, d := range changes.Only(state.Stored, state.Read) {
		for _, c := range d.Changes {
			if all.Marks(d.Name, c.After) && !all.Marks(d.Name, c.Before) {
				n++
			}
		}
	}
	return n
}

// withoutAbandoned leaves out the rows that have such a value. The rows that name one of them by its generated key
// or by the value of its request go too, and so on.
func (m *Model) withoutAbandoned(changes state.Changes) state.Changes {
	isMarked := func(d *state.Delta) bool {
		return slices.ContainsFunc(d.Changes, func(c state.Change) bool {
			return m.Ignore.Marks(d.Name, c.Before) || m.Ignore.Marks(d.Name, c.After)
		})
	}
	if !slices.ContainsFunc(changes, isMarked) {
		return changes
	}
	changes = slices.Clone(changes)
	gone := make(map[string]bool)
	for known := -1; known < len(gone); {
		known = len(gone)
		for i, d := range changes {
			kept := *d
			kept.Changes = slices.Clone(d.Changes)
			for k := range kept.Changes {
				c := &kept.Changes[k]
				if m.Ignore.Marks(d.Name, c.Before) {
					c.Before = nil
				}
				if m.Ignore.Marks(d.Name, c.After) || mentions(c.After, func(word string) bool { return gone[word] }) {
					m.addNames(gone, &d.Table, c.After)
					c.After = nil
				}
			}
			changes[i] = &kept
		}
	}
	return changes
}

func mentions(row state.Row, isName func(word string) bool) bool {
	for _, c := range row {
		for _, word := range words(c.Value) {
			if isName(word) {
				return true
			}
		}
	}
	return false
}

// addNames adds the words by which other rows may refer to one.
func (m *Model) addNames(to map[string]bool, t *state.Table, row state.Row) {
	for _, c := range row {
		r := m.rules[column{t.ID(), c.Column}]
		isKey := slices.Equal(t.Key, []string{c.Column}) && r != nil && r.idLength > 0 && len(c.Value) >= minIDLen
		if isKey || slices.Contains(m.Names, c.Value) {
			to[c.Value] = true
		}
	}
}

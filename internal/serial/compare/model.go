package compare

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Options are what a test says of a comparison.
type Options struct {
	Ignore Ignore
	// Start is when the worlds begin.
	Start time.Time
	// Names are words that only the requests of a scenario have, and not those that set it up.
	Names []string
}

// A Model knows what may differ between two runs of a system.
type Model struct {
	Options
	rules    map[column]*rule  // has each column that was seen
	restless map[string]bool   // the tables that get rows without any request, by their IDs
	uneven   map[string]bool   // those in which the same requests leave different numbers of rows
	steady   map[shape]bool    // says of each row that was seen in a restless table whether it is compared
	names    map[string]string // of tables, by their IDs
}

// A column is known by the ID of its table.
type column struct{ table, name string }

// A level says how much of a column is compared. The package comment describes them.
type level uint8

const (
	exact level = iota
	patterned
	opaque
	leftOut
)

// A rule says how a column is compared.
type rule struct {
	level level
	// constant has the words of a patterned column that were the same in all runs. Any other word is
	// an id if it has at least idLength bytes, which is 0 if only times have varied.
	constant map[string]bool
	idLength int
	unlinked bool // its ids lead to other rows from run to run
}

// Blank stands in a row for what may vary.
const Blank = "…"

// mask returns a value as it is compared, and the ids that it has left out.
func (r *rule) mask(value string, start time.Time) (masked string, ids []string) {
	switch r.level {
	case exact:
		return value, nil
	case opaque, leftOut:
		return Blank, nil
	}
	var b strings.Builder
	done := 0
	for at, word := range words(value) {
		switch {
		case r.constant[word], isZeroTime(word):
			continue
		case isTime(word, start):
		case r.idLength > 0 && len(word) >= r.idLength:
			ids = append(ids, word)
		default:
			continue
		}
		b.WriteString(value[done:at] + Blank)
		done = at + len(word)
	}
	return b.String() + value[done:], ids
}

// Knows reports whether the model has seen each column of a state.
func (m *Model) Knows(s state.State) bool {
	for _, t := range s {
		id := t.ID()
		for _, row := range t.Rows {
			if slices.ContainsFunc(row, func(c state.Cell) bool { return m.rules[column{id, c.Column}] == nil }) {
				return false
			}
		}
	}
	return true
}

// Masks lists what a model does not compare as it is, by names such as "orders.id".
type Masks struct {
	// IDs are matched up, and Times are masked.
	IDs, Times []string
	// Restless are the tables that get rows without any request. Such rows are masked.
	Restless []string
	// Erratic are the columns that are masked although they hold neither ids nor times. Uneven are the
	// tables in which the same requests have left different numbers of rows. Both may be due to a race.
	Erratic, Uneven []string
}

// Masks leaves out what the test ignores anyway.
func (m *Model) Masks() (all Masks) {
	for c, r := range m.rules {
		table := m.names[c.table]
		switch name := table + "." + c.name; {
		case r.level == exact || m.Ignore.covers(table, c.name):
		case r.level != patterned || r.unlinked:
			all.Erratic = append(all.Erratic, name)
		case r.idLength > 0:
			all.IDs = append(all.IDs, name)
		default:
			all.Times = append(all.Times, name)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(m.names)) {
		switch name := m.names[id]; {
		case m.Ignore.Covers(name):
		case m.restless[id]:
			all.Restless = append(all.Restless, name)
		case m.uneven[id]:
			all.Uneven = append(all.Uneven, name)
		}
	}
	slices.Sort(all.IDs)
	slices.Sort(all.Times)
	slices.Sort(all.Erratic)
	return all
}

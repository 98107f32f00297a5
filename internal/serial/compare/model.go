package compare

import (
	"maps"
	"slices"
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
	rules  map[column]*rule // has each column that was seen
	cells  map[cell]*rule   // refine the rules of nondeterministic columns
	keys   keyedNames
	copied map[route]bool // where each run has copied a code
	// hasOpenChoices says that there may be more such routes.
	hasOpenChoices bool
	// headers has what all requests to an outside route have in common, by the name of its table.
	headers map[string]state.Headers

	// These go by [state.Table.ListID], so a list counts as a table.
	tables     map[string]state.Table // without rows
	background map[string]bool        // the tables that get rows without any request
	uneven     map[string]bool        // the tables in which the same requests leave different numbers of rows
	steady     map[shape]bool         // says of each row that was seen in a background table whether it is compared
	routine    map[string][]*Row      // the rows that idle runs have in background tables
	anyOrder   map[string]bool        // the lists that the same requests leave in different orders

	memo *memo
	// These have the results of addKeyed and byFamily, which depend on the keys alone.
	keyed    *Recent[[2]*state.Delta, *state.Delta]
	families *Recent[*state.Delta, []*state.Delta]
}

// WithIgnore returns a model that ignores other entries.
func (m *Model) WithIgnore(entries Ignore) *Model {
	other := *m
	other.Ignore = entries
	other.memo = new(memo)
	return &other
}

// A column is known by the ID of its table.
type column struct{ table, name string }

// earlierRows is added to the ID of a table for the rules of its earlier rows. They only identify the owners of ids.
// TreeRows is added likewise for the cells that identify its rows and elements that have lists.
const earlierRows, treeRows = "\xffearlier", "\xfftrees"

// A cell stands for the values of a column in the rows of one kind. Values that a run has written are apart
// from the values that it has found.
type cell struct {
	column
	kind    string // see Row.kind
	written bool
}

// Knows reports whether the model has a rule for each value that some changes have.
func (m *Model) Knows(changes state.Changes) bool {
	for _, d := range m.split(m.WithKeys(changes)) {
		for _, row := range m.rowsOf(d).all() {
			if row.unknown {
				return false
			}
		}
	}
	return true
}

// Masks lists what a model does not compare as it is, by names such as "orders.id".
type Masks struct {
	// IDs are matched up, and Times may differ by the delays of a run.
	IDs, Times []string
	// AnyTimes are the columns in which the same requests leave times that are further apart.
	AnyTimes []string
	// Background are the tables that get rows without any request. Such rows are masked.
	Background []string
	// Nondeterministic are the columns with cells that are masked although they hold neither ids nor times. Uneven
	// are the tables in which the same requests have left different numbers of rows.
	Nondeterministic, Uneven []string
}

// Masks leaves out what the test ignores anyway.
func (m *Model) Masks() (all Masks) {
	varies := make(map[column]bool)
	for c, r := range m.cells {
		varies[c.column] = varies[c.column] || c.written && r.level >= opaque
	}
	for c, r := range m.rules {
		table, listed := m.tables[c.table]
		switch name := table.Name + "." + c.name; {
		case !listed || m.Ignore.CoversColumn(table.Name, c.name):
		case varies[c] || r.unlinked:
			all.Nondeterministic = append(all.Nondeterministic, name)
		case r.level != patterned:
		case r.idLength > 0:
			all.IDs = append(all.IDs, name)
		case r.anyTime:
			all.AnyTimes = append(all.AnyTimes, name)
		default:
			all.Times = append(all.Times, name)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(m.tables)) {
		table := m.tables[id]
		switch name := table.FullName(); {
		case m.Ignore.CoversColumn(table.Name, table.ListName()):
		case m.background[id]:
			all.Background = append(all.Background, name)
		case m.uneven[id]:
			all.Uneven = append(all.Uneven, name)
		}
	}
	for _, names := range [][]string{all.IDs, all.Times, all.AnyTimes, all.Nondeterministic} {
		slices.Sort(names)
	}
	return all
}

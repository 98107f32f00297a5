package compare

import (
	"maps"
	"math/big"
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
	// SameBeginning says that all runs are one world until their scenario begins.
	SameBeginning bool
}

// A Model knows what may differ between two runs of a system.
type Model struct {
	Options
	rules      map[column]*rule  // has each column that was seen
	cells      map[cell]*rule    // refine the rules of nondeterministic columns
	background map[string]bool   // the tables that get rows without any request, by their IDs
	uneven     map[string]bool   // the tables in which the same requests leave different numbers of rows
	steady     map[shape]bool    // says of each row that was seen in a background table whether it is compared
	names      map[string]string // of tables, by their IDs

	// masked has the rows of the latest deltas, since a verdict compares each with many others. It is nil until the
	// rules are learnt.
	masked map[*state.Delta]rows
}

// WithIgnore returns a model that ignores other entries.
func (m *Model) WithIgnore(entries Ignore) *Model {
	other := *m
	other.Ignore = entries
	other.masked = make(map[*state.Delta]rows)
	return &other
}

// A column is known by the ID of its table.
type column struct{ table, name string }

// earlierRows is added to the ID of a table for the rules of its earlier rows. They only identify the owners of ids.
const earlierRows = "\xffearlier"

// A cell stands for the values of a column in the rows of one kind. Values that a run has written are apart
// from the values that it has found.
type cell struct {
	column
	kind    string // see Row.kind
	written bool
}

// A level says how much of a value is compared. The package comment describes the levels.
type level uint8

const (
	exact level = iota
	patterned
	relative
	opaque
	leftOut
)

// A rule says how the values of a column or a cell are compared.
type rule struct {
	level level
	// constant has the words of a patterned column that were the same in all runs. Any other word is
	// an id if it has at least idLength bytes, which is 0 if only times have varied.
	constant map[string]bool
	idLength int

	// These are set only for columns.
	unlinked bool // its ids lead to other rows from run to run
	anyTime  bool // its times vary by more than the delays explain
	optional bool // some runs replace its value, and others don't
}

// Blank stands in a row for what may vary.
const Blank = "…"

// A value has the new and the old text of a cell. The field was is empty in an inserted row.
type value struct{ text, was string }

// mask returns a value as it is compared, and the ids that it has left out.
func (r *rule) mask(v value, start time.Time) (masked string, ids []string) {
	switch r.level {
	case exact:
		return v.text, nil
	case relative:
		return v.increase(), nil
	case opaque, leftOut:
		return Blank, nil
	}
	var b strings.Builder
	done := 0
	for at, word := range words(v.text) {
		switch {
		case r.constant[word], isZeroTime(word):
			continue
		case isTime(word, start):
		case r.idLength > 0 && len(word) >= r.idLength:
			ids = append(ids, word)
		default:
			continue
		}
		b.WriteString(v.text[done:at] + Blank)
		done = at + len(word)
	}
	return b.String() + v.text[done:], ids
}

// increase returns a text such as "…-2" for a number that has changed, and any other value as it is.
func (v value) increase() string {
	now, was := parseNumber(v.text), parseNumber(v.was)
	if now == nil || was == nil {
		return v.text
	}
	by := now.Sub(now, was)
	digits, _ := by.FloatPrec()
	if by.Sign() >= 0 {
		return Blank + "+" + by.FloatString(digits)
	}
	return Blank + by.FloatString(digits)
}

// parseNumber returns nil unless a text is a decimal number.
func parseNumber(text string) *big.Rat {
	if !isNumber(text) {
		return nil
	}
	n, _ := new(big.Rat).SetString(text)
	return n
}

// Knows reports whether the model has a rule for each value that some changes have.
func (m *Model) Knows(changes state.Changes) bool {
	for _, d := range changes {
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
	// are the tables in which the same requests have left different numbers of rows. Both may be due to a race.
	Nondeterministic, Uneven []string
}

// Masks leaves out what the test ignores anyway.
func (m *Model) Masks() (all Masks) {
	varies := make(map[column]bool)
	for c, r := range m.cells {
		varies[c.column] = varies[c.column] || c.written && r.level >= opaque
	}
	for c, r := range m.rules {
		table, listed := m.names[c.table]
		switch name := table + "." + c.name; {
		case !listed || m.Ignore.covers(table, c.name):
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
	for _, id := range slices.Sorted(maps.Keys(m.names)) {
		switch name := m.names[id]; {
		case m.Ignore.Covers(name):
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

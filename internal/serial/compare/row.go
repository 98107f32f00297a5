package compare

import (
	"math/big"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Row is a row of a table as a model sees it.
type Row struct {
	Table *state.Delta
	// Raw has the cells as they were read, and Masked as they are compared.
	Raw, Masked state.Row

	// before is nil for an inserted row, and is Raw for a row as a run has found it.
	before state.Row
	seen   []time.Duration // see state.Change

	text    string             // is the same for rows that agree
	ids     []state.Cell       // that are masked
	parsed  map[string][]stamp // the results of stamps so far
	unknown bool               // the model has no rule for one of its cells
	// kind is the same for rows that differ only in their digits and in the values of nondeterministic columns.
	// So the stock of mugs and the stock of pots are of two kinds, but all orders of mugs are of one.
	kind string
}

// value returns a cell of the row together with its earlier value.
func (r *Row) value(c state.Cell) value {
	if !r.isWritten(c) {
		return value{c.Value, c.Value}
	}
	was, _ := r.before.Value(c.Column)
	return value{c.Value, was}
}

// isWritten reports whether the run has given a cell its value.
func (r *Row) isWritten(c state.Cell) bool { return !slices.Contains(r.before, c) }

// IsEarlier reports whether the row was there before the scenario began, perhaps with other values.
func (r *Row) IsEarlier() bool { return r.before != nil }

// IsUntouched reports whether the row is as it was before the scenario began.
func (r *Row) IsUntouched() bool { return r.before != nil && r.seen == nil }

// hasWritten reports whether the run has written any value of a column.
func (r *Row) hasWritten(column string) bool {
	return slices.ContainsFunc(r.Raw, func(c state.Cell) bool { return c.Column == column && r.isWritten(c) })
}

// mask fills in how the row is compared. It takes the rules from the table whose ID is table.
func (m *Model) mask(row *Row, table string) *Row {
	rules := make([]*rule, len(row.Raw))
	needsKind := false
	for i, c := range row.Raw {
		rules[i] = m.rules[column{table, c.Column}]
		switch {
		case m.Ignore.covers(row.Table.Name, c.Column):
			rules[i] = ignored
		case rules[i] == nil:
			rules[i] = &rule{level: exact}
			row.unknown = true
		}
		needsKind = needsKind || rules[i].isNondeterministic()
	}
	row.apply(rules, m.Start)
	if !needsKind {
		return row
	}
	row.kind = strings.Map(withoutDigits, row.text)
	for i, c := range row.Raw {
		if !rules[i].isNondeterministic() {
			continue
		}
		if refined := m.cells[cell{column{table, c.Column}, row.kind, row.isWritten(c)}]; refined != nil {
			withLinks := *refined
			withLinks.unlinked = rules[i].unlinked
			rules[i] = &withLinks
		} else {
			row.unknown = true
		}
	}
	row.apply(rules, m.Start)
	return row
}

// ignored is the rule of the columns that the test has named.
var ignored = &rule{level: leftOut}

func (r *rule) isNondeterministic() bool { return r.level >= opaque && r != ignored }

func withoutDigits(c rune) rune {
	if unicode.IsDigit(c) {
		return -1
	}
	return c
}

// apply masks each cell by its rule.
func (r *Row) apply(rules []*rule, start time.Time) {
	r.Masked, r.ids = nil, nil
	for i, c := range r.Raw {
		if rules[i].level == leftOut {
			continue
		}
		v := value{text: c.Value}
		if rules[i].level == relative {
			v = r.value(c)
		}
		masked, ids := rules[i].mask(v, start)
		r.Masked = append(r.Masked, state.Cell{Column: c.Column, Value: masked})
		for _, id := range ids {
			if !rules[i].unlinked && r.isWritten(c) {
				r.ids = append(r.ids, state.Cell{Column: c.Column, Value: id})
			}
		}
	}
	r.Masked.Sort()
	r.text = r.Masked.Text()
}

// Same reports whether two rows agree. They may be of different runs.
func (r *Row) Same(other *Row) bool { return r.text == other.text && r.Table.ID() == other.Table.ID() }

// Differing returns the columns in which two rows differ.
func (r *Row) Differing(other *Row) []string {
	return slices.DeleteFunc(state.Columns(r.Masked, other.Masked), func(name string) bool {
		a, inThis := r.Masked.Value(name)
		b, inOther := other.Masked.Value(name)
		return a == b && inThis == inOther
	})
}

// key returns the values that identify a row in any run, or "" if it has none or they are generated.
func (r *Row) key() (key string) {
	for _, name := range r.Table.Key {
		value, ok := r.Masked.Value(name)
		if !ok || strings.Contains(value, Blank) {
			return ""
		}
		key += value + "\xff"
	}
	return key
}

// Number returns the value of a column, or nil if that is no number. If only the change of a number is compared,
// Number returns that change.
func (r *Row) Number(column string) *big.Rat {
	value, _ := r.Masked.Value(column)
	if by, ok := Increase(value); ok {
		return parseNumber(by)
	}
	if value == Blank && !r.hasWritten(column) {
		if raw, _ := r.Raw.Value(column); isNumber(raw) {
			return new(big.Rat)
		}
	}
	return parseNumber(value)
}

// Increase returns the amount, with its sign, if a masked value stands for the change of a number.
func Increase(masked string) (by string, ok bool) {
	by, ok = strings.CutPrefix(masked, Blank)
	return by, ok && isNumber(by) && strings.ContainsAny(by[:1], "+-")
}

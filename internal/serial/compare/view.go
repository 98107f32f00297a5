package compare

import (
	"math/big"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Row is one of a state, as a model sees it.
type Row struct {
	Table *state.Table
	// Raw has the cells as they were read, and Masked as they are compared.
	Raw, Masked state.Row

	text string       // is the same for rows that agree
	ids  []state.Cell // that are masked
}

// A view has the rows of a state, by the IDs of their tables.
type view map[string][]*Row

// view masks the rows of a state that is compared with another. A GET request counts only if both
// have its result.
func (m *Model) view(s, other state.State) view {
	v := make(view)
	var repeating []string
	for _, t := range m.withoutAbandoned(s) {
		id := t.ID()
		alone := t.Origin == state.Read && !slices.ContainsFunc(other, func(o *state.Table) bool { return o.ID() == id })
		if alone || m.Ignore.Covers(t.Name) {
			continue
		}
		v[id] = append(v[id], m.maskRows(t)...)
		if m.restless[id] {
			v[id] = slices.DeleteFunc(v[id], m.isRoutine)
		}
		if slices.Contains(m.Ignore, RepeatsOf(t.Name)) {
			repeating = append(repeating, id)
		}
	}
	v.dropRepeats(repeating)
	return v
}

func (m *Model) maskRows(t *state.Table) (rows []*Row) {
	rules := make(map[string]*rule)
	for _, raw := range t.Rows {
		if row := m.maskRow(t, raw, rules); len(row.Masked) > 0 || t.Origin == state.Stored {
			rows = append(rows, row)
		}
	}
	return rows
}

// maskRow remembers in rules how it has treated each column of the table.
func (m *Model) maskRow(t *state.Table, raw state.Row, rules map[string]*rule) *Row {
	row := &Row{Table: t, Raw: raw}
	for _, c := range raw {
		if rules[c.Column] == nil {
			rules[c.Column] = m.ruleOf(t, c.Column)
		}
		r := rules[c.Column]
		if r.level == leftOut {
			continue
		}
		masked, ids := r.mask(c.Value, m.Start)
		row.Masked = append(row.Masked, state.Cell{Column: c.Column, Value: masked})
		for _, id := range ids {
			if !r.unlinked {
				row.ids = append(row.ids, state.Cell{Column: c.Column, Value: id})
			}
		}
	}
	row.Masked.Sort()
	var text strings.Builder
	for _, c := range row.Masked {
		text.WriteString(c.Column + "\xfe" + c.Value + "\xff") // no cell has these bytes
	}
	row.text = text.String()
	return row
}

func (m *Model) ruleOf(t *state.Table, name string) *rule {
	if m.Ignore.covers(t.Name, name) {
		return &rule{level: leftOut}
	}
	if r := m.rules[column{t.ID(), name}]; r != nil {
		return r
	}
	return &rule{level: exact}
}

// Same reports whether two rows agree. They may be of different states.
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

// Number returns the value of a column, or nil if that is no number.
func (r *Row) Number(column string) *big.Rat {
	value, _ := r.Masked.Value(column)
	if !isNumber(value) {
		return nil
	}
	n, _ := new(big.Rat).SetString(value)
	return n
}

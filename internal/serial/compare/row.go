package compare

import (
	"crypto/sha256"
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
	// Raw has the cells as they were read, and Masked as they are compared, in the order of their columns.
	Raw, Masked state.Row

	// before is nil for an inserted row, and is Raw for a row as a run has found it.
	before state.Row
	// seen is state.Change.Seen, and lastSeen the latest of its times.
	seen     []time.Duration
	lastSeen time.Duration
	// replaced has, for each cell that the run has written to an earlier row, the value that it had before, or "".
	replaced map[state.Cell]string

	// owner and self stand for the trees of its lineage. Such a row has its tree.
	owner, self *Row
	tree        *state.Tree
	// place is [state.Lineage.Place] for an element that a run has replaced.
	place int
	// peers has the changes of the row's key in a store such as Redis, if that key is masked.
	peers *siblings

	// text is the same for rows that agree.
	text string
	// ids and codes are those that the run has written, and that are masked.
	ids, codes []state.Cell
	// kind is the same for rows that differ only in their digits, and in the values of nondeterministic columns, and
	// whose owners do too. So the stock of mugs and the stock of pots are of two kinds, but all orders of mugs are of
	// one. It is empty unless the row has such a column, or stands for a tree.
	kind string
	// comparesElements says that some of Masked are cells of elements.
	comparesElements bool
	unknown          bool // the model has no rule for one of its cells

	// These are caches.
	indexes map[string][]int   // of Raw, by column
	parsed  map[string][]stamp // the results of stamps
}

// value returns a cell of the row together with its earlier value.
func (r *Row) value(c state.Cell) value {
	if !r.isWritten(c) {
		return value{c.Value, c.Value}
	}
	return value{c.Value, r.replaced[c]}
}

// isWritten reports whether the run has given a cell its value.
func (r *Row) isWritten(c state.Cell) bool {
	_, isReplaced := r.replaced[c]
	return r.before == nil || isReplaced
}

// Seen returns when the latest value of a column was first read.
func (r *Row) Seen(column string) time.Time {
	var latest time.Duration
	for _, i := range r.indexesOf(column) {
		if r.seen != nil {
			latest = max(latest, r.seen[i])
		}
	}
	return r.Table.Began.Add(latest)
}

// IsEarlier reports whether the row was there before the scenario began, perhaps with other values.
func (r *Row) IsEarlier() bool { return r.before != nil }

// IsUntouched reports whether the row is as it was before the scenario began.
func (r *Row) IsUntouched() bool { return r.before != nil && r.seen == nil }

// indexesOf returns where Raw has the values of a column.
func (r *Row) indexesOf(column string) []int {
	if r.indexes == nil {
		r.indexes = make(map[string][]int)
		for i, c := range r.Raw {
			r.indexes[c.Column] = append(r.indexes[c.Column], i)
		}
	}
	return r.indexes[column]
}

// hasWritten reports whether the run has written any value of a column.
func (r *Row) hasWritten(column string) bool {
	return slices.ContainsFunc(r.indexesOf(column), func(i int) bool { return r.isWritten(r.Raw[i]) })
}

// maskedValues returns the cells of Masked that are in a column.
func (r *Row) maskedValues(column string) state.Row {
	first, _ := slices.BinarySearchFunc(r.Masked, column, func(c state.Cell, name string) int {
		return strings.Compare(c.Column, name)
	})
	end := first
	for end < len(r.Masked) && r.Masked[end].Column == column {
		end++
	}
	return r.Masked[first:end]
}

// Value is like Masked.Value, but takes no pass over the row.
func (r *Row) Value(column string) (masked string, ok bool) {
	return r.maskedValues(column).Value(column)
}

// cellOf returns what decides the rule for a value in a nondeterministic column. The ID of the row's table is table.
func (r *Row) cellOf(c state.Cell, table string) cell {
	return cell{column{table, c.Column}, r.kind, r.isWritten(c)}
}

// mask fills in how the row is compared. It takes the rules from the table whose ID is table.
func (m *Model) mask(row *Row, table string) *Row {
	rules := make([]*rule, len(row.Raw))
	for i, c := range row.Raw {
		rules[i] = m.rules[column{table, c.Column}]
		switch {
		case m.Ignore.CoversColumn(row.Table.Name, c.Column):
			rules[i] = ignored
		case rules[i] == nil:
			rules[i] = &rule{level: exact}
			row.unknown = true
		}
	}
	row.apply(rules, m.Start)
	if row.tree == nil && !slices.ContainsFunc(rules, (*rule).isNondeterministic) {
		return row
	}
	row.kind = "\xfd" + row.Kind() // no cell has this byte
	if row.owner != nil {
		row.kind += row.owner.kind
	}
	for i, c := range row.Raw {
		if !rules[i].isNondeterministic() {
			continue
		}
		if refined := m.cells[row.cellOf(c, table)]; refined != nil {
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
	r.Masked, r.ids, r.codes, r.comparesElements = nil, nil, nil, false
	for i, c := range r.Raw {
		if rules[i].level == leftOut {
			continue
		}
		masked, ids := rules[i].mask(r.value(c), start)
		r.Masked = append(r.Masked, state.Cell{Column: c.Column, Value: masked, Path: c.Path})
		r.comparesElements = r.comparesElements || c.Path != ""
		if !r.isWritten(c) {
			continue
		}
		for _, id := range ids {
			if word := (state.Cell{Column: c.Column, Value: id}); rules[i].unlinked { // it may be one of a few
				r.codes = append(r.codes, word)
			} else {
				r.ids = append(r.ids, word)
			}
		}
		if rules[i].level == opaque {
			r.codes = append(r.codes, rules[i].codesIn(c)...)
		}
	}
	r.Masked.Sort()
	r.text = shortened(r.Masked.Text())
}

// shortened returns a hash in the place of a long text, so that using it takes no time that grows with its row.
func shortened(text string) string {
	const maxLen = 512
	if len(text) <= maxLen {
		return text
	}
	sum := sha256.Sum256([]byte(text))
	return text[:maxLen/2] + string(sum[:])
}

// Kind is the same for rows that differ only in their digits, in what is masked, and in their elements. The row may be
// nil.
func (r *Row) Kind() string {
	if r == nil {
		return ""
	}
	return shortened(strings.Map(withoutDigits, ownCells(r.Masked).Text()))
}

func ownCells(row state.Row) state.Row {
	return slices.DeleteFunc(slices.Clone(row), func(c state.Cell) bool { return c.Path != "" })
}

// Owner returns the own cells of the row or the element that holds an element. It returns nil for any other row.
func (r *Row) Owner() *Row {
	owner := r.owner
	if r.tree != nil { // it stands for the order of a list
		owner = r
	}
	if owner == nil {
		return nil
	}
	table := &state.Delta{Table: state.Table{Name: r.Table.Name, Origin: r.Table.Origin}}
	return &Row{Table: table, Raw: ownCells(owner.Raw), Masked: ownCells(owner.Masked)}
}

// hasElements reports whether any element of the row is compared.
func (r *Row) hasElements() bool { return r.self != nil && r.self.comparesElements }

// whole returns an inserted or deleted row together with its elements, and any other row as it is.
func (r *Row) whole() *Row {
	if !r.hasElements() || r.self.tree.IsLasting {
		return r
	}
	return r.self
}

// ownColumns returns the compared columns of an element, without the key of a response.
func (r *Row) ownColumns() []string {
	columns := state.Columns(r.Masked)
	if r.Table.Origin != state.Response {
		return columns
	}
	return slices.DeleteFunc(columns, func(name string) bool { return slices.Contains(r.Table.Key, name) })
}

// Same reports whether two rows agree. They may be of different runs.
func (r *Row) Same(other *Row) bool { return r.text == other.text && r.Table.ID() == other.Table.ID() }

// Differing returns the columns in which two rows differ.
func (r *Row) Differing(other *Row) []string {
	text := func(c state.Cell) string { return c.Column + "\xff" + c.Value }
	return state.Columns(state.Subtract(r.Masked, other.Masked, text), state.Subtract(other.Masked, r.Masked, text))
}

// key returns the values that identify a row in any run, or "" if it has none or they are generated.
func (r *Row) key() (key string) {
	for _, name := range r.Table.Key {
		value, ok := r.Value(name)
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
	value, _ := r.Value(column)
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

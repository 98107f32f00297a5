package compare

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Place is where the same requests have left different data, which is neither an id nor a time. The model allows
// that, so its user has to find out why the data varies.
type Place struct {
	Table state.Table
	// Column is empty if the number of rows varies.
	Column string
	// IsLink says that the ids in the column lead to other rows from run to run.
	IsLink bool

	cell cell
}

// Places leaves out what the test ignores, and what varies in an idle system too.
func (m *Model) Places() (all []Place) {
	add := func(p Place, table string) {
		t, isListed := m.tables[table]
		if p.Table = t; isListed && !m.Ignore.CoversColumn(t.Name, cmp.Or(p.Column, t.ListName())) {
			all = append(all, p)
		}
	}
	for c, r := range m.cells {
		if c.written && r.hasVaried {
			add(Place{Column: c.name, cell: c}, c.table)
		}
	}
	for c, r := range m.rules {
		if r.unlinked {
			add(Place{Column: c.name, cell: cell{column: c}, IsLink: true}, c.table)
		}
	}
	for table := range m.uneven {
		if !m.background[table] && !m.Ignore.Repeats(m.tables[table].Name) {
			add(Place{}, table)
		}
	}
	slices.SortFunc(all, func(a, b Place) int {
		return cmp.Or(cmp.Compare(a.Table.Origin, b.Table.Origin), strings.Compare(a.Table.ListID(), b.Table.ListID()),
			strings.Compare(a.Column, b.Column), strings.Compare(a.cell.kind, b.cell.kind))
	})
	return all
}

// ValuesAt returns what a run has left in a place, sorted, and without its ids and times.
func (m *Model) ValuesAt(p Place, run state.Changes) (values []string) {
	if p.IsLink {
		return m.targetsOf(p.cell.column, run)
	}
	if p.Column == "" {
		rows := m.view(run, run)[p.Table.ListID()]
		return []string{strconv.Itoa(len(rows.written) - len(rows.replaced))}
	}
	for _, row := range m.Rows(run) {
		for _, i := range row.indexesOf(p.Column) {
			if c := row.Raw[i]; row.cellOf(c, row.Table.ID()) == p.cell {
				values = append(values, m.withoutIDs(m.cells[p.cell], row.value(c)))
			}
		}
	}
	slices.Sort(values)
	return values
}

// AreApart reports whether two values of a column differ by more than their ids, or than a few minutes in their times.
func (m *Model) AreApart(table *state.Delta, name, a, b string) bool {
	const near = 10 * time.Minute
	r := m.rules[column{table.ID(), name}]
	if r == nil || r.level != patterned {
		return a != b
	}
	maskedA, _ := r.apply(a, m.Start)
	maskedB, _ := r.apply(b, m.Start)
	if maskedA != maskedB {
		return true
	}
	isNear := func(one, other time.Time) bool { return one.Sub(other).Abs() <= near }
	return r.idLength == 0 && !slices.EqualFunc(Times(a, m.Start), Times(b, m.Start), isNear)
}

// withoutIDs returns the increase of an amount, whose start may be random, and any other value without ids and times.
func (m *Model) withoutIDs(r *rule, v value) string {
	if v.isAmount() {
		return v.increase()
	}
	text, _ := r.apply(v.text, m.Start)
	return text
}

// targetsOf returns a text for each reference from a column to another row, although the model does not follow those.
func (m *Model) targetsOf(c column, run state.Changes) (texts []string) {
	strict, linked := m.WithIgnore(m.Ignore), *m.rules[c]
	linked.unlinked = false
	strict.rules = maps.Clone(m.rules)
	strict.rules[c] = &linked
	for _, r := range strict.view(run, run).references() {
		if r.from.column == c {
			texts = append(texts, r.from.text()+r.to.text())
		}
	}
	slices.Sort(texts)
	return texts
}

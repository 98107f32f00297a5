package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Masked ids would hide a shipment that belongs to the wrong order. So each id gets an owner, which
// is the row that has it as its key, and each other cell with that id is a reference to the owner.
// Two runs agree if they have written the same references between the same masked rows.

// A Link says where an id leads in the two states. Either row is nil if the id leads nowhere.
type Link struct {
	Got, Want *Row
	// Shared says instead that several rows have an id which each should have for itself.
	Shared bool
	// CopyOf is the column of Want that has the code, if the value should be a copy of one.
	CopyOf string
}

// A mention is a cell with an id.
type mention struct {
	row     *Row
	column  column
	isForm  bool // the cell has the id in another form
	earlier bool // the row had the id before the scenario began
}

// rank is lowest for the mention that is most likely the id's own row.
func (m mention) rank() int {
	t, rank := m.row.Table, 8*int(m.row.Table.Origin)
	if !m.earlier {
		rank += 4
	}
	if !slices.Equal(t.Key, []string{m.column.name}) {
		rank += 2
	}
	if !slices.Contains(t.Generated, m.column.name) {
		rank++
	}
	return rank
}

func (m mention) text() string {
	text := m.column.table + "\xff" + m.column.name + "\xff" + fullTextOf(m.row)
	if m.isForm {
		text += "\xffform"
	}
	return text
}

// A reference leads from a cell to the owner of its id.
type reference struct {
	from, to mention
	// siblings is how many rows of the column have this id. That tells apart owners which look alike.
	siblings int
	isCopy   bool // of a code
	// owners has all mentions of that code in the owner's column, since rows may share it by chance.
	owners []mention
}

func (r reference) text() string { return fmt.Sprint(r.from.text(), r.to.text(), r.siblings) }

func idsOf(r *Row) []state.Cell { return r.ids }

// mentions returns the cells that have each of some words. It takes the words that a function returns for the written
// rows, and adds the earlier rows that have them.
func (v view) mentions(wordsOf func(*Row) []state.Cell) map[string][]mention {
	byWord := make(map[string][]mention)
	tables := slices.Sorted(maps.Keys(v))
	for _, table := range tables {
		for _, row := range v[table].written {
			for _, c := range wordsOf(row) {
				m := mention{row: row, column: column{row.Table.ID(), c.Column}}
				byWord[c.Value] = append(byWord[c.Value], m)
			}
		}
	}
	for _, table := range tables {
		for _, row := range v[table].earlier {
			for _, c := range row.Raw {
				if byWord[c.Value] != nil {
					m := mention{row: row, column: column{row.Table.ID(), c.Column}, earlier: true}
					byWord[c.Value] = append(byWord[c.Value], m)
				}
			}
		}
	}
	return byWord
}

// references returns the references to other rows that a run has written, in no order.
func (v view) references() (all []reference) {
	for _, mentions := range v.mentions(idsOf) {
		if len(mentions) > 1 {
			all = append(all, referencesAmong(mentions)...)
		}
	}
	return all
}

func referencesAmong(mentions []mention) (all []reference) {
	owner := slices.MinFunc(mentions, func(a, b mention) int {
		return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.text(), b.text()))
	})
	mentions = slices.DeleteFunc(mentions, func(m mention) bool { return m.earlier })
	siblings := make(map[column]int)
	for _, m := range mentions {
		siblings[m.column]++
	}
	for _, m := range mentions {
		if m.column != owner.column {
			all = append(all, reference{from: m, to: owner, siblings: siblings[m.column]})
		}
	}
	return all
}

// diffLinks compares the references of two states whose rows agree.
func diffLinks(got, want view) (all []Difference) {
	all = sharedIDs(got, want)
	g, w := got.references(), want.references()
	for _, references := range [][]reference{g, w} {
		for i, r := range references {
			if rows := got[r.to.row.Table.ListID()].earlier; rows != nil && rows[0].Table.HasDetourRows {
				references[i].siblings = 0 // they are split between two logins
			}
		}
	}
	extra, missing := without(g, w, reference.text), without(w, g, reference.text)
	for _, r := range extra[:min(len(extra), maxPaired)] {
		link := &Link{Got: r.to.row}
		if i := slices.IndexFunc(missing, func(o reference) bool { return o.from.text() == r.from.text() }); i >= 0 {
			link.Want = missing[i].to.row
			missing = slices.Delete(missing, i, i+1)
		}
		all = append(all, Difference{Got: r.from.row, Want: r.from.row, Columns: []string{r.from.column.name}, Link: link})
	}
	return append(all, missingLinks(missing, got, want)...)
}

// missingLinks returns the differences for some wanted references that a run lacks.
func missingLinks(missing []reference, got, want view) (all []Difference) {
	for _, r := range missing[:min(len(missing), maxPaired)] {
		id := r.from.row.Table.ListID()
		rows := got[id].now(want[id], textOf)
		if i := slices.IndexFunc(rows, r.from.row.Same); i >= 0 {
			link := &Link{Want: r.to.row}
			if r.isCopy {
				link.CopyOf = r.to.column.name
			}
			all = append(all, Difference{Got: rows[i], Want: r.from.row, Columns: []string{r.from.column.name}, Link: link})
		}
	}
	return all
}

// sharedIDs finds the ids that two rows have, in the columns in which no wanted rows share one. An example
// is an invoice number that a race has given out twice.
func sharedIDs(got, want view) (all []Difference) {
	for _, table := range slices.Sorted(maps.Keys(got)) {
		sharing, allowed := rowsThatShare(got[table]), rowsThatShare(want[table])
		for _, name := range slices.Sorted(maps.Keys(sharing)) {
			if row := sharing[name]; allowed[name] == nil {
				all = append(all, Difference{Got: row, Want: row, Columns: []string{name}, Link: &Link{Shared: true}})
			}
		}
	}
	return all
}

// rowsThatShare returns, by column, a written row that has the same id there as another row.
func rowsThatShare(r rows) map[string]*Row {
	holders, sharing := make(map[state.Cell]*Row), make(map[string]*Row)
	for _, row := range r.earlier {
		for _, c := range row.Raw {
			holders[c.Bare()] = row
		}
	}
	for _, row := range r.written {
		for _, id := range row.ids {
			if holders[id.Bare()] = cmp.Or(holders[id.Bare()], row); holders[id.Bare()] != row {
				sharing[id.Column] = row
			}
		}
	}
	return sharing
}

// learnLinks stops matching up the ids of the columns whose references differ within a group.
func (m *Model) learnLinks(g Group) {
	for _, other := range g.all()[1:] {
		for _, d := range m.diff(other, g.Runs[0]) {
			if d.Link != nil {
				m.rules[column{d.Table().ID(), d.Columns[0]}].unlinked = true
			}
		}
	}
}

// IsNamedIn reports whether some other table of a run has the generated key of a row that it has written to the table
// with some ID. If the key of that table is not known, any of its ids may be the key.
func (m *Model) IsNamedIn(run state.Changes, table string) bool {
	names := make(map[string]bool)
	run = m.WithKeys(run)
	for _, d := range run {
		if d.ID() != table {
			continue
		}
		for _, row := range m.rowsOf(d).written {
			for _, id := range row.ids {
				names[id.Value] = names[id.Value] || d.Key == nil || slices.Contains(d.Key, id.Column)
			}
		}
	}
	return writesName(run, names, func(d *state.Delta) bool { return d.ID() != table })
}

// NamesOtherRow reports whether a run has written a row to the table with some ID that names a row which it has
// written to another table, by its generated key or by the value of its request.
func (m *Model) NamesOtherRow(run state.Changes, table string) bool {
	names := make(map[string]bool)
	run = m.WithKeys(run)
	for _, d := range run {
		for _, row := range d.Written() {
			if d.ID() != table && !d.Sent {
				m.addNames(names, &d.Table, row)
			}
		}
	}
	return writesName(run, names, func(d *state.Delta) bool { return d.ID() == table })
}

// writesName reports whether a run has written one of some names to some tables.
func writesName(run state.Changes, names map[string]bool, isChosen func(*state.Delta) bool) bool {
	return slices.ContainsFunc(run, func(d *state.Delta) bool {
		return isChosen(d) && mentions(slices.Concat(d.Written()...), func(word string) bool { return names[word] })
	})
}

package compare

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// rows are the masked rows of one delta.
type rows struct {
	table    *state.Delta
	written  []*Row // as the run has left them
	replaced []*Row // as the run has found them
	earlier  []*Row // that the written ones refer to

	// trees has a row for each of their lineages' trees, the outer ones first.
	trees  []*Row
	orders []order
}

// An order is a [state.Order] with the row of its owner.
type order struct {
	state.Order
	owner *Row
}

func (r rows) all() []*Row { return slices.Concat(r.written, r.replaced, r.earlier, r.trees) }

func isEmpty(d *state.Delta) bool { return d.Changes == nil && d.Rows == nil && d.Orders == nil }

// rawRows returns the rows of a delta, which are not masked yet.
func rawRows(d *state.Delta) rows {
	r, trees := rows{table: d}, make(map[*state.Tree]*Row)
	var rowOf func(*state.Tree) *Row
	rowOf = func(t *state.Tree) *Row {
		if t != nil && trees[t] == nil {
			trees[t] = &Row{Table: d, Raw: t.Cells, tree: t, owner: rowOf(t.Outer)}
			r.trees = append(r.trees, trees[t])
		}
		return trees[t]
	}
	for _, c := range d.Changes {
		owner, self := rowOf(c.Owner), rowOf(c.Self)
		if c.After != nil {
			r.written = append(r.written, &Row{
				Table: d, Raw: c.After, owner: owner, self: self,
				before: c.Before, seen: c.Seen, lastSeen: c.LastSeen(), replaced: replacedIn(c),
			})
		}
		if c.Before != nil {
			r.replaced = append(r.replaced, &Row{
				Table: d, Raw: c.Before, owner: owner, self: self, before: c.Before, place: c.Place,
			})
		}
	}
	for _, raw := range d.Rows {
		r.earlier = append(r.earlier, &Row{Table: d, Raw: raw, before: raw})
	}
	for i, lineage := range d.Lineages {
		r.earlier[i].owner, r.earlier[i].self = rowOf(lineage.Owner), rowOf(lineage.Self)
	}
	for _, o := range d.Orders {
		r.orders = append(r.orders, order{o, rowOf(o.Owner)})
	}
	return r
}

// replacedIn returns Row.replaced for an updated row.
func replacedIn(c state.Change) map[state.Cell]string {
	if c.Before == nil {
		return nil
	}
	values := make(map[string]string)
	for _, cell := range c.Before {
		if _, hasSeveral := values[cell.Column]; hasSeveral {
			cell.Value = ""
		}
		values[cell.Column] = cell.Value
	}
	replaced := make(map[state.Cell]string)
	for _, cell := range c.Written() {
		replaced[cell] = values[cell.Column]
	}
	return replaced
}

// rowsOf returns new lists, but the rows in them must not be changed.
func (m *Model) rowsOf(d *state.Delta) rows {
	r := m.memo.rowsOf(d, m.maskAll)
	r.written, r.replaced = slices.Clone(r.written), slices.Clone(r.replaced)
	return r
}

// maskAll leaves out the rows of which nothing is compared, unless they are stored as rows.
func (m *Model) maskAll(d *state.Delta) rows {
	r := m.maskRows(d)
	isBlank := func(row *Row) bool { return len(row.Masked) == 0 || d.List != "" && len(row.ownColumns()) == 0 }
	if d.Origin != state.Stored || d.List != "" {
		r.written, r.replaced = slices.DeleteFunc(r.written, isBlank), slices.DeleteFunc(r.replaced, isBlank)
	}
	if hasSurplus := m.background[d.ListID()] || m.Ignore.Repeats(d.Name); d.MayBeCache && d.List == "" && !hasSurplus {
		joinByKey(r)
	}
	return r
}

func (m *Model) maskRows(d *state.Delta) rows {
	r, id := rawRows(d), d.ID()
	for _, row := range r.trees {
		m.mask(row, id+treeRows)
	}
	for _, row := range slices.Concat(r.written, r.replaced) {
		m.mask(row, id)
	}
	for _, row := range r.earlier {
		m.mask(row, id+earlierRows)
	}
	return r
}

// Rows returns the rows and the elements that a run has written, as far as they are compared.
func (m *Model) Rows(run state.Changes) (all []*Row) {
	v := m.view(run, run)
	for _, id := range tablesOf(v, nil) {
		all = append(all, v[id].written...)
	}
	return all
}

// Written returns the rows that a run has inserted or updated in a table, even if the model does not compare them.
func (m *Model) Written(d *state.Delta) []*Row { return m.maskRows(d).written }

// A view has the rows of a run's changes that are compared, by [state.Table.ListID].
type view map[string]rows

// view masks the changes of a run that is compared with another. A GET request counts only if both
// have its result.
func (m *Model) view(own, other state.Changes) view {
	v := make(view)
	var ids []string // with each table before its lists
	for _, d := range m.split(m.withoutAbandoned(m.WithKeys(own))) {
		isSame := func(o *state.Delta) bool { return o.Origin == d.Origin && o.Name == d.Name }
		isAlone := d.Origin == state.Read && !slices.ContainsFunc(other, isSame)
		if !isAlone && !isEmpty(d) && !m.Ignore.Covers(d.Name) {
			v[d.ListID()], ids = m.rowsOf(d), append(ids, d.ListID())
		}
	}
	m.dropSurplus(v, ids)
	return v
}

// now returns the rows that a run has in the end, as far as it or another run has touched them. A row that only the
// other run has replaced is still there, and looks as it did in that run. Rows with the same text count as one.
func (r rows) now(other rows, text func(*Row) string) []*Row {
	return slices.Concat(r.written, without(other.replaced, r.replaced, text))
}

func textOf(r *Row) string { return r.text }

// fullTextOf also tells apart rows that have other elements or peers, and elements that have other owners.
func fullTextOf(r *Row) string {
	text := r.text
	if r.peers != nil {
		text += "\xf9" + r.peers.text
	}
	if r.hasElements() {
		text += "\xfd" + r.self.text // no cell has these bytes
	}
	for owner := r.owner; owner != nil; owner = owner.owner {
		text += "\xfc" + owner.text
	}
	return text
}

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

	// These are for a list. Owners has a row for each owner, and reordered for those that have an order.
	owners, reordered []*Row
	families          []family // only in a view
}

func (r rows) all() []*Row { return slices.Concat(r.written, r.replaced, r.earlier, r.owners) }

func isEmpty(d *state.Delta) bool { return d.Changes == nil && d.Rows == nil && d.Reordered == nil }

// rawRows returns the rows of a delta, which are not masked yet.
func rawRows(d *state.Delta) rows {
	r, owners := rows{table: d}, make(map[*state.Owner]*Row)
	rowOf := func(owner *state.Owner) *Row {
		if owner != nil && owners[owner] == nil {
			owners[owner] = &Row{Table: d, Raw: owner.Cells, of: owner}
			r.owners = append(r.owners, owners[owner])
		}
		return owners[owner]
	}
	for _, c := range d.Changes {
		owner := rowOf(c.Owner)
		if c.After != nil {
			r.written = append(r.written, &Row{
				Table: d, Raw: c.After, owner: owner,
				before: c.Before, seen: c.Seen, lastSeen: c.LastSeen(), replaced: replacedIn(c),
			})
		}
		if c.Before != nil {
			r.replaced = append(r.replaced, &Row{Table: d, Raw: c.Before, owner: owner, before: c.Before})
		}
	}
	for _, raw := range d.Rows {
		r.earlier = append(r.earlier, &Row{Table: d, Raw: raw, before: raw})
	}
	for i, owner := range d.RowOwners {
		r.earlier[i].owner = rowOf(owner)
	}
	for _, owner := range d.Reordered {
		r.reordered = append(r.reordered, rowOf(owner))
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
	return r
}

func (m *Model) maskRows(d *state.Delta) rows {
	r, id := rawRows(d), d.ID()
	for _, row := range r.owners {
		m.mask(row, id+ownerRows)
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
	var repeating []string
	for _, d := range m.split(m.withoutAbandoned(m.WithKeys(own))) {
		id := d.ListID()
		isSame := func(o *state.Delta) bool { return o.Origin == d.Origin && o.Name == d.Name }
		if alone := d.Origin == state.Read && !slices.ContainsFunc(other, isSame); alone || isEmpty(d) || m.Ignore.Covers(d.Name) {
			continue
		}
		r := m.rowsOf(d)
		if m.background[id] {
			r.written = slices.DeleteFunc(r.written, m.isRoutine)
			r.replaced = slices.DeleteFunc(r.replaced, m.isRoutine)
		}
		if d.List != "" {
			r.families = familiesOf(r)
		}
		if m.Ignore.Repeats(d.Name) {
			repeating = append(repeating, id)
		}
		v[id] = r
	}
	m.dropRepeats(v, repeating)
	return v
}

// now returns the rows that a run has in the end, as far as it or another run has touched them. A row that only the
// other run has replaced is still there, and looks as it did in that run.
func (r rows) now(other rows) []*Row {
	return slices.Concat(r.written, without(other.replaced, r.replaced, textOf))
}

func textOf(r *Row) string { return r.text }

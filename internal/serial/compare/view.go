package compare

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// rows are the masked rows of one delta.
type rows struct {
	written  []*Row // as the run has left them
	replaced []*Row // as the run has found them
	earlier  []*Row // that the written ones refer to
}

func (r rows) all() []*Row { return slices.Concat(r.written, r.replaced, r.earlier) }

// rawRows returns the rows of a delta, which are not masked yet.
func rawRows(d *state.Delta) (r rows) {
	for _, c := range d.Changes {
		if c.After != nil {
			r.written = append(r.written, &Row{
				Table: d, Raw: c.After, before: c.Before, seen: c.Seen, lastSeen: c.LastSeen(), replaced: replacedIn(c),
			})
		}
		if c.Before != nil {
			r.replaced = append(r.replaced, &Row{Table: d, Raw: c.Before, before: c.Before})
		}
	}
	for _, raw := range d.Rows {
		r.earlier = append(r.earlier, &Row{Table: d, Raw: raw, before: raw})
	}
	return r
}

// rowsOf returns new lists, but the rows in them must not be changed.
func (m *Model) rowsOf(d *state.Delta) rows {
	r := m.memo.rowsOf(d, m.maskAll)
	return rows{slices.Clone(r.written), slices.Clone(r.replaced), r.earlier}
}

func (m *Model) maskAll(d *state.Delta) rows {
	r := m.maskRows(d)
	if d.Origin != state.Stored {
		r.written = slices.DeleteFunc(r.written, func(row *Row) bool { return len(row.Masked) == 0 })
	}
	return r
}

func (m *Model) maskRows(d *state.Delta) rows {
	r, id := rawRows(d), d.ID()
	for _, row := range slices.Concat(r.written, r.replaced) {
		m.mask(row, id)
	}
	for _, row := range r.earlier {
		m.mask(row, id+earlierRows)
	}
	return r
}

// Written returns the rows that a run has inserted or updated in a table, even if the model does not compare them.
func (m *Model) Written(d *state.Delta) []*Row { return m.maskRows(d).written }

// A view has the rows of a run's changes that are compared, by the IDs of their tables.
type view map[string]rows

// view masks the changes of a run that is compared with another. A GET request counts only if both
// have its result.
func (m *Model) view(own, other state.Changes) view {
	v := make(view)
	var repeating []string
	for _, d := range m.withoutAbandoned(m.WithKeys(own)) {
		id := d.ID()
		alone := d.Origin == state.Read && !slices.ContainsFunc(other, func(o *state.Delta) bool { return o.ID() == id })
		if alone || d.Changes == nil && d.Rows == nil || m.Ignore.Covers(d.Name) {
			continue
		}
		r := m.rowsOf(d)
		if m.background[id] {
			r.written = slices.DeleteFunc(r.written, m.isRoutine)
			r.replaced = slices.DeleteFunc(r.replaced, m.isRoutine)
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

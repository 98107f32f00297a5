package compare

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Difference is a row that is missing, extra or changed.
type Difference struct {
	// Got is nil if the row is missing, and Want is nil if it is extra.
	Got, Want *Row
	// Columns are those of a changed row that differ.
	Columns []string
	// Repeats says that the wanted state has a row like the extra one, apart from its numbers.
	// Copy says that even those agree.
	Repeats, Copy bool
	// Unchanged says that the wanted run has replaced a masked value, such as a token, and this run has not.
	Unchanged bool
	// Later is by how much a time is later than wanted, if delays don't explain that. It may be negative.
	Later time.Duration
	// Reordered says that a list has the wanted elements in other places. Both rows are then its owner.
	// Moved says that the run has written the wanted cells, but to other rows or elements.
	Reordered, Moved bool
	// Elements are missing or extra together with their rows. The first such row of a table stands for all.
	Elements []*Row
	// Link is not nil if the rows agree, but an id in their column leads elsewhere.
	Link *Link
}

// IsBehindMasks reports whether the masked rows agree.
func (d *Difference) IsBehindMasks() bool {
	return d.Link != nil || d.Unchanged || d.Later != 0 || d.Reordered || d.Moved
}

// Table returns the table that differs.
func (d *Difference) Table() *state.Delta { return d.row().Table }

func (d *Difference) row() *Row { return cmp.Or(d.Got, d.Want) }

// IsOfElement reports whether an element of a list is missing or extra.
func (d *Difference) IsOfElement() bool { return d.Columns == nil && d.Table().List != "" }

// Fields returns the columns of the table that differ. Unlike Columns, it has those of a missing or extra element.
func (d *Difference) Fields() []string {
	if !d.IsOfElement() {
		return d.Columns
	}
	var columns []string
	for _, row := range append(slices.Clip(d.Elements), d.row()) {
		columns = append(columns, row.ownColumns()...)
	}
	slices.Sort(columns)
	return slices.Compact(columns)
}

// Replaced returns the wanted row, or else the owner of an element that a run has added to an earlier row. It may
// be nil.
func (d *Difference) Replaced() *Row {
	if owner := d.row().owner; d.Want == nil && owner != nil && owner.tree.IsEarlier && len(owner.Masked) > 0 {
		return owner
	}
	return d.Want
}

// Diff returns how the changes of a run differ from the wanted changes. Stored data comes first.
func (m *Model) Diff(got, want state.Changes) []Difference { return m.memo.diffOf(got, want, m.diff) }

func (m *Model) diff(got, want state.Changes) []Difference {
	g, w := m.view(got, want), m.view(want, got)
	all := diffRows(g, w)
	all = slices.Concat(all, m.diffMasked(g, w), m.diffLists(g, w, all))
	if all == nil {
		all = slices.Concat(diffLinks(g, w), m.diffCodes(g, w), m.staleTimes(g, w))
	}
	slices.SortStableFunc(all, func(a, b Difference) int { return cmp.Compare(a.Table().Origin, b.Table().Origin) })
	return all
}

// DiffRows is like Diff, but looks neither behind the masks nor at links.
func (m *Model) DiffRows(got, want state.Changes) []Difference {
	g, w := m.view(got, want), m.view(want, got)
	all := diffRows(g, w)
	return append(all, slices.DeleteFunc(m.diffLists(g, w, all), func(d Difference) bool { return d.Reordered })...)
}

func diffRows(got, want view) (all []Difference) {
	for _, id := range tablesOf(got, want) {
		own, wanted := got[id].now(want[id], textOf), want[id].now(got[id], textOf)
		// Of elements that are alike, those of the same owners cancel out first.
		extra, missing := state.Subtract(own, wanted, fullTextOf), state.Subtract(wanted, own, fullTextOf)
		all = append(all, pair(without(extra, missing, textOf), without(missing, extra, textOf), wanted)...)
	}
	return withElements(all)
}

// tablesOf returns the IDs of the tables that either view has, in order.
func tablesOf(a, b view) []string {
	ids := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(ids)
	return slices.Compact(ids)
}

// without subtracts one multiset from another, and sorts what is left.
func without[T any](all, others []T, text func(T) string) []T {
	left := state.Subtract(all, others, text)
	slices.SortStableFunc(left, func(a, b T) int { return cmp.Compare(text(a), text(b)) })
	return left
}

// maxPaired is for how many extra rows of a table a counterpart is sought, since each takes a pass
// over the table.
const maxPaired = 32

// pair makes a changed row of each extra row that resembles a missing one.
func pair(extra, missing, wanted []*Row) (all []Difference) {
	for n, got := range extra {
		d, i := Difference{Got: got}, -1
		if n < maxPaired {
			i = counterpart(got, missing)
			d.Repeats = i < 0 && slices.ContainsFunc(wanted, got.repeats)
			d.Copy = d.Repeats && slices.ContainsFunc(wanted, got.Same)
		}
		if i >= 0 {
			d.Want, d.Columns = missing[i], got.Differing(missing[i])
			missing = slices.Delete(missing, i, i+1)
		}
		all = append(all, d)
	}
	for _, want := range missing {
		all = append(all, Difference{Want: want})
	}
	return all
}

// counterpart returns the index of the row that has the key of a given one. Without a key it takes the
// most similar row, or one that has begun as the same row. It returns -1 if there is none.
func counterpart(row *Row, others []*Row) (best int) {
	if key := row.key(); key != "" {
		return slices.IndexFunc(others, func(other *Row) bool { return other.key() == key })
	}
	best, fewest := -1, 0
	for i, other := range others {
		columns := row.Differing(other)
		isCloser := best < 0 || len(columns) < fewest
		if isCloser && (row.isVersionOf(other, columns) || row.Table.Origin == state.Response) {
			best, fewest = i, len(columns)
		}
	}
	if best < 0 && row.IsEarlier() {
		return slices.IndexFunc(others, func(other *Row) bool { return slices.Equal(other.before, row.before) })
	}
	return best
}

// isVersionOf reports whether a row shares at least half of its values with another, given the columns that differ.
// The columns that it has gained need not count, such as a list of errors.
func (r *Row) isVersionOf(other *Row, differing []string) bool {
	if len(differing) <= max(len(r.Masked)/2, 1) {
		return true
	}
	changed := slices.DeleteFunc(slices.Clone(differing), func(name string) bool {
		return len(other.maskedValues(name)) == 0
	})
	return len(changed) < len(differing) && len(changed) <= len(other.Masked)/2
}

// repeats reports whether two rows are equal apart from numbers, such as a running balance.
func (r *Row) repeats(other *Row) bool {
	return slices.EqualFunc(r.Masked, other.Masked, func(a, b state.Cell) bool {
		return a.Bare() == b.Bare() || a.Column == b.Column && isNumber(a.Value) && isNumber(b.Value)
	})
}

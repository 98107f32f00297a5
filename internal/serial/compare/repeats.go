package compare

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A test may allow the rows of a table to be there more than once, as mails and webhooks are after a retry.

// idsElsewhere returns the values of the tables that may have no repeats.
//
// An id tells two rows that are alike apart only if such a table has it, as with the webhooks of two orders. Any other
// id may be new in each attempt.
func (m *Model) idsElsewhere(v view) map[string]bool {
	elsewhere := make(map[string]bool)
	for _, r := range v {
		if m.Ignore.Repeats(r.table.Name) {
			continue
		}
		for _, row := range r.all() {
			for _, id := range slices.Concat(row.ids, row.Raw) {
				elsewhere[id.Value] = true
			}
		}
	}
	return elsewhere
}

// withIDs returns copies of some rows that have only the given ids.
func withIDs(rows []*Row, isKept map[string]bool) (copies []*Row) {
	for _, row := range rows {
		own := *row
		own.ids = slices.DeleteFunc(slices.Clone(row.ids), func(id state.Cell) bool { return !isKept[id.Value] })
		copies = append(copies, &own)
	}
	return copies
}

// repeatsIn returns the inserted rows for which others, which may be earlier ones, agree with them and have all of
// their ids that count. An element is no repeat by itself.
func (m *Model) repeatsIn(r rows, counts map[string]bool) map[*Row]bool {
	if r.table.List != "" {
		return nil
	}
	seen := make(map[string]map[state.Cell]bool) // ids, by the text of their rows
	idsOf := func(row *Row) []state.Cell { return withIDs([]*Row{row}, counts)[0].ids }
	isRepeat := func(row *Row) bool {
		_, repeats := seen[row.text]
		if !repeats {
			seen[row.text] = make(map[state.Cell]bool)
		}
		for _, id := range idsOf(row) {
			repeats = repeats && seen[row.text][id.Bare()]
			seen[row.text][id.Bare()] = true
		}
		return repeats
	}
	for _, row := range r.earlier {
		if row.hasElements() {
			isRepeat(row.self)
		} else {
			isRepeat(m.mask(&Row{Table: row.Table, Raw: row.Raw}, row.Table.ID()))
		}
	}
	mostIDsFirst := func(a, b *Row) int { return len(idsOf(b.whole())) - len(idsOf(a.whole())) }
	repeats := make(map[*Row]bool)
	for _, row := range slices.SortedStableFunc(slices.Values(r.written), mostIDsFirst) {
		repeats[row] = isRepeat(row.whole()) && row.before == nil
	}
	return repeats
}

package compare

import (
	"encoding/binary"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A memo keeps what a model has found out about the latest deltas. A world is compared with each of its references
// whenever it reads its data, and most readings are like the one before. A nil memo keeps nothing, as is needed while
// the rules still change.
type memo struct {
	rows    map[*state.Delta]rows
	numbers map[*state.Delta]uint64
	diffs   map[string][]Difference // by the numbers of their deltas
}

// maxKept limits each map of a memo.
const maxKept = 500

func newMemo() *memo {
	return &memo{
		rows: make(map[*state.Delta]rows), numbers: make(map[*state.Delta]uint64), diffs: make(map[string][]Difference),
	}
}

// isFleeting reports whether a delta is made anew for each comparison.
func isFleeting(d *state.Delta) bool { return d.Origin == state.Response }

// rowsOf calls mask unless it has the rows of a delta.
func (m *memo) rowsOf(d *state.Delta, mask func(*state.Delta) rows) rows {
	if m == nil || isFleeting(d) || d.Changes == nil && d.Rows == nil {
		return mask(d)
	}
	r, isKept := m.rows[d]
	if !isKept {
		if len(m.rows) == maxKept {
			clear(m.rows)
		}
		r = mask(d)
		m.rows[d] = r
	}
	return r
}

// diffOf calls diff unless it has the differences between two runs. It returns a new list.
func (m *memo) diffOf(got, want state.Changes, diff func(got, want state.Changes) []Difference) []Difference {
	both := slices.Concat(got, want)
	if m == nil || slices.ContainsFunc(both, isFleeting) {
		return diff(got, want)
	}
	if len(m.diffs) == maxKept {
		clear(m.diffs)
		clear(m.numbers)
	}
	key := binary.AppendUvarint(nil, uint64(len(got)))
	for _, d := range both {
		if m.numbers[d] == 0 {
			m.numbers[d] = uint64(len(m.numbers) + 1)
		}
		key = binary.AppendUvarint(key, m.numbers[d])
	}
	all, isKept := m.diffs[string(key)]
	if !isKept {
		all = diff(got, want)
		m.diffs[string(key)] = all
	}
	return slices.Clone(all)
}

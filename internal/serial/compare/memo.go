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
	// These go by the numbers of their deltas.
	diffs  map[string][]Difference
	splits map[string]state.Changes
}

// maxKept limits each map of a memo.
const maxKept = 500

func newMemo() *memo {
	return &memo{
		rows: make(map[*state.Delta]rows), numbers: make(map[*state.Delta]uint64),
		diffs: make(map[string][]Difference), splits: make(map[string]state.Changes),
	}
}

// isFleeting reports whether a delta is made anew for each comparison.
func isFleeting(d *state.Delta) bool { return d.Origin == state.Response }

// rowsOf calls mask unless it has the rows of a delta.
func (m *memo) rowsOf(d *state.Delta, mask func(*state.Delta) rows) rows {
	if m == nil || isFleeting(d) || isEmpty(d) {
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

// keyOf returns a text for some runs. It reports false if nothing about them should be kept.
func (m *memo) keyOf(runs ...state.Changes) (_ string, ok bool) {
	if m == nil || slices.ContainsFunc(slices.Concat(runs...), isFleeting) {
		return "", false
	}
	if len(m.diffs) >= maxKept || len(m.splits) >= maxKept {
		*m = *newMemo()
	}
	var key []byte
	for _, run := range runs {
		for _, d := range run {
			if m.numbers[d] == 0 {
				m.numbers[d] = uint64(len(m.numbers) + 1)
			}
			key = binary.AppendUvarint(key, m.numbers[d])
		}
		key = append(key, 0)
	}
	return string(key), true
}

// diffOf calls diff unless it has the differences between two runs. It returns a new list.
func (m *memo) diffOf(got, want state.Changes, diff func(got, want state.Changes) []Difference) []Difference {
	if key, ok := m.keyOf(got, want); ok {
		if all, isKept := m.diffs[key]; isKept {
			return slices.Clone(all)
		}
	}
	all := diff(got, want)
	if key, ok := m.keyOf(got, want); ok { // the deltas may have new numbers by now
		m.diffs[key] = slices.Clone(all)
	}
	return all
}

// splitOf is like [state.Changes.Split].
func (m *memo) splitOf(run state.Changes) state.Changes {
	key, ok := m.keyOf(run)
	if !ok {
		return run.Split()
	}
	if m.splits[key] == nil {
		m.splits[key] = run.Split()
	}
	return m.splits[key]
}

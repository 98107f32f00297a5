package compare

import (
	"encoding/binary"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Recent keeps the values that were asked for most recently. Its zero value is ready to use.
type Recent[K comparable, V any] struct{ young, old map[K]V }

// generation is how many values a [Recent] takes before it forgets those that were not asked for again.
const generation = 400

// Get calls compute unless it has the value for a key.
func (r *Recent[K, V]) Get(key K, compute func() V) V {
	value, isKept := r.young[key]
	if isKept {
		return value
	}
	if value, isKept = r.old[key]; !isKept {
		value = compute()
	}
	if r.young == nil || len(r.young) == generation {
		r.old, r.young = r.young, make(map[K]V)
	}
	r.young[key] = value
	return value
}

// A memo keeps what a model has found out about the latest deltas. A world is compared with each of its references
// whenever it reads its data, and most readings are like the one before. A nil memo keeps nothing, as is needed while
// the rules still change.
type memo struct {
	rows Recent[*state.Delta, rows]
	// A delta that was forgotten gets a new number, so no two ever share one.
	numbers    Recent[*state.Delta, uint64]
	lastNumber uint64
	// These go by the numbers of their deltas.
	diffs  Recent[string, []Difference]
	splits Recent[string, state.Changes]
}

// rowsOf calls mask unless it has the rows of a delta.
func (m *memo) rowsOf(d *state.Delta, mask func(*state.Delta) rows) rows {
	if m == nil || isEmpty(d) {
		return mask(d)
	}
	return m.rows.Get(d, func() rows { return mask(d) })
}

// keyOf returns a text for some runs.
func (m *memo) keyOf(runs ...state.Changes) string {
	next := func() uint64 {
		m.lastNumber++
		return m.lastNumber
	}
	var key []byte
	for _, run := range runs {
		for _, d := range run {
			key = binary.AppendUvarint(key, m.numbers.Get(d, next))
		}
		key = append(key, 0)
	}
	return string(key)
}

// diffOf calls diff unless it has the differences between two runs. It returns a new list.
func (m *memo) diffOf(got, want state.Changes, diff func(got, want state.Changes) []Difference) []Difference {
	if m == nil {
		return diff(got, want)
	}
	return slices.Clone(m.diffs.Get(m.keyOf(got, want), func() []Difference { return diff(got, want) }))
}

// splitOf is like [state.Changes.Split].
func (m *memo) splitOf(run state.Changes) state.Changes {
	if m == nil {
		return run.Split()
	}
	return m.splits.Get(m.keyOf(run), run.Split)
}

package compare

import (
	"maps"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A request may add a few seconds to a stored time, as a late bid does to the end of an auction. Delays would explain
// that this is lost or done twice. But the variations send their requests at different moments, so they show which
// times don't follow the clock.

// mayBeExtension reports whether a time may have been computed from the one that it has replaced. Once that one has
// passed, a program may turn to its clock. A rounded time hides where it is from.
func (s stamp) mayBeExtension() bool {
	if s.moved == 0 || s.lacksDate || s.isRoundedTo(time.Minute) {
		return false
	}
	return s.at.Add(-s.moved).After(s.seen)
}

// isOffByExtension reports whether a time has had one extension more or less than wanted.
func (r *rule) isOffByExtension(got, want stamp) bool {
	if isExact, isKnown := r.extensions[want.moved]; isKnown && !isExact {
		return false
	}
	return got.mayBeExtension() && want.mayBeExtension() && r.extensions[(got.moved-want.moved).Abs()]
}

// learnExtensions notes the amounts by which all variations of a group have moved a time, and those by which only some
// have.
func (m *Model) learnExtensions(g Group) {
	if len(g.Runs) < 2 {
		return
	}
	type move struct {
		column
		by time.Duration
	}
	runs := make(map[move]int)
	for _, run := range g.Runs {
		own := make(map[move]bool)
		m.eachStamp(m.view(run, run), state.Stored, func(_ *Row, c column, s stamp) {
			own[move{c, s.moved.Abs()}] = s.moved != 0
		})
		for key, hasMoved := range own {
			if hasMoved {
				runs[key]++
			}
		}
	}
	for key, count := range runs {
		r := m.rules[key.column]
		if r.extensions == nil {
			r.extensions = make(map[time.Duration]bool)
		}
		soFar, isKnown := r.extensions[key.by]
		r.extensions[key.by] = (soFar || !isKnown) && count == len(g.Runs)
	}
}

// eachStamp calls f for the masked times in the rows that a run has written to the tables of some origin.
func (m *Model) eachStamp(v view, origin state.Origin, f func(*Row, column, stamp)) {
	for _, id := range slices.Sorted(maps.Keys(v)) {
		if v[id].table.Origin != origin {
			continue
		}
		for _, row := range v[id].written {
			for _, name := range state.Columns(row.Masked) {
				c := column{row.Table.ID(), name}
				if r := m.rules[c]; r == nil || r.level != patterned {
					continue
				}
				for _, s := range row.stamps(name, m.Start) {
					f(row, c, s)
				}
			}
		}
	}
}

// A showing says which times of its stored data a run has in the results of its GET requests, by their columns.
type showing struct {
	current map[column]bool
	// replaced has a row with a time that the stored data had at first.
	replaced map[column]*Row
}

func (m *Model) showingOf(v view) showing {
	isCurrent, isReplaced := make(map[int64]bool), make(map[int64]bool)
	m.eachStamp(v, state.Stored, func(_ *Row, _ column, s stamp) {
		if s.moved != 0 {
			isCurrent[s.at.Unix()], isReplaced[s.at.Add(-s.moved).Unix()] = true, true
		}
	})
	own := showing{make(map[column]bool), make(map[column]*Row)}
	if len(isCurrent) == 0 {
		return own
	}
	m.eachStamp(v, state.Read, func(row *Row, c column, s stamp) {
		if isCurrent[s.at.Unix()] {
			own.current[c] = true
		} else if isReplaced[s.at.Unix()] {
			own.replaced[c] = row
		}
	})
	return own
}

// staleTimes returns where a GET request still shows a time that has been replaced, while the wanted run shows the new
// one.
func (m *Model) staleTimes(got, want view) (all []Difference) {
	if !slices.ContainsFunc(slices.Collect(maps.Values(got)), func(r rows) bool { return r.table.Origin == state.Read }) {
		return nil
	}
	own, wanted := m.showingOf(got), m.showingOf(want)
	for c, row := range own.replaced {
		if wanted.current[c] && wanted.replaced[c] == nil {
			all = append(all, Difference{Got: row, Want: row, Columns: []string{c.name}, Unchanged: true})
		}
	}
	return without(all, nil, func(d Difference) string { return d.Table().ID() + "\xff" + d.Columns[0] })
}

package compare

import (
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Most headers of an outside request say how it was sent, as trace ids, dates and signatures do. So a header counts
// only if all fault-free runs send it to a route with one value. A request that agrees gets no cell for it.

// headerColumn begins the column of a header that does not agree, as in "(header).Stripe-Account".
const headerColumn = "(header)."

// HeaderIn returns the name of the header for which a column stands, if it stands for one.
func HeaderIn(column string) (name string, ok bool) { return strings.CutPrefix(column, headerColumn) }

// learnHeaders notes the headers that each route always gets.
func (m *Model) learnHeaders(groups []Group) {
	m.headers = make(map[string]state.Headers)
	for _, g := range groups {
		for _, d := range slices.Concat(g.all()...) {
			for _, own := range d.Headers {
				if common, isKnown := m.headers[m.routeOf(d)]; isKnown {
					common.KeepCommon(own)
				} else {
					m.headers[m.routeOf(d)] = maps.Clone(own)
				}
			}
		}
	}
}

func (m *Model) routeOf(d *state.Delta) string { return nameWithKeys(d, m.keys.isKey) }

// withHeaders adds a cell to the requests of a run for each header that does not agree.
func (m *Model) withHeaders(run state.Changes) state.Changes {
	for i, d := range run {
		if d.Headers == nil {
			continue
		}
		expected := m.headers[m.routeOf(d)]
		for k, c := range d.Changes {
			own, isKnown := d.Headers[c.After.Digest()]
			if !isKnown { // it has its cells already, or it was superseded
				continue
			}
			for _, name := range slices.Sorted(maps.Keys(expected)) {
				if !state.Agrees(own[name], expected[name]) {
					c.After = append(slices.Clip(c.After), state.Cell{Column: headerColumn + name, Value: otherHeader})
					c.Seen = append(slices.Clip(c.Seen), c.LastSeen())
					run = withChange(run, i, k, c)
				}
			}
		}
	}
	return run
}

const otherHeader = "changed or missing"

// withChange returns a copy of a run in which one change of one table is replaced.
func withChange(run state.Changes, table, index int, c state.Change) state.Changes {
	d := new(*run[table])
	d.Changes = slices.Clone(d.Changes)
	d.Changes[index] = c
	run = slices.Clone(run)
	run[table] = d
	return run
}

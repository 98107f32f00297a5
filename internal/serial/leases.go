package serial

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// Workers keep tables in which they note that they are alive, or who is their leader. After a restart, another process
// has its name there. Like any other lock, such a table counts only through its effects, and so does a cache.

// findCaches leaves out the tables that a GET request fills in a store such as Redis. A wrong value there shows in the
// result of that request.
func (s *Spec) findCaches(p *profile) {
	for _, t := range p.allTrials() {
		without, with := t.scripts()
		for _, d := range s.learn(p.scripts, AfterHours).WithKeys(s.cachedIn(without, with)) {
			p.caches = append(p.caches, d.Name)
		}
	}
	p.caches = distinct(p.caches)
	s.options.Ignore = slices.Concat(s.options.Ignore, p.caches)
	for _, t := range p.allTrials() {
		inCache := func(d compare.Difference) bool { return slices.Contains(p.caches, d.Table().Name) }
		if t.effects = slices.DeleteFunc(t.effects, inCache); len(t.effects) == 0 {
			t.effects = nil
		}
	}
}

func (s *Spec) cachedIn(scripts ...Script) (all state.Changes) {
	for _, script := range scripts {
		all = append(all, s.reference(script).Cached...)
	}
	return all
}

// findLeases leaves out the tables in which the program renews times without any request, and does nothing else but
// let rows expire. No request may have an effect on them.
func (s *Spec) findLeases(p *profile) {
	var renewed, others []string
	model := s.learn(p.scripts, AfterHours)
	masks := model.Masks()
	times := slices.Concat(masks.Times, masks.AnyTimes)
	note := func(readings ...state.Changes) (tables []string) {
		var all state.Changes
		for _, reading := range readings {
			all = append(all, model.WithKeys(reading)...)
		}
		for _, d := range all.Only(state.Stored) {
			isTime := func(c state.Cell) bool { // a number is one only if it has moved with the clock
				return compare.IsTime(c.Value) || slices.Contains(times, d.Name+"."+c.Column)
			}
			for _, c := range d.Changes {
				if OnlyRenews(c, isTime, s.options.Start, d.Began.Add(c.LastSeen())) {
					tables = append(tables, d.Name)
				} else if c.After != nil {
					others = append(others, d.Name)
				}
			}
		}
		return tables
	}
	for _, t := range p.allTrials() {
		without, _ := t.scripts()
		idle := s.reference(without).Changes
		renewed = append(renewed, note(idle[AfterMinutes], idle[AfterHours])...)
		for _, d := range t.effects {
			if d.Link == nil {
				others = append(others, d.Table().Name)
			}
		}
	}
	for _, t := range p.allTrials() {
		if renewed != nil && t.response.Outcome == Accepted {
			note(s.explore(p, t).with...)
		}
	}
	p.leases = slices.DeleteFunc(distinct(renewed), func(table string) bool {
		return slices.Contains(others, table) || s.isRenewedByReads(p, table)
	})
	s.options.Ignore = slices.Concat(s.options.Ignore, p.leases)
}

// isRenewedByReads reports whether a table changes whenever the GET requests are sent once more, as a
// user's last login does. A lease is renewed by the clock, which meets that moment only by chance.
func (s *Spec) isRenewedByReads(p *profile, table string) bool {
	cells := func(reading state.Changes) (all state.Row) {
		for _, d := range s.learn(p.scripts, AfterHours).WithKeys(reading) {
			if d.Name == table {
				all = slices.Concat(all, slices.Concat(d.Written()...))
			}
		}
		return all
	}
	for _, same := range p.scripts {
		r := s.reference(same[len(same)-1])
		if r.Again == nil || slices.Equal(cells(r.Changes[AfterMinutes]), cells(r.Again)) {
			return false
		}
	}
	return slices.ContainsFunc(s.Actions, func(a Action) bool { return a.Reads })
}

// OnlyRenews reports whether a change has done no more than renew some times of a row. It was read
// at the time now, in a world that began at start.
func OnlyRenews(c state.Change, isTime func(state.Cell) bool, start, now time.Time) bool {
	written := c.Written()
	if c.Before == nil || len(c.Before) != len(c.After) || len(written) == 0 {
		return false
	}
	for _, cell := range written {
		was, _ := c.Before.Value(cell.Column)
		if !isTime(cell) || !isTime(state.Cell{Column: cell.Column, Value: was}) {
			return false
		}
		if outrunsClock(compare.Times(was, start), compare.Times(cell.Value, start), start, now) {
			return false
		}
	}
	return true
}

// outrunsClock reports whether a time has moved further than a renewal can move it, as when a
// membership gains a year. A renewal sets a time to the present, or moves it ahead by as much as
// the clock has moved.
func outrunsClock(before, after []time.Time, start, now time.Time) bool {
	const margin = 2 * time.Second // for times that are rounded
	if len(before) != 1 || len(after) != 1 {
		return false
	}
	if isPast := !after[0].After(now.Add(margin)); isPast && !after[0].Before(start) {
		return false
	}
	moved := after[0].Sub(before[0])
	return moved < -margin || moved > now.Sub(start)+margin
}

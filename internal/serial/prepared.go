package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// tryPrepared looks for a state in which each write does more than alone, such as a checkout after its cart is filled.
func (s *Spec) tryPrepared(p *profile) {
	for _, action := range s.writes() {
		alone := p.trials[action][0]
		for _, setup := range s.preparations(p, alone) {
			t := &trial{action: action, setup: setup, settle: p.settle}
			if !s.mayDoMore(t, alone) {
				continue
			}
			t.settle = s.settleTime(*t)
			s.observe(t, withScripts(p.scripts, t.variations()...))
			if alone.response.Outcome != Accepted || hasMore(places(t.effects), places(alone.effects)) {
				p.add(t)
				break
			}
		}
	}
}

// preparations returns the setups that are worth trying for a write. One that works alone is only tried after all
// earlier writes of the list. Any other is tried after each single write, and after each beginning of the list.
func (s *Spec) preparations(p *profile, alone *trial) (all [][]int) {
	var singles, earlier, later [][]int
	prefix := alone.setup
	for _, other := range s.writes() {
		t := p.best(other)
		if other == alone.action || t.response.Outcome != Accepted || slices.Contains(t.setup, alone.action) {
			continue
		}
		single := union(alone.setup, t.setup, []int{other})
		if other > alone.action {
			later = append(later, single)
			continue
		}
		prefix = union(prefix, single)
		singles = slices.Insert(singles, 0, single)
		earlier = append(earlier, prefix)
	}
	candidates := slices.Concat(singles, earlier, later)
	if alone.works() {
		candidates = [][]int{prefix}
	}
	for _, setup := range candidates {
		isSame := func(other []int) bool { return slices.Equal(other, setup) }
		if !isSame(alone.setup) && !slices.ContainsFunc(all, isSame) {
			all = append(all, setup)
		}
	}
	return all
}

// union returns the actions that are in any of some lists, in order.
func union(lists ...[]int) []int {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

// mayDoMore tells from a single reference whether a trial deserves the others.
func (s *Spec) mayDoMore(t, alone *trial) bool {
	_, with := t.scripts()
	_, withAlone := alone.scripts()
	r := s.reference(with)
	if r.Responses[0].Outcome != Accepted {
		return false
	}
	return !alone.works() || hasMore(touched(r.Changes[AfterMinutes]), touched(s.reference(withAlone).Changes[AfterMinutes]))
}

// A place is a table that gains or loses a row, or a column that is updated.
type place struct{ table, column string }

func places(effects []compare.Difference) (all []place) {
	for _, d := range effects {
		all = append(all, place{table: d.Table().ID()})
		for _, column := range d.Fields() {
			all = append(all, place{d.Table().ID(), column})
		}
	}
	return all
}

func touched(changes state.Changes) (all []place) {
	for _, d := range changes.Only(state.Stored) {
		for _, change := range d.Changes {
			all = append(all, place{table: d.ID()})
			for _, c := range change.Written() {
				if change.Before != nil {
					all = append(all, place{d.ID(), c.Column})
				}
			}
		}
	}
	return all
}

func hasMore(own, others []place) bool {
	return slices.ContainsFunc(own, func(p place) bool { return !slices.Contains(others, p) })
}

package datadiff

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/phrase"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A recordPair is one row or key in both runs. Either side is nil if its run has never written that.
type recordPair struct {
	here, there *record
	// These count the records of each run that nothing tells apart from it.
	copiesHere, copiesThere int
}

// pair returns the records that differ. It first takes out those that are the same in both runs, and then pairs the
// rest by their keys.
func pair(here, there []*record) (all []recordPair) {
	unknown := make(map[string]bool)
	for _, r := range slices.Concat(here, there) {
		unknown[r.collection()] = unknown[r.collection()] || r.unknown
	}
	isKnown := func(r *record) bool { return !unknown[r.collection()] }
	here, there = flow.Filter(here, isKnown), flow.Filter(there, isKnown)
	copiesHere, copiesThere := copies(here), copies(there)
	for _, signature := range []func(*record) string{(*record).signature, ignoring(isOwnID), ignoring(isID)} {
		here, there = without(here, there, signature), without(there, here, signature)
	}
	byKey := make(map[string]*record)
	for _, r := range there {
		byKey[r.collection()+r.key] = r
	}
	paired := make(map[*record]bool)
	for _, r := range here {
		other := byKey[r.collection()+r.key]
		if r.key == "" {
			other = nil
		}
		all, paired[other] = append(all, recordPair{here: r, there: other}), true
	}
	for _, r := range there {
		if !paired[r] {
			all = append(all, recordPair{there: r})
		}
	}
	for i, p := range all {
		signature := cmp.Or(p.here, p.there).signature()
		all[i].copiesHere, all[i].copiesThere = copiesHere[signature], copiesThere[signature]
	}
	return flow.Filter(all, func(p recordPair) bool { return p.here.exists() || p.there.exists() })
}

func copies(all []*record) map[string]int {
	counts := make(map[string]int)
	for _, r := range flow.Filter(all, (*record).exists) {
		counts[r.signature()]++
	}
	return counts
}

// without returns the records that have no equal among others. A deleted record always remains, so that it can be
// paired by its key.
func without(all, others []*record, signature func(*record) string) []*record {
	return state.Subtract(all, flow.Filter(others, (*record).exists), signature)
}

// only returns the fields of a record that another lacks.
func (r *record) only(other *record) []trace.Field {
	return state.Subtract(r.comparable(), other.comparable(), func(f trace.Field) string { return f.Name + "=" + f.Value })
}

func (p recordPair) sentence() string {
	some := cmp.Or(p.here, p.there)
	name := some.first.RowName()
	if some.first.OfKey() {
		name = "the key " + phrase.Shorten(some.key, phrase.Width)
	}
	show := func(fields []trace.Field) string { return phrase.Shorten(textOf(fields), phrase.Width) }
	where := fmt.Sprintf("On %s, %s", some.first.Log.Node, name)
	// A log has an older row only if its run has changed that.
	isOlderRow := !some.first.OfKey() && some.first.Verb != "INSERT"
	// The other run may have given the key of a new row to another row, so only its contents can be said to be missing.
	isNewRow := !some.first.OfKey() && !some.old
	table := fmt.Sprintf("On %s, %s", some.first.Log.Node, some.first.Table)
	switch {
	case p.copiesHere > 0 && p.copiesThere > 0:
		return fmt.Sprintf("On %s, %s has %s %s, but %s in the run that passes.", some.first.Log.Node,
			cmp.Or(some.first.Table, masked(some.key)), show(some.comparable()),
			phrase.Times(p.copiesHere), phrase.Times(p.copiesThere))
	case p.there == nil && isOlderRow:
		return fmt.Sprintf("%s is changed to %s. The run that passes leaves it alone.", where, show(some.comparable()))
	case p.here == nil && isOlderRow:
		return fmt.Sprintf("%s is unchanged. The run that passes changes it to %s.", where, show(some.comparable()))
	case p.there == nil && isNewRow:
		return fmt.Sprintf("%s has the row (%s), unlike in the run that passes.", table, show(some.comparable()))
	case p.here == nil && isNewRow:
		return fmt.Sprintf("%s lacks the row (%s), unlike in the run that passes.", table, show(some.comparable()))
	case !p.there.exists():
		return fmt.Sprintf("%s has %s. The run that passes does not have it.", where, show(p.here.comparable()))
	case !p.here.exists():
		return fmt.Sprintf("%s is missing. The run that passes has it, as (%s).", where, show(p.there.comparable()))
	}
	extra, lacking := p.here.only(p.there), p.there.only(p.here)
	switch {
	case len(lacking) == 0:
		return fmt.Sprintf("%s also has %s, unlike in the run that passes.", where, show(extra))
	case len(extra) == 0:
		return fmt.Sprintf("%s lacks %s, which it has in the run that passes.", where, show(lacking))
	}
	return fmt.Sprintf("%s has %s, but %s in the run that passes.", where, show(extra), show(lacking))
}

// Package datadiff compares the data that a failing run has stored with the data of its twin, and finds the statements
// that have written what differs.
//
// A failing run ends at its failure, so nobody can query its servers any more. The data is rebuilt from their logs
// instead, which also say who wrote it. That covers PostgreSQL, and Redis with an append-only file.
//
// The two runs are the same up to their fork, so an older row has the same key in both. After that they generate other
// times and ids. Those are masked, and newer rows are paired by the rest of their contents. Rows are subtracted as
// workload.Serial does it, by package state. But there are no references from which package compare could learn what
// varies, and from these two runs alone it would learn that the missing row does. So the masks here are fixed.
package datadiff

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
)

// A Difference is a row or a key whose contents differ.
type Difference struct {
	// Sentence says what it holds in each run.
	Sentence string
	// Here has the statements that have written it since the fork, and There has those of the twin.
	Here, There []*flow.Item
	// Named says that the message of the failure has one of its values.
	Named bool
	// Absent says that it is a new row which only the twin has.
	Absent bool
	// Since is when either run has first written it after the fork.
	Since time.Duration

	collection string
}

// Between returns the differences of two runs at some time. It returns one for each table or kind of key. Those that
// the failure names come first, and then those that began to differ first.
func Between(failing, twin *flow.Run, fork, until time.Duration) []Difference {
	var all []Difference
	for _, p := range pair(read(failing, twin, fork, until), read(twin, failing, fork, until)) {
		some := cmp.Or(p.here, p.there)
		d := Difference{Sentence: p.sentence(), Here: p.here.statements(p.there), There: p.there.statements(p.here)}
		d.Named = p.here.isNamedIn(failing.Headline) || p.there.isNamedIn(failing.Headline)
		d.Absent = p.here == nil && !some.old
		d.collection = some.collection()
		d.Since = min(p.here.firstChange(), p.there.firstChange())
		all = append(all, d)
	}
	slices.SortStableFunc(all, func(a, b Difference) int { return cmp.Compare(a.Since, b.Since) })
	var chosen []Difference
	for _, d := range append(flow.Filter(all, func(d Difference) bool { return d.Named }), all...) {
		if !slices.ContainsFunc(chosen, func(o Difference) bool { return o.collection == d.collection }) {
			chosen = append(chosen, d)
		}
	}
	return chosen
}

// read returns the rows and keys of a run, on the servers whose whole logs both runs have.
func read(run, other *flow.Run, fork, until time.Duration) (all []*record) {
	type identity struct{ server, table, key string }
	known := make(map[identity]*record)
	for _, c := range changes.Read(run).All {
		if c.Commit.At > until || c.Commit.Lost || !hasLog(run, c.Log.Node) || !hasLog(other, c.Log.Node) {
			continue
		}
		if c.Key == "" && c.Verb != "INSERT" { // nobody knows which rows that has changed
			for _, r := range all {
				r.unknown = r.unknown || r.first.Log.Node == c.Log.Node && r.first.Table == c.Table
			}
			continue
		}
		recordOf := func(key string) *record {
			id := identity{c.Log.Node, c.Table, key}
			if known[id] == nil || key == "" {
				known[id] = &record{first: c, key: key, old: c.Commit.At < fork || c.Verb != "INSERT"}
				all = append(all, known[id])
			}
			if c.Commit.At >= fork {
				known[id].recent = append(known[id].recent, c)
			}
			return known[id]
		}
		if c.OfKey() {
			applyToKey(c, recordOf)
		} else {
			recordOf(c.Key).applyToRow(c)
		}
	}
	return all
}

// hasLog reports whether a run has all commits of a server. One with standbys has its data on several nodes.
func hasLog(run *flow.Run, node string) (has bool) {
	for _, log := range run.Run.Changes {
		if log.Node == node && (log.Unread != "" || !log.Whole && log.Protocol != "redis") {
			return false
		}
		has = has || log.Node == node
	}
	return has && run.Replicated(node) == nil
}

// isNamedIn reports whether a message has the key of a record, or one of the ids among its values. The record may
// be nil.
func (r *record) isNamedIn(message string) bool {
	if r == nil {
		return false
	}
	if key := r.keyValue(); !match.IsNumber(key) && match.Contains(message, key) {
		return true
	}
	return slices.ContainsFunc(match.Candidates(message), func(value string) bool {
		return match.Contains(r.key+" "+r.text(), value)
	})
}

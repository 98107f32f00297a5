package findings

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
)

// Join puts the findings of one bug into one bucket, and those of different bugs into different ones,
// where their own keys would not. Counts follow their findings. A bug keeps the bucket that it has in
// the record, which may be nil.
func Join(found []*Finding, counted []Counted, record *Record) {
	own := make(map[*Finding]string)
	for _, f := range found {
		own[f] = f.Key().Text
	}
	joinReleases(found, record)
	joinCauses(found, record)
	for i, c := range counted {
		var like *Finding
		for _, f := range found {
			if own[f] == c.Key && (like == nil || c.Like != 0 && f.Schedule == c.Like) {
				like = f
			}
		}
		if like != nil {
			counted[i].Key = like.Key().Text
		}
	}
}

// Failure returns the failure that a finding stores, as far as failures are compared.
func (f *Finding) Failure() *results.Failure {
	failure := &results.Failure{
		Property: f.Property, Message: f.Message, Site: f.Site, Wrong: f.Wrong, Stuck: f.Stuck,
		Signature: f.Signature, Anomalies: f.Anomalies, Cause: f.Cause,
	}
	if f.Own {
		failure.Ended = plan.ByPanic
	}
	return failure
}

// investigated reports whether enough is known of a finding for package samebug to sort it. It has a
// cause or anomalies, or it has a signature and needs no fault.
func (f *Finding) investigated() bool {
	return f.Cause != nil || f.Anomalies != nil || f.Signature != nil && f.Shrunk && f.Faults == 0
}

// precision says how well a finding can be told from those of other bugs. More is better.
func (f *Finding) precision() int {
	switch {
	case !f.investigated():
		return 0
	case f.Signature == nil:
		return 1
	}
	return 2
}

// joinCauses sorts the findings that have been investigated. The others stay with their keys.
func joinCauses(found []*Finding, record *Record) {
	var entries []*Entry
	// A key is taken once it is some bug's. One that the record has without a cause is open to any bug.
	taken, open := make(map[string]bool), make(map[string]bool)
	if record != nil {
		for _, e := range record.Entries {
			if e.Smallest != nil && e.Smallest.investigated() {
				entries, taken[e.Key] = append(entries, e), true
			} else {
				open[e.Key] = true
			}
		}
	}
	groups := byBug(found)
	owned := entriesOf(groups, entries)
	for i, group := range groups {
		key := recordedKey(owned[i], group...)
		for _, recorded := range []bool{true, false} {
			for _, f := range group {
				if own := f.Key().Text; key == "" && !taken[own] && open[own] == recorded {
					key = own
				}
			}
		}
		for n := 2; key == ""; n++ {
			if next := fmt.Sprintf("%s | bug %d", group[0].Key().Text, n); !taken[next] {
				key = next
			}
		}
		taken[key] = true
		for _, f := range group { // buckets that the record has apart stay apart, or one would seem to be resolved
			own, home := f.Key().Text, cmp.Or(recordedKey(owned[i], f), key)
			if open[own] && !taken[own] {
				home, taken[own] = own, true
			}
			if home != own {
				f.Joins = home
			}
		}
	}
}

// holds reports whether a finding is the bug of an entry. Its symptom has to be known too, since a
// known cause with worse effects is news.
func (e *Entry) holds(f *Finding) bool {
	known, found := e.Smallest.Failure(), f.Failure()
	return e.Package == f.Package && e.Test == f.Test && samebug.SameBug(known, found) && samebug.SameSymptom(known, found)
}

// entriesOf returns the entries of each bug. An entry that fits several bugs goes to only one of them,
// so that the others show as new. A bug that has the entry's very message is preferred.
func entriesOf(bugs [][]*Finding, entries []*Entry) [][]*Entry {
	owned := make([][]*Entry, len(bugs))
	for _, e := range entries {
		literally := func(f *Finding) bool { return e.holds(f) && f.Message == e.Smallest.Message }
		for _, fits := range []func(*Finding) bool{literally, e.holds} {
			if i := slices.IndexFunc(bugs, func(bug []*Finding) bool { return slices.ContainsFunc(bug, fits) }); i >= 0 {
				owned[i] = append(owned[i], e)
				break
			}
		}
	}
	return owned
}

// recordedKey returns the key of the entry that is the same bug as one of some findings, or "".
func recordedKey(entries []*Entry, some ...*Finding) (key string) {
	for _, f := range some {
		for _, e := range entries {
			if e.holds(f) && (key == "" || e.Key == f.Key().Text) {
				key = e.Key
			}
		}
	}
	return key
}

// byBug returns the investigated findings, bug by bug, the smallest first.
func byBug(found []*Finding) (groups [][]*Finding) {
	byTest := make(map[Ran][]*Finding)
	for _, f := range slices.SortedFunc(slices.Values(found), compare) {
		if test := (Ran{Package: f.Package, Test: f.Test}); f.investigated() {
			byTest[test] = append(byTest[test], f)
		}
	}
	for _, list := range byTest {
		var failures []*results.Failure
		for _, f := range list {
			failures = append(failures, f.Failure())
		}
		for _, indexes := range samebug.Group(failures) {
			var group []*Finding
			for _, i := range indexes {
				group = append(group, list[i])
			}
			groups = append(groups, group)
		}
	}
	return groups // the order of tests does not matter, since they share no key
}

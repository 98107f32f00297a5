package state

import (
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

// A Tracker turns the states that one run reads into changes.
type Tracker struct {
	began time.Time
	start State
	// holders has the rows of the start by the ids that are unique in their columns.
	holders map[string][]holder
	seen    map[sighting]time.Duration
	// latest has the deltas of the latest reading, by the IDs of their tables.
	latest map[string]*Delta

	// Whole reports whether a table's delta needs its earlier rows even if no change refers to them. It may be nil.
	Whole func(table string) bool
	// Aliases has names and addresses that are replaced in all values, together with their ports.
	Aliases map[string]string
	// Skipped is for [Delta.Skipped].
	Skipped time.Duration
}

type holder struct{ table, row int }

type sighting struct {
	table string
	Cell
}

// MaxEarlierRows is the size up to which the earlier rows of a table can be part of a delta.
const MaxEarlierRows = 2000

// NewTracker returns a tracker for the changes after a state that was read at some time.
func NewTracker(start State, began time.Time) *Tracker {
	t := &Tracker{
		began: began, start: start,
		holders: make(map[string][]holder), seen: make(map[sighting]time.Duration), latest: make(map[string]*Delta),
	}
	for i, table := range start {
		if len(table.Rows) > MaxEarlierRows {
			continue
		}
		counts := make(map[Cell]int)
		for _, c := range slices.Concat(table.Rows...) {
			counts[c.Bare()]++
		}
		for k, row := range table.Rows {
			for _, c := range row {
				if counts[c.Bare()] == 1 && mayBeID(c.Value) {
					t.holders[c.Value] = append(t.holders[c.Value], holder{i, k})
				}
			}
		}
	}
	return t
}

// Began returns the time of the start.
func (t *Tracker) Began() time.Time { return t.began }

// Changes returns how a state that was read now differs from the start. All rows count as inserted in a table
// that the start lacks, such as the result of a GET request. A table that has not changed since the latest reading
// keeps its delta, so that it need not be compared again.
func (t *Tracker) Changes(s State, now time.Time) (all Changes) {
	all = Diff(t.start, s)
	for _, d := range all {
		d.Began, d.Skipped = t.began, t.Skipped
	}
	t.addEarlierRows(all)
	replace := hostReplacer(t.Aliases)
	for i, d := range all {
		t.complete(d, now, replace)
		if !reflect.DeepEqual(d, t.latest[d.ID()]) {
			t.latest[d.ID()] = d
		}
		all[i] = t.latest[d.ID()]
	}
	return all
}

// addEarlierRows sets the Rows of some deltas, among which is one for each table of the start.
func (t *Tracker) addEarlierRows(all Changes) {
	byID := make(map[string]*Delta)
	for _, d := range all {
		byID[d.ListID()] = d
	}
	wanted := t.referredTo(all)
	for i, table := range t.start {
		d := byID[table.ListID()]
		whole := t.Whole != nil && t.Whole(table.Name) && len(table.Rows) <= MaxEarlierRows
		for k, row := range table.Rows {
			if whole || wanted[holder{i, k}] {
				d.Rows = append(d.Rows, row)
			}
		}
	}
}

// referredTo returns the earlier rows whose ids are among the new values of some changes.
func (t *Tracker) referredTo(all Changes) map[holder]bool {
	ids := make(map[string]bool)
	for _, d := range all {
		for _, change := range d.Changes {
			for _, c := range change.Written() {
				ids[c.Value] = true
				for word := range strings.FieldsFuncSeq(c.Value, isSeparator) {
					ids[word] = true
				}
			}
		}
	}
	wanted := make(map[holder]bool)
	for id := range ids {
		for _, h := range t.holders[id] {
			wanted[h] = true
		}
	}
	return wanted
}

// complete replaces the hosts in a delta, and notes when its values were first seen.
func (t *Tracker) complete(d *Delta, now time.Time, replace func(Row) Row) {
	for i, row := range d.Rows {
		d.Rows[i] = replace(row)
	}
	id := d.ID()
	for i := range d.Changes {
		change := &d.Changes[i]
		change.Before, change.After = replace(change.Before), replace(change.After)
		for _, c := range change.After {
			key := sighting{id, c.Bare()}
			if _, known := t.seen[key]; !known {
				t.seen[key] = now.Sub(t.began)
			}
			change.Seen = append(change.Seen, t.seen[key])
		}
	}
}

// hostReplacer returns a function that copies a row, and replaces some names or addresses together with their
// ports, wherever they are no part of a longer word.
func hostReplacer(aliases map[string]string) func(Row) Row {
	var patterns []string
	for _, host := range slices.Sorted(maps.Keys(aliases)) {
		patterns = append(patterns, regexp.QuoteMeta(host))
	}
	if patterns == nil {
		return func(row Row) Row { return row }
	}
	anyHost := regexp.MustCompile(`\b(` + strings.Join(patterns, "|") + `)\b(?::\d+)?`)
	alias := func(host string) string { return aliases[anyHost.FindStringSubmatch(host)[1]] }
	return func(row Row) Row {
		row = slices.Clone(row)
		for i := range row {
			row[i].Value = anyHost.ReplaceAllStringFunc(row[i].Value, alias)
		}
		return row
	}
}

// mayBeID reports whether a value is one word that is long enough to be generated. Times and decimals are not.
func mayBeID(value string) bool {
	const minLength, maxLength = 4, 128
	return len(value) >= minLength && len(value) <= maxLength && !strings.ContainsFunc(value, isSeparator)
}

func isSeparator(c rune) bool {
	return !unicode.IsLetter(c) && !unicode.IsNumber(c) && c != '-' && c != '_'
}

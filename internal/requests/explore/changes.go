package explore

// This file sees what a request changes. Programs also write when nobody asks them to, so an observer first learns
// which columns and calls that concerns.

import (
	"maps"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Changes are the places in which a request has an effect.
type Changes struct {
	// Tables are those of package state, so buckets and mail are among them.
	Tables []string
	// Servers are queues and caches, whose data is not read.
	Servers []string
	// Reads are the GET requests whose results it changes. Only a rehearsal looks at those.
	Reads []string
}

func (c Changes) places() int { return len(c.Tables) + len(c.Servers) }

const (
	// settleTime is how long the work of a request gets before its changes are read.
	settleTime = 2 * time.Second
	// longTime is the same for a rehearsal, and how long the idle system is watched.
	longTime = 12 * time.Second
)

// A column is one of a table.
type column struct{ tableID, table, name string }

// A snapshot has the values of each column, in order.
type snapshot map[column][]string

func snapshotOf(s state.State) snapshot {
	shot := make(snapshot)
	for _, t := range s {
		id := t.ID()
		for _, cell := range slices.Concat(t.Rows...) {
			c := column{id, t.Name, cell.Column}
			shot[c] = append(shot[c], cell.Value)
		}
	}
	for _, values := range shot {
		slices.Sort(values)
	}
	return shot
}

// differences returns the columns in which two snapshots differ, apart from some.
func (s snapshot) differences(other snapshot, except map[column]bool) map[column]bool {
	differ := make(map[column]bool)
	for _, side := range []snapshot{s, other} {
		for c := range side {
			if !except[c] && !slices.Equal(s[c], other[c]) {
				differ[c] = true
			}
		}
	}
	return differ
}

// background is what changes without a write.
type background struct {
	columns map[column]bool
	calls   []Call
}

// An observer follows the data of one world.
type observer struct {
	system System
	background
	last       snapshot
	tables     []string // all that it has seen
	unreadable string   // the latest error of reading
}

// look returns the columns that have changed since the last look, and the calls meanwhile.
func (o *observer) look() (map[column]bool, []Call) {
	s, err := o.system.Read()
	if err != nil {
		o.unreadable = err.Error()
		return make(map[column]bool), nil
	}
	for _, t := range s {
		o.tables = append(o.tables, t.Name)
	}
	before := o.last
	o.last, o.tables = snapshotOf(s), distinct(o.tables)
	return o.last.differences(before, o.columns), o.system.Calls()
}

// changes waits for some time, and returns those since the last look. A nil observer sees none.
func (o *observer) changes(wait time.Duration) (c Changes) {
	if o == nil {
		return c
	}
	o.system.Wait(wait)
	columns, calls := o.look()
	for changed := range columns {
		c.Tables = append(c.Tables, changed.table)
	}
	for _, call := range calls {
		if !slices.Contains(o.calls, call) {
			c.Servers = append(c.Servers, call.Server)
		}
	}
	return Changes{Tables: distinct(c.Tables), Servers: distinct(c.Servers)}
}

// idleBackground returns what a system changes while it gets no request.
func idleBackground(s System) background {
	o := &observer{system: s}
	o.learn(longTime, func() {})
	return o.background
}

// learn adds to the background what changes during something harmless, and for some time after it.
func (o *observer) learn(wait time.Duration, harmless func()) {
	o.changes(wait) // the work of a start or of a login is no background
	harmless()
	o.system.Wait(wait)
	columns, calls := o.look()
	maps.Copy(columns, o.columns)
	o.background = background{columns, slices.Concat(o.calls, calls)}
}

func distinct(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }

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
	// Tables include buckets and mail, as in package state.
	Tables []string
	// Servers are queues and caches, whose data is not read in full.
	Servers []string
	// Reads are the GET requests whose results it changes. Only a dry run looks at those.
	Reads []string
}

func (c Changes) places() int { return len(c.Tables) + len(c.Servers) }

const (
	// settleTime is how long the work of a request gets before its changes are read.
	settleTime = 2 * time.Second
	// longTime is the same for a dry run, and how long the idle system is watched.
	longTime = 12 * time.Second
)

// A column is one of a table.
type column struct{ tableID, table, name string }

// changedColumns returns the columns in which two states differ, apart from the ones in except.
func changedColumns(before, after state.State, except map[column]bool) map[column]bool {
	changed := make(map[column]bool)
	for _, d := range state.Diff(before, after) {
		for _, name := range d.ChangedColumns() {
			if c := (column{d.ID(), d.Name, name}); !except[c] {
				changed[c] = true
			}
		}
	}
	return changed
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
	last       state.State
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
	o.tables = distinct(o.tables)
	changed := changedColumns(o.last, s, o.columns)
	o.last = s
	return changed, o.system.Calls()
}

// changes waits, and returns the changes since the last look. A nil observer sees none.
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

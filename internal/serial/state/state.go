// Package state has the data of a system as tables, wherever that data is kept.
//
// A bucket is a table with a row for each object, and a JSON document is a table with a row for each
// element of its lists. So one comparison serves all of them. A [Tracker] reduces each state that a run
// reads to its [Changes].
package state

import (
	"cmp"
	"slices"
	"strings"
)

// A State is all that was read of a system at one time.
type State []*Table

// A Table is a set of rows, in no order.
type Table struct {
	// Name is what users call it, such as "orders" or "GET /orders".
	Name string
	// Server has the table, and Database tells apart the tables of one name there. Both may be empty.
	Server   string `json:",omitempty"`
	Database string `json:",omitempty"`
	Origin   Origin `json:",omitempty"`
	// List is empty unless the rows are the elements of a list in the table's rows; see [Changes.Split]. It is a text
	// such as ".lines[]" or ".cards.*".
	List string `json:"-"`
	// Sent says that its rows are what the program has sent to somebody else, such as mails.
	Sent bool `json:",omitempty"`
	// Headers has the headers of such rows, by [Row.Digest]. They are no cells, since most of them may vary.
	Headers map[string]Headers `json:",omitempty"`
	// MayBeCache says that programs also keep caches in such a store. The table is one if a GET request writes it.
	MayBeCache bool `json:",omitempty"`
	// Key has the columns that identify a row, if any are known.
	Key []string `json:",omitempty"`
	// Generated has the columns that hold the numbers of a sequence, as the schema declares them.
	Generated []string `json:",omitempty"`
	Rows      []Row    `json:",omitempty"`
	// Revealed is for a store that leaves the untouched rows of a large table out of Rows. It has the rows that were
	// left out when the store was first read, and that have been updated or deleted since.
	Revealed []Row `json:",omitempty"`
}

// An Origin says how a table was read.
type Origin uint8

const (
	Stored   Origin = iota // from a store, or by a function of the test
	Read                   // by a GET request, which a cache may have answered
	Response               // it has the responses to a request of a scenario
)

// ID is the same for a table in all states of a system, and for its lists.
func (t *Table) ID() string { return t.Server + "/" + t.Database + "/" + t.Name }

// ListID is like ID, but tells the lists of a table from it and from each other.
func (t *Table) ListID() string { return t.ID() + t.List }

// Table returns the table that has the ID of a given one, and adds that one if there is none.
func (s *State) Table(like Table) *Table {
	for _, t := range slices.Backward(*s) {
		if t.Name == like.Name && t.ID() == like.ID() {
			return t
		}
	}
	*s = append(*s, &like)
	return &like
}

// IssuedColumn has, in a request that an outside API has accepted, the ids which that API has given out.
const IssuedColumn = "(response)"

// A Row has a cell for each value that is not NULL. The fields of JSON are columns too, such as
// "payload.sku". The elements of a list have one column, so a row may have that column several times.
type Row []Cell

// A Cell is one value of a row, as valid UTF-8.
type Cell struct {
	Column, Value string
	// Path is empty unless the value is in an element of a list.
	Path string `json:",omitempty"`
}

// Value returns that of a column, with commas between the elements of a list.
func (r Row) Value(column string) (value string, ok bool) {
	var values []string
	for _, c := range r {
		if c.Column == column {
			values = append(values, c.Value)
		}
	}
	return strings.Join(values, ", "), values != nil
}

// Sort puts the cells in the order of their columns and values.
func (r Row) Sort() {
	slices.SortFunc(r, func(a, b Cell) int {
		return cmp.Or(strings.Compare(a.Column, b.Column), strings.Compare(a.Value, b.Value))
	})
}

// Columns returns those that any of some rows has, in alphabetical order.
func Columns(rows ...Row) (columns []string) {
	for _, c := range slices.Concat(rows...) {
		columns = append(columns, c.Column)
	}
	slices.Sort(columns)
	return slices.Compact(columns)
}

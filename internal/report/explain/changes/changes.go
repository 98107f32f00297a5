// Package changes ties the changes in the logs of databases to the statements that made them.
//
// Messages don't show what a database does with a statement, so a recorded run also has each database's own log: from
// logical decoding for PostgreSQL, and from the append-only file for Redis. A log has no statements. But it says when
// each transaction committed, and only a few requests were at the server at that moment.
//
//	for _, c := range changes.Read(flow.Read(history)).All {
//		fmt.Println(c.RowName(), c.Text())
//	}
package changes

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/report/explain/phrase"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Precision is how far the time of a commit in a log may be from the true time.
const Precision = 2 * time.Microsecond

// An Index has the committed changes of a run, and what they reveal about its requests.
type Index struct {
	// All has the changes of one log after the other, each in the order of its commits.
	All []*Change

	statements map[*flow.Item]*statement
	committed  map[*flow.Item]bool
}

// Targets returns the tables or keys that a request asks to change. It returns nil if the request was rolled back, or
// if its server has no log.
func (x *Index) Targets(request *flow.Item) []string {
	if s := x.statements[request]; s != nil {
		return s.targets
	}
	return nil
}

// RowsAffected returns how many rows a statement with one target has changed, or -1 if that is not known.
func (x *Index) RowsAffected(request *flow.Item) int {
	if s := x.statements[request]; s != nil {
		return s.rowsAffected()
	}
	return -1
}

// Committed reports whether a request is the last one of a transaction that is in its server's log.
func (x *Index) Committed(request *flow.Item) bool { return x.committed[request] }

// A Change is a committed change of a row, or of a key of Redis.
type Change struct {
	*trace.Change
	Log    *trace.ChangeLog
	Commit *trace.Commit
	// Statement is the request that made the change, or nil if none is known. It leads to its transaction.
	Statement *flow.Item
	// Indirect says that the statement made the change through a trigger, a cascade, a function or a script.
	Indirect bool
}

// A RowID tells the rows and keys of all logs apart. A table without a primary key counts as one row.
type RowID struct {
	Log   *trace.ChangeLog
	Table string
	Row   int
}

// RowID identifies the row or key that has changed.
func (c *Change) RowID() RowID { return RowID{c.Log, c.Table, c.Row} }

// At returns the time of a change's statement, or the time of its commit if no statement is known.
func (c *Change) At() time.Duration {
	if c.Statement != nil {
		return c.Statement.At
	}
	return c.Commit.At
}

// OfKey reports whether the change is to a key of Redis, rather than to a row.
func (c *Change) OfKey() bool { return c.Table == "" }

var (
	removals  = strings.Fields("DELETE TRUNCATE DEL UNLINK FLUSHALL FLUSHDB XDEL LREM SREM ZREM HDEL")
	trimmings = strings.Fields("LTRIM XTRIM ZREMRANGEBYSCORE ZREMRANGEBYRANK ZREMRANGEBYLEX RENAME")
	idInKey   = regexp.MustCompile(`\b(?:[0-9a-f][0-9a-f-]{15,}|[0-9A-Z]{16,})\b`)
)

// Removes reports whether a change takes data away.
func (c *Change) Removes() bool { return slices.Contains(removals, c.Verb) }

// DeletesKey reports whether a whole key is removed. Redis logs an expiry or an eviction in the same way.
func (c *Change) DeletesKey() bool { return c.Verb == "DEL" || c.Verb == "UNLINK" }

// Trims reports whether a command of Redis takes entries of a key out of a reader's reach, without saying which.
func (c *Change) Trims() bool {
	if s := c.Statement; s != nil && s.Response != nil && s.Response.Text == "0" {
		return false // The response counts the entries.
	}
	if c.Verb == "XGROUP" {
		return !strings.HasPrefix(strings.ToUpper(action.FieldOf(c.Fields, "argument")), "CREATE")
	}
	return slices.Contains(trimmings, c.Verb)
}

// IDsInKey returns the random ids that are parts of the key.
func (c *Change) IDsInKey() []string { return idInKey.FindAllString(c.Key, -1) }

// Collection returns what similar rows or keys have in common: the table, or the key without its ids and numbers.
func (c *Change) Collection() string {
	return cmp.Or(c.Table, action.WithoutDigits(idInKey.ReplaceAllString(c.Key, "")))
}

// RowName returns a name such as "the row of orders with id=18" or "the key jobs".
func (c *Change) RowName() string {
	key := phrase.Shorten(c.Key, phrase.Width)
	switch {
	case c.OfKey() && key == "":
		return "all keys"
	case c.OfKey():
		return "the key " + key
	case key == "":
		return "a row of " + c.Table
	}
	return fmt.Sprintf("the row of %s with %s", c.Table, key)
}

// TextAround says what a change does, as in "UPDATE state: new → paid". It shortens long data so that a value
// stays visible.
func (c *Change) TextAround(value match.Pattern) string {
	const width = 100
	var parts []string
	for _, old := range c.Old {
		updated := action.FieldOf(c.Fields, old.Name)
		parts = append(parts, fmt.Sprintf("%s: %s → %s", old.Name, value.Excerpt(old.Value), value.Excerpt(updated)))
	}
	if parts == nil && (c.OfKey() || !c.Removes()) {
		for _, f := range c.Fields[:min(len(c.Fields), maxFields)] {
			parts = append(parts, strings.TrimPrefix(f.Name+"=", "argument=")+value.Excerpt(f.Value))
		}
	}
	if parts == nil {
		return c.Verb
	}
	separator := ", "
	if c.OfKey() {
		separator = " "
	}
	text := c.Verb + " " + parts[0]
	for _, part := range parts[1:] {
		if len(text)+len(part) >= width {
			return text + separator + "…"
		}
		text += separator + part
	}
	return text
}

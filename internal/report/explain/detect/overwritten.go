package detect

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/paths"
)

// A cell is a row of a table, a key of Redis, or a resource of HTTP.
type cell struct {
	server, name string
	key          string // This is the value that selects the cell, or the last of several.
}

// An update is a write, with the read of the same cell that its sender made before. The read may be nil.
type update struct{ read, write *flow.Item }

// A collision is two updates of a cell that are based on the same data.
type collision struct {
	cell
	first, second update
}

// lostUpdate finds two clients that read the same data from a cell and then both wrote it, one of them with the value.
func lostUpdate(s *subject) *Finding {
	for _, c := range collisions(s.run.Items, writtenCells(s.Items)) {
		if s.Has(c.first.write) || s.Has(c.second.write) {
			return s.describeLostUpdate(c.cell, c.first, c.second)
		}
	}
	return nil
}

// collisions returns the lost updates of some cells.
func collisions(all []*flow.Item, cells map[cell]bool) (found []collision) {
	if len(cells) == 0 {
		return nil
	}
	type reader struct {
		cell
		node        string
		transaction int
	}
	reads, latest := make(map[reader]*flow.Item), make(map[cell]update)
	for _, it := range all {
		c, ok := cellOf(it)
		completed := it.Response != nil && it.TookEffect()
		if !ok || !cells[c] || !completed {
			continue
		}
		who := reader{c, it.From, it.Decoded.Transaction}
		if it.OnlyReads() {
			reads[who] = it
			continue
		}
		first, second := latest[c], update{reads[who], it}
		if second.read != nil && !second.writesWhatItRead() {
			continue
		}
		delete(reads, who)
		latest[c] = second
		if !collide(first, second) {
			continue
		}
		if second.write.Response.Event < first.write.Response.Event { // The write that was sent first was delayed.
			first, second = second, first
		}
		found = append(found, collision{c, first, second})
	}
	return found
}

var plainWord = regexp.MustCompile(`[A-Za-z_]{3,}`)

// LostUpdateByWord finds a lost update of a row or key that the failure names by a plain word, as in "157 of kettle".
// Such a word could mean anything, so no other detector is asked. Both results are nil if there is no lost update.
func (r *Run) LostUpdateByWord() (*paths.Path, *Finding) {
	keys := make(map[string]bool)
	for c := range writtenCells(r.Items) {
		keys[c.key] = true
	}
	words := flow.Filter(plainWord.FindAllString(r.Headline, -1), func(word string) bool { return keys[word] })
	for _, word := range words[:min(len(words), paths.MaxTried)] {
		p := r.Paths.Find(word)
		if f := lostUpdate(r.newSubject(p, "", baseline{})); f != nil {
			return p, f
		}
	}
	return nil, nil
}

// collide reports whether the second update is based on the data from before the first.
func collide(first, second update) bool {
	if !first.hasRead() || !second.hasRead() {
		return false
	}
	confirmation := first.write.Final().Response
	if confirmation == nil || second.read.Event > confirmation.Event {
		return false
	}
	return slices.Equal(first.read.Response.Contents(), second.read.Response.Contents())
}

func (u update) hasRead() bool { return u.read != nil && u.read.GotResponse() }

// writesWhatItRead reports whether the read has returned a column that the write sets. Only rows have columns.
func (u update) writesWhatItRead() bool {
	row := ", " + u.read.Response.Field("row")
	returned := func(column string) bool { return strings.Contains(row, ", "+column+"=") }
	return !u.write.IsSQL() || slices.ContainsFunc(u.write.SQL.Assigned, returned)
}

func (s *subject) describeLostUpdate(c cell, first, second update) *Finding {
	loser, winner := first.write.From, second.write.From
	both := loser + " and " + winner
	if loser == winner {
		both = "Two transactions of " + loser
		loser, winner = "the first", "The second"
	}
	from, until := min(first.read.At, second.read.At), max(first.read.At, second.read.At)
	return &Finding{
		Kind: Overwritten,
		Summary: fmt.Sprintf("%s read the same value from %s, and both updated it. %s overwrote what %s had written.",
			both, c.name, winner, loser),
		Wrong:   items(second.write),
		Related: items(first.read, first.write, first.write.Ending, second.read, second.write, second.write.Ending),
		// Any node may have held the lock that should have kept the second client from reading.
		Faults: s.run.faultsNear(from, until, until, slices.Collect(maps.Keys(s.run.Up))...),
	}
}

func writtenCells(all []*flow.Item) map[cell]bool {
	cells := make(map[cell]bool)
	for _, it := range all {
		if c, ok := cellOf(it); ok && it.Writes() {
			cells[c] = true
		}
	}
	return cells
}

// cellOf returns the cell that a request reads, or replaces unconditionally with data from the client.
func cellOf(it *flow.Item) (cell, bool) {
	switch verb, _, _ := strings.Cut(it.Verb, " "); {
	case !it.IsRequest():
	case it.Speaks("redis"):
		key := it.Field("argument")
		applied := !it.NeedsCommit() && it.Response != nil && it.Response.Text == "OK"
		return cell{it.To, "the key " + key, key}, verb == "GET" || verb == "SET" && applied
	case it.Speaks("http"):
		return cell{it.To, it.Field("path"), path.Base(it.Field("path"))}, verb == "GET" || verb == "PUT"
	case it.IsSQL() && it.SQL.Where != nil:
		return rowOf(it), verb == "SELECT" || verb == "UPDATE" && it.SQL.Assigned != nil
	}
	return cell{}, false
}

func rowOf(statement *flow.Item) cell {
	var conditions []string
	for _, e := range statement.SQL.Where {
		value := e.Literal
		if e.Parameter != "" {
			value = statement.Field(e.Parameter)
		}
		conditions = append(conditions, e.Column+"="+value)
	}
	slices.Sort(conditions)
	_, key, _ := strings.Cut(conditions[len(conditions)-1], "=")
	return cell{statement.To, fmt.Sprintf("%s (%s)", statement.Table(), strings.Join(conditions, ", ")), key}
}

package paths

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/report/explain/sqltext"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Changes returns the committed changes of the rows and keys that have held the value.
func (p *Path) Changes(logs *changes.Index) []*changes.Change {
	if len(p.Items) == 0 {
		return nil
	}
	t := &rowTracker{path: p, logs: logs, holds: make(map[changes.RowID]bool)}
	for _, it := range p.Items {
		if alias := p.Alias(it); !match.IsNumber(alias) && !slices.Contains(t.aliases, alias) {
			t.aliases = append(t.aliases, alias)
		}
	}
	for _, c := range logs.All {
		if c.Log.Protocol == "redis" {
			t.trackKey(c)
		} else {
			t.trackRow(c)
		}
	}
	return t.found
}

// A rowTracker goes through the logs in order, and remembers which rows and keys hold a value.
type rowTracker struct {
	path    *Path
	logs    *changes.Index
	aliases []string // Numbers are left out, since they would match unrelated rows.
	holds   map[changes.RowID]bool
	found   []*changes.Change
}

func (t *rowTracker) trackRow(c *changes.Change) {
	// The only row that a statement on the path creates belongs to the value, even if it has it only under a number.
	inserted := c.Verb == "INSERT" && c.Row > 0 && t.path.Has(c.Statement)
	if inserted && t.logs.RowsAffected(c.Statement) == 1 && !c.Statement.SQL.Upsert {
		t.holds[c.RowID()] = true
	}
	if t.holds[c.RowID()] || t.mentionedIn(c) {
		t.found = append(t.found, c)
	}
}

func (t *rowTracker) trackKey(c *changes.Change) {
	holds, known := t.holds[c.RowID()]
	affected := false
	switch {
	case t.mentionedIn(c):
		affected, holds = true, !c.Removes()
		if !known { // A key that is created for the value gives the value its id.
			t.aliases = append(t.aliases, c.IDsInKey()...)
		}
	case c.Key == "": // All keys are flushed.
		for id, held := range t.holds {
			if held && id.Log == c.Log {
				affected = true
				t.holds[id] = false
			}
		}
	case t.poppedBy(c):
		holds = false
	case c.DeletesKey():
		affected, holds = holds, false
	default:
		affected = holds && c.Trims()
	}
	t.holds[c.RowID()] = holds
	if affected {
		t.found = append(t.found, c)
	}
}

// poppedBy reports whether the value has left a key as the response to a command.
func (t *rowTracker) poppedBy(c *changes.Change) bool {
	pops := strings.Contains(c.Verb, "POP") || strings.HasSuffix(c.Verb, "MOVE")
	return pops && c.Statement != nil && t.path.Has(c.Statement.Response)
}

// mentionedIn reports whether a change has the value or one of its aliases.
func (t *rowTracker) mentionedIn(c *changes.Change) bool {
	label := ""
	for _, f := range slices.Concat([]trace.Field{{Value: c.Key}}, c.Fields, c.Old) {
		if f.Name != "argument" {
			label = f.Name
		}
		inField := func(alias string) bool { return match.Contains(f.Value, alias) }
		if fieldHas(t.path.Pattern, c.Table, label, f.Value) || slices.ContainsFunc(t.aliases, inField) {
			return true
		}
		label = f.Value // In a command of Redis, each argument labels the next.
	}
	return false
}

// fieldHas reports whether the text of a field has a value. A number counts only where its noun labels it.
func fieldHas(p match.Pattern, table, label, text string) bool {
	switch {
	case !p.Number:
		return p.In(text)
	case p.Noun == "":
		return false
	case text == p.Value:
		return p.IsNoun(label) || strings.EqualFold(label, "id") && p.IsNoun(sqltext.TableName(table))
	}
	for i, number := range p.All(text) {
		if number == p.Value && p.IsNoun(match.WordBefore(text, i)) {
			return true
		}
	}
	return false
}

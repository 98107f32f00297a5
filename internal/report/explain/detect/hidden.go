package detect

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/paths"
	"github.com/terrella-go/terrella/internal/report/explain/sqltext"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// maxCompared is how many similar values the changes of a row are compared with.
const maxCompared = 50

// hiddenChange finds a change of the value's row that only the log of a database shows, and that did not happen to most
// similar rows. Such a change is often the reason behind another finding, so this detector is not in the table. It gets
// a copy of what was found so far, which may be zero, and returns the extended finding or nil.
func hiddenChange(s *subject, f Finding) *Finding {
	if f.Kind != "" && f.Kind != Duplicated && !f.atGap {
		return nil
	}
	suspects := flow.Filter(s.run.hiddenChanges(s.Path), func(c *changes.Change) bool { return s.mayExplain(c, &f) })
	if suspects == nil {
		return nil
	}
	others := s.comparableRows()
	counts := s.countSignatures(others, f.atGap)
	c := slices.MinFunc(suspects, func(a, b *changes.Change) int {
		return counts[signatureOf(a)] - counts[signatureOf(b)]
	})
	alike := counts[signatureOf(c)]
	if len(others) > 0 && 2*alike >= len(others) {
		return nil
	}

	var when, early string
	if f.unmatched != nil {
		when, early = " before that", " that early"
	} else if f.atGap {
		when, early = " before it was read", " that early"
	}
	f.say("%s", s.describeChange(c, when))
	if responseLost(c) {
		f.say("%s never got the response.", c.Statement.From)
		f.Faults = s.run.faultsAfter(c.Statement, c.Commit.At+flow.Slow)
	}
	if alike > 0 {
		f.say("This happened to only %d of %d others%s.", alike, len(others), early)
	} else if len(others) > 1 {
		f.say("This happened to none of %d others%s.", len(others), early)
	}
	f.Change = c
	f.Wrong = slices.Concat(f.Wrong, items(c.Statement))
	f.Related = slices.Concat(f.Related, items(c.Statement))
	if c.Removes() {
		f.Kind = cmp.Or(f.Kind, Lost)
	} else {
		f.Kind = cmp.Or(f.Kind, Overwritten)
	}
	return &f
}

// comparableRows returns the values of the baseline whose rows are in the logs of this run.
func (s *subject) comparableRows() []*paths.Path {
	if s.baseline.fromTwin {
		return nil
	}
	return s.baseline.paths[:min(len(s.baseline.paths), maxCompared)]
}

// hiddenChanges returns the changes that replace or remove a value's data, and that its path does not show.
func (r *Run) hiddenChanges(p *paths.Path) []*changes.Change {
	return flow.Filter(p.Changes(r.Logs), func(c *changes.Change) bool {
		onPath := c.Statement != nil && (p.Has(c.Statement) || p.Has(c.Statement.Response))
		if onPath && (!c.Indirect || c.OfKey()) {
			return false
		}
		destructive := c.Verb == "UPDATE" || c.Removes() || c.Trims()
		return destructive || c.OfKey() && responseLost(c)
	})
}

// responseLost reports whether the client that made a change never learnt of its result.
func responseLost(c *changes.Change) bool {
	return c.Statement != nil && (c.Statement.Response == nil || c.Statement.Response.NeverArrived())
}

// mayExplain reports whether a change can be the reason for a finding, or for the failure if the finding is zero.
func (s *subject) mayExplain(c *changes.Change, f *Finding) bool {
	switch {
	case f.atGap:
		sameTable := c.OfKey() || sqltext.TableName(c.Table) == sqltext.TableName(s.gap.Collection())
		if write := f.unmatched; write != nil {
			return sameTable && c.Log.Node == write.To && c.Commit.At <= write.Response.At
		}
		missedByReader := s.gap.IsResponse && s.gap.From == action.Service(c.Log.Node)
		return missedByReader && (sameTable || c.Removes())
	case len(s.comparableRows()) == 0: // Any update may be normal then, so only a removal stands out.
		return s.blamed && c.Removes() && s.stated != trace.Doubled
	}
	return s.blamed && !c.Trims()
}

// A signature is what the same change of different rows has in common.
type signature struct{ verb, collection, columns, service, statement string }

func signatureOf(c *changes.Change) signature {
	s := signature{verb: c.Verb, collection: c.Collection()}
	for _, old := range c.Old {
		s.columns += old.Name + " "
	}
	if c.Statement != nil {
		s.service, s.statement = action.Service(c.Statement.From), c.Statement.Verb
	}
	return s
}

// countSignatures counts how many values have had each kind of hidden change. With beforeGap, it ignores what happened
// to a value after it took the hop that the subject has missed, because it is normal to delete a job once it is done.
func (s *subject) countSignatures(values []*paths.Path, beforeGap bool) map[signature]int {
	counts := make(map[signature]int)
	for _, p := range values {
		seen := make(map[signature]bool)
		for _, c := range s.run.hiddenChanges(p) {
			afterwards := beforeGap && s.gap.takers[p] != nil && c.Commit.At >= s.gap.takers[p].first.At
			if kind := signatureOf(c); !afterwards && !seen[kind] {
				seen[kind] = true
				counts[kind]++
			}
		}
	}
	return counts
}

// describeChange returns a sentence on a change and the statement that made it.
func (s *subject) describeChange(c *changes.Change, when string) string {
	server, by, effect := c.Log.Node, c.Statement, s.describeEffect(c)+when
	switch {
	case c.Trims():
		return fmt.Sprintf("While it was still waiting in %s, %s ran %s on that key.",
			c.RowName(), server, c.TextAround(s.Pattern))
	case by == nil && c.DeletesKey() && !c.Commit.Untimed:
		return fmt.Sprintf("%s %s with no recorded command, as it does when a key expires or is evicted.",
			server, effect)
	case by == nil:
		return fmt.Sprintf("An unknown statement on %s %s.", server, effect)
	case c.Indirect && c.OfKey():
		return fmt.Sprintf("A script from %s %s.", by.From, effect)
	case c.Indirect:
		return fmt.Sprintf("%s %s, as an indirect effect of the transaction in which %s ran %s.",
			server, effect, by.From, by.Verb)
	}
	return fmt.Sprintf("The %s from %s %s, without naming it.", c.Verb, by.From, effect)
}

func (s *subject) describeEffect(c *changes.Change) string {
	switch {
	case c.OfKey() && c.Removes():
		return fmt.Sprintf("removed %s from %s", s.Name, c.RowName())
	case c.OfKey():
		return fmt.Sprintf("changed %s in %s", s.Name, c.RowName())
	case c.Removes():
		return fmt.Sprintf("deleted the row of %s in %s", s.Name, c.Table)
	}
	return fmt.Sprintf("changed the row of %s in %s", s.Name, c.Table)
}

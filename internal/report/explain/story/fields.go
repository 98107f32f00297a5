package story

// This file finds who has changed the fields that a story's branches test.

import (
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// maxAssignments is how many assignments a story shows.
const maxAssignments = 2

// assignments returns the last ones to the fields that some branches test.
func (t *builder) assignments(readers []*trace.Branch) (events []Event) {
	for _, reader := range readers {
		b, a := t.lastAssignment(reader)
		shown := func(e Event) bool { return e.Place == a.Place }
		if b == nil || b.Func == reader.Func || reader.Catches {
			continue
		}
		isSetUp := b.At < t.firstFault-slow && t.firstFault < t.failed.At // the twin has done the same
		if isSetUp || !outsideTests(reader) || slices.ContainsFunc(events, shown) {
			continue
		}
		text := "changes the field " + a.Field + " by `" + short(a.Text, maxWords) + "`"
		events = append(events, Event{
			Kind: Branch, At: b.At, Node: b.Node, Text: text, Place: a.Place, First: b.Next, Last: b.Next,
		})
	}
	return events[:min(len(events), maxAssignments)]
}

// lastAssignment returns the last branch before another that changes a field which that one tests, in the same package
// and process. It returns nil if that is not known, because only the first and the last time of a frequent branch are.
func (t *builder) lastAssignment(reader *trace.Branch) (last *trace.Branch, assignment trace.Assignment) {
	c, ends := t.Run.Code, t.All(action.Process)
	frequent, past := make(map[string]bool), false
	for i := range c.Branches {
		b := &c.Branches[i]
		past = past || b == reader
		n := slices.IndexFunc(c.Sets[b.Place], func(a trace.Assignment) bool { return slices.Contains(reader.Tests, a.Field) })
		between := func(end *action.Action) bool {
			return end.From == b.Node && (end.Event < b.Next) != (end.Event < reader.Next)
		}
		switch {
		case n < 0 || b.Node != reader.Node || b.Package() != reader.Package():
		case slices.ContainsFunc(ends, between):
		case !past:
			last, assignment = b, c.Sets[b.Place][n]
			frequent[b.Place] = b.Times > trace.RareTimes
		case frequent[b.Place]: // it may have run at any time in between
			return nil, assignment
		}
	}
	return last, assignment
}

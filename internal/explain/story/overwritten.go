package story

// This file finds a lost update of a row or key, in a failure that names no value which could be followed.

import (
	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/explain/detect"
	"github.com/terrella-go/terrella/internal/explain/flow"
)

// overwritten shows a client that has read the key of some requests, and has replaced its value although another
// had written in between. That is often harmless, so it counts only if it never happens in the twin.
func (t *builder) overwritten(requests []*action.Action) []Event {
	if t.twin == nil || len(requests) == 0 {
		return nil
	}
	run := flow.Read(t.History)
	check := flow.Last(run.Items, func(it *flow.Item) bool { return it.Action == requests[len(requests)-1] })
	if check == nil {
		return nil
	}
	found := detect.FirstStaleWrite(run, check)
	if found == nil || detect.FirstStaleWrite(flow.Read(t.twin), check) != nil {
		return nil
	}
	read, lost, write := t.eventOf(found.Read.Action), t.eventOf(found.Lost.Action), t.eventOf(found.Write.Action)
	write.Counts, write.Wrong = &[2]int{1, 0}, true
	write.Note = "this replaces the write at " + t.clock(lost.At) + ", which its read at " + t.clock(read.At) +
		" had not seen"
	events := []Event{read, lost, write}
	for _, a := range t.All(action.Message) { // a lock that is taken too late shows here
		between := a.Event > found.Read.Event && a.Event < found.Write.Event
		if between && a.From == write.Node && a.To == write.Peer && hasOwnLine(a) && len(events) < mostDifferences {
			events = append(events, t.eventOf(a))
		}
	}
	return events
}

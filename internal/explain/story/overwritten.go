package story

// This file finds a lost update of a key, in a failure that names no value which could be followed.

import (
	"slices"

	"github.com/terrella-go/terrella/internal/explain/action"
)

// overwritten tells of a goroutine that has read the key of some requests, and has replaced its value although another
// had written in between. That is often harmless, so it counts only if it never happens in the twin.
func (t *teller) overwritten(requests []*action.Action) []Event {
	if t.twin == nil || len(requests) == 0 {
		return nil
	}
	check := requests[len(requests)-1]
	found := staleWrite(t.History, check)
	if found == nil || staleWrite(t.twin, check) != nil {
		return nil
	}
	read, lost, write := t.eventOf(found.read), t.eventOf(found.lost), t.eventOf(found.write)
	write.Counts, write.Wrong = &[2]int{1, 0}, true
	write.Note = "this replaces the write at " + t.clock(lost.At) + ", which its read at " + t.clock(read.At) +
		" had not seen"
	events := []Event{read, lost, write}
	for _, a := range t.All(action.Message) { // a lock that is taken too late shows here
		between := a.Event > found.read.Event && a.Event < found.write.Event
		if between && a.From == write.Node && a.To == write.Peer && isTold(a) && len(events) < mostDifferences {
			events = append(events, t.eventOf(a))
		}
	}
	return events
}

// A lostUpdate is a read and a write of one goroutine, with the write of another between them.
type lostUpdate struct{ read, lost, write *action.Action }

// staleWrite returns the first lost update of the key that a check has read, or nil.
func staleWrite(h *action.History, check *action.Action) *lostUpdate {
	type sender struct {
		node      string
		goroutine uint64
	}
	open := make(map[sender]*lostUpdate)
	for _, a := range byArrival(h) {
		by := sender{a.From, a.Goroutine}
		switch u := open[by]; {
		case a.To != check.To || a.Key() == "" || a.Key() != check.Key() || a.Reply == nil || isRefused(a):
		case a.OnlyReads():
			open[by] = &lostUpdate{read: a}
		case u != nil && u.lost != nil && replacesValue(a):
			u.write = a
			return u
		default:
			delete(open, by)
			for _, other := range open {
				other.lost = a
			}
		}
	}
	return nil
}

// replacesValue reports whether a write has taken effect at once, and leaves nothing of what its key held.
func replacesValue(a *action.Action) bool {
	isSet := slices.Contains([]string{"SET", "SETEX", "PSETEX"}, a.Verb) && a.Reply.Text == "OK"
	return isSet || a.Speaks("http") && a.Decoded.Verb == "PUT"
}

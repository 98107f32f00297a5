package story

import (
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// overtaken shows two writes of one sender that have taken effect in another order than in the twin, if the failure
// names the data of both. A retry that lets a later write go first is the usual reason.
func (t *builder) overtaken() []Event {
	if t.twin == nil {
		return nil
	}
	var here, there []*action.Action
	for _, value := range match.Candidates(headline(t.Run.Failure)) {
		if a, b := firstEffect(t.History, value), firstEffect(t.twin, value); a != nil && b != nil {
			here, there = append(here, a), append(there, b)
		}
	}
	for i, first := range here {
		for j, second := range here {
			swapped := first.Arrival < second.Arrival && there[i].Arrival > there[j].Arrival
			if swapped && first.From == second.From && first.To == second.To {
				e := t.eventOf(first)
				e.Note = "it overtakes the write at " + t.clock(second.At) +
					", which comes first in the run that passes"
				return []Event{e, t.eventOf(second)}
			}
		}
	}
	return nil
}

// firstEffect returns the first write with a value that a server has accepted, or nil.
func firstEffect(h *action.History, value string) *action.Action {
	has := func(f trace.Field) bool { return match.Contains(f.Value, value) }
	for _, a := range h.All(action.Message) {
		accepted := isRequest(a) && a.Reply != nil && !isRefused(a)
		if accepted && !a.OnlyReads() && slices.ContainsFunc(a.Fields, has) {
			return a
		}
	}
	return nil
}

func isRequest(a *action.Action) bool {
	return a.Decoded != nil && !a.Decoded.Answer && !a.Decoded.Routine
}

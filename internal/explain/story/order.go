package story

// This file explains a failure that needs no fault, by the order of the requests that conflict.

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/explain/match"
	"github.com/terrella-go/terrella/internal/trace"
)

// nearby is how many requests for the same data may lie between two that have changed places.
const nearby = 50

// A request is known in both runs by what it says, and by how often that has been said before.
type request struct {
	from, to, text string
	nth            int
}

// An access is a request for a table, a key or a resource. Its twin is the same request in the other run, or nil.
type access struct {
	*action.Action
	twin *action.Action
}

// accesses returns those of the failing run by their server and data, in the order in which they have arrived.
func (t *builder) accesses() map[[2]string][]access {
	all, twins := make(map[[2]string][]access), make(map[request]*action.Action)
	for _, h := range []*action.History{t.twin, t.History} {
		times := make(map[request]int)
		for _, a := range byArrival(h) {
			data := [2]string{a.To, a.Key() + a.Table()}
			if data[1] == "" || a.Reply == nil || a.At > t.last {
				continue
			}
			r := request{from: action.Service(a.From), to: a.To, text: textOf(a)}
			times[r]++
			if r.nth = times[r]; h == t.twin {
				twins[r] = a
			} else {
				all[data] = append(all[data], access{a, twins[r]})
			}
		}
	}
	return all
}

// byArrival returns the messages of a run in the order in which they have arrived.
func byArrival(h *action.History) []*action.Action {
	list := h.All(action.Message)
	slices.SortStableFunc(list, func(a, b *action.Action) int { return cmp.Compare(a.Arrival, b.Arrival) })
	return list
}

// swaps returns each request that gets another answer than in the twin, with a write of the same data that has changed
// places with it. They are in the order of the run.
func (t *builder) swaps() (found [][2]access) {
	for _, all := range t.accesses() {
		for i, a := range all {
			if a.twin == nil || textOf(a.Reply) == textOf(a.twin.Reply) {
				continue
			}
			swapped := func(w access) bool {
				return w.twin != nil && !w.OnlyReads() && (w.Arrival < a.Arrival) != (w.twin.Arrival < a.twin.Arrival)
			}
			around := all[max(0, i-nearby):min(len(all), i+nearby)]
			if n := slices.IndexFunc(around, swapped); n >= 0 {
				found = append(found, [2]access{a, around[n]})
			}
		}
	}
	slices.SortFunc(found, func(a, b [2]access) int { return cmp.Compare(a[0].Event, b[0].Event) })
	return found
}

// reordered shows a swap, if the twin has another schedule. It is the first that has a part in what is shown already, or
// else the first of all. It adds the next request of the same sender, which may rest on the answer.
func (t *builder) reordered(shown []Event) []Event {
	if t.twin == nil || t.neededFault() >= 0 {
		return nil
	}
	swaps := t.swaps()
	if len(swaps) == 0 {
		return nil
	}
	next := func(a access) *action.Action {
		i := slices.IndexFunc(t.Actions, func(b *action.Action) bool {
			return b.Event > a.Event && b.Goroutine == a.Goroutine && b.To == a.To && hasOwnLine(b)
		})
		return t.Actions[max(i, slices.Index(t.Actions, a.Action))]
	}
	isKnown := func(s [2]access) bool {
		return slices.ContainsFunc(shown, func(e Event) bool { return e.First == s[1].Event || e.First == next(s[0]).Event })
	}
	swap := swaps[max(0, slices.IndexFunc(swaps, isKnown))]
	a, write, side := swap[0], swap[1], "before"
	if a.Arrival < write.Arrival {
		side = "after"
	}
	e := t.eventOf(a.Action)
	e.Counts = &[2]int{1, 0}
	e.Note = fmt.Sprintf("in the run that passes, it comes %s the %s at %s, and gets: %s",
		side, write.Verb, clock(write.At, t.failed.At), eventOf(a.twin, t.twin.End).Result)
	return []Event{e, t.eventOf(write.Action), t.eventOf(next(a))}
}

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

package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/trace/hang"
)

// This file tells of work that never came to its end: it hangs, or a crash has cut it off.

// code returns what the program did around the events that are told, in order and with at most so many
// branches. It also says in a sentence what hangs.
func (h *history) code(passing *trace.Run, most int) (events []Event, stuck string) {
	if h.run.Code == nil {
		return nil, ""
	}
	var other *trace.Code
	if passing != nil {
		other = passing.Code
	}
	events, stuck = h.hangs(other)
	events = append(events, h.cutOff()...)
	events = append(events, h.branches(other, max(most-len(events)/2, 1))...)
	slices.SortStableFunc(events, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	return events, stuck
}

// mostHangs is how many hangs a story tells.
const mostHangs = 2

// hangs returns the waits that never end. A wait without a certain reason may be an idle worker's, so it counts only
// if no goroutine waits at that line when the passing run ends.
func (h *history) hangs(passing *trace.Code) (events []Event, stuck string) {
	c := h.run.Code
	usual := func(g *trace.Goroutine) bool {
		return passing == nil || g.Node == "" || slices.ContainsFunc(passing.Left, func(o trace.Goroutine) bool {
			return o.Own().Place == g.Own().Place
		})
	}
	since := c.End - hang.Long
	if strings.HasPrefix(h.message, "deadlock: ") { // nothing would ever have ended these waits
		since = c.End
	}
	all := slices.DeleteFunc(hang.Find(c.Left, since), func(x hang.Hang) bool { return !x.Certain && usual(x.Chain[0]) })
	told := make(map[uint64]bool)
	for i, x := range all[:min(len(all), mostHangs)] {
		head, end := x.Chain[0], x.Chain[len(x.Chain)-1]
		if i == 0 {
			stuck = sentence(x)
		}
		for _, g := range x.Chain {
			if told[g.Number] || g.Frames == nil {
				continue
			}
			e := h.stoppedAt(g, Wait, g.Since)
			if e.Text, e.Wrong, told[g.Number] = hang.Line(g), x.Certain, true; end.Frames == nil && g.Holder == 0 {
				e.Text = hang.Line(end) // the standard library waits for it
			}
			events = append(events, e)
		}
		events = append(events, h.faultsBefore(head, end)...)
	}
	return events, stuck
}

// sentence says what hangs.
func sentence(x hang.Hang) string {
	g := x.Chain[0]
	text := fmt.Sprintf("%s has waited in %s since %s", cmp.Or(g.Node, "The test"), g.Own().Place, shortTime(g.Since))
	switch {
	case !x.Certain:
		return text + ". Nothing waits there at the end of a similar run that passes."
	case g.Node != "":
		return "Stuck work: " + text + "."
	}
	return text + "."
}

// stoppedAt returns an event at the innermost call of a goroutine, with the line of the tests' module that led there.
func (h *history) stoppedAt(g *trace.Goroutine, kind Kind, at time.Duration) Event {
	n, _ := slices.BinarySearchFunc(h.run.Events, at+1, func(e trace.Event, at time.Duration) int { return cmp.Compare(e.At, at) })
	e := Event{Kind: kind, At: at, Node: g.Node, Place: g.Frames[0].Place, First: uint64(n), Last: uint64(n)}
	for _, f := range g.Frames[1:] {
		if f.Own && strings.Count(e.Caller, ",") < 1 {
			e.Caller = strings.TrimPrefix(e.Caller+", "+f.Place, ", ")
		}
	}
	return e
}

// faultsBefore returns the last fault that struck either end of a half-open connection before the wait began, unless
// the story has it.
func (h *history) faultsBefore(head, end *trace.Goroutine) []Event {
	if end.Socket == nil || end.Socket.Broken == "" {
		return nil
	}
	for _, d := range slices.Backward(h.deeds) {
		if d.Kind != Fault || d.At > head.Since+near || !slices.Contains(h.struck(d), end.Socket.Peer) {
			continue
		}
		if slices.ContainsFunc(h.told, func(e Event) bool { return e.Kind == Fault && e.At == d.At }) {
			return nil
		}
		return []Event{d.Event}
	}
	return nil
}

// cutOff returns the work that the crashes of a story have interrupted. A goroutine was at work if it had run just
// before, inside a call of the tests' module. Of those, the one that ran last counts.
func (h *history) cutOff() (events []Event) {
	for i := range h.run.Events {
		crash := &h.run.Events[i]
		told := func(e Event) bool {
			return (e.Kind == Fault || e.Kind == Process) && (e.At-crash.At).Abs() < together &&
				(e.Node == crash.Node || slices.Contains(e.Nodes, crash.Node))
		}
		if crash.Kind != trace.Crash || len(events) == mostOf || !slices.ContainsFunc(h.told, told) {
			continue
		}
		var last *trace.Goroutine
		for _, g := range h.run.Code.Crashes[crash.Number] {
			inCall := len(g.Frames) > 1 || g.State == "IO wait"
			busy := g.Own().Place != "" && g.State != "sleep" && crash.At-g.Since < near && inCall
			if busy && (last == nil || g.Since > last.Since) {
				last = &g
			}
		}
		if last != nil {
			e := h.stoppedAt(last, CutOff, crash.At)
			e.Text, e.First, e.Last = "is cut off in "+last.Own().Func, crash.Number+1, crash.Number+1
			events = append(events, e)
		}
	}
	return events
}

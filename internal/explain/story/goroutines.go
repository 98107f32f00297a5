package story

import (
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/trace"
)

// This file tells of the work that a crash has interrupted.

// stoppedAt returns an event at the innermost call of a goroutine, with the lines that have led there. Those are the
// user's own, unless a library has started the goroutine, or waits in a call that comes straight from the test.
func (t *teller) stoppedAt(g *trace.Goroutine, kind Kind, at time.Duration) Event {
	const mostOwn, mostOfLibrary = 2, 4
	callers := fromBothEnds(g.Frames[1:], mostOfLibrary)
	if own := g.Own().Place; own != "" && (kind != Wait || !inTest(own)) {
		callers = slices.DeleteFunc(slices.Clone(g.Frames[1:]), func(f trace.Frame) bool { return !f.Own })
		callers = callers[:min(len(callers), mostOwn)]
	}
	var places []string
	for _, f := range callers {
		places = append(places, f.Place)
	}
	n := t.EventAt(at + 1)
	e := Event{Kind: kind, At: at, Node: g.Node, Place: g.Frames[0].Place, First: n, Last: n}
	e.Caller = strings.Join(places, ", ")
	return e
}

// cutOff returns the work that the crashes of a story have interrupted. A goroutine was at work if it had run just
// before, inside a call of the tests' module. Of those, the one that ran last counts.
func (t *teller) cutOff(story []Event, usual map[string]bool) (events []Event) {
	for i := range t.Run.Events {
		crash := &t.Run.Events[i]
		told := func(e Event) bool {
			return (e.Kind == Fault || e.Kind == Process) && (e.At-crash.At).Abs() < together &&
				(e.Node == crash.Node || slices.Contains(e.Nodes, crash.Node))
		}
		if crash.Kind != trace.Crash || len(events) == mostGoroutines || !slices.ContainsFunc(story, told) {
			continue
		}
		var last *trace.Goroutine
		for _, g := range t.Run.Code.Crashes[crash.Number] {
			inCall := len(g.Frames) > 1 || g.State == "IO wait"
			busy := g.Own().Place != "" && g.State != "sleep" && crash.At-g.Since < time.Second && !g.Supplied && inCall &&
				usual[g.Frames[len(g.Frames)-1].Func] // else it only shuts the process down
			if busy && (last == nil || g.Since > last.Since) {
				last = &g
			}
		}
		if last != nil {
			e := t.stoppedAt(last, CutOff, crash.At)
			e.Text = "is interrupted in " + source.FuncName(last.Own().Func)
			e.First, e.Last = crash.Number+1, crash.Number+1
			events = append(events, e)
		}
	}
	return events
}

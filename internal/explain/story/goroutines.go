package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/explain/hang"
	"github.com/terrella-go/terrella/internal/trace"
)

// This file tells of work that never came to its end: it hangs, its goroutine has given up, or a crash has cut it off.

// hangs returns the waits that never end, a sentence on the first, and their goroutines. A wait without a certain reason may
// be an idle worker's, so it counts only if it has begun after the fork, and no goroutine waits at that line when the twin ends.
func (t *teller) hangs() (events []Event, stuck string, numbers []uint64) {
	c := t.Run.Code
	usual := func(g *trace.Goroutine) bool {
		return t.twin == nil || g.Node == "" || g.Since < t.fork ||
			slices.ContainsFunc(t.twinCode().Left, func(o trace.Goroutine) bool { return o.Own().Place == g.Own().Place })
	}
	since := c.End - hang.Long
	if t.Run.Problem.Wrong == trace.Deadlock { // nothing would ever have ended these waits
		since = c.End
	}
	all := slices.DeleteFunc(hang.Find(c.Left, since), func(x hang.Hang) bool { return !x.Certain && usual(x.Chain[0]) })
	asking := slices.DeleteFunc(slices.Clone(all), func(x hang.Hang) bool { return !t.isAsking(x.Chain[0]) })
	all = append(asking, slices.DeleteFunc(all, func(x hang.Hang) bool { return t.isAsking(x.Chain[0]) })...)
	for i, x := range all[:min(len(all), mostGoroutines)] {
		end := x.Chain[len(x.Chain)-1]
		if i == 0 {
			stuck = sentence(x)
		}
		for _, g := range x.Chain {
			if slices.Contains(numbers, g.Number) || g.Frames == nil {
				continue
			}
			e := t.stoppedAt(g, Wait, g.Since)
			if e.Text, e.Wrong = hang.Line(g), x.Certain; end.Frames == nil && g.Holder == 0 {
				e.Text = hang.Line(end) // the standard library waits for it
			}
			events, numbers = append(events, e), append(numbers, g.Number)
		}
	}
	return events, stuck, numbers
}

// isAsking reports whether a goroutine waits in an operation or a request that never ends. A server that waits for that
// client hangs too, but only as a result.
func (t *teller) isAsking(g *trace.Goroutine) bool {
	return slices.ContainsFunc(t.Actions, func(a *action.Action) bool {
		open := a.Kind == action.Operation && a.Last == a.Event || a.ExpectsAnswer() && !a.HungUp && (a.Reply == nil || !a.Reply.Arrived())
		return open && (a.Goroutine == g.Number || a.From == g.Node && (a.At-g.Since).Abs() < slow)
	})
}

// sentence says what hangs.
func sentence(x hang.Hang) string {
	g := x.Chain[0]
	text := fmt.Sprintf("%s has waited in %s since %s", cmp.Or(g.Node, "The test"), g.Own().Place, g.Since.Round(time.Microsecond))
	switch {
	case !x.Certain:
		return text + ". Nothing waits there at the end of a similar run that passes."
	case g.Node != "":
		return "Stuck work: " + text + "."
	}
	return text + "."
}

// A task is what the goroutines have in common that do the same work: their service, and their outermost function.
type task struct{ service, function string }

func tasksOf(c *trace.Code) map[task]int {
	counts := make(map[task]int)
	for _, g := range c.Left {
		if len(g.Frames) > 0 && !g.Supplied {
			counts[task{action.Service(g.Node), g.Frames[len(g.Frames)-1].Func}]++
		}
	}
	return counts
}

// ended returns the goroutines that have ended after unusual branches, some time before the failure, so that nothing does
// their task any more. In the twin something still does.
func (t *teller) ended(unusual []*trace.Branch) (events []Event, numbers []uint64) {
	c, ends := t.Run.Code, t.All(action.Process)
	here, there, over := tasksOf(c), tasksOf(t.twinCode()), map[uint64]bool{t.failed.Goroutine: true}
	for _, g := range c.Left {
		over[g.Number] = true
	}
	for _, b := range slices.Backward(unusual) {
		withProcess := slices.ContainsFunc(ends, func(end *action.Action) bool { return end.From == b.Node && end.At >= b.At })
		if len(b.Calls) == 0 || over[b.Goroutine] || withProcess || t.failed.At-b.At < slow || len(events) == mostGoroutines {
			continue
		}
		if k := (task{action.Service(b.Node), b.Calls[len(b.Calls)-1]}); here[k] == 0 && there[k] > 0 {
			e := Event{Kind: Ended, At: b.At, Node: b.Node, Counts: &[2]int{here[k], there[k]}, First: b.Next, Last: b.Next}
			for _, later := range c.Branches {
				if later.Goroutine == b.Goroutine {
					e.At, e.First, e.Last = later.At+1, later.Next, later.Next // just after its last branch
				}
			}
			e.Text, here[k] = "the last goroutine that runs "+k.function+" ends", there[k]
			events, numbers = append(events, e), append(numbers, b.Goroutine)
		}
	}
	return events, numbers
}

// stoppedAt returns an event at the innermost call of a goroutine, with the line of the tests' module that led there.
func (t *teller) stoppedAt(g *trace.Goroutine, kind Kind, at time.Duration) Event {
	n := t.EventAt(at + 1)
	e := Event{Kind: kind, At: at, Node: g.Node, Place: g.Frames[0].Place, First: n, Last: n}
	for _, f := range g.Frames[1:] {
		if f.Own && strings.Count(e.Caller, ",") < 1 {
			e.Caller = strings.TrimPrefix(e.Caller+", "+f.Place, ", ")
		}
	}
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
			e.Text, e.First, e.Last = "is cut off in "+last.Own().Func, crash.Number+1, crash.Number+1
			events = append(events, e)
		}
	}
	return events
}

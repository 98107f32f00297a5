package story

// This file subtracts the actions of the twin from those of the failing run.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// The room for differences.
const (
	maxDifferences = 6
	mostMissing    = 2
)

// onlyInTwin begins the text of an event that this run lacks.
const onlyInTwin = "only in the run that passes: "

// A class is what the actions have in common that are counted together: who does what, where, and how it ends.
type class struct {
	kind                           action.Kind
	from, to, place, verb, outcome string
}

// classOf returns the class of an action in a run that ends at some time. It is empty if the action does not count.
func classOf(a *action.Action, end time.Duration) class {
	c := class{a.Kind, action.Service(a.From), action.Service(a.To), a.Place, a.Verb, action.WithoutDigits(a.Result)}
	switch a.Kind {
	case action.Fault, action.Operation, action.Read:
		return class{}
	case action.Message:
		if a.Decoded == nil {
			c.verb = action.WithoutDigits(label(textOf(a)))
		}
		if c.outcome = outcomeOf(a, end); !hasOwnLine(a) || c.outcome == "" {
			return class{}
		}
	case action.Log:
		words := strings.Fields(action.WithoutDigits(a.Text)) // the first ones tell the lines of a library apart
		c.verb = strings.Join(words[:min(len(words), 3)], " ")
	case action.Write:
		c.outcome = fmt.Sprint(a.Lost(), a.Wanted > 0, a.Over > 0)
	}
	return c
}

// outcomeOf returns how a request has ended, without its data. It is empty if the run has ended first.
func outcomeOf(a *action.Action, end time.Duration) string {
	r := a.Reply
	switch {
	case r != nil && r.Arrived() && !r.Unread:
	case !a.ExpectsAnswer() && a.Arrived():
		return "arrives"
	case a.HungUp || a.Dropped != "" || end-a.At > slow:
		return noAnswer
	default:
		return ""
	}
	text := done
	if m := r.Decoded; m != nil && (m.Failed || m.Protocol != "redis") { // else the text is the data
		text = m.Text
	}
	return fmt.Sprint(strings.TrimSuffix(action.WithoutDigits(text), "s"), strings.HasPrefix(text, "0 "), r.ArrivedAt-a.At > slow)
}

// A difference is what the two runs have of one class.
type difference struct {
	class
	first  *action.Action
	all    [2][]*action.Action // of the failing run, and of its twin
	own    [2][]*action.Action // what only the failing run has, and only its twin
	counts [2]int              // of all actions, up to the end of the comparison
	total  int                 // of the failing run
	usual  bool                // it occurs before any fault
}

// A counted is an action with its class. Run is 0 for the one that fails, and 1 for its twin.
type counted struct {
	*action.Action
	class class
	run   int
}

// counted returns the actions of both runs up to the failure. What a server does inside counts only if a crash takes it,
// because its messages say the rest.
func (t *builder) counted() (all []counted) {
	for run, h := range []*action.History{t.History, t.twin} {
		if h == nil {
			break
		}
		supplied := suppliedNodes(h.Run)
		for _, a := range h.Actions {
			c := classOf(a, h.End)
			inServer := a.Kind != action.Message && a.Kind != action.Process && h.Run.Code != nil && (a.Place == "" || supplied[a.From])
			if inServer {
				c.verb, c.place = "", ""
			}
			if c != (class{}) && (!inServer || a.Lost()) && a.At <= t.last && (run > 0 || a.Event <= t.failed.Number) {
				all = append(all, counted{a, c, run})
			}
		}
	}
	return all
}

// subtract returns all classes, with the actions that the runs don't share.
func (t *builder) subtract() (all []*difference) {
	type moment struct {
		class
		at  time.Duration
		run int
	}
	actions, occurs, of := t.counted(), make(map[moment]bool), make(map[class]*difference)
	for _, a := range actions {
		occurs[moment{a.class, a.At, a.run}] = true
	}
	for _, a := range actions {
		d := of[a.class]
		if d == nil {
			d = &difference{class: a.class, first: a.Action}
			of[a.class], all = d, append(all, d)
		}
		d.all[a.run] = append(d.all[a.run], a.Action)
		if d.total += 1 - a.run; a.At <= t.end {
			d.counts[a.run]++
		}
		early := max(a.At, a.Until, a.UndoneAt, a.DamagedAt) < t.firstFault && d.outcome != noAnswer
		d.usual = d.usual || early
		if !occurs[moment{a.class, a.At, 1 - a.run}] && (t.twin != nil || !early) {
			d.own[a.run] = append(d.own[a.run], a.Action)
		}
	}
	return all
}

// suppliedNodes returns those that run a server which Terrella supplies.
func suppliedNodes(run *trace.Run) map[string]bool {
	nodes := make(map[string]bool)
	if run.Code != nil {
		for _, g := range run.Code.Left {
			if g.Supplied {
				nodes[g.Node] = true
			}
		}
	}
	return nodes
}

// isUndecoded reports whether the class is one of packets, whose bytes say little about what is the same request.
func (d *difference) isUndecoded() bool {
	return d.kind == action.Message && d.first.Decoded == nil && d.outcome != noAnswer
}

// isNew reports whether only the fault has brought such actions about. That they go on after the twin has ended is no news.
func (d *difference) isNew() bool {
	more := d.counts[0] > d.counts[1] && !d.isUndecoded()
	if len(d.own[0]) > 0 && d.own[0][0].Dropped != "" && d.own[0][0].OneWay && d.outcome == noAnswer {
		return true // nothing makes up for a lost datagram, even if the twin loses others
	}
	return len(d.own[0]) > 0 && len(d.own[1]) == 0 && !d.usual && (d.counts[1] == 0 || more)
}

// isMissing reports whether the fault has kept such actions from happening: all of them, or a quarter of the requests.
func (d *difference) isMissing() bool {
	switch {
	case len(d.own[0]) > 0 || len(d.own[1]) == 0 || d.counts[1] == 0 || d.from == action.Tester:
		return false
	case d.kind == action.Message:
		return !d.isUndecoded() && d.outcome != noAnswer && 4*(d.counts[1]-d.counts[0]) >= d.counts[1]
	}
	return (d.kind == action.Write || d.kind == action.Rename) && d.counts[0] == 0
}

// differences returns as many as there is room for: the requests that are repeated, the actions that only this run has, and
// those that it lacks.
func (t *builder) differences() []Event {
	events, all := t.repeats(), t.subtract()
	var added, missing []Event
	for _, d := range all {
		sameCall := func(o *difference) bool {
			return o.isNew() && o.kind != action.Error && o.kind != action.Log && o.place == d.place && o.from == d.from
		}
		endsOtherwise := func(a *action.Action) bool { // this run has the same action, with another outcome or none yet
			other := d.own[1][0]
			return a.At == other.At && a.From == other.From && a.To == other.To && a.Verb == other.Verb
		}
		switch skipped := t.skipped(d); {
		case t.isOfBystanders(d):
		case d.kind == action.Process && (t.isByFault(d.first) || d.first.Until == 0 && t.machine(d.first.From, false).Client):
		case d.kind == action.Process && t.Replicated(d.first.From) != nil: // see handovers
		case slices.Contains(ofFiles, d.kind) && t.IsStandby(d.first.From, t.last): // it has the primary's by now
		case d.kind == action.Error && slices.ContainsFunc(all, sameCall):
		case d.isNew():
			e := t.eventOf(d.own[0][0])
			if t.twin != nil {
				e.Counts = &[2]int{d.total, d.counts[1]}
			}
			added = append(added, e)
		case d.isMissing() && !slices.ContainsFunc(t.Actions, endsOtherwise):
			missing = append(missing, t.missing(d, d.own[1][0]))
		case skipped != nil:
			e := t.missing(d, skipped)
			if skipped.Kind == action.Write { // only its data tells it from the others
				e.Text += ": " + brief(skipped.Field("data"))
			}
			missing = append(missing, e)
		}
	}
	if t.twin == nil && slices.ContainsFunc(added, func(e Event) bool { return e.Wrong }) { // much is new after a fault
		added = slices.DeleteFunc(added, func(e Event) bool { return !e.Wrong && (e.Kind == Disk || e.Kind == Request) })
	}
	for _, list := range [][]Event{added, fromBothEnds(inOrder(missing), mostMissing)} {
		list = slices.DeleteFunc(inOrder(list), func(e Event) bool { return slices.ContainsFunc(events, e.same) })
		events = append(events, fromBothEnds(list, maxDifferences-len(events))...)
	}
	return events
}

// missing shows an action of a class that the twin has more often.
func (t *builder) missing(d *difference, a *action.Action) Event {
	e := t.inTwin(a)
	e.Counts = &d.counts
	return e
}

// inTwin shows an action that only the twin has.
func (t *builder) inTwin(a *action.Action) Event {
	e := eventOf(a, t.twin.End)
	e.Kind, e.Text, e.Wrong = Missing, onlyInTwin+e.Text, false
	e.First, e.Last = t.EventAt(e.At), t.EventAt(e.At)
	return e
}

// isByFault reports whether a process has ended because of a fault, which shows it already.
func (t *builder) isByFault(end *action.Action) bool {
	return slices.ContainsFunc(t.All(action.Fault), func(f *action.Action) bool {
		return f.At <= end.At && end.At <= max(f.Until, f.At) && slices.Contains(f.Nodes, end.From)
	})
}

// fromBothEnds returns at most so many items: the first ones are nearest to the fault, and the last ones to the failure.
func fromBothEnds[T any](all []T, most int) []T {
	if most = max(most, 0); len(all) <= most {
		return all
	}
	return slices.Concat(all[:most/2], all[len(all)-(most+1)/2:])
}

// ofFiles are the kinds of actions that change files.
var ofFiles = []action.Kind{action.Write, action.Rename, action.Remove, action.Loss}

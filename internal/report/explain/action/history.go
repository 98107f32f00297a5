package action

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A History is the actions of a run.
type History struct {
	Run *trace.Run
	// Actions are in the order of their first events.
	Actions []*Action
	// Up has the times in which a process ran on each node. The last one may have no end, which is then below 0.
	Up map[string][][2]time.Duration
	// End is the time of the last event.
	End time.Duration
}

// A reader goes through the events of a run once.
type reader struct {
	*History
	network network
	disks   disks
	begun   map[uint64]*Action        // faults and operations, by their events
	fault   *Action                   // the latest
	ends    map[string]*Action        // of each node: the last end of its process
	said    map[uint64]*trace.Message // structured log lines, by their events
	atCalls []faultAtCall
}

// Of reads a run.
func Of(run *trace.Run) *History {
	r := &reader{
		History: &History{Run: run, Up: make(map[string][][2]time.Duration)}, disks: newDisks(),
		begun: make(map[uint64]*Action), ends: make(map[string]*Action), said: make(map[uint64]*trace.Message),
	}
	r.readMessages()
	attachments := run.Attachments
	for i := range run.Events {
		e, n := &run.Events[i], 0
		for n < len(attachments) && attachments[n].Event <= e.Number {
			n++
		}
		r.read(e, attachments[:n])
		r.End, attachments = e.At, attachments[n:]
	}
	if run.Code != nil {
		for _, c := range run.Code.Errors {
			r.Actions = append(r.Actions, OfFailedCall(c))
		}
	}
	slices.SortStableFunc(r.Actions, func(a, b *Action) int { return cmp.Or(cmp.Compare(a.Event, b.Event), cmp.Compare(a.At, b.At)) })
	r.addCallers()
	r.finishMessages()
	for _, a := range r.Actions {
		a.Nodes = slices.DeleteFunc(a.Nodes, func(word string) bool { return r.Up[word] == nil })
	}
	return r.History
}

func (r *reader) addCallers() {
	paths := make(map[uint64]trace.Attachment)
	for _, a := range r.Run.Attachments {
		if a.Key == trace.AttachedPath || a.Key == trace.AttachedOrigin {
			paths[a.Event] = a
		}
	}
	for _, a := range r.Actions {
		if path, ok := paths[a.Event]; ok && (a.Kind == Message || a.Kind == Write) {
			a.Callers, a.Delegated = strings.Split(string(path.Data), "\n"), path.Key == trace.AttachedOrigin
		}
	}
}

// OfFailedCall returns the action of a call on a socket or a file.
func OfFailedCall(c trace.FailedCall) *Action {
	before := max(c.Next, 1) - 1 // it has no event of its own
	return &Action{
		Kind: Error, Event: before, Last: before, At: c.At, From: c.Node, Goroutine: c.Goroutine,
		Verb: c.Call, Result: c.Error, Place: c.Place, Destination: c.Destination, Change: Change{File: c.File},
	}
}

// attached is the attachments of one event.
type attached []trace.Attachment

// get returns the first of some keys that an event has, or nil.
func (all attached) get(keys ...string) []byte {
	for _, key := range keys {
		if i := slices.IndexFunc(all, func(a trace.Attachment) bool { return a.Key == key }); i >= 0 {
			return all[i].Data
		}
	}
	return nil
}

func (r *reader) read(e *trace.Event, with attached) {
	switch e.Kind {
	case trace.Start, trace.Restart, trace.Exit, trace.Crash:
		r.process(e)
	case trace.Dial, trace.Send, trace.Deliver, trace.Drop, trace.Close:
		r.packet(e, with)
	case trace.Write, trace.Read, trace.Sync, trace.Rename, trace.Remove, trace.Lost:
		r.disk(e, with)
	case trace.FaultBegin:
		// One without a text is a part of another. If there is no other, the test has injected it by hand.
		text := string(with.get(trace.AttachedDecoded))
		if byHand := r.fault == nil || r.fault.Text == r.fault.Verb && r.fault.Last != r.fault.Event; text != "" || byHand {
			a := r.add(e, Fault, e.Subject, cmp.Or(text, e.Subject))
			a.Nodes = strings.FieldsFunc(e.Subject, func(c rune) bool { return c == ' ' || c == ',' })
			r.begun[e.Number], r.fault = a, a
			r.noteCall(a, with)
		}
	case trace.Call:
		r.begun[e.Number] = r.add(e, Operation, "", cmp.Or(string(with.get(trace.AttachedInput)), e.Subject))
	case trace.FaultEnd, trace.Return:
		if a := r.begun[e.Cause]; a != nil {
			a.end(e)
			a.Shown = string(with.get(trace.AttachedOutput))
			a.Answer = string(with.get(trace.AttachedAnswer))
			a.Result = cmp.Or(e.Attr("error").Text, e.Attr("outcome").Text)
		}
	case trace.LogLine:
		line := messageOf(e.Subject)
		a := r.add(e, Log, e.Place, line)
		a.Fields = []trace.Field{{Name: "line", Value: line}}
		if m := r.said[e.Number]; m != nil {
			a.Text, a.Facts = m.Text, m.Fields
		}
	}
}

func (r *reader) add(e *trace.Event, kind Kind, verb, text string) *Action {
	a := &Action{
		Kind: kind, Event: e.Number, Last: e.Number, At: e.At, From: e.Node, Goroutine: e.Goroutine,
		Verb: verb, Text: text, Place: e.Place,
	}
	r.Actions = append(r.Actions, a)
	return a
}

func (a *Action) end(e *trace.Event) { a.Until, a.Last = e.At, e.Number }

// The texts of the ends of processes.
const Stops, IsKilled, LosesPower = "stops", "is killed", "loses power"

// process follows the lives of processes.
func (r *reader) process(e *trace.Event) {
	up := r.Up[e.Node]
	running := len(up) > 0 && up[len(up)-1][1] < 0
	switch {
	case e.Kind == trace.Start || e.Kind == trace.Restart:
		if !running {
			r.Up[e.Node] = append(up, [2]time.Duration{e.At, -1})
		}
		if last := r.ends[e.Node]; last != nil {
			last.end(e)
			delete(r.ends, e.Node)
		}
	case r.ends[e.Node] == nil: // else the event before was the same end
		text := Stops
		if e.Kind == trace.Crash && e.Attr("how").Text == "power failure" {
			text = LosesPower
		} else if e.Kind == trace.Crash {
			text = IsKilled
		}
		if r.ends[e.Node] = r.add(e, Process, text, text); running {
			up[len(up)-1][1] = e.At
		}
	}
}

// All returns the actions of one kind.
func (h *History) All(kind Kind) (all []*Action) {
	for _, a := range h.Actions {
		if a.Kind == kind {
			all = append(all, a)
		}
	}
	return all
}

// EventAt returns the number of the first event at or after a time, or else that of the last event.
func (h *History) EventAt(at time.Duration) uint64 {
	events := h.Run.Events
	if len(events) == 0 {
		return 0
	}
	return events[sort.Search(len(events)-1, func(i int) bool { return events[i].At >= at })].Number
}

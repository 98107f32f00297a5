package story

// This file puts the way of an error into one line: the call, its error, and the place that handles or drops it.

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/world/trace"
)

func (t *builder) describeError(p *errorPath) Event {
	b := p.origin
	e := t.branchEvent(b)
	if e.Counts != nil {
		e.Counts = &[2]int{p.timesIn(t.Run.Code), p.timesIn(t.twinCode())}
	}
	if failed, reason := t.reasonOf(b); b.Catches || b.Past && reason != "" {
		e.Text, e.failedCall = source.FuncName(b.Func)+" gets an error", failed
		if b.Call != "" {
			e.Text = code(b.Call) + " fails"
		}
		if reason != "" {
			e.Text += " (" + short(reason, maxWords) + ")"
		}
	}
	if b.Catches && !passesError(b) && p.end().Func != b.Func {
		e.Text += ", which leads to " + code(b.Text)
	}
	t.describeEnd(&e, p)
	if t.hasStuckWait && e.Note == "" {
		e.Note = p.describeExits()
	}
	if e.Caller != "" && strings.Contains(e.Text, e.Caller) {
		e.Caller = ""
	}
	return e
}

// describeEnd adds to the line of an error what becomes of it.
func (t *builder) describeEnd(e *Event, p *errorPath) {
	switch b := p.origin; {
	case p.isOnlyNoted(e.failedCall):
		e.Text += ", " + p.handler.Place + " runs " + handling(p.handler) + e.describeDestination(e.failedCall.Destination)
	case p.handler == b && b.Call == "":
		e.Text += ", and handles it by " + handling(b)
	case p.handler == b:
		e.Text += ", and is handled by " + handling(b)
	case p.handler != nil:
		e.Text += ", and " + p.handler.Place + " handles the error by " + handling(p.handler)
	case inTest(b.Place) && !b.Catches && p.last.Ignored == nil: // a check of the test has made the error
	case t.failsTheCheck(p):
		e.Text += ", and the error is passed up to " + p.last.Stop.Place
	case p.last.Ignored != nil, p.last.Stop != nil && !slices.Contains(p.kept, p.last):
		e.Text += e.describeDestination(p.last.Destination)
	case slices.Contains(p.kept, p.last):
		e.Text += ", and " + p.last.Place + " passes the error on by " + code(p.last.Text)
	case p.last.Place != b.Place:
		e.Text += ", and the error is passed up to " + p.last.Place
	case b.Catches:
		e.Text += ", which leads to " + code(b.Text)
	}
}

// failsTheCheck reports whether an error reaches the test, which then fails at once.
func (t *builder) failsTheCheck(p *errorPath) bool {
	atOnce := p.last.Goroutine == t.failed.Goroutine && t.failed.At-p.last.At < together
	return atOnce && p.last.Ignored == nil && p.last.Stop != nil && inTest(p.last.Stop.Place)
}

// handling quotes what a handler does, with its condition if that is more than a check for an error.
func handling(b *trace.Branch) string {
	switch {
	case b.Text == "":
		return code(b.Lead)
	case b.Past, b.Catches && !strings.Contains(b.Lead, "&&"):
		return code(b.Text)
	}
	return code(b.Text) + " under " + code(b.Lead)
}

// isOnlyNoted reports whether the function of the handler still returns the error of a failed call, which may be nil.
func (p *errorPath) isOnlyNoted(failed *action.Action) bool {
	if p.handler == nil || failed == nil || failed.Stop == nil {
		return false
	}
	return failed.Stop.Func != p.handler.Func && slices.Contains(p.handler.Calls, failed.Stop.Func)
}

// describeExits names the last functions that an error has left before its handler, or returns "". One of them may have
// kept what a stuck goroutine waits for.
func (p *errorPath) describeExits() string {
	calls := p.origin.Calls
	i := slices.Index(calls, p.end().Func)
	if p.handler == nil || i < 2 {
		return ""
	}
	return "it comes up through " + source.FuncName(calls[i-2]) + " and " + source.FuncName(calls[i-1])
}

// describeDestination returns the end of an event's sentence about an error, or "". It may give the event a note.
func (e *Event) describeDestination(d trace.Destination) string {
	e.ignoredAt = d.IgnoredAt()
	switch s := d.Ignored; {
	case s != nil && s.Check != "":
		return ", and " + s.Place + " never checks " + code(s.Check) + " after " + code(s.Text)
	case s != nil:
		return ", and " + s.Place + " ignores the error of " + code(s.Text)
	case d.Stop != nil && d.Stop.Catches && inTest(d.Stop.Place):
		return ", and " + d.Stop.Place + " handles the error"
	case d.Stop != nil:
		e.Note = "from " + d.Stop.Place + " on, it runs " + d.Stop.Runs
		name := source.FuncName(d.Stop.Func)
		if d.Stop.IsClosure() {
			name = "a closure in " + name
		}
		if d.Stop.HandsOn {
			return ", and " + name + " hands the error on"
		}
		return ", and " + name + " does not return the error"
	}
	return ""
}

// ignoredCall returns the last call of the system that a fault has failed, and whose error the program ignores. That
// fault may be an earlier one, which the twin has too. It returns nothing if one of some events says so already.
func (t *builder) ignoredCall(shown []Event) []Event {
	all := t.All(action.Error)
	for _, a := range slices.Backward(all) {
		if a.Ignored == nil || inTest(a.Ignored.Place) || a.At > t.last || t.isBystander(a.From) {
			continue
		}
		isUsual := func(o *action.Action) bool { return o.At < t.firstFault && o.IgnoredAt() == a.IgnoredAt() }
		mayBeHarmless := a.At < t.fork && len(t.All(action.Fault)) > maxFaults // the faults are not minimized
		if mayBeHarmless || slices.ContainsFunc(all, isUsual) {
			continue
		}
		if slices.ContainsFunc(shown, func(e Event) bool { return e.ignoredAt == a.Ignored.Place }) {
			return nil
		}
		isAlike := func(o *action.Action) bool { return a.At-o.At < together && o.IgnoredAt() == a.IgnoredAt() }
		return []Event{t.eventOf(all[slices.IndexFunc(all, isAlike)])}
	}
	return nil
}

// quietEnd is for a run in which no branch sees an error. It returns the last read that has found its connection
// closed where the twin never does, since the program may have taken that for the end of its data.
func (t *builder) quietEnd() []Event {
	if t.twin == nil || t.Run.Code == nil || len(t.errors) > 0 {
		return nil
	}
	for _, c := range slices.Backward(t.Run.Code.EOFs) {
		isAlike := func(o trace.FailedCall) bool { return o.Place == c.Place && o.Error == c.Error }
		inTime := t.fork <= c.At && c.At <= t.last
		if c.Stop != nil && inTime && !t.isBystander(c.Node) && !slices.ContainsFunc(t.twinCode().EOFs, isAlike) {
			e := t.eventOf(action.OfFailedCall(c))
			e.Counts = &[2]int{1, 0}
			return []Event{e}
		}
	}
	return nil
}

// reasonOf returns the call of the system or the request that has just failed when a branch finds an error, and why.
// The end of a connection is only a reason.
func (t *builder) reasonOf(b *trace.Branch) (failed *action.Action, reason string) {
	for _, c := range t.Run.Code.EOFs {
		if c.Goroutine == b.Goroutine && c.At <= b.At && b.At-c.At < together {
			reason = c.Error
		}
	}
	for _, a := range t.Actions {
		switch {
		case a.At > b.At, a.At == b.At && a.Event >= b.Next:
			return failed, reason
		case a.Goroutine != b.Goroutine, failed != nil && failed.At == a.At: // the cleanup may fail too
		case a.Kind == action.Error && b.At-a.At < together:
			failed, reason = a, a.Result
		case failed == nil && reason != "" && a.Kind != action.Error: // the read has come after the last response
		case isRefused(a) && a.Reply.Arrived() && (b.At-a.Reply.ArrivedAt).Abs() < together:
			failed, reason = a, textOf(a.Reply)
		}
	}
	return failed, reason
}

// withoutFoldedCalls drops the failed calls of the system whose errors a line of code shows too.
func withoutFoldedCalls(events, code []Event) []Event {
	return slices.DeleteFunc(events, func(e Event) bool {
		shows := func(c Event) bool { return c.failedCall != nil && c.failedCall.Event == e.First }
		return e.Kind == Error && slices.ContainsFunc(code, shows)
	})
}

package story

// This file folds the way of an error up the stack into one line: the call, its error, and the place that handles or
// drops it.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/trace"
)

// An errorPath is the way of one error.
type errorPath struct {
	// origin is the first branch that sees or makes the error, and last is the last one that passes it on.
	origin, last *trace.Branch
	// handler is the branch that does something else with it. It is nil if there is none, or if a caller ignores it.
	handler *trace.Branch
	// folded has all branches that the line stands for. Those in kept have lines of their own as well, because they
	// change a field on the way.
	folded, kept []*trace.Branch
}

func (p *errorPath) end() *trace.Branch { return cmp.Or(p.handler, p.last) }

// timesIn returns how often a run can have gone the whole way. Other errors may share its origin or its end.
func (p *errorPath) timesIn(c *trace.Code) int {
	return min(timesOf(c, p.origin.Place), timesOf(c, p.end().Place))
}

func passesError(b *trace.Branch) bool { return b.Passes || b.Fails && !b.Past }

// errorPaths returns the ways of the errors that only this run has.
func (t *teller) errorPaths() (all []*errorPath) {
	folded := make(map[*trace.Branch]bool)
	for i, b := range t.unusual {
		if folded[b] || !b.Catches && !passesError(b) {
			continue
		}
		p := t.followError(i)
		for _, part := range p.folded {
			folded[part] = true
		}
		if n := len(all); n > 0 && all[n-1].leadsTo(p) {
			all[n-1].join(p)
		} else {
			all = append(all, p)
		}
	}
	return all
}

// leadsTo reports whether the next error is the same one. A library may store an error, or hand it to another
// goroutine, and then it turns up again at once.
func (p *errorPath) leadsTo(next *errorPath) bool {
	end := p.end()
	atOnce := end.Node == next.origin.Node && next.origin.At-end.At < together/10
	return atOnce && !end.Own && (end.Goroutine == next.origin.Goroutine || !next.origin.Own)
}

func (p *errorPath) join(next *errorPath) {
	p.last, p.handler = next.last, next.handler
	p.folded, p.kept = append(p.folded, next.folded...), append(p.kept, next.kept...)
}

// followError follows the error of the i-th unusual branch. What a library does before it has passed the error on for
// the last time is left out, unless it changes a field because of the error.
func (t *teller) followError(i int) *errorPath {
	origin := t.unusual[i]
	p := &errorPath{origin: origin, last: origin}
	var aside []*trace.Branch
	for _, b := range slices.Backward(t.unusual[:i]) {
		if origin.At-b.At > together {
			break
		}
		if b.Goroutine == origin.Goroutine && origin.Catches && !b.Own && isBelow(b, origin) {
			aside = append(aside, b)
		}
	}
	for n, b := range t.unusual[i:] {
		if b.At-p.last.At > slow || p.last.Ignored != nil && b.IgnoredAt() != p.last.IgnoredAt() {
			break
		}
		switch {
		case b.Goroutine != origin.Goroutine:
		case b == origin && !passesError(b), b.Catches && !passesError(b) && slices.Contains(p.last.Calls, b.Func):
			p.handler = innerHandler(b, t.unusual[i+n+1:])
			p.folded = append(p.folded, b, p.handler)
			return p
		case passesError(b) && (b == origin || b.Catches || isBelow(p.last, b)):
			p.last, p.folded, aside = b, append(p.folded, aside...), nil
			p.folded = append(p.folded, b)
			if b != origin && t.Run.Code.Sets[b.Place] != nil {
				p.kept = append(p.kept, b)
			}
		case !b.Own:
			aside = append(aside, b)
		}
	}
	return p
}

// innerHandler returns the next branch if that is inside of a handler, and else the handler itself.
func innerHandler(handler *trace.Branch, later []*trace.Branch) *trace.Branch {
	if len(later) == 0 || !strings.Contains(handler.Text, "{…}") {
		return handler
	}
	if b := later[0]; b.Goroutine == handler.Goroutine && b.Func == handler.Func && !b.Catches {
		return b
	}
	return handler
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

// isBelow reports whether a branch is in a call that the function of another has made.
func isBelow(b, other *trace.Branch) bool {
	return b.Func != other.Func && slices.Contains(b.Calls, other.Func)
}

// foldErrors returns some branches with only the end of each error's way. Its origin would not do, because one
// helper may be the origin of all errors of a program.
func (t *teller) foldErrors(branches []*trace.Branch) []*trace.Branch {
	hidden := make(map[*trace.Branch]bool)
	for _, p := range t.errors {
		for _, b := range p.folded {
			hidden[b] = true
		}
	}
	for _, p := range t.errors {
		delete(hidden, p.end())
		for _, b := range p.kept {
			delete(hidden, b)
		}
	}
	return slices.DeleteFunc(slices.Clone(branches), func(b *trace.Branch) bool { return hidden[b] })
}

// errorAt returns the way that ends at a branch, or nil.
func (t *teller) errorAt(b *trace.Branch) *errorPath {
	if i := slices.IndexFunc(t.errors, func(p *errorPath) bool { return p.end() == b }); i >= 0 {
		return t.errors[i]
	}
	return nil
}

func (t *teller) tellError(p *errorPath) Event {
	b := p.origin
	e := t.tellBranch(b)
	if e.Counts != nil {
		e.Counts = &[2]int{p.timesIn(t.Run.Code), p.timesIn(t.twinCode())}
	}
	if b.Catches {
		e.Text = source.FuncName(b.Func) + " gets an error"
		if b.Call != "" {
			e.Text = code(b.Call) + " fails"
		}
		if failed, reason := t.reasonOf(b); reason != "" {
			e.failedCall = failed
			e.Text += " (" + short(reason, maxWords) + ")"
		}
	}
	if b.Catches && !passesError(b) && p.end().Func != b.Func {
		e.Text += ", which leads to " + code(b.Text)
	}
	switch {
	case p.handler == b && b.Call == "":
		e.Text += ", and handles it by " + handling(b)
	case p.handler == b:
		e.Text += ", and is handled by " + handling(b)
	case p.handler != nil:
		e.Text += ", and " + p.handler.Place + " handles the error by " + handling(p.handler)
	case p.last.Ignored != nil, p.last.Reaches != nil && !slices.Contains(p.kept, p.last):
		e.Text += describeDestination(p.last.Destination)
		e.ignoredAt = p.last.IgnoredAt()
	case slices.Contains(p.kept, p.last):
		e.Text += ", and " + p.last.Place + " passes the error on by " + code(p.last.Text)
	case p.last.Place != b.Place:
		e.Text += ", and the error is passed up to " + p.last.Place
	case b.Catches:
		e.Text += ", which leads to " + code(b.Text)
	}
	if e.Caller != "" && strings.Contains(e.Text, e.Caller) {
		e.Caller = ""
	}
	return e
}

// describeDestination returns the end of a sentence about an error, or "".
func describeDestination(d trace.Destination) string {
	switch s := d.Ignored; {
	case s != nil && s.Check != "":
		return ", and " + s.Place + " never checks " + code(s.Check) + " after " + code(s.Text)
	case s != nil:
		return ", and " + s.Place + " ignores the error of " + code(s.Text)
	case d.Reaches != nil:
		return ", and the error reaches " + code(d.Reaches.Text) + " at " + d.Reaches.Place +
			", in a function that returns no error"
	}
	return ""
}

// ignoredCall returns the last call of the system that a fault has failed, and whose error the program ignores. That
// fault may be an earlier one, which the twin has too. It returns nothing if one of some events says so already.
func (t *teller) ignoredCall(told []Event) []Event {
	all := t.All(action.Error)
	for _, a := range slices.Backward(all) {
		if a.Ignored == nil || inTest(a.Ignored.Place) || a.At > t.last || t.isBystander(a.From) {
			continue
		}
		isUsual := func(o *action.Action) bool { return o.At < t.calm && o.IgnoredAt() == a.IgnoredAt() }
		mayBeHarmless := a.At < t.fork && len(t.All(action.Fault)) > mostFaults // the faults are not minimized
		if mayBeHarmless || slices.ContainsFunc(all, isUsual) {
			continue
		}
		if slices.ContainsFunc(told, func(e Event) bool { return e.ignoredAt == a.Ignored.Place }) {
			return nil
		}
		isAlike := func(o *action.Action) bool { return a.At-o.At < together && o.IgnoredAt() == a.IgnoredAt() }
		return []Event{t.eventOf(all[slices.IndexFunc(all, isAlike)])}
	}
	return nil
}

// reasonOf returns the call of the system or the request that has just failed when a branch finds an error, and why.
// The end of a connection is only a reason.
func (t *teller) reasonOf(b *trace.Branch) (failed *action.Action, reason string) {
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
		case isRefused(a) && a.Reply.Arrived() && (b.At-a.Reply.ArrivedAt).Abs() < together:
			failed, reason = a, textOf(a.Reply)
		}
	}
	return failed, reason
}

// withoutFoldedCalls drops the failed calls of the system whose errors a line of code tells too.
func withoutFoldedCalls(events, code []Event) []Event {
	return slices.DeleteFunc(events, func(e Event) bool {
		tells := func(c Event) bool { return c.failedCall != nil && c.failedCall.Event == e.First }
		return e.Kind == Error && slices.ContainsFunc(code, tells)
	})
}

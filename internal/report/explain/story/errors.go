package story

// This file finds the branches that make up the way of one error up the stack.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/trace"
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

// isCertain reports whether some check has found the error. A branch that only returns a variable or the result of a
// call may have returned nil.
func (p *errorPath) isCertain() bool {
	return slices.ContainsFunc(p.folded, func(b *trace.Branch) bool {
		return b.Catches || b.Stop != nil && b.Stop.Catches
	})
}

// timesIn returns how often a run can have gone the whole way. Other errors may share its origin or its end.
func (p *errorPath) timesIn(c *trace.Code) int {
	return min(timesOf(c, p.origin.Place), timesOf(c, p.end().Place))
}

// passesError reports whether a branch hands on an error. What follows an early return may be a call that succeeds.
func passesError(b *trace.Branch) bool {
	return b.Passes || b.Fails && (!b.Past || strings.HasSuffix(b.Text, " err"))
}

// errorPaths returns the ways of the errors that only this run has.
func (t *builder) errorPaths() (all []*errorPath) {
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
	return atOnce && !end.Own && (end.Goroutine == next.origin.Goroutine || next.isCertain() && !next.origin.Own)
}

func (p *errorPath) join(next *errorPath) {
	p.last, p.handler = next.last, next.handler
	p.folded, p.kept = append(p.folded, next.folded...), append(p.kept, next.kept...)
}

// followError follows the error of the i-th unusual branch. What a library does before it has passed the error on for
// the last time is left out, unless it changes a field because of the error.
func (t *builder) followError(i int) *errorPath {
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
		if p.endsBefore(b) {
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

// endsBefore reports whether a later branch can't be about the same error. A function that does not return an error
// may have stored it, but then it turns up again at once.
func (p *errorPath) endsBefore(b *trace.Branch) bool {
	switch last, stop := p.last, p.last.Stop; {
	case b.At-last.At > slow:
		return true
	case b.Goroutine != last.Goroutine:
		return false
	case last.Ignored != nil:
		return b.IgnoredAt() != last.IgnoredAt()
	default:
		return stop != nil && b.At-last.At > together && !slices.Contains(b.Calls, stop.Func)
	}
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

// isBelow reports whether a branch is in a call that the function of another has made.
func isBelow(b, other *trace.Branch) bool {
	return b.Func != other.Func && slices.Contains(b.Calls, other.Func)
}

// foldErrors returns some branches with only the end of each error's way. Its origin would not do, because one
// helper may be the origin of all errors of a program.
func (t *builder) foldErrors(branches []*trace.Branch) []*trace.Branch {
	hidden := make(map[*trace.Branch]bool)
	for _, p := range t.errors {
		for _, b := range p.folded {
			hidden[b] = true
		}
	}
	for i, p := range t.errors {
		// Only the first and the last time of a frequent branch are known, so a later time may lack its handler.
		repeats := func(o *errorPath) bool { return o.handler != nil && o.last.Place == p.last.Place }
		if p.handler == nil && p.last.Stop != nil && p.last.Stop.Catches && slices.ContainsFunc(t.errors[:i], repeats) {
			continue
		}
		delete(hidden, p.end())
		for _, b := range p.kept {
			delete(hidden, b)
		}
	}
	return slices.DeleteFunc(slices.Clone(branches), func(b *trace.Branch) bool { return hidden[b] })
}

// errorAt returns the way that ends at a branch, or nil.
func (t *builder) errorAt(b *trace.Branch) *errorPath {
	if i := slices.IndexFunc(t.errors, func(p *errorPath) bool { return p.end() == b }); i >= 0 {
		return t.errors[i]
	}
	return nil
}

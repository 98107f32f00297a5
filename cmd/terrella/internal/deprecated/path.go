package deprecated

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/trace"
)

// pathTo returns the events that led to one, in their order. It goes from an event to its cause,
// or else to the last thing that reached its node before.
func pathTo(r *trace.Run, number uint64) []*trace.Event {
	var path []*trace.Event
	for e := r.At(number); e != nil && len(path) < maxPath; e = stepBack(r, e) {
		path = append(path, e)
	}
	slices.Reverse(path)
	return path
}

// maxPath is how many events a path has at most.
const maxPath = 40

func stepBack(r *trace.Run, e *trace.Event) *trace.Event {
	if e.Cause != trace.None {
		return r.At(e.Cause)
	}
	var wanted func(*trace.Event) bool
	switch {
	case e.Kind == trace.PropertyFail:
		if last := lastSuspect(r, e); last != nil {
			return last
		}
		named := namedNodes(r, e)
		wanted = func(b *trace.Event) bool {
			return b.Node != "" && (len(named) == 0 || named[b.Node])
		}
	case e.Node == "" || e.Kind == trace.Start || e.Kind == trace.Call || e.Kind == trace.Crash:
		return nil
	case e.Kind == trace.Restart:
		wanted = func(b *trace.Event) bool {
			return b.Node == e.Node && (b.Kind == trace.Crash || b.Kind == trace.Exit)
		}
	default:
		wanted = func(b *trace.Event) bool {
			return b.Node == e.Node && slices.Contains(arrivals, b.Kind)
		}
	}
	for n := e.Number; n > r.Events[0].Number; n-- {
		if b := r.At(n - 1); wanted(b) {
			return b
		}
	}
	return nil
}

var arrivals = []trace.Kind{
	trace.Deliver, trace.Restart, trace.Start, trace.Resume, trace.Call, trace.Timer, trace.Accept,
}

// suspects returns the calls of the operations that a checker found wrong before e.
func suspects(r *trace.Run, e *trace.Event) []*trace.Event {
	var calls []*trace.Event
	for _, a := range r.Attachments {
		var finding struct{ Suspects []uint64 }
		if a.Key != trace.AttachedFinding || json.Unmarshal(a.Data, &finding) != nil {
			continue
		}
		for _, n := range finding.Suspects {
			if c := r.At(n); c != nil && n < e.Number && !slices.Contains(calls, c) {
				calls = append(calls, c)
			}
		}
	}
	return calls
}

// lastSuspect returns the last event of the suspects before e, or nil if there is none.
func lastSuspect(r *trace.Run, e *trace.Event) *trace.Event {
	calls := make(map[uint64]bool)
	for _, c := range suspects(r, e) {
		calls[c.Number] = true
	}
	var last *trace.Event
	for i := range r.Events {
		s := &r.Events[i]
		if s.Number < e.Number && (calls[s.Number] || s.Kind == trace.Return && calls[s.Cause]) {
			last = s
		}
	}
	return last
}

// nodeA matches a message that means by the word a the node of that name, and not the article.
var nodeA = regexp.MustCompile(`(^|[^\pL\pN_.-])a([^\pL\pN_.-]*$|\s*[^\pL\pN\s_.-]| (and|or|is|has|was) )`)

// namedNodes returns the nodes that the message of a failure names.
func namedNodes(r *trace.Run, e *trace.Event) map[string]bool {
	words := make(map[string]bool)
	text := e.Subject
	for _, a := range e.Detail {
		text += " " + a.Text
	}
	for _, w := range strings.FieldsFunc(text, func(c rune) bool {
		return c <= unicode.MaxASCII && !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("_.-", c)
	}) {
		words[w] = true
	}
	if words["a"] && !nodeA.MatchString(text) {
		delete(words, "a")
	}
	named := make(map[string]bool)
	for i := range r.Events {
		if n := r.Events[i].Node; n != "" && words[n] {
			named[n] = true
		}
	}
	return named
}

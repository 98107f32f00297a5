package story

// This file finds the requests that a run sends again, while its twin sends them once.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// maxRepeats is how many repeated requests a story shows. Each takes two of its lines for differences.
const maxRepeats = 2

// A mark is a field of one kind of request. If only one of the twin's requests has it, it identifies that request.
type mark struct {
	from, to, verb string
	trace.Field
}

// marksOf returns those of a request that may change something. A number in a header, such as a length, is none.
func marksOf(a *action.Action) (marks []mark) {
	isAnswer := a.Request != nil || a.Decoded != nil && a.Decoded.Answer
	if a.Kind != action.Message || isAnswer || !hasOwnLine(a) || a.OnlyReads() || !a.Arrived() {
		return nil
	}
	for _, f := range a.Fields {
		if !a.Speaks("http") || f.Name == "body" || action.WithoutDigits(f.Value) != "" {
			marks = append(marks, mark{action.Service(a.From), action.Service(a.To), a.Verb, f})
		}
	}
	return marks
}

// byMarks returns the requests of a run that have each mark.
func (t *builder) byMarks(h *action.History) map[mark][]*action.Action {
	of := make(map[mark][]*action.Action)
	for _, a := range h.Actions {
		for _, m := range marksOf(a) {
			if n := len(of[m]); a.At <= t.end && (n == 0 || of[m][n-1] != a) {
				of[m] = append(of[m], a)
			}
		}
	}
	return of
}

// repeats returns the first and the last kind of request that is repeated, each with its first two times.
func (t *builder) repeats() (events []Event) {
	if t.twin == nil {
		return nil
	}
	here, there := t.byMarks(t.History), t.byMarks(t.twin)
	var found [][]*action.Action
	for _, a := range t.Actions {
		var same []*action.Action
		stands := make(map[*action.Action]bool) // for these requests of the twin
		for _, m := range marksOf(a) {
			if len(there[m]) == 1 {
				if stands[there[m][0]] = true; len(here[m]) > 1 && here[m][1] == a {
					same = here[m]
				}
			}
		}
		alike := func(r []*action.Action) bool {
			return r[0].Verb == a.Verb && action.Service(r[0].From) == action.Service(a.From)
		}
		if same != nil && len(stands) == 1 && a.At >= t.fork && !slices.ContainsFunc(found, alike) && !t.isOtherWork(a, same[0]) {
			found = append(found, same)
		}
	}
	for _, r := range fromBothEnds(found, maxRepeats) {
		again := t.eventOf(r[1])
		again.Counts, again.Note = &[2]int{len(r), 1}, "the same request again"
		if fields := differingFields(r[0].Fields, r[1].Fields); fields != "" {
			again.Note += ", but " + fields
		}
		events = append(events, t.eventOf(r[0]), again)
	}
	return events
}

// isOtherWork reports whether a request differs from an earlier one by a name that the twin has too, such as that of
// another order. What a program makes up when it tries again, such as a key, is new.
func (t *builder) isOtherWork(a, earlier *action.Action) bool {
	return slices.ContainsFunc(a.Fields, func(f trace.Field) bool {
		has := func(g trace.Field) bool { return strings.Contains(g.Value, f.Value) }
		return len(action.WithoutDigits(f.Value)) > 2 && !slices.Contains(earlier.Fields, f) &&
			slices.ContainsFunc(t.twin.Actions, func(o *action.Action) bool { return slices.ContainsFunc(o.Fields, has) })
	})
}

// differingFields says in which fields a request differs from an earlier one.
func differingFields(earlier, later []trace.Field) string {
	const most, width = 2, 32
	var parts []string
	for i, f := range later {
		before := action.FieldOf(earlier, f.Name)
		if i < len(earlier) && earlier[i].Name == f.Name { // several may have one name
			before = earlier[i].Value
		}
		if before != f.Value && len(parts) < most {
			a, b := source.Apart(before, f.Value, width)
			parts = append(parts, fmt.Sprintf("%s is %s, not %s", f.Name, cmp.Or(b, "empty"), cmp.Or(a, "empty")))
		}
	}
	return strings.Join(parts, ", and ")
}

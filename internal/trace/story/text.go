package story

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/trace/follow"
)

// Timeline returns the events as text, one a line: time, node, what happened, and the line of the program.
func (s *Story) Timeline() string {
	if s.Followed != nil {
		return s.stuck() + s.trailWithCode().Text() + s.Followed.Hint() + s.undecoded()
	}
	type row struct{ at, node, text, place string }
	var rows []row
	var at, node, text int
	for _, e := range merge(s.Events, s.Code, func(e Event) (time.Duration, uint64) { return e.At, e.First }) {
		nodes := strings.Join(append([]string{e.Node}, e.Also...), ", ")
		r := row{shortTime(e.At), outside.Line(nodes), outside.Line(e.Line()), outside.Line(e.Where())}
		if e.Kind == Fault {
			r.node = "fault"
		} else if e.Node == "" && (e.Kind == Branch || e.Kind == Wait) {
			r.node = "test"
		}
		if e.Kind == Failure {
			r.node = strings.TrimSpace("✗ " + r.node)
			if strings.HasSuffix(s.Headline, e.Text) {
				r.text = "the test fails" // why is said above
			}
		}
		rows = append(rows, r)
		at, node = max(at, len(r.at)), max(node, utf8.RuneCountInString(r.node))
		if n := utf8.RuneCountInString(r.text); n <= widest && r.place != "" {
			text = max(text, n)
		}
	}
	var b strings.Builder
	for _, r := range rows {
		line := fmt.Sprintf("%-*s  %-*s  %-*s  %s", at, r.at, node, r.node, text, r.text, r.place)
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return s.stuck() + b.String() + s.undecoded()
}

// Tells reports whether the timeline has more than the failure itself.
func (s *Story) Tells() bool { return len(s.Events)+len(s.Code) > 1 }

// merge puts what the code did among other things that happened. It comes before the event that is its First.
func merge[T any](events, code []T, when func(T) (time.Duration, uint64)) (all []T) {
	for i, e := range events {
		at, number := when(e)
		for len(code) > 0 {
			if t, n := when(code[0]); (t > at || t == at && n > number) && i < len(events)-1 {
				break
			}
			all, code = append(all, code[0]), code[1:]
		}
		all = append(all, e)
	}
	return all
}

// trailWithCode returns the trail of the value, with what the code did among its steps.
func (s *Story) trailWithCode() *follow.Trail {
	var code []follow.Step
	for _, e := range s.Code {
		step := follow.Step{Kind: follow.Process, At: e.At, From: cmp.Or(e.Node, "test"), Text: e.Text, Place: e.Where(), Event: e.First}
		if e.Kind == Fault {
			step.Kind, step.Until = follow.Fault, e.Until
		}
		code = append(code, step)
	}
	t := *s.Followed
	end := follow.Step{At: math.MaxInt64} // what the code did after the last step comes before it
	t.Steps = merge(append(slices.Clip(t.Steps), end), code, func(s follow.Step) (time.Duration, uint64) { return s.At, s.Event })
	t.Steps = t.Steps[:len(t.Steps)-1]
	return &t
}

func (s *Story) stuck() string {
	if s.Stuck == "" {
		return ""
	}
	return outside.Line(s.Stuck) + "\n"
}

// Where returns the place of an event, and the lines that led there.
func (e *Event) Where() string {
	if e.Caller == "" {
		return e.Place
	}
	return e.Place + ", from " + e.Caller
}

func (s *Story) undecoded() string {
	if s.Undecoded == "" {
		return ""
	}
	return outside.Line(s.Undecoded) + "\n"
}

// widest is how long the texts may be that the column of places stands behind.
const widest = 90

// Line returns what happened, and what came of it.
func (e *Event) Line() string {
	text := e.Text
	if e.Result != "" {
		text += " → " + e.Result
	}
	if e.Kind == Fault && e.Until > e.At {
		text += ", until " + shortTime(e.Until)
	}
	return text
}

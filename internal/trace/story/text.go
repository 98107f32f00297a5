package story

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// Timeline returns the events as text, one a line: time, node, what happened, and the line of the program.
func (s *Story) Timeline() string {
	if s.Followed != nil {
		return s.Followed.Text() + s.undecoded()
	}
	type row struct{ at, node, text, place string }
	var rows []row
	var at, node, text int
	for _, e := range s.Events {
		nodes := strings.Join(append([]string{e.Node}, e.Also...), ", ")
		r := row{shortTime(e.At), outside.Line(nodes), outside.Line(e.Line()), outside.Line(e.Place)}
		if e.Kind == Fault {
			r.node = "fault"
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
	return b.String() + s.undecoded()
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

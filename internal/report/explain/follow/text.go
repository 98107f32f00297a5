package follow

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/phrase"
)

// These widths are in characters.
const resultWidth, summaryWidth = 76, 110

// Text returns the summary, and then a line for each step: time, nodes, what happened, and the line of the program.
func (t *Trail) Text() string {
	var lines [][]string
	for _, s := range t.Steps {
		lines = append(lines, s.Cells())
	}
	return t.Heading() + table(lines) + t.Footing()
}

// Heading returns the summary, as the lines above the steps.
func (t *Trail) Heading() string { return source.Wrap(outside.Line(t.Summary), summaryWidth) + "\n" }

// Footing says how to see the steps that are left out, if there are any.
func (t *Trail) Footing() string {
	if t.Omitted == 0 {
		return ""
	}
	return fmt.Sprintf("(terrella replay --follow %s lists %s)\n",
		outside.Line(shell.Quote(t.Value)), source.Count(t.Omitted, "more step"))
}

// Cells returns the columns of a step's line.
func (s *Step) Cells() []string {
	switch s.Kind {
	case Missing:
		return []string{"", "missing", s.who() + " " + s.line(), s.Place}
	case Fault:
		return []string{phrase.Time(s.At), "fault", s.line(), s.Place}
	}
	return []string{phrase.Time(s.At), s.who(), s.line(), s.Place}
}

func table(lines [][]string) string { return source.Table(lines, outside.Line) }

// who returns the nodes of a step. The one that took the initiative is first.
func (s *Step) who() string {
	switch {
	case s.To == "":
		return s.From
	case s.Answer:
		return s.To + " ← " + s.From
	}
	return s.From + " → " + s.To
}

// line returns what happened, and what came of it.
func (s *Step) line() string {
	text := s.Text
	if s.Kind == Message {
		text = phrase.Shorten(text, phrase.Width)
	}
	if s.Result != "" {
		text += " → " + phrase.Shorten(s.Result, resultWidth)
	}
	if s.Times > 1 {
		text += ", " + phrase.Times(s.Times)
	}
	if phrase.Time(s.Until) != phrase.Time(s.At) && s.Until > s.At {
		text += ", until " + phrase.Time(s.Until)
	}
	return text
}

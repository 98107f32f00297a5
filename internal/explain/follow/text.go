package follow

import (
	"fmt"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
)

// Widths, in characters.
const (
	widestText    = 80
	widestResult  = 76
	widestSummary = 110
	widestChange  = 100
)

// Text returns the summary, and then a line for each step: time, nodes, what happened, and the line of the program.
func (t *Trail) Text() string {
	var lines [][]string
	for _, s := range t.Steps {
		lines = append(lines, s.Cells())
	}
	return t.Heading() + table(lines) + t.Footing()
}

// Heading returns the summary, as the lines above the steps.
func (t *Trail) Heading() string { return source.Wrap(outside.Line(t.Summary), widestSummary) + "\n" }

// Footing says how to see the steps that are left out, if there are any.
func (t *Trail) Footing() string {
	if t.Omitted == 0 {
		return ""
	}
	return fmt.Sprintf("(terrella replay --follow %s lists %s)\n", outside.Line(shell.Quote(t.Value)), source.Count(t.Omitted, "more step"))
}

// Cells returns the columns of a step's line.
func (s *Step) Cells() []string {
	switch s.Kind {
	case Missing:
		return []string{"", "missing", s.who() + " " + s.line(), s.Place}
	case Fault:
		return []string{clock(s.At), "fault", s.line(), s.Place}
	}
	return []string{clock(s.At), s.who(), s.line(), s.Place}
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
		text = short(text, widestText)
	}
	if s.Result != "" {
		text += " → " + short(s.Result, widestResult)
	}
	if s.Times > 1 {
		text += ", " + times(s.Times)
	}
	if clock(s.Until) != clock(s.At) && s.Until > s.At {
		text += ", until " + clock(s.Until)
	}
	return text
}

func clock(d time.Duration) string { return fmt.Sprintf("%.3fs", d.Seconds()) }

func seconds(d time.Duration) string { return d.Round(10 * time.Millisecond).String() }

// short cuts a text in its middle, between words. If the decoder has cut its end, the rest of that word goes too.
func short(text string, most int) string {
	if rest, ok := strings.CutSuffix(text, "…"); ok && len(rest) > most {
		text = rest[:source.WordEnd(rest, len(rest)-1)] + "…"
	}
	return source.Shorten(text, most, most/2)
}

// beginning cuts a text after so many bytes at most, between words.
func beginning(text string, most int) string {
	if len(text) <= most {
		return text
	}
	return text[:source.WordEnd(text, most)] + "…"
}

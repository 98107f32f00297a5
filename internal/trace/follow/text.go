package follow

import (
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
)

// Widths, in characters.
const (
	widestText    = 80
	widestResult  = 76
	widestSummary = 110
	widestColumn  = 100 // the places stand behind the lines that are no longer
)

// Text returns the summary, and then a line for each step: time, nodes, what happened, and the line of the program.
func (t *Trail) Text() string {
	var lines [][]string
	for _, s := range t.Steps {
		at, who, what := clock(s.At), s.who(), s.line()
		switch s.Kind {
		case Missing:
			at, who, what = "", "missing", who+" "+what
		case Fault:
			who = "fault"
		}
		lines = append(lines, []string{at, who, what, s.Place})
	}
	var b strings.Builder
	b.WriteString(source.Wrap(outside.Line(t.Summary), widestSummary) + "\n" + table(lines))
	if t.Omitted > 0 {
		fmt.Fprintf(&b, "(terrella replay --follow %s lists %s)\n", outside.Line(shell.Quote(t.Value)),
			source.Count(t.Omitted, "more step"))
	}
	return b.String()
}

// table aligns the columns of some lines. The last column has places, and the one before is only as wide as they need.
func table(lines [][]string) string {
	widths := make(map[int]int)
	for _, cells := range lines {
		last := len(cells) - 1
		for n := range cells {
			cells[n] = outside.Line(cells[n])
			if width := utf8.RuneCountInString(cells[n]); n < last-1 || cells[last] != "" && width <= widestColumn {
				widths[n] = max(widths[n], width)
			}
		}
	}
	var b strings.Builder
	for _, cells := range lines {
		line := ""
		for n, cell := range cells {
			line += fmt.Sprintf("%-*s  ", widths[n], cell)
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return b.String()
}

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

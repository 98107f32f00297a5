package viewer

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// WriteText writes events of a run as text, one a line.
func WriteText(to io.Writer, r *trace.Run, events []*trace.Event) error {
	b, text := bufio.NewWriter(to), eventTexts(r)
	for _, e := range events {
		fmt.Fprintf(b, "%s\n", outside.Line(text(e)))
	}
	return b.Flush()
}

// eventTexts returns a function that describes an event of the run, with the decoded messages that it completes or
// delivers.
func eventTexts(r *trace.Run) func(*trace.Event) string {
	said := make(map[uint64]string)
	for _, m := range r.Messages {
		if m.To == "" {
			continue // a log line, which its event has already
		}
		text := fmt.Sprintf(" %s=%q", m.Protocol, m.Text)
		said[m.Last] += text
		if m.Arrived != trace.None {
			said[m.Arrived] += text
		}
	}
	return func(e *trace.Event) string { return e.String() + said[e.Number] }
}

// maxBrief is how long an event's line may be, in characters.
const maxBrief = 150

// WriteBrief writes events as text, one a line: the first of those that an event's text has, and no
// more of it than fits.
func WriteBrief(to io.Writer, events []*trace.Event) error {
	for _, e := range events {
		short := *e
		if short.Kind == trace.PropertyFail {
			short.Detail = nil // the report has it
		}
		line, _, more := strings.Cut(short.String(), "\n")
		if utf8.RuneCountInString(line) > maxBrief {
			line, more = string([]rune(line)[:maxBrief]), true
		}
		if line = outside.Line(line); more {
			line += " …"
		}
		if _, err := fmt.Fprintln(to, line); err != nil {
			return err
		}
	}
	return nil
}

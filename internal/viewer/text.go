package viewer

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/trace"
)

// WriteText writes events as text, one a line.
func WriteText(to io.Writer, events []*trace.Event) error {
	b := bufio.NewWriter(to)
	for _, e := range events {
		fmt.Fprintf(b, "%s\n", outside.Line(e.String()))
	}
	return b.Flush()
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

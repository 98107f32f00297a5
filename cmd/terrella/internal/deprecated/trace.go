package deprecated

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/viewer"
)

// A Trace holds the flags of the verb trace.
type Trace struct {
	Query viewer.Query
	Text  string // only events with this text, in any letter case
	As    string // the format
	Grid  bool   // the format is the grid, whatever As says
	Width int    // of the grid, in characters; 0 means $COLUMNS, or 160
	Path  bool   // only what led to Event
	Event int64  // by its number; below 0 it is the failure
}

// Print writes the selected events of a run.
func (t Trace) Print(to io.Writer, r *trace.Run) error {
	events, err := t.selected(r)
	if err != nil {
		return err
	}
	if t.Grid {
		t.As = "grid"
	}
	switch t.As {
	case "text":
		return writeText(to, events)
	case "grid":
		return writeGrid(to, events, t.columns())
	case "jsonl":
		return writeLines(to, r, events)
	case "mermaid":
		return writeMermaid(to, r, events)
	case "chrome":
		return writeChrome(to, r, events)
	case "porcupine":
		return writePorcupine(to, r, events)
	case "columns":
		if len(events) < len(r.Events) {
			return usage("--as=columns writes whole runs; leave the other flags out")
		}
		return r.WritePacked(to)
	}
	return usage("--as: there is no form %q; the forms are text, grid, jsonl, columns, mermaid, chrome and porcupine",
		t.As)
}

func (t Trace) selected(r *trace.Run) ([]*trace.Event, error) {
	for _, k := range t.Query.Kinds {
		if _, ok := trace.ParseKind(k); !ok {
			var kinds []string
			for _, k := range trace.Kinds()[1:] {
				kinds = append(kinds, strconv.Quote(k.String()))
			}
			return nil, usage("--kind: there are no events of kind %q; the kinds are %s", k, strings.Join(kinds, ", "))
		}
	}
	if t.Text != "" {
		t.Query.Words = []string{strings.ToLower(t.Text)}
	}
	events := viewer.Select(r, t.Query)
	if !t.Path {
		return events, nil
	}
	var last *trace.Event
	if t.Event < 0 {
		if last = r.Failed(); last == nil {
			return nil, usage("no property failed in this run: name with --event the event whose path is wanted")
		}
	} else if last = r.At(uint64(t.Event)); last == nil {
		return nil, usage("there is no event %d: the trace holds %d events", t.Event, len(r.Events))
	}
	path := pathTo(r, last.Number)
	return slices.DeleteFunc(events, func(e *trace.Event) bool { return !slices.Contains(path, e) }), nil
}

// printable makes a text harmless to a terminal. Control characters become dots.
func printable(s string) string {
	return outside.Line(strings.Map(func(c rune) rune {
		if unicode.IsControl(c) {
			return '·'
		}
		return c
	}, s))
}

func writeText(to io.Writer, events []*trace.Event) error {
	b := bufio.NewWriter(to)
	for _, e := range events {
		fmt.Fprintln(b, printable(e.String()))
	}
	return b.Flush()
}

// writeLines writes events as JSON lines. Only a whole run has its attachments.
func writeLines(to io.Writer, r *trace.Run, events []*trace.Event) error {
	if len(events) == len(r.Events) {
		return r.WriteLines(to)
	}
	b := bufio.NewWriter(to)
	for _, e := range events {
		line, err := e.MarshalJSON()
		if err != nil {
			return err
		}
		fmt.Fprintf(b, "%s\n", line)
	}
	return b.Flush()
}

func (t Trace) columns() int {
	if t.Width > 0 {
		return t.Width
	}
	if n, err := strconv.Atoi(os.Getenv("COLUMNS")); err == nil && n > 0 {
		return n
	}
	return 160
}

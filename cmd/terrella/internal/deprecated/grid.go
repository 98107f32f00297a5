package deprecated

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/viewer"
)

// writeGrid writes a column for each node and a row for each event, in width characters.
func writeGrid(to io.Writer, events []*trace.Event, width int) error {
	const margin = 22 // for number and time
	var names []string
	for _, e := range events {
		if !slices.Contains(names, place(e)) {
			names = append(names, place(e))
		}
	}
	slices.SortFunc(names, compareNames)
	column := max(10, (width-margin)/max(1, len(names)))
	b := bufio.NewWriter(to)
	row := func(left string, cells []string) {
		line := pad(left, margin)
		for _, c := range cells {
			line += pad(printable(c), column)
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	row("event   time", names)
	down := make(map[string]bool)
	for _, e := range events {
		cells := make([]string, len(names))
		for i, n := range names {
			cells[i] = "│"
			if n == viewer.World {
				cells[i] = ""
			}
			if down[n] {
				cells[i] = ":"
			}
		}
		at := slices.Index(names, place(e))
		cells[at] = cell(e)
		switch e.Kind {
		case trace.Crash, trace.Exit:
			down[e.Node] = true
		case trace.Restart, trace.Start:
			down[e.Node] = false
		}
		row(fmt.Sprintf("#%-7d%s", e.Number, shortTime(e.At)), cells)
	}
	return b.Flush()
}

// place returns the name of an event's column.
func place(e *trace.Event) string { return cmp.Or(e.Node, viewer.World) }

// compareNames puts the world first, and n2 before n10.
func compareNames(a, b string) int {
	const digits = "0123456789"
	switch {
	case a == viewer.World:
		return -1
	case b == viewer.World:
		return 1
	case strings.TrimRight(a, digits) == strings.TrimRight(b, digits) && len(a) != len(b):
		return len(a) - len(b)
	}
	return strings.Compare(a, b)
}

func shortTime(d time.Duration) string {
	switch {
	case d >= time.Hour:
		return d.Round(time.Second).String()
	case d >= time.Second:
		return d.Round(10 * time.Microsecond).String()
	}
	return d.Round(100 * time.Nanosecond).String()
}

// pad cuts or fills s to a width in characters; one of them stays blank.
func pad(s string, width int) string {
	n := utf8.RuneCountInString(s)
	if n >= width {
		r := []rune(s)
		return string(r[:width-2]) + "… "
	}
	return s + strings.Repeat(" ", width-n)
}

// cell is an event in a few words, the most telling first.
func cell(e *trace.Event) string {
	from, dest := ends(e.Subject)
	packet := attribute(e, "packet").Text
	switch e.Kind {
	case trace.Send:
		return "→ " + dest + " " + packet
	case trace.Deliver:
		return "← " + from + " " + packet
	case trace.Drop:
		return "✕ " + from + " " + attribute(e, "reason").Text
	case trace.Crash:
		return "✕✕ crash " + attribute(e, "how").Text
	case trace.PropertyFail:
		return "✕✕ " + e.Subject + " " + attribute(e, "message").Text
	case trace.PropertyHeld:
		return "✓ " + e.Subject
	case trace.Start, trace.Restart:
		return fmt.Sprintf("▶ start %d", e.Incarnation+1)
	case trace.LogLine:
		return "“" + e.Subject
	case trace.FaultBegin:
		return "[ " + e.Subject
	case trace.FaultEnd:
		return "] " + e.Subject
	}
	if e.Subject == e.Node {
		return e.Kind.String()
	}
	return e.Kind.String() + " " + e.Subject
}

// attribute returns an event's attribute, or an empty one if it has none of that key.
func attribute(e *trace.Event, key string) trace.Attr {
	for _, a := range e.Detail {
		if a.Key == key {
			return a
		}
	}
	return trace.Attr{}
}

// ends returns the hosts in the name of a packet.
func ends(subject string) (from, to string) {
	_, rest, ok := strings.Cut(subject, " ")
	if !ok {
		return "", ""
	}
	from, to, ok = strings.Cut(rest, "->")
	if !ok {
		return "", ""
	}
	return host(from), host(to)
}

func host(s string) string {
	if i := strings.LastIndexByte(s, ':'); i >= 0 {
		s = s[:i]
	}
	return strings.Trim(s, "[]")
}

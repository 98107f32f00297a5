package deprecated

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/terrella-go/terrella/internal/trace"
)

// writeMermaid writes events as a Mermaid sequence diagram.
func writeMermaid(to io.Writer, r *trace.Run, events []*trace.Event) error {
	b := bufio.NewWriter(to)
	b.WriteString("sequenceDiagram\n")
	chosen := make(map[uint64]bool, len(events))
	answered := make(map[uint64]bool)
	ids := make(map[string]string)
	for _, e := range events {
		chosen[e.Number] = true
	}
	for _, e := range events {
		if e.Cause != trace.None && chosen[e.Cause] {
			answered[e.Cause] = true
		}
		if _, ok := ids[place(e)]; !ok {
			ids[place(e)] = fmt.Sprintf("n%d", len(ids))
			fmt.Fprintf(b, "  participant %s as %s\n", ids[place(e)], mermaid(place(e)))
		}
	}
	for _, e := range events {
		cause := r.At(e.Cause)
		switch {
		case e.Kind == trace.Send && answered[e.Number]:
		case cause != nil && chosen[e.Cause] && place(cause) != place(e):
			arrow := "->>"
			if e.Kind == trace.Drop {
				arrow = "-x"
			}
			fmt.Fprintf(b, "  %s%s%s: %s\n", ids[place(cause)], arrow, ids[place(e)], mermaid(cell(e)))
		default:
			fmt.Fprintf(b, "  Note over %s: %s\n", ids[place(e)], mermaid(cell(e)))
		}
	}
	return b.Flush()
}

// mermaid replaces characters that have a meaning in a diagram by entity codes.
func mermaid(s string) string {
	var b strings.Builder
	for _, c := range printable(s) {
		if strings.ContainsRune(`;#<>%{}\"`, c) {
			fmt.Fprintf(&b, "#%d;", c)
		} else {
			b.WriteRune(c)
		}
	}
	return b.String()
}

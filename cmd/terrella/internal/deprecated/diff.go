package deprecated

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/viewer"
)

// A Diff holds the flags of the verb diff.
type Diff struct {
	Window int  // events of each run that are shown from the first difference on
	Loose  bool // steps and goroutines may differ
}

// Print says where two runs part, and reports whether they are the same.
func (d Diff) Print(to io.Writer, first, second viewer.Named) (same bool, err error) {
	a, b := first.Run.Events, second.Run.Events
	at := 0
	for at < len(a) && at < len(b) && len(d.differing(&a[at], &b[at])) == 0 {
		at++
	}
	if at == len(a) && at == len(b) {
		_, err := fmt.Fprintf(to, "the runs are the same: %s\n", source.Count(at, "event"))
		return true, err
	}
	var text strings.Builder
	list := func(mark string, events []trace.Event) {
		for i := range events {
			text.WriteString(mark + " ")
			_ = viewer.WriteBrief(&text, []*trace.Event{&events[i]}) // a builder takes all
		}
	}
	fmt.Fprintf(&text, "the runs part after %s; %s has %s, %s has %s\n\n", source.Count(at, "event"),
		outside.Line(first.Name), source.Count(len(a), "event"),
		outside.Line(second.Name), source.Count(len(b), "event"))
	window := min(d.Window, 2*max(len(a), len(b)))
	list(" ", a[max(0, at-(window+1)/2):at])
	for i, r := range []viewer.Named{first, second} {
		mark, rest := "-+"[i:i+1], r.Run.Events[at:]
		fmt.Fprintf(&text, "%s%[1]s %s\n", mark, outside.Line(r.Name))
		list(mark, rest[:min(window, len(rest))])
		if len(rest) == 0 {
			fmt.Fprintf(&text, "%s (it ends here)\n", mark)
		}
	}
	if at < len(a) && at < len(b) {
		fmt.Fprintf(&text, "\nthe first that differ, in: %s\n", strings.Join(d.differing(&a[at], &b[at]), ", "))
	}
	_, err = io.WriteString(to, text.String())
	return false, err
}

// differing names what is not the same in two events.
func (d Diff) differing(a, b *trace.Event) (names []string) {
	note := func(what string, same bool) {
		if !same {
			names = append(names, what)
		}
	}
	note("step", d.Loose || a.Step == b.Step)
	note("time", a.At == b.At)
	note("the node's clock", a.Skew == b.Skew)
	note("node", a.Node == b.Node)
	note("start", a.Incarnation == b.Incarnation)
	note("goroutine", d.Loose || a.Goroutine == b.Goroutine)
	note("kind", a.Kind == b.Kind)
	note("subject", a.Subject == b.Subject)
	note("cause", a.Cause == b.Cause)
	note("detail", slices.Equal(byKey(a.Detail), byKey(b.Detail)))
	return names
}

// byKey returns attributes sorted by their keys. The formats of traces differ in their order.
func byKey(detail []trace.Attr) []trace.Attr {
	return slices.SortedStableFunc(slices.Values(detail), func(a, b trace.Attr) int {
		return strings.Compare(a.Key, b.Key)
	})
}

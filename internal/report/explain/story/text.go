package story

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
)

// A row is a line of the timeline.
type row struct {
	at    time.Duration
	event uint64
	cells []string // time, counts, nodes, what happened, and the line of the program
	note  string
}

// widestSentence is in characters.
const widestSentence = 110

// Timeline returns the story as text, with one event in each line.
func (s *Story) Timeline() string {
	if s.Interleaving == nil {
		return s.eventsText()
	}
	steps := s.Interleaving.Text(s.clock, outside.Line)
	switch {
	case len(s.Events)+len(s.Code) <= 1:
		return steps
	case s.Interleaving.Race && s.Stuck == "":
		return steps + "\n" + s.eventsText()
	}
	return s.eventsText() + "\n" + steps
}

// Summary returns what went wrong, and the timeline.
func (s *Story) Summary() string {
	return strings.TrimSpace(s.Lead + "\n" + s.Headline + "\n\n" + s.Timeline())
}

func (s *Story) eventsText() string {
	var above, below string
	var rows, code []row
	if t := s.Followed; t != nil {
		above, below = t.Heading(), t.Footing()+t.Hint()
		for _, step := range t.Steps {
			r := row{at: step.At, event: step.Event, cells: slices.Insert(step.Cells(), 1, "")}
			isIt := func(e Event) bool { return e.Kind == Fault && e.First == step.Event }
			if i := slices.IndexFunc(s.Events, isIt); i >= 0 && step.Kind == follow.Fault {
				r.cells[2] = s.Events[i].faultName()
			}
			rows = append(rows, r)
		}
	} else {
		for _, e := range s.Events {
			rows = append(rows, s.row(e))
		}
	}
	for _, e := range s.Code {
		code = append(code, s.row(e))
	}
	var lines [][]string
	for _, r := range foldRepeats(merge(rows, code, func(r row) (time.Duration, uint64) { return r.at, r.event })) {
		lines = append(lines, r.cells)
		if r.note != "" {
			lines = append(lines, []string{"", "", "", r.note, ""})
		}
	}
	for i, e := range s.Serial {
		if i == 0 {
			lines = append(lines, []string{"", "", "", "In a serial order, without faults, these rows are written by:", ""})
		}
		lines = append(lines, s.row(e).cells)
	}
	for _, sentence := range slices.Concat(s.Departure, s.Data, s.Databases) {
		above += source.Wrap(outside.Line(sentence), widestSentence) + "\n"
	}
	if s.Departure != nil {
		above += "\n"
	}
	above = paragraph(s.Contradiction) + paragraph(s.Stuck) + above + paragraph(s.Twin)
	return above + source.Table(lines, outside.Line) + below + paragraph(s.Undecoded)
}

// foldRepeats keeps the first of three or more rows that differ only in their times. Two may be just what is wrong.
func foldRepeats(rows []row) (folded []row) {
	const fewest, what = 3, 3
	for len(rows) > 0 {
		first, n := rows[0], 1
		for n < len(rows) && rows[n].note == first.note && slices.Equal(rows[n].cells[1:], first.cells[1:]) {
			n++
		}
		if n < fewest {
			n = 1
		} else {
			first.cells[what] += fmt.Sprintf(", %d times until %s", n, rows[n-1].cells[0])
		}
		folded, rows = append(folded, first), rows[n:]
	}
	return folded
}

func (s *Story) row(e Event) row {
	who, what, counts := strings.Join(append([]string{e.Node}, e.Also...), ", "), e.Line(), ""
	if _, rest, ok := strings.Cut(what, " "+e.Peer+": "); ok && e.Peer != "" {
		who, what = who+" → "+e.Peer, rest
	}
	switch e.Kind {
	case Fault:
		if who = e.faultName(); e.Until > e.At && s.clock(e.Until) != s.clock(e.At) {
			what += ", until " + s.clock(e.Until)
		}
	case Missing:
		who, what = "missing", who+" "+strings.TrimPrefix(what, onlyInTwin)
	case Failure:
		return row{at: math.MaxInt64, cells: []string{s.clock(e.At), "", strings.TrimSpace("✗ " + who), "the test fails", e.Place}}
	}
	if e.Counts != nil {
		counts = fmt.Sprintf("%d vs %d", e.Counts[0], e.Counts[1])
		if e.Link > 0 {
			counts += fmt.Sprint(" without fault ", e.Link)
		}
	} else if e.Transaction != "" {
		counts = e.Transaction
	} else if e.Node != "" {
		counts = e.Goroutine
	}
	who = cmp.Or(who, e.Goroutine, "test")
	return row{e.At, e.First, []string{s.clock(e.At), counts, who, what, e.Where()}, e.Note}
}

func (e *Event) faultName() string {
	if e.Link == 0 {
		return "fault"
	}
	return fmt.Sprint("fault ", e.Link)
}

func (s *Story) clock(at time.Duration) string { return clock(at, s.Events[len(s.Events)-1].At) }

// clock returns a time in a run that fails at another. A very short run needs more digits.
func clock(at, end time.Duration) string {
	if end < 100*time.Millisecond {
		return fmt.Sprintf("%.6fs", at.Seconds())
	} else if at >= time.Hour {
		return at.Round(time.Millisecond).String()
	}
	return fmt.Sprintf("%.3fs", at.Seconds())
}

func paragraph(sentence string) string {
	if sentence == "" {
		return ""
	}
	return outside.Line(sentence) + "\n"
}

// Tells reports whether the timeline has more than the failure itself.
func (s *Story) Tells() bool { return len(s.Events)+len(s.Code) > 1 || s.Interleaving != nil }

// merge puts what the code did among other things that happened. It comes before the event that is its First.
func merge[T any](events, code []T, when func(T) (time.Duration, uint64)) (all []T) {
	for _, e := range events {
		for at, number := when(e); len(code) > 0; all, code = append(all, code[0]), code[1:] {
			if t, n := when(code[0]); t > at || t == at && n > number {
				break
			}
		}
		all = append(all, e)
	}
	return append(all, code...)
}

// Where returns the place of an event, and the lines that led there.
func (e *Event) Where() string {
	if e.Caller == "" {
		return e.Place
	}
	return e.Place + ", from " + e.Caller
}

// Line returns what happened, and what came of it.
func (e *Event) Line() string {
	if e.Result == "" {
		return e.Text
	}
	return e.Text + " → " + e.Result
}

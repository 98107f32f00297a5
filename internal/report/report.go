// Package report says what has come of worlds: values go in, and text or a trace file comes out. It
// runs no world, and fails no test.
package report

import (
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
)

const (
	lineWidth   = 110 // of a story
	maxReported = 40  // lines that were logged, faults, operations
)

// Plan lists the faults and the operations that a world was given. Beside each fault stands
// how often the failure occurs without it.
func Plan(o *pool.Outcome, odds []plan.Odds, length Length) string {
	var faults, operations []string
	width := 0
	for _, f := range o.Case.Faults {
		width = max(width, len(f.String()))
	}
	for i, f := range o.Case.Faults {
		line := f.String()
		if len(odds) == len(o.Case.Faults)+1 {
			line = fmt.Sprintf("%-*s    without it, %d of %d schedules fail", width, f, odds[i+1].Fails, odds[i+1].Of)
		}
		faults = append(faults, line)
	}
	if o.Case.Chosen {
		for _, op := range o.Detail().Case.Ops {
			operations = append(operations, fmt.Sprintf("%s: %s at %v", op.Node, op.Text(), op.At))
		}
	}
	maxFaults, maxOperations := maxReported, maxReported
	if length == Screen && len(faults)+len(operations) > screenPlan+1 {
		if maxFaults, maxOperations = 0, 0; len(faults) <= screenPlan { // a part of a long list says nothing
			maxFaults = screenPlan
		}
	}
	var text string
	var left []string
	list := func(lines []string, most int, what string) {
		for _, line := range lines[:min(len(lines), most)] {
			text += "    " + line + "\n"
		}
		if len(lines) > most {
			left = append(left, source.Count(len(lines)-most, what))
		}
	}
	list(faults, maxFaults, "fault")
	list(operations, maxOperations, "operation")
	if left != nil {
		text += "    (not shown here, but in the failure file: " + source.List(left) + ")\n"
	}
	return outside.Lines(text)
}

// A Search is what has come of minimizing a failure.
type Search struct {
	Smallest    *pool.Outcome
	Before      [2]int // faults and operations of the failure as it was found
	Runs        int
	Finished    bool // it has ended before its budget
	Late        bool // it had to end before the tests' time was over
	Interrupted bool
	Odds        []plan.Odds
	Exact       bool // no world fails if work takes no time
}

// Text tells what is left of the plan, what finding it took, and how likely the failure is.
func (s Search) Text() string {
	var b strings.Builder
	c := s.Smallest.Case
	if s.Before != [2]int{} || c.FIFO { // else nothing was drawn that could be less
		what := fmt.Sprintf("%d of %s", len(c.Faults), source.Count(s.Before[0], "fault"))
		if s.Before[1] > 0 {
			what += fmt.Sprintf(" and %d of %s", len(c.Ops), source.Count(s.Before[1], "operation"))
		}
		switch {
		case len(c.Faults)+len(c.Ops) == 0 && s.Before[0] == 0:
			what = "The failure needs no faults from a storm or a plan" // the test may crash nodes itself
		case len(c.Faults)+len(c.Ops) == 0:
			what = fmt.Sprintf("The failure needs none of the %s", source.Count(s.Before[0], "fault"))
		case s.Before[1] == 0 && len(c.Faults) == 1:
			what += " is enough"
		default:
			what += " are enough"
		}
		fmt.Fprintf(&b, "\n%s", what)
		if c.FIFO {
			b.WriteString(", without scheduling noise")
		}
		fmt.Fprintf(&b, " (minimized in %s", source.Count(s.Runs, "run"))
		switch {
		case s.Finished:
		case s.Interrupted:
			b.WriteString("; the search was interrupted")
		case s.Late:
			b.WriteString("; the tests were about to time out, and a longer -timeout may find a smaller failure")
		default:
			b.WriteString("; the budget ran out, and a longer -sim.shrinktime may find a smaller failure")
		}
		b.WriteString(")\n")
		b.WriteString(Plan(s.Smallest, s.Odds, Screen))
	}
	b.WriteString(s.schedule())
	if s.Exact {
		b.WriteString("No schedule that was tried fails with Config.ExactTime, where work takes no time.\n")
	}
	return b.String()
}

// schedule says how much the failure depends on the order of goroutines.
func (s Search) schedule() (text string) {
	p := s.Smallest.Case.Preemptions()
	if p != nil && !p.Earlier {
		text = fmt.Sprintf("The schedule is minimized to %s. ", source.Count(len(p.Turns), "preemption"))
	}
	switch {
	case len(s.Odds) == 0:
	case s.Odds[0].Fails == 0 && p == nil: // another schedule also draws other numbers
		text += fmt.Sprintf("The failure needs a rare order of goroutines, or rare random numbers: it occurs in none "+
			"of %d other schedules, but its file repeats it.", s.Odds[0].Of)
	case s.Odds[0].Fails == 0:
		text += fmt.Sprintf("The failure needs a rare order of goroutines: it occurs in none of %d other schedules, "+
			"but its file repeats it.", s.Odds[0].Of)
	default:
		text += fmt.Sprintf("The failure also occurs in %d of %d other schedules.", s.Odds[0].Fails, s.Odds[0].Of)
	}
	if text == "" {
		return ""
	}
	return source.Wrap(text, lineWidth) + "\n"
}

// Title returns one line that names a failure.
func Title(f *results.Failure) string { return outside.Line(f.Title()) }

// Known returns what a failure file adds to the story of its run.
func Known(f *plan.File) (k story.Known) {
	for _, o := range f.Odds {
		k.Odds = append(k.Odds, story.Odds(o))
	}
	return k
}

// Still says that a stage of the work on a failure goes on, and how far minimizing has come.
func Still(stage string, at worker.Progress) string {
	text := "still " + stage
	if at.Runs == 0 {
		return text
	}
	text += "; the smallest so far has " + source.Count(at.Faults, "fault")
	if at.Operations > 0 {
		text += " and " + source.Count(at.Operations, "operation")
	}
	return fmt.Sprintf("%s (%.0f %% of the budget used)", text, 100*at.Done)
}

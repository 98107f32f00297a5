package story

// This file decides whether a report shows how goroutines have interleaved.

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/interleave"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// interleaving returns the table of a race, a panic or a wait, or nil. If a preempted goroutine shares nothing with
// the others in memory, as when two requests race in a database, it returns only an event for the preemption.
func (t *builder) interleaving(known Known, workers []stuckWorker) (*interleave.Table, []Event) {
	twin := known.Unpreempted
	if i := t.neededFault(); twin == nil && i >= 0 && isHold(t.All(action.Fault)[i]) {
		twin = known.Passing
	}
	var journal *trace.Journal
	if twin != nil && twin.Code != nil {
		journal = twin.Code.Journal
	}
	table := interleave.Of(t.Run.Code.Journal, journal, t.ending(workers))
	if table == nil || table.HasTwoSides() {
		return table, nil
	}
	// A goroutine can get in its own way. After a fault, the timeline has its wait already, but not what came before.
	isEarlier := table.Rows[0].At < table.Rows[len(table.Rows)-1].At-together
	if !table.Race && len(table.Rows) > 1 && (workers == nil || !t.hasFaults() || isEarlier) {
		return table, nil
	}
	row := table.Preemption()
	if row == nil || known.Unpreempted == nil {
		return nil, nil
	}
	n := t.EventAt(row.At)
	return nil, []Event{{
		Kind: Wait, At: row.At, Node: row.Node, Text: row.Function + " " + row.Note, Place: row.Place,
		Counts: &[2]int{1, 0}, First: n, Last: n,
	}}
}

// leak is the property that fails if goroutines outlive the test.
const leak = "goroutine leak"

func (t *builder) ending(workers []stuckWorker) interleave.Ending {
	end := interleave.Ending{Failing: t.failed.Goroutine, InOneProcess: !t.hasFaults() && t.All(action.Message) == nil}
	end.NeedsFault = t.neededFault() >= 0 && t.hasFaults()
	for _, w := range workers {
		end.Waiting = append(end.Waiting, w.goroutines...)
	}
	waitsForEver := t.Run.Problem.Wrong == trace.Deadlock || t.failed.Subject == leak
	for _, g := range t.Run.Code.Left {
		if strings.HasPrefix(g.State, "runnable") {
			end.Ready = append(end.Ready, g.Number)
		} else if waitsForEver && !t.twinWaitsLike(&g) {
			end.Waiting = append(end.Waiting, g.Number)
		}
	}
	return end
}

// isHold reports whether a fault only delays one goroutine, as the scheduler might. Its verb is its line in the plan.
func isHold(fault *action.Action) bool { return strings.HasPrefix(fault.Verb, "hold ") }

// hasFaults reports whether the run has any others.
func (t *builder) hasFaults() bool { return len(slices.DeleteFunc(t.All(action.Fault), isHold)) > 0 }

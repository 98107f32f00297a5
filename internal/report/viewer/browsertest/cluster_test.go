package browsertest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/world/trace"
)

const noReturnAt = 2250 * time.Millisecond

// twoLeaders returns a run in which b and then c lead term 2. Its story has lost the first of its two faults, and
// has got a point of no return. Without requests, that story is drawn as a chart.
func twoLeaders(t *testing.T, withRequests bool) *trace.Run {
	run := recorded(t, "leaders")
	told := story.Kept(run)
	first := slices.IndexFunc(told.Events, func(e story.Event) bool { return e.Kind == story.Fault })
	told.Events = slices.Delete(told.Events, first, first+1)
	told.Events = slices.DeleteFunc(told.Events, func(e story.Event) bool { return e.Peer != "" && !withRequests })
	point := story.Event{Kind: story.PointOfNoReturn, At: noReturnAt, Text: "the damage is done <b>here</b>"}
	told.Events = slices.Insert(told.Events, len(told.Events)-1, point)
	told.Keep(run)
	return run
}

// crosses reports whether an element reaches over all of some others, along the axis "x" or "y".
func (p person) crosses(selector, others, axis string) bool {
	p.t.Helper()
	return eval[bool](p.t, p.Page, `((line, lanes, axis) => {
		const sides = axis === "x" ? ["left", "right"] : ["top", "bottom"];
		const span = (e) => sides.map((side) => e.getBoundingClientRect()[side]);
		const [from, to] = span(document.querySelector(line)), all = [...document.querySelectorAll(lanes)].map(span);
		return all.length > 0 && all.every(([a, b]) => from <= (a + b) / 2 && (a + b) / 2 <= to);
	})("`+selector+`", "`+others+`", "`+axis+`")`)
}

func TestSequenceDiagramsShowACluster(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	p := visit(t, reportOf(t, twoLeaders(t, true)))
	p.sees("#told .diagram", "fault 1 of 2", "c gets SIGKILL", "Leader, Term 2", "fault 2 of 2", "down",
		"point of no return", "<b>here</b>", "Leader, Term 2", "the test fails")
	p.sees("#told .states > div:nth-child(2)", "Candidate", "Leader, Term 2", "down", "Follower, Term 2")
	p.seesNo("#told .states > div:nth-child(1)", "Leader")
	if !p.crosses("#told .noreturn .band", "#told .lifelines i", "x") {
		t.Error("the point of no return does not cross all lanes of the timeline")
	}
	if found := eval[[]string](t, p.Page, overlaps); len(found) > 0 {
		t.Errorf("these labels overlap: %q", found)
	}
	p.follow(t, "CurrentTerm")
	p.sees("#followed .diagram", "fault 1 of 2", "Leader, Term 2", "fault 2 of 2", "point of no return")
	if !p.crosses("#followed .noreturn .band", "#followed .lifelines i", "x") {
		t.Error("the point of no return does not cross all lanes of a value's path")
	}
}

func TestTheChartShowsACluster(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	p := visit(t, reportOf(t, twoLeaders(t, false)))
	p.sees(".happened", "c gets SIGKILL", "fault 1 of 2", "fault 2 of 2", "<b>here</b>", "point of no return")
	p.sees(".chart text.held", "Follower", "Candidate", "Leader", "Term 1", "Term 2")
	if !p.crosses(".chart .noreturn", ".chart .name", "y") {
		t.Error("the point of no return does not cross all lanes")
	}
}

func TestAllEventsShowACluster(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	run := twoLeaders(t, true)
	p := visit(t, reportOf(t, run))
	p.press("m")
	p.seesLabels("1/2", "c gets SIGKILL", "2/2", "point of no return")
	var leaders []string
	for _, l := range p.labels() {
		if l.Text == "Leader" {
			leaders = append(leaders, eval[string](t, p.Page, fmt.Sprintf(
				`terrella.events.view.layout.rows.findLast((row) => row.y + 24 < %g).name`, l.Y)))
		}
	}
	if !slices.Equal(leaders, []string{"b", "c"}) {
		t.Errorf("the lanes %q have a band of a leader; want b and c", leaders)
	}
	// The line lies between the events around its moment, and passes the first lane and the last.
	next := first(run, func(e *trace.Event) bool { return e.At >= noReturnAt })
	for _, axis := range []string{"1", "3"} {
		p.press(axis)
		before, after := p.place(t, run.At(next.Number-1)), p.place(t, next)
		x, radius := (before.X+after.X)/2, max(9, (after.X-before.X)/2+2)
		for _, lane := range []string{"a", "client3"} {
			y := p.place(t, first(run, func(e *trace.Event) bool { return e.Node == lane })).Y
			if p.near(t, x, y, radius, "bad") < 8 {
				t.Errorf("after the key %s, the point of no return does not cross the lane of %s", axis, lane)
			}
		}
	}
}

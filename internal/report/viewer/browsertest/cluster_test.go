package browsertest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// twoLeaders returns a run in which b and then c lead term 2. Its story has lost the first of its two faults.
// Without requests, that story is drawn as a chart.
func twoLeaders(t *testing.T, withRequests bool) *trace.Run {
	run := recorded(t, "leaders")
	told := story.Kept(run)
	first := slices.IndexFunc(told.Events, func(e story.Event) bool { return e.Kind == story.Fault })
	told.Events = slices.Delete(told.Events, first, first+1)
	told.Events = slices.DeleteFunc(told.Events, func(e story.Event) bool { return e.Peer != "" && !withRequests })
	told.Keep(run)
	return run
}

func TestSequenceDiagramsShowACluster(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	p := visit(t, reportOf(t, twoLeaders(t, true)))
	p.sees("#told .diagram", "fault 1 of 2", "c gets SIGKILL", "Leader, Term 2", "fault 2 of 2", "down",
		"Leader, Term 2", "the test fails")
	p.sees("#told .states > div:nth-child(2)", "Candidate", "Leader, Term 2", "down", "Follower, Term 2")
	p.seesNo("#told .states > div:nth-child(1)", "Leader")
	if found := eval[[]string](t, p.Page, overlaps); len(found) > 0 {
		t.Errorf("these labels overlap: %q", found)
	}
	p.follow(t, "CurrentTerm")
	p.sees("#followed .diagram", "fault 1 of 2", "Leader, Term 2", "fault 2 of 2")
}

func TestTheChartShowsACluster(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	p := visit(t, reportOf(t, twoLeaders(t, false)))
	p.sees(".happened", "c gets SIGKILL", "fault 1 of 2", "fault 2 of 2")
	p.sees(".chart text.held", "Follower", "Candidate", "Leader", "Term 1", "Term 2")
}

func TestAllEventsShowACluster(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	run := twoLeaders(t, true)
	p := visit(t, reportOf(t, run))
	p.press("m")
	p.seesLabels("1/2", "c gets SIGKILL", "2/2")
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
}

package shrink

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// lostAt returns a world that fails if it has the operation and the crash of one second.
func lostAt(second int) func(plan.Case) bool {
	return func(c plan.Case) bool {
		asked := func(op plan.Op) bool { return op.At == plan.Duration(second)*plan.Duration(time.Second) }
		return slices.ContainsFunc(c.Ops, asked) && has(c, name(second))
	}
}

// marksAt returns the path of the operation at a second: its client asks, and a node that is about to crash gets it.
func marksAt(second int) Clues {
	at := time.Duration(second) * time.Second
	return Clues{Marks: []Mark{{at, "client1"}, {at + 120*time.Millisecond, name(second)}}}
}

// runsUntilSmall returns after how many runs a storm of 100 faults is small, if the budget allows only 40.
func runsUntilSmall(world func(plan.Case) bool, clues Clues) int {
	s, runs := searchOf(world, Cost{Runs: 40}, clues), math.MaxInt
	s.Progress = func(_ string, best plan.Case) {
		if Small(best) {
			runs = min(runs, s.Used().Runs)
		}
	}
	s.Run(storm(1, 100), failed(clues))
	return runs
}

func TestFewRunsAreEnough(t *testing.T) {
	for what, test := range map[string]struct {
		clues func(second int) Clues
		runs  int
	}{
		"with marks":       {marksAt, 2},
		"without":          {func(int) Clues { return noClues }, 30},
		"with wrong marks": {func(second int) Clues { return marksAt(second + 20) }, 30},
	} {
		for second := 3; second < 70; second += 11 {
			if runs := runsUntilSmall(lostAt(second), test.clues(second)); runs > test.runs {
				t.Errorf("%s, second %d: it takes %d runs; want at most %d", what, second, runs, test.runs)
			}
		}
	}
}

// In the storm, api-2 gets the work and is held up until it crashes, which takes all faults. In a quiet world api-1 gets it.
func TestOneKillStandsInForAStorm(t *testing.T) {
	start, at := storm(1, 40), 20500*time.Millisecond
	clues := Clues{Marks: []Mark{{at, "api-2"}}}
	for node, in := range map[string]string{"api-1": "relay.mark", "api-2": "relay.mark", "billing": "bill.store"} {
		clues.Calls = append(clues.Calls, requests(t, node, in, at))
	}
	s := searchOf(func(c plan.Case) bool {
		if has(c, "billing") {
			t.Errorf("a node is struck that makes other calls: %q", faults.Texts(c.Faults))
		}
		return len(c.Faults) == 40 || has(c, "api-1") && c.Faults[0].When.Of != "api-2" && c.Faults[0].When.In[0] == "relay.mark"
	}, Cost{Runs: 60}, clues)
	best, _ := s.Run(start, failed(clues))
	want := "stop api-1 at end of 1st request of api-1 in relay.mark after 20s for 1ms"
	if got := faults.Texts(best.Faults); !slices.Equal(got, []string{want}) {
		t.Errorf("got %q; want %q", got, want)
	}
}

// A fault that waits for a call may begin long after its place in the plan, or never.
func TestFaultsCountWhenTheyBegan(t *testing.T) {
	start, clues := storm(1, 100), marksAt(70)
	clues.Began = map[string]time.Duration{start.Faults[5].String(): 70 * time.Second, start.Faults[70].String(): Never}
	if runs := runsUntilSmall(func(c plan.Case) bool { return has(c, "n5") }, clues); runs > 2 {
		t.Errorf("it takes %d runs; want one without faults, and one with the nearest", runs)
	}
}

package shrink

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// The failure needs one node to be down for most of twelve seconds, and faults of different kinds do that by turns.
func TestOneFaultKeepsANodeAwayForSeveral(t *testing.T) {
	start := plan.Case{Given: true}
	for i := range 12 {
		start.Faults = append(start.Faults, faults.Fault{
			Kind: []string{"crash", "pause"}[i%2], Groups: [][]string{{"a"}},
			When: faults.When{At: time.Duration(i) * time.Second}, For: 900 * time.Millisecond,
		})
	}
	s := searchOf(func(c plan.Case) bool {
		for second := range 12 {
			at := time.Duration(second)*time.Second + time.Second/2
			covers := func(f faults.Fault) bool { return f.When.At <= at && at < f.When.At+f.For }
			if !slices.ContainsFunc(c.Faults, covers) {
				return false
			}
		}
		return c.Luck == 0 // the beginning of the run has to stay as it is
	}, Cost{Runs: 1000}, noClues)
	if best, _ := s.Run(start, failed(noClues)); len(best.Faults) != 1 {
		t.Errorf("%q are left; want one", faults.Texts(best.Faults))
	}
}

// The failure needs five crashes, and two seconds after the last.
func TestLongChainLosesItsIdleTime(t *testing.T) {
	start := storm(1, 5)
	start.Ops = nil
	for i := range start.Faults {
		start.Faults[i].When.At *= 10
	}
	var calm time.Duration // of the last trial
	s := searchOf(func(c plan.Case) bool {
		if len(c.Faults) < 5 {
			return false
		}
		if c.Haste.Calm == 0 {
			return true
		}
		calm = c.Haste.Calm
		return calm >= c.Faults[4].When.At+2*time.Second
	}, Cost{Runs: 1000}, noClues)
	best, _ := s.Run(start, failed(noClues))
	if last := best.Faults[4].When.At; last > 15*time.Second || calm == 0 || calm > last+4*time.Second {
		t.Errorf("the last fault begins at %v, and trials end their waits at %v", last, calm)
	}
	if best.Haste != (plan.Haste{}) {
		t.Errorf("the result has the haste %+v of a trial", best.Haste)
	}
}

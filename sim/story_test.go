package sim_test

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// Of many packets, some of them lost, a report tells the one whose loss makes the difference: the
// one that is sent after 0.8 seconds.
func TestTellsThePacketThatIsLost(t *testing.T) {
	out, _ := replayPlanted(t, nil, "-test.run=^TestPacketIsLost$")
	if !regexp.MustCompile(`\n *0\.80\ds +\d+ vs \d+ +a → b +1 byte → lost: loss +storm_test.go:\d+\n`).MatchString(out) {
		t.Errorf("the packet is not in the story:\n%s", out)
	}
}

// A test that was written for a clock that only moves while all wait is told what to do.
func TestExactTimesAreHinted(t *testing.T) {
	out, _ := replayPlanted(t, nil, "-test.run=^TestComparesTimes$", "-sim.dir=none")
	wantAll(t, out, "No schedule that was tried fails with Config.ExactTime")
}

func TestExactTimesAreNotHintedIfTheyDoNotHelp(t *testing.T) {
	report, _ := minimizedIn(t, func(w *sim.World) { w.Fatal("it took 3µs") })
	if !strings.Contains(report, "other schedules") || strings.Contains(report, "Config.ExactTime") {
		t.Errorf("want the odds, and no hint:\n%s", report)
	}
}

// Without the fault, the test fails too, but only after the twin has been stopped.
func TestTwinThatWasStoppedIsNotCalledPassing(t *testing.T) {
	report, _ := minimizedIn(t, func(w *sim.World) {
		w.Node("a", func(_ context.Context, n *sim.Node) error {
			if n.Incarnation() > 0 {
				w.Log("recovering")
				panic("early")
			}
			select {}
		})
		w.Inject(sim.Plan{"kill a at 1s for 1s"})
		time.Sleep(time.Minute)
		w.Fatal("late")
	})
	wantAll(t, report, "passes without the fault", ", at least until ")
}

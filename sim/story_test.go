package sim_test

import (
	"regexp"
	"testing"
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
	wantAll(t, out, "a test that compares exact times needs Config.ExactTime")
}

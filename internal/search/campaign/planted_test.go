package campaign

import (
	"os/exec"
	"strings"
	"testing"
)

// Outside of campaigns a test with Config.Planted passes when the bug is found, and fails when it
// is not; a single seed is reported as that of any test.
func TestPlantedOutsideOfCampaigns(t *testing.T) {
	p := of(t)[0]
	for _, test := range []struct {
		args  string
		fails bool
		says  string
	}{
		{"-test.run=^TestPlantedAndFound$ -test.v", false, "the planted bug is found at seed 0x"},
		{"-test.run=^TestPlantedAndFound$ -sim.runs=1", false, "PASS"},
		{"-test.run=^TestPlantedAndFound$ -sim.seed=7 -sim.dir=none", true, "failed at seed 0x7 (1 of 1)"},
		{"-test.run=^TestPlantedAndRefused$ -sim.dir=none", true, "terrella: Kill of the world's own group"},
		{"-test.run=^TestPlantedAndExpected$ -test.v", false, "the planted bug is found at seed 0x"},
		{"-test.run=^TestPlantedAndPanics$ -sim.dir=none", true, "`^the books balance`, which does not match `panic in"},
		{"-test.run=^TestPlantedAndPanics$ -sim.dir=none", true, "TestPlantedAndPanics failed at seed 0x"},
		{"-test.run=^TestPlantedAndMissed$ -test.short", true, "none of 32 worlds failed"},
		{"-test.run=^TestPlantedAndMissed$ -sim.runs=40", true, "none of 40 worlds failed"},
	} {
		cmd := exec.Command(p.Binary, strings.Fields(test.args)...)
		cmd.Dir = p.Dir
		out, err := cmd.CombinedOutput()
		if (err != nil) != test.fails || !strings.Contains(string(out), test.says) {
			t.Errorf("%s: %v; want %q in\n%s", test.args, err, test.says, out)
		}
	}
}

// A campaign reports a failure that the test does not expect, and does not take it for the planted bug.
func TestUnexpectedFailureOfPlantedTest(t *testing.T) {
	r := start(t, 2, nil, "TestPlantedAndExpected", "TestPlantedAndPanics")
	if n := r.Found().Len(); n != 2 {
		t.Errorf("%d buckets; want one for each test", n)
	}
	if missed := r.Missed(); len(missed) != 1 || missed[0].Test != "TestPlantedAndPanics" {
		t.Errorf("missed %v; want the bug of TestPlantedAndPanics", missed)
	}
}

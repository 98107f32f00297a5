package findings

import (
	"path/filepath"
	"testing"
)

func TestCampaignsAtOnceAddUpAndALaterOneReplacesThem(t *testing.T) {
	dir := t.TempDir()
	finish := func(f SummaryFile, seeds, want int) {
		t.Helper()
		own := &Summary{Ran: []Ran{{Package: "p", Test: "TestA", Seeds: seeds}}, Counted: []Counted{{Key: "k", Failures: seeds}}}
		if err := f.Write(own); err != nil {
			t.Fatal(err)
		}
		s, err := ReadSummary(filepath.Join(dir, SummaryName))
		if err != nil {
			t.Fatal(err)
		}
		failures := 0
		for _, c := range s.Counted {
			failures += c.Failures
		}
		if s.Ran[0].Seeds != want || failures != want {
			t.Errorf("the file has %d seeds and %d failures; want %d", s.Ran[0].Seeds, failures, want)
		}
	}
	finish(PlanSummary(dir), 1, 1)
	first, second := PlanSummary(dir), PlanSummary(dir)
	finish(first, 10, 10)
	finish(second, 100, 110)
	finish(PlanSummary(dir), 1000, 1000)
}

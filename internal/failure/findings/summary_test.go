package findings

import (
	"path/filepath"
	"slices"
	"strconv"
	"testing"
)

func TestCampaignsAtOnceAddUpAndALaterOneReplacesThem(t *testing.T) {
	dir := t.TempDir()
	finish := func(f SummaryFile, seeds, want int) {
		t.Helper()
		own := &Summary{Ran: []Ran{{Package: "p", Test: "TestA", Seeds: seeds}},
			Counted: []Counted{{Key: "k", Failures: seeds}}}
		own.Held = []string{strconv.Itoa(seeds)}
		if err := f.Write(own); err != nil {
			t.Fatal(err)
		}
		s, err := ReadSummary(filepath.Join(dir, SummaryName))
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Contains(s.Held, own.Held[0]) {
			t.Errorf("the checks that have held are %q; want %q among them", s.Held, own.Held[0])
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

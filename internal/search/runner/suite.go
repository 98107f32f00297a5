package runner

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A search whose requests come from existing tests is long, and nobody has listed its routes. So it explains each finding
// when it meets it, and says what it has checked even if it fails.

func (s *testSearch) isOfSuite() bool { return s.sum.Serial.Comparison.HasTests() }

// takesAllTests reports whether the requests may come from any test of the package. Otherwise the search disproves
// nothing of the baseline, since another test may reach other code through the same route.
func takesAllTests() bool {
	i := worker.OwnIntegration()
	return i == nil || i.Tests == nil
}

// checkedRoutes returns the routes for a new baseline, and a sentence for each that has dropped out of the old one. A
// search that has not seen everything keeps all of the old ones.
func (s *testSearch) checkedRoutes() (checked, lost []string) {
	reasons := make(map[string]string)
	for _, route := range s.sum.Serial.Races().Routes {
		if route.With != nil {
			checked = append(checked, route.Name)
		} else {
			reasons[route.Name] = route.LeftOut
		}
	}
	hasSeenAll := takesAllTests() && (s.sweptAll() || s.sum.Serial.Comparison.Subjects == nil)
	for _, route := range s.baseline.Clone().Working {
		switch {
		case slices.Contains(checked, route.Name):
		case hasSeenAll:
			why := cmp.Or(reasons[route.Name], "no test changed data through it")
			lost = append(lost, route.Name+" was not checked, because "+why)
		default:
			checked = append(checked, route.Name)
		}
	}
	return checked, lost
}

// investigateAtOnce saves the findings so far, so that an interrupt loses none.
func (s *testSearch) investigateAtOnce() {
	s.t.Helper()
	s.progress.stop()
	defer s.progress.start()
	s.investigateFindings()
}

// summarizeSuite says which routes were checked. It does nothing unless the requests come from existing tests.
func (s *testSearch) summarizeSuite() {
	s.t.Helper()
	if !s.isOfSuite() {
		return
	}
	s.summarizeScenarios()
	_, lost := s.checkedRoutes()
	if lost != nil {
		s.t.Errorf("sim: some routes were checked when the baseline was written, but now:\n    %s\n"+
			"If that is intended, take them off its list, or run:\n    %s",
			outside.Lines(strings.Join(lost, "\n    ")), report.UpdateCommand(s.t.Name()))
	}
	s.writeResult(lost)
}

// writeResult writes what is known so far, for the command that has started this process.
func (s *testSearch) writeResult(lostRoutes []string) {
	s.t.Helper()
	i := worker.OwnIntegration()
	if i == nil || i.Result == "" {
		return
	}
	result := s.sum.Serial.Races()
	result.Lost = lostRoutes
	for _, f := range s.found.findings() {
		finding := results.RaceFinding{Anomaly: f.Anomaly}
		if b := s.bugOf(f.Anomaly); b != nil {
			finding.File = b.file
		}
		result.Findings = append(result.Findings, finding)
	}
	for _, b := range s.bugs {
		if b.Anomalies == nil { // such as a loop that never ends
			finding := results.RaceFinding{Anomaly: plan.Anomaly{Kind: b.title}, File: b.file}
			result.Findings = append(result.Findings, finding)
		}
	}
	data, _ := json.Marshal(result) // it is plain data
	if err := wholefile.Write(i.Result, data); err != nil {
		s.t.Errorf("sim: the result can't be written: %v", err)
	}
}

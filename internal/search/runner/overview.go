package runner

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/github"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/report/overview"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/pipeline"
)

// writeOverview writes the files of -sim.overview. It runs worlds, so the test must not have failed yet.
func (s *testSearch) writeOverview() {
	s.t.Helper()
	if s.options.Overview == "" || s.comparison() == nil {
		return
	}
	t, dir := s.newOverview()
	t.IsUnfinished = s.scenarios != nil && s.scenarios.TimedOut()
	var err error
	var annotations []github.Annotation
	for i, e := range s.overviewEntries() {
		if explained := s.explainFinding(e, i); explained.Story != nil {
			e.Page = fmt.Sprintf("finding-%d.html", i+1)
			e.Report = outside.Lines(explained.Story.Summary())
			page := overview.FindingPage(i+1, explained.Run)
			err = errors.Join(err, wholefile.WriteBy(filepath.Join(dir, e.Page), page.Write))
			if !e.Known {
				annotations = append(annotations, s.annotation(e, explained.Story.Place))
			}
		} else if !e.Known {
			annotations = append(annotations, s.annotation(e, ""))
		}
		t.Entries = append(t.Entries, e)
	}
	page := filepath.Join(dir, overview.IndexFile)
	err = errors.Join(err, wholefile.WriteBy(page, t.WritePage))
	if summary := os.Getenv(github.SummaryVariable); summary != "" {
		err = errors.Join(err, github.AppendSummary(summary, t.Markdown))
		for _, a := range annotations[:min(len(annotations), github.MaxAnnotations)] {
			s.console.print(a.String())
		}
	}
	if err != nil {
		s.t.Errorf("sim: the overview can't be written: %v", err)
		return
	}
	s.Warn("for the overview, open " + (&url.URL{Scheme: "file", Path: filepath.ToSlash(page)}).String())
}

// newOverview returns the overview without its entries, and its directory.
func (s *testSearch) newOverview() (_ *overview.Test, dir string) {
	name := strings.TrimSuffix(filepath.Base(s.baselineName()), ".baseline")
	within := filepath.Join(filepath.FromSlash(outside.TestFolder(source.TestPackage()+"/"+s.t.Name())), "..", name)
	return &overview.Test{
		Package: source.TestPackage(), Name: s.t.Name(), Failed: s.bugs != nil, Rows: s.overviewRows(),
		Notes: s.describeScenarios(true), Directory: filepath.ToSlash(within), Artifacts: artifactsAddress(),
	}, filepath.Join(options.FromHome(s.options.Overview), within)
}

// writeInterimOverview writes the page of a search that is under way, which has no reports yet.
func (s *testSearch) writeInterimOverview() {
	if s.options.Overview == "" {
		return
	}
	t, dir := s.newOverview()
	t.IsUnfinished, t.Entries = true, s.overviewEntries()
	_ = wholefile.WriteBy(filepath.Join(dir, overview.IndexFile), t.WritePage) // writeOverview reports any error
}

// comparison returns what a test with workload.Serial compares, or nil for any other test.
func (s *testSearch) comparison() *results.Comparison {
	if s.sum.Serial.Comparison == nil && s.found != nil { // a saved failure has ended the test
		return s.found[0].world.Serial.Comparison
	}
	return s.sum.Serial.Comparison
}

func (s *testSearch) overviewRows() (rows []overview.Row) {
	for _, subject := range s.comparison().Subjects {
		row := overview.Row{Subject: subject}
		if s.scenarios != nil {
			p := s.scenarios.Progress(subject.Name)
			row.Ran, row.Planned = p.Ran, p.Planned
			row.IsComplete = s.scenarios.IsComplete() && !p.Stopped && !s.options.Shard.IsPart()
		}
		rows = append(rows, row)
	}
	return rows
}

func (s *testSearch) overviewEntries() (entries []overview.Entry) {
	for _, f := range s.found.findings() {
		entries = append(entries, overview.Entry{Anomaly: f.Anomaly, Met: true})
	}
	bySeverity := func(a, b baseline.Entry) int { return samebug.BySeverity(a.Anomaly, b.Anomaly) }
	known := s.baseline.Clone()
	if s.UpdatesBaseline() { // it may be under way
		known.Add(s.known.ofSweep(), false)
	}
	for _, e := range slices.SortedFunc(slices.Values(known.Entries), bySeverity) {
		isMet := samebug.Shows(s.known.all(), e.Anomaly)
		entries = append(entries, overview.Entry{Anomaly: e.Anomaly, Known: true, Met: isMet, Comments: e.Comments})
	}
	return entries
}

// explainFinding records a world with the finding that has some index in the overview, unless the search has done so.
func (s *testSearch) explainFinding(e overview.Entry, index int) (explained pipeline.Explanation) {
	if b := s.bugOf(e.Anomaly); b != nil && !e.Known {
		return b.explanation
	}
	w := s.found.best(e.Anomaly)
	if e.Known {
		w = s.known.best(e.Anomaly)
	}
	if w == nil || index >= search.MaxBugs || s.host.Late() {
		return explained
	}
	defer s.console.endStages()
	s.host.program.Want(&results.Failure{Anomalies: []plan.Anomaly{e.Anomaly}})
	defer s.host.program.Want(nil)
	if o := s.host.Run(pool.Task{Case: w.Case}); o.Failure != nil {
		explained = s.pipeline.Explain(o)
	}
	return explained
}

// annotation returns GitHub's annotation for a new finding. place is a line of its report, and may be empty.
func (s *testSearch) annotation(e overview.Entry, place string) github.Annotation {
	a := github.Annotation{Title: s.t.Name() + ": " + outside.Line(e.Title())}
	a.Message = cmp.Or(e.Report, outside.Line(strings.Join(e.Details(), "; ")))
	a.File, a.Line = project.Locate(options.Home, place)
	return a
}

// artifactsAddress returns the page with the artifacts of the present run in GitHub Actions, or "".
func artifactsAddress() string {
	repository, run := os.Getenv("GITHUB_REPOSITORY"), os.Getenv("GITHUB_RUN_ID")
	address, err := url.JoinPath(os.Getenv("GITHUB_SERVER_URL"), repository, "actions/runs", run)
	if err != nil || repository == "" || run == "" {
		return ""
	}
	return address + "#artifacts"
}

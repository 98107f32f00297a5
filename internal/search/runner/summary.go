package runner

import (
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/search/runner/catalogue"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// This file has what a test says when all of its worlds have passed.

// summarize prints, under -v, what was run.
func (s *testSearch) summarize(real time.Duration) {
	if s.isOfSuite() { // it has no seeds, and summarizeSuite has said the rest
		return
	}
	if testing.Verbose() {
		io.WriteString(s.t.Output(), s.sum.Text(s.t.Name(), s.seeds, real))
	}
	s.summarizeScenarios()
	if s.sweep != nil {
		s.console.verbosef("%s", s.sweep.Summary())
	}
}

// reportUnreached names, at the end of a test, the checks in the source that lack something. With
// -sim.reach that fails the test.
func (s *testSearch) reportUnreached() {
	s.t.Helper()
	switch {
	case s.options.Reach:
	case testing.Verbose() && s.sum.Checks != nil:
	default: // it takes time to read the source, and only the source tells which checks were never reached
		s.reportNeverTrue()
		return
	}
	found, err := catalogue.Source()
	if err != nil {
		s.t.Errorf("sim: the checks of package prop cannot be looked up in the source: %v", err)
		return
	}
	switch text := s.sum.Unreached(s.t.Name(), s.seeds, found); {
	case text == "":
	case s.options.Reach:
		s.t.Error(text)
	default:
		s.t.Log(text)
	}
}

// reportNeverTrue names the checks that should hold sometimes, and never did. They fail a campaign, but a test's few
// worlds need not reach a rare state.
func (s *testSearch) reportNeverTrue() {
	if s.options.Seed != nil {
		return
	}
	for _, c := range s.sum.Checks.NeverTrue() {
		s.Warn(fmt.Sprintf("Sometimes %q was never true in %s", c.Name, source.Count(s.sum.Worlds, "world")))
	}
}

// reportGaps says what the worlds have left unchecked, as far as that does not fail the test.
func (s *testSearch) reportGaps() {
	s.t.Helper()
	sum := &s.sum
	if sum.Services != nil {
		worker.Leave(worker.Note{Ran: sum.Services})
	}
	s.reportImprecise(sum.Accepted)
	if s.options.Seed != nil { // one world tells little
		return
	}
	worlds := source.Count(sum.Worlds, "world")
	s.ReportAbsent(sum.Accepted, worlds)
	s.reportKnown()
	if sum.Objections() != nil {
		return
	}
	if sum.Halted > 0 {
		s.Warn(fmt.Sprintf("%d of %s ended at an accepted failure, so their later checks did not run",
			sum.Halted, worlds))
	}
	if sum.Undecided > 0 {
		s.Warn(sum.DescribeUndecided())
	}
	for _, warning := range sum.Fakes.Warnings(sum.Worlds) {
		s.Warn(warning)
	}
}

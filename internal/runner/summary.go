package runner

import (
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/results"
	"github.com/terrella-go/terrella/internal/runner/catalogue"
	"github.com/terrella-go/terrella/internal/runner/report"
	"github.com/terrella-go/terrella/internal/worker"
)

// This file has what a test says, and checks, when all of its worlds have passed.

// summarize prints, under -v, what was run. A sweep that has run alone and tried nothing always says so.
func (s *testSearch) summarize(real time.Duration) {
	if s.isOfSuite() { // it has no seeds, and summarizeSuite has said the rest
		return
	}
	if testing.Verbose() {
		io.WriteString(s.t.Output(), s.sum.Text(s.t.Name(), s.seeds, real))
	}
	s.summarizeScenarios()
	if s.sweep != nil && (testing.Verbose() || s.sum.Worlds() == 1) {
		s.Warn(s.sweep.Summary())
	}
}

// reportUnreached names, at the end of a test, the checks in the source that lack something. With
// -sim.reach that fails the test.
func (s *testSearch) reportUnreached() {
	s.t.Helper()
	if !s.options.Reach && !testing.Verbose() || !s.options.Reach && !s.sum.HasChecks() {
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

// manyVerdicts is the number of verdicts from which on it is no chance that none was on an answer.
const manyVerdicts = 10

// manyTries is how often an action has to fail before storms are no explanation for that.
const manyTries = 100

// doubt says why it means less than it seems that all worlds have passed.
func (r *Runner) doubt(s *report.Sum) {
	r.t.Helper()
	name := r.options.Unaccept
	if name != "" && !slices.ContainsFunc(s.Accepted, func(n results.AcceptedCount) bool { return n.Name == name }) {
		r.Warn(fmt.Sprintf("-sim.unaccept has no effect: the test accepts no failure by the name %q", name))
	}
	if s.Services != nil {
		worker.Leave(worker.Note{Ran: s.Services})
	}
	for _, text := range s.Services.ClosedPorts() {
		r.Warn(text)
	}
	if s.Excused.OfProgram() || s.Excused != nil && testing.Verbose() {
		r.Warn(s.Excused.String())
	}
	r.reportImprecise(s.Accepted)
	if r.options.Seed != nil { // one world tells little
		return
	}
	r.ReportAbsent(s.Accepted, source.Count(s.Worlds(), "world"))
	if s.Halted == s.Worlds() {
		r.Warn("each world ended at an accepted failure, so nothing after it was checked")
	} else if s.Halted > 0 {
		r.Warn(fmt.Sprintf("%d of %s ended at an accepted failure, so their later checks did not run",
			s.Halted, source.Count(s.Worlds(), "world")))
	}
	reasons := vacuous(s)
	for _, why := range reasons {
		r.t.Errorf("sim: %s: %s", r.t.Name(), why)
	}
	switch {
	case reasons != nil:
	case s.Fruitless() != "":
		r.Warn(s.Fruitless())
	default:
		for _, a := range s.Kinds.NeverSucceeded(manyTries) {
			r.Warn(fmt.Sprintf("no operation of the kind %q succeeded in %s and %d tries, so the test may check "+
				"nothing; the most common error is: %s", a.Name, source.Count(s.Worlds(), "world"), a.Times, a.Error))
		}
	}
}

// vacuous returns the reasons for which a test fails although each of its worlds has passed.
func vacuous(s *report.Sum) (reasons []string) {
	for _, a := range s.Actions.NeverSucceeded(manyTries) {
		reasons = append(reasons, fmt.Sprintf("never succeeded: the operator's action %q failed all %d times in %s, "+
			"so nothing was checked against it; the most common error is: %s",
			a.Name, a.Times, source.Count(s.Worlds(), "world"), a.Error))
	}
	if s.Judged >= manyVerdicts && s.Work.Answered == 0 {
		reasons = append(reasons, fmt.Sprintf(
			"%d histories were judged, and none has an operation that got an answer: nothing was checked", s.Judged))
	}
	return reasons
}

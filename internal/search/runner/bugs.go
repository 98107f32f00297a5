package runner

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/pipeline"
)

// A bug is a failure with its report.
type bug struct {
	search.Bug
	title, report string
	file          string // empty if none was written
	explanation   pipeline.Explanation
	saved         bool // the file is from an earlier run
	worlds        int  // that have failed by it
}

func (s *testSearch) knownBugs() (list search.Known) {
	for _, b := range s.bugs {
		list = append(list, b.Bug)
	}
	return list
}

// triage counts a failing world for a known bug, or investigates it. It reports whether the search goes on,
// which it does if the user has asked for that, or if the failure is that of an accepted file.
func (s *testSearch) triage(w search.World) (goOn bool) {
	s.t.Helper()
	defer s.console.endStages()
	first := w.Outcome
	like, rest := s.knownBugs().Judge(pool.Serial(s.host.Run), first)
	if like >= 0 {
		s.bugs[like].worlds++
		return !s.host.Late()
	}
	w.Outcome = rest
	acceptedBy := s.investigate(w)
	if acceptedBy != "" {
		s.sum.Accepted.Occurred(acceptedBy, &first.Outcome)
		return true
	}
	return s.options.KeepGoing && len(s.bugs) < search.MaxBugs && !s.host.Late()
}

// oneFaultShare says which part of the usual budget goes into a failure that a sweep of workload.Serial has found with
// one fault. There is little to leave out.
const oneFaultShare = 5

// investigate takes a failing world through the pipeline. It adds a bug, or returns the accepted file that
// covers the failure.
func (s *testSearch) investigate(w search.World) (acceptedBy string) {
	s.t.Helper()
	q := s.request(w.Outcome)
	q.Rarity, q.Avoid = w.Rarity(), s.knownBugs().Windows(w.Failure)
	q.Findings = samebug.Findings(s.found.all())
	if w.Source == search.Source(s.scenarios) && len(w.Case.Faults) <= 1 && q.Budget == options.ShrinkTime {
		q.Budget /= oneFaultShare
	}
	result := s.runPipeline(q)
	if result.Location.AcceptedBy != "" {
		return result.Location.AcceptedBy
	}
	f := result.Smallest().Failure
	b := &bug{title: report.Title(f), report: s.reportOf(w, result), file: result.Saved.Name, worlds: 1}
	b.Failure, b.Swept = f.With(result.Location.Cause), w.Sweep != nil
	b.explanation = result.Explanation
	if file := result.Saved.File; file != nil {
		b.Anomalies = file.Anomalies
	}
	s.bugs = append(s.bugs, b)
	s.writeInterim()
	if s.host.Interrupted() {
		fmt.Printf("--- FAIL: %s\n%s\nFAIL\n", s.t.Name(), b.report)
		if s.isOfSuite() {
			s.progress.reportInterrupt()
		}
		os.Exit(1)
	}
	return ""
}

// reportOf says how a world has failed, and how to see that again.
func (s *testSearch) reportOf(w search.World, result *pipeline.Result) string {
	var b strings.Builder
	fmt.Fprintf(&b, "sim: %s failed at seed %#x (%s)\n\n%s", s.t.Name(), w.Case.Seed, w.Position(), result.Text())
	if !result.Confirmation.Repeats {
		b.WriteString("\nA second run of the seed did not fail in the same way; " +
			"-sim.verify shows where two runs differ first.\n" + report.Leaks(w.Outcome))
		if !w.Failure.Machine {
			b.WriteString(s.host.tryNewProcesses(w.Outcome))
		}
	}
	if err := result.Saved.Err; err != nil {
		fmt.Fprintf(&b, "\nThe failure could not be saved to a file: %v\n", err)
	}
	return b.String() + s.nextSteps(result)
}

// reportBugs prints one report for each bug that was found, and then lists the bugs and ends the test. The summary of
// a search for races comes between the two, where it can't scroll out of sight. Without a bug it does nothing.
func (s *testSearch) reportBugs() {
	s.t.Helper()
	all := s.bugs
	if all == nil {
		return
	}
	s.writeOverview()
	var failures []*results.Failure
	for _, b := range all {
		failures = append(failures, b.Failure)
	}
	groups := samebug.Group(failures)
	var list strings.Builder
	for n, group := range groups {
		first, worlds := all[group[0]], 0
		shown := []*bug{first}
		for _, i := range group {
			one := all[i]
			worlds += one.worlds
			repeats := func(earlier *bug) bool { return samebug.Repeats(earlier.Failure, one.Failure) }
			switch {
			case one == first:
			case !slices.ContainsFunc(shown, repeats):
				shown = append(shown, one)
			case !one.saved:
				pipeline.Discard(one.file)
			}
		}
		if !first.saved {
			s.console.noteFile(first.file)
		}
		s.t.Error(first.report)
		fmt.Fprintf(&list, "\n%d. in %s: %s", n+1, source.Count(worlds, "world"), first.summary())
		for _, one := range shown[1:] {
			fmt.Fprintf(&list, "   it also fails as: %s", one.summary())
		}
	}
	s.summarizeSuite()
	isOther := func(b *bug) bool { return b.Anomalies == nil }
	if s.options.KeepGoing && (s.found == nil || slices.ContainsFunc(all, isOther)) {
		s.t.Errorf("sim: %s has %s in %s:\n%s", s.t.Name(),
			source.Count(len(groups), "probable bug"), source.Count(s.sum.Worlds, "world"), list.String())
	}
	if s.found != nil {
		s.t.Error(s.findingsSoFar())
	}
	s.t.FailNow()
}

// summary returns the title of a bug, and below it its cause and its file.
func (b *bug) summary() string {
	text := outside.Line(b.title) + "\n"
	if b.Cause != nil && b.Cause.HasWindow() {
		text += "   cause: " + outside.Line(b.Cause.String()) + "\n"
	}
	if b.file != "" {
		text += "   " + report.UsersPath(b.file) + "\n"
	}
	return text
}

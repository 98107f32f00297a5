package runner

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// This file reads the test's baseline, says what remains of it, and updates its findings. Its other failures are
// updated in learn.go.

// Baseline returns the test's baseline as it is now, or nil.
func (r *Runner) Baseline() *baseline.File { return r.baseline }

// UpdatesBaseline reports whether the worlds have to accept all findings, since they are about to be written down.
func (r *Runner) UpdatesBaseline() bool {
	return r.options.Baseline == options.UpdateBaseline && !r.config.Planted
}

// baselineName returns the name of the file, relative to the package.
func (r *Runner) baselineName() string { return baseline.Name(r.test.Name, r.test.Call) }

func (r *Runner) readBaseline() {
	r.t.Helper()
	if r.options.Baseline == options.IgnoreBaseline || r.config.Planted {
		return
	}
	var err error
	switch r.baseline, err = baseline.Read(options.FromHome(r.baselineName())); {
	case errors.Is(err, outside.ErrNewer):
		r.t.Fatalf("sim: %s", outside.Line(err.Error()))
	case err != nil:
		r.t.Fatalf("sim: the baseline can't be read: %s\nFix the file, or delete it and write it anew:\n    %s",
			outside.Line(err.Error()), report.UpdateCommand(r.t.Name()))
	}
	for _, name := range r.baseline.Files() {
		if err := r.checkKnown(name); err != nil {
			r.t.Fatalf("sim: %s lists a failure that can't be used: %s\nRestore its file, or take it out of the baseline.",
				r.baselineName(), outside.Lines(err.Error()))
		}
	}
}

// knowsSaved reports whether the baseline covers a saved failure, given the run of its plan. That run decides for the
// file of an earlier release, which has no anomalies.
func (r *Runner) knowsSaved(f *options.File, o *pool.Outcome) bool {
	if f.Anomalies != nil {
		saved := slices.Clone(f.Anomalies)
		for i, a := range saved {
			// A file may not say that its failure needs a power failure. Its run does.
			if o.Serial != nil && samebug.Shows(o.Serial.Known, a) {
				saved[i].PowerFailure = o.Serial.Known[0].PowerFailure
			}
		}
		return r.baseline.Covers(saved) || r.UpdatesBaseline()
	}
	isOfItsKind := func(a plan.Anomaly) bool { return results.Broader(a.Kind) == results.Broader(f.Property) }
	return o.Serial != nil && slices.ContainsFunc(o.Serial.Known, isOfItsKind)
}

// remaining says how many known findings there are, or returns "" if there are none.
func (r *Runner) remaining() string {
	return baseline.Remaining(r.baseline.Len(), filepath.ToSlash(r.baselineName()))
}

// describeKnown says what a search has seen of the baseline, or returns "".
func (s *testSearch) describeKnown() string {
	text := s.remaining()
	if len(s.baseline.Findings()) == 0 || s.UpdatesBaseline() {
		return ""
	}
	met, gone := 0, 0
	for _, e := range s.baseline.Entries {
		if samebug.Shows(s.known.all(), e.Anomaly) {
			met++
		} else if !e.Keep && s.found == nil && s.hasSought(e.Anomaly) { // a new finding may be in its way
			gone++
		}
	}
	text += fmt.Sprintf(", and this run met %d", met)
	if gone > 0 {
		text += fmt.Sprintf(". It disproved %d; to drop those, add -sim.baseline=update", gone)
	}
	return text
}

// hasSought reports whether the search would have met a finding that is still there.
func (s *testSearch) hasSought(a plan.Anomaly) bool {
	c := s.sum.Serial.Comparison
	if c == nil || !s.sweptAll() {
		return false
	}
	if s.isOfSuite() && !(takesAllTests() && s.sum.Serial.Overlapped(a.Request, a.With)) {
		return false
	}
	for _, name := range []string{a.Request, a.With} {
		isOfDeploy := plan.IsPartOfDeploy(name)
		if isOfDeploy && !c.HasDeploy {
			return false
		}
		if name == "" || name == plan.WithBurst || isOfDeploy {
			continue
		}
		i := slices.IndexFunc(c.Subjects, func(subject results.Subject) bool { return subject.IsCalled(name) })
		if i < 0 || s.scenarios.Progress(c.Subjects[i].Name).Stopped ||
			c.Subjects[i].Problem != "" && a.Kind != results.FailingRequest {
			return false
		}
	}
	mayBeUnread := func(d plan.Difference) bool {
		isCompared := slices.ContainsFunc(c.Tables, func(table string) bool { return d.IsIn(plan.StableName(table)) })
		return !isCompared && d.How != plan.Message && !strings.HasPrefix(d.Where, results.ResponseTable)
	}
	return c.Unread == nil || !slices.ContainsFunc(a.Differences, mayBeUnread)
}

// sweptAll reports whether the complete sweep of workload.Serial has run, and can be believed.
func (s *testSearch) sweptAll() bool {
	return s.sweptShard() && !s.options.Shard.IsPart()
}

// sweptShard is sweptAll for the part of the sweep that this run takes.
func (s *testSearch) sweptShard() bool {
	return s.scenarios != nil && s.scenarios.IsComplete() && !s.host.branches.Distrusted()
}

// saveBaseline adds the findings so far to the baseline, and drops nothing. So an update may be interrupted at any
// time.
func (s *testSearch) saveBaseline() {
	// Somebody may be halfway through an edit. finishUpdate adds these findings too, and reports any error.
	_ = baseline.Update(options.FromHome(s.baselineName()), func(f *baseline.File) { f.Add(s.known.ofSweep(), false) })
}

// announceNew prints the findings of a world that neither the baseline nor an earlier world has had.
func (s *testSearch) announceNew(anomalies []plan.Anomaly) {
	if s.announced == nil {
		s.announced = s.baseline.Clone()
	}
	for _, a := range s.announced.Add(anomalies, false) {
		s.console.print(fmt.Sprintf("sim: %s has a new finding: %s\n", s.t.Name(), outside.Line(a.Title())))
	}
}

// finishUpdate writes the baseline after the last world, and says what has changed. It returns false if the sweep has
// not come to its end.
func (s *testSearch) finishUpdate() (complete bool) {
	s.t.Helper()
	c := s.sum.Serial.Comparison
	if !s.UpdatesBaseline() || c == nil {
		return true
	}
	addAll := func(f *baseline.File) []plan.Anomaly {
		added := f.Add(s.known.ofSweep(), false)
		return append(added, f.Add(s.known.all(), true)...)
	}
	working, broken := s.workingRequests()
	var written *baseline.File
	var dropped []baseline.Entry
	err := baseline.Update(options.FromHome(s.baselineName()), func(f *baseline.File) {
		addAll(f)
		dropped = f.Drop(s.baseline, s.known.all(), s.hasSought)
		f.SetWorking(s.baseline, working)
		written = f
	})
	if err != nil {
		s.t.Fatalf("sim: the baseline can't be written: %s", outside.Line(err.Error()))
	}
	u := report.Update{
		File: filepath.ToSlash(s.baselineName()), Findings: len(written.Entries), Broken: broken,
		Added: addAll(s.baseline.Clone()), // the file has had most of them since their worlds ran
	}
	for _, e := range dropped {
		u.Dropped = append(u.Dropped, e.Anomaly)
	}
	for _, a := range written.Findings() {
		if !samebug.Shows(s.known.all(), a) && !s.options.Shard.IsPart() {
			u.Unmet = append(u.Unmet, a)
		}
	}
	s.baseline = written
	s.Warn(u.String())
	return s.sweptShard()
}

// workingRequests returns the list for a new baseline, and a sentence for each request that only the old one has.
func (s *testSearch) workingRequests() (working, broken []string) {
	if s.isOfSuite() {
		return s.checkedRoutes()
	}
	for _, subject := range s.sum.Serial.Comparison.Subjects {
		if subject.Problem == "" && !subject.IsJob {
			working = append(working, subject.Name)
		} else if subject.Problem != "" && slices.ContainsFunc(s.baseline.Requests(), subject.IsCalled) {
			broken = append(broken, subject.Name+" "+subject.Problem)
		}
	}
	return working, broken
}

// reportIncomplete fails a test whose update has not seen all of the sweep.
func (s *testSearch) reportIncomplete() {
	s.t.Helper()
	flags := ""
	if s.host.branches.Distrusted() {
		flags = " -sim.snapshots=false"
	}
	s.t.Errorf("sim: %s: the sweep was cut short after %s, so the baseline may lack findings. To complete it:\n    %s",
		s.t.Name(), source.Count(s.sum.Worlds, "world"), report.UpdateCommand(s.t.Name())+flags)
}

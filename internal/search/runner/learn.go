package runner

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/pipeline"
)

// An update of the baseline minimizes each failure that is no finding of workload.Serial, and lists its file. Known
// failures change which worlds a search runs, so the search is repeated until it meets no new one.

// checkKnown returns why a file can't be a known failure of this test, or nil.
func (r *Runner) checkKnown(name string) error {
	f, err := accept.Read(name)
	if err == nil && f.Test != r.t.Name() {
		return fmt.Errorf("%s is a failure of %s", name, f.Test)
	}
	return err
}

// learn adds the failures of a world to the baseline, and reports whether the test knows all of them then. Origin is
// the saved file that the case has come from, or empty. That file stays in any case.
func (s *testSearch) learn(c plan.Case, origin string) (isKnown bool) {
	s.t.Helper()
	for range search.MaxBugs {
		o := s.host.Run(pool.Task{Case: c})
		switch {
		case o.Failure == nil:
			return true
		case !s.mayLearn(o):
			return false
		}
		q := s.request(o)
		q.Dir, q.Unannounced = options.UsualFolder, true
		result := s.runPipeline(q)
		if by := result.Location.AcceptedBy; by != "" {
			s.sum.Accepted.Occurred(by, &o.Outcome)
			return true
		}
		if file := result.Saved.File; file == nil || !accept.IsMinimized(file) || !s.addKnown(result.Saved.Name) {
			if file != nil && !accept.IsMinimized(file) {
				s.Warn("the baseline can't list a failure whose cause is not known; raise -sim.shrinktime")
			}
			if result.Saved.Name != origin {
				pipeline.Discard(result.Saved.Name) // the search reports this failure as usual
			}
			return false
		}
	}
	return false
}

// learnFrom is learn for one of the test's own worlds.
func (s *testSearch) learnFrom(w search.World) (isKnown bool) {
	s.t.Helper()
	before := len(s.added)
	isKnown = s.learn(w.Case, "")
	if w.Source == search.Source(s.further) && len(s.added) > before {
		s.neededSeeds = max(s.neededSeeds, w.Index+1)
	}
	return isKnown
}

// reportUnsettled warns if an update has met new failures until its last seeds.
func (s *testSearch) reportUnsettled() {
	if !s.further.IsSettled() {
		s.Warn(fmt.Sprintf("the update has kept finding new causes in %d further seeds, so later runs may too; "+
			"fix the bug that most entries share, or cover it by w.Accept", s.further.Planned()))
	}
}

// mayLearn reports whether the failure of a world is a bug that a test can go on with.
func (s *testSearch) mayLearn(o *pool.Outcome) bool {
	switch {
	case o.SpoilsProcess(), o.Failure.Misuse:
		return false
	case s.t.Failed(), s.host.Late(): // no further world would be of use
		return false
	}
	return true
}

// addKnown lists a failure file in the baseline, and reports whether that was possible. The name may be empty.
func (s *testSearch) addKnown(name string) bool {
	s.t.Helper()
	if !filepath.IsLocal(name) || s.checkKnown(name) != nil {
		return false
	}
	f, _ := accept.Read(name) // was read already
	if s.listsPlanOf(f) {     // so its entry does not cover the world from which it was made, and a second one would not
		return false
	}
	title := report.Title(results.FailureIn(f))
	s.changeBaseline(func(b *baseline.File) {
		b.AddFailure(title, name)
		if accept.NeedsNoFault(f) { // if the update ends before it knows the limits, the entry must not cover all
			b.SetLimit(name, results.Limit{Count: 1})
		}
	})
	s.added = append(s.added, name)
	s.hasLearned = true
	s.Warn(fmt.Sprintf("added to %s: %s", filepath.ToSlash(s.baselineName()), outside.Line(title)))
	return true
}

func (r *Runner) listsPlanOf(f *plan.File) bool {
	return slices.ContainsFunc(r.baseline.Files(), func(name string) bool {
		listed, _ := accept.Read(name) // was read already
		return listed.Plan.Hash() == f.Plan.Hash() && listed.Message == f.Message
	})
}

// changeBaseline makes a change both in the file and in what the worlds know.
func (r *Runner) changeBaseline(change func(*baseline.File)) {
	r.t.Helper()
	if err := baseline.Update(options.FromHome(r.baselineName()), change); err != nil {
		r.t.Fatalf("sim: the baseline can't be written: %s", outside.Line(err.Error()))
	}
	r.baseline = r.baseline.Clone()
	change(r.baseline)
}

// reportFixed is given a file that no longer fails, and says how sure that is. It reports whether the file is in
// the baseline.
func (r *Runner) reportFixed(name, verdict string) (isListed bool) {
	r.t.Helper()
	switch {
	case !slices.Contains(r.baseline.Files(), name):
		return false
	case r.UpdatesBaseline():
		r.changeBaseline(func(b *baseline.File) { b.DropFailure(name) })
		r.Warn(fmt.Sprintf("dropped from %s: %s", filepath.ToSlash(r.baselineName()), verdict))
	default:
		r.Warn("a known failure did not occur; if it is fixed, drop it by -sim.baseline=update\n" + verdict)
	}
	return true
}

// reportKnown says how many failures the baseline has, besides findings.
func (s *testSearch) reportKnown() {
	if n := len(s.baseline.Files()); n > 0 {
		s.Warn(fmt.Sprintf("%s lists %s", filepath.ToSlash(s.baselineName()), source.Count(n, "known failure")))
	}
}

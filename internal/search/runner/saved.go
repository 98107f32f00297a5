package runner

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/trial"
)

// savedFailures is the [search.Source] of a test's failure files. It replays each, and tries variations of
// it if that passes. It yields only the runs that fail.
type savedFailures struct {
	*Runner
	files []*options.File
	// problems say which files fail the test without a failing run. It has to fail for them, because the
	// go command shows nothing of a test that passes.
	problems []string

	// If the latest run has the failure of its file, these are that file and its trial.
	file  *options.File
	trial *trial.Trial
	// passed is given each run of a file whose failure the test knows.
	passed func(*pool.Outcome)
}

// runSaved runs the failures that were saved of this test, before any new seed.
func (s *testSearch) runSaved() {
	s.t.Helper()
	saved := s.readSaved()
	saved.passed = func(o *pool.Outcome) {
		s.acceptedSaved.Add(&o.Outcome)
		s.noteKnown(search.World{Outcome: o, Source: saved})
	}
	for w := range (search.Sources{saved}).Worlds(pool.Serial(s.host.Run)) {
		if s.UpdatesBaseline() && s.learnSaved(saved, w) {
			continue
		}
		if len(w.Failure.Anomalies) > 0 {
			s.found.add(w, w.Failure.Anomalies, false)
		}
		if saved.file != nil {
			s.addSaved(saved.file, saved.trial)
		} else {
			s.investigate(w)
		}
		if !s.options.KeepGoing {
			s.reportBugs()
		}
	}
	if problems := append(s.renamed(), saved.problems...); len(problems) > 0 {
		s.t.Error("sim: " + strings.Join(problems, "\nsim: "))
		s.reportBugs()
		s.t.FailNow()
	}
}

// learnSaved adds a failure that has come from a saved file to the baseline, and reports whether that was possible.
func (s *testSearch) learnSaved(saved *savedFailures, w search.World) bool {
	s.t.Helper()
	if saved.file == nil {
		return s.learn(w.Case, "")
	}
	isAsSaved := samebug.CoversSymptom(results.FailureIn(saved.file.File), w.Failure)
	if isAsSaved && s.mayLearn(w.Outcome) && s.addKnown(saved.file.Name) {
		return true
	}
	return s.learn(w.Case, saved.file.Name)
}

// addSaved adds the bug of a saved file that still fails.
func (s *testSearch) addSaved(f *options.File, t *trial.Trial) {
	s.t.Helper()
	o := t.Shown()
	s.console.Confirmed(o)
	defer s.console.endStages()
	if !s.options.KeepGoing {
		s.writeTrace(o)
	}
	b := &bug{title: report.Title(o.Failure), file: f.Name, saved: true}
	b.report, b.explanation = s.replayReport(f, t)
	b.Failure = o.Failure
	if o == t.Base && t.Judge().Fails() { // a variation may fail by another cause
		b.Failure = o.Failure.With(f.Cause)
	}
	s.bugs = append(s.bugs, b)
}

func (s *savedFailures) Planned() int        { return len(s.files) }
func (s *savedFailures) Position(int) string { return "in a variation of a saved failure" }

func (s *savedFailures) Worlds(p pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		s.t.Helper()
		for _, f := range s.files {
			s.notice(f)
			o := s.try(f, s.startSaved(p, f))
			if o.Failure != nil && !yield(o) {
				return
			}
		}
	}
}

// try completes the trial of a file, and returns the run that stands for it.
func (s *savedFailures) try(f *options.File, t *trial.Trial) *pool.Outcome {
	s.t.Helper()
	s.file, s.trial = nil, nil
	if accept.Saved(t.Base, f) || s.knowsSaved(f, t.Base) { // see ReportAbsent
		s.passed(t.Base)
		return t.Base
	}
	t.Search()
	switch {
	case t.Shown().Failure != nil:
		s.file, s.trial = f, t
	case t.OtherBug() != nil && cmp.Or(f.Call, s.test.Call) == s.test.Call:
		return t.OtherBug()
	case t.Accepted() != "":
		s.t.Logf("sim: %s holds a failure that the test accepts: %q", outside.Line(f.Name), t.Accepted())
	default:
		if problem := s.pass(f, t); problem != "" {
			s.problems = append(s.problems, problem)
		}
	}
	return t.Shown()
}

// startSaved runs the plan of a saved failure, as each run of the test does.
func (r *Runner) startSaved(p pool.Pool, f *options.File) *trial.Trial {
	c, _ := f.Plan.Case() // was read already
	w := r.worlds()
	w.Do = func(t pool.Task) *pool.Outcome { return pool.Run(p, t) }
	t := trial.New(w, f, c, false)
	if accept.Saved(t.Base, f) {
		return t
	}
	return r.withAllFaults(t, f)
}

// readSaved reads the failure files of this test.
func (r *Runner) readSaved() *savedFailures {
	s := &savedFailures{Runner: r}
	if r.options.Seed != nil || r.options.Folder() == "" {
		return s
	}
	for i, own := range testFolders(r.t.Name()) {
		dir := filepath.Join(r.options.Folder(), own)
		names, _ := fs.Glob(os.DirFS(dir), "*.json") // in order
		for _, name := range names {
			s.read(filepath.Join(dir, name), i > 0)
		}
	}
	return s
}

// read adds a file, or a problem. Shared says that its directory may be that of another test too.
func (s *savedFailures) read(name string, shared bool) {
	var folders outside.Folders
	_ = folders.Add(filepath.Dir(name)) // else the file is not in it, which is said of it
	file, err := migrate.ReadFailureIn(&folders, name)
	switch {
	case err == nil && file.Test == s.t.Name() && file.Plan.Scenario.OldRelease() != "":
		// That release may be long gone. The sweep of a run that names it has the same world.
		s.t.Logf("sim: %s is a failure of the deploy from %.12s, so only a replay runs it",
			outside.Line(name), file.Plan.Scenario.OldRelease())
		return
	case err == nil && file.Test == s.t.Name():
		s.files = append(s.files, &options.File{Name: filepath.ToSlash(name), File: file})
		return
	case err == nil && shared:
		return
	case err == nil:
		err = fmt.Errorf("%s: is a failure of %s", name, file.Test)
	}
	problem := fmt.Sprintf("a saved failure can't be replayed: %v", err)
	if !errors.Is(err, outside.ErrNewer) {
		problem += "\nFix the file, or delete it."
	}
	s.problems = append(s.problems, problem)
}

// testFolders returns the directories that hold the failures of a test. New ones go to the first.
// Release aeab153 takes the test's name as it is, whatever characters it has.
func testFolders(test string) []string {
	escaped, plain := filepath.FromSlash(outside.TestFolder(test)), filepath.FromSlash(test)
	if plain == escaped || !filepath.IsLocal(plain) {
		return []string{escaped}
	}
	return []string{escaped, plain}
}

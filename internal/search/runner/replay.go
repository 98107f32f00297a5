package runner

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/pipeline"
	"github.com/terrella-go/terrella/internal/search/trial"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// foreign returns an error if a file is a failure of another test than this.
func (r *Runner) foreign(f *options.File) error {
	name := r.t.Name()
	if f.Test != name && !strings.HasPrefix(name, f.Test+"/") && !strings.HasPrefix(f.Test, name+"/") {
		return fmt.Errorf("%s is a failure of %s, and this test is %s; run it with -run %s",
			f.Name, f.Test, name, shell.Quote(shell.RunPattern(f.Test)))
	}
	if pkg := source.TestPackage(); f.Package != "" && pkg != "" && f.Package != pkg {
		return fmt.Errorf("%s is a failure of package %s, and this is %s", f.Name, f.Package, pkg)
	}
	return nil
}

// worlds returns what a trial needs of this test.
func (r *Runner) worlds() trial.Worlds {
	w := trial.Worlds{Test: r.test, Do: r.host.Run, Excuses: r.excuses, Late: r.host.outOfTime}
	w.Again = func(seed uint64) string { return r.command(seed, "") }
	if served != nil {
		w.Varying = r.console.Progress
	}
	return w
}

// retry runs the plan of a file as the first world of this process, and variations of it if that passes.
//
// The first run only warms up, as a rule. But if it has the file's hashes, it is the run that failed. So where its
// story is wanted, it is recorded, and one run does the work of three.
func (r *Runner) retry(f *options.File, c plan.Case, twice, told bool) *trial.Trial {
	r.console.Step("running the world")
	const mostSteps = pipeline.MostRecordedSteps
	w := r.worlds()
	if !told || twice || options.Versions().Race || f.Found.Schedule == 0 || f.Found.Step > mostSteps {
		r.host.warm(c)
		return r.withAllFaults(trial.New(w, f, c, twice), f).Search()
	}
	o := r.host.Run(pool.Task{Case: c, Options: worker.Options{Record: true, Check: true, MaxSteps: 2 * mostSteps}})
	if o.Failure != nil && o.Schedule == f.Found.Schedule && o.Events == f.Found.Events {
		r.console.Step("decoding the messages")
		w.First = o
		r.pipeline.Remember(c, r.pipeline.Trace(o))
	}
	return r.withAllFaults(trial.New(w, f, c, false), f).Search()
}

// replay runs the failure of a file, and fails the test if it fails again.
func (r *Runner) replay(f *options.File) {
	r.t.Helper()
	if err := r.foreign(f); err != nil {
		options.Usage(err)
	}
	r.notice(f)
	c, _ := f.Plan.Case() // was read already
	began := time.Now()
	t := r.retry(f, c, r.options.Verify, true)
	o := t.Shown()
	if o.Divergence != "" {
		r.reportDivergence(o)
	}
	s := &testSearch{Runner: r, sum: newSum(), seeds: 1}
	s.sum.Add(o)
	r.writeHashes(o)
	r.writeTrace(o)
	if o.Failure != nil {
		s.summarize(time.Since(began))
		text, _ := r.replayReport(f, t)
		r.t.Fatal(text)
	}
	if trouble := r.pass(f, t); trouble != "" {
		r.t.Fatal("sim: " + trouble)
	}
	s.summarize(time.Since(began))
}

// withAllFaults begins a trial again if its world has left out a fault for the sake of an accepted file.
// The saved failure needs that fault too.
func (r *Runner) withAllFaults(t *trial.Trial, f *options.File) *trial.Trial {
	if f.Name == "" || !t.Base.AvoidedFile() {
		return t
	}
	return trial.New(r.strictWorlds(f.File), f, t.Base.Case, false)
}

// notice tells the user which members of a file have no effect, also where the output of tests that
// pass is dropped.
func (r *Runner) notice(f *options.File) {
	r.t.Helper()
	switch text := "sim: " + outside.Line(f.Name) + ": " + f.Notice(); {
	case f.Notice() == "":
	case testing.Verbose():
		r.t.Log(text)
	default:
		reexec.Notify(text + "\n")
	}
}

// pass tells the user that a kept failure has not occurred, also where the output of tests that pass
// is dropped. If that is no reason to pass, it returns why instead.
func (r *Runner) pass(f *options.File, t *trial.Trial) (trouble string) {
	r.t.Helper()
	text := outside.Lines(t.Passing())
	switch {
	case f.Call != 0 && f.Call != r.test.Call: // it was tried here since an edit may have added a call
	case t.Judge() == worker.Misfit, t.Unfinished():
		return text
	case testing.Verbose(), f.Found.Schedule == 0: // a file that was written by hand records no failure
		r.t.Log("sim: " + text)
	default:
		r.Warn(text)
	}
	return ""
}

// replayReport says how the failure of a file has occurred again.
func (r *Runner) replayReport(f *options.File, t *trial.Trial) (string, pipeline.Explanation) {
	result := r.pipeline.ExplainSaved(r.request(t.Shown()), f, t)
	r.console.noteFile(f.Name)
	return t.FailedAgain(result.Explanation.Story, report.Screen) + r.nextSteps(result), result.Explanation
}

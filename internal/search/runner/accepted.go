package runner

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/trial"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// want has the failure of a file fail its worlds, also if the test accepts it: somebody has asked to see it.
func (r *Runner) want(f *options.File) { r.host.program.Want(results.FailureIn(f.File)) }

// reportAccepted says how many of the worlds so far had each accepted kind of failure, and how to see one.
func (r *Runner) reportAccepted(s *report.Sum) {
	for _, n := range s.Accepted {
		if n.Worlds == 0 {
			continue
		}
		o := r.options
		o.Unaccept = n.Name
		file := ""
		if n.File {
			file = n.Name
		}
		fmt.Fprintf(r.t.Output(), "sim: %s: accepted in %d of %s: %q (%s); to see it:\n    %s\n",
			r.t.Name(), n.Worlds, source.Count(s.Worlds, "world"), n.Name, outside.Line(n.Reason),
			r.commandWith(o, uint64(*n.Seed), file))
	}
}

// ReportAbsent names the accepted kinds of failure that did not occur in any of the runs, which are
// "32 worlds", say. With -sim.reach that fails the test.
func (r *Runner) ReportAbsent(kinds results.AcceptedCounts, runs string) {
	r.t.Helper()
	for _, n := range kinds {
		if n.Worlds > 0 || n.Lifted {
			continue
		}
		text := fmt.Sprintf("the accepted failure %q did not occur in %s; if it is fixed, take out its Accept (%s)",
			n.Name, runs, outside.Line(n.Reason))
		if n.File { // a rare failure need not occur in any of the runs
			occurs, verdict := r.stillOccurs(n.Name)
			if occurs || r.reportFixed(n.Name, verdict) {
				continue
			}
			text = fmt.Sprintf("an accepted failure did not occur; if it is fixed, take out its AcceptFile (%s)\n%s",
				outside.Line(n.Reason), verdict)
		}
		if r.options.Reach {
			r.t.Errorf("sim: %s: %s", r.t.Name(), text)
		} else {
			r.Warn(text)
		}
	}
}

// reportImprecise warns of the accepted files that may cover more than their own bugs.
func (r *Runner) reportImprecise(kinds results.AcceptedCounts) {
	for _, n := range kinds {
		if !n.File {
			continue
		}
		switch file, err := accept.Read(n.Name); {
		case err != nil: // the worlds have failed for that
		case file.Cause == nil, file.Anomalies != nil:
		case !file.Cause.HasPaths():
			r.Warn(fmt.Sprintf("the accepted file %s is from an earlier release and lacks the whole call path, so it "+
				"may also cover another bug. To make it precise, run this in the test's directory, and accept the file "+
				"that it writes instead:\n    terrella replay %s --smaller", outside.Line(n.Name), shell.File(n.Name)))
		case !file.Cause.Placed() && n.Worlds > 0:
			r.Warn(fmt.Sprintf("the fault of the accepted file %s has met no call site, so the file covers each such %s "+
				"that leads to its symptom", outside.Line(n.Name), outside.Line(file.Cause.Class)))
		}
	}
}

// strictWorlds returns worlds in which the failure of a file counts, even if an accepted file has it too.
func (r *Runner) strictWorlds(file *plan.File) trial.Worlds {
	w := r.worlds()
	w.Do = func(t pool.Task) *pool.Outcome {
		strict := t
		strict.Unaccept = true
		o := r.host.Run(strict)
		switch {
		case o.Failure == nil, samebug.CoversSymptom(results.FailureIn(file), o.Failure):
			return o
		case !samebug.Recurs(results.FailureIn(file), o.Failure):
			return r.host.Run(t)
		}
		// An edit may have reworded the failure. But a known one that merely looks alike must not keep it alive.
		if usual := r.host.Run(t); usual.AvoidedFile() {
			return usual
		}
		return o
	}
	return w
}

// stillOccurs reports whether the failure of an accepted file occurs in its plan or in a variation.
// If not, it says how sure that is.
func (r *Runner) stillOccurs(name string) (yes bool, verdict string) {
	file, err := accept.Read(name)
	if err != nil {
		return false, err.Error()
	}
	c, _ := file.Plan.Case() // was read already
	isMet := func(a results.Accepted) bool { return a.Name == name && a.Occurred }
	if slices.ContainsFunc(r.host.Run(pool.Task{Case: c}).Accepted, isMet) { // perhaps after another known failure
		return true, ""
	}
	t := trial.New(r.strictWorlds(file), &options.File{Name: name, File: file}, c, false).Search()
	switch verdict := t.Judge(); {
	case verdict.Fails():
		return true, ""
	case verdict == worker.Different:
		return false, outside.Lines(t.Changed())
	}
	return false, outside.Lines(t.Passing())
}

// excuses reports whether minimizing shows that a world has failed only by the bugs of accepted files.
// It saves nothing.
func (r *Runner) excuses(o *pool.Outcome) bool {
	if o.SpoilsProcess() || !accept.Resembles(o) {
		return false
	}
	q := r.request(o)
	q.Dir = ""
	return r.runPipeline(q).Location.AcceptedBy != ""
}

package runner

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/pipeline"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// This file writes the files that a test leaves besides its failure files.

// writeTrace runs a world again and writes its events to the file of -sim.trace. A failure is told as in its report.
func (r *Runner) writeTrace(o *pool.Outcome) {
	r.t.Helper()
	if r.options.Trace == "" {
		return
	}
	var run *trace.Run
	if o.Failure != nil {
		run = r.pipeline.Explain(o).Run
	}
	if run == nil {
		run = r.pipeline.Record(o.Case, "")
	}
	if run.Undecoded != "" && run.Failure == "" { // else the report says it
		r.t.Logf("sim: %s", run.Undecoded)
	}
	if err := report.WriteRuns(r.options.Trace, run); err != nil {
		r.t.Errorf("sim: cannot write the trace: %v", err)
	}
}

// writeHashes appends a line to the file of -sim.hashes: the test, the seed, and what must be the same
// for it in all processes, which are the steps, the virtual nanoseconds, the schedule hash and the
// event hash. `go run -C test ./exact` compares such files.
func (r *Runner) writeHashes(o *pool.Outcome) {
	r.t.Helper()
	if r.options.Hashes == "" {
		return
	}
	if err := appendLine(r.options.Hashes, report.HashLine(r.t.Name(), &o.Outcome)); err != nil {
		r.t.Fatalf("sim: cannot write the hashes: %v", err)
	}
}

// appendLine adds a line to a file that several processes may write to.
func appendLine(name, line string) error {
	f, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666)
	if err != nil {
		return err
	}
	_, err = io.WriteString(f, line+"\n")
	if cerr := f.Close(); err == nil {
		err = cerr
	}
	return err
}

// nextSteps returns the end of a report, which says how to look closer.
func (r *Runner) nextSteps(result *pipeline.Result) string {
	return r.writeArtifacts(result) + "\nto see it again:\n" + r.command(result.First.Case.Seed, result.Saved.Name)
}

// writeArtifacts leaves the trace, the HTML report and the file of a failure among the test's artifacts, and
// returns what the report says of them. Without go test -artifacts they would be gone when the test ends, so
// it then says how to get the HTML report.
func (r *Runner) writeArtifacts(result *pipeline.Result) string {
	f := result.Saved
	dir, ok := artifactDir(r.t)
	if !ok {
		return "\n" + replayHint(f.Name) +
			"for an HTML report, add -sim.trace=run.html and open that file in a browser\n"
	}
	page := filepath.Join(dir, "run.html")
	runs := r.pipeline.RecordBoth(result, f.Name)
	err := errors.Join(report.WriteRuns(filepath.Join(dir, "run.trace"), runs[0]), report.WriteRuns(page, runs...))
	if f.File != nil { // else the failure does not repeat
		err = errors.Join(err, f.File.WriteFile(filepath.Join(dir, "failure.json")))
	}
	if err != nil {
		return fmt.Sprintf("\nthe HTML report could not be written: %v\n", err)
	}
	link := url.URL{Scheme: "file", Path: filepath.ToSlash(page)}
	return fmt.Sprintf("\n%sfor the HTML report, open\n%s\n", replayHint(f.Name), &link)
}

// replayHint returns the line of a report that leads to all that it has left out.
func replayHint(file string) string {
	if file == "" || source.Library() { // the last line of such a report has the same command
		return ""
	}
	return "for the full report, and more ways to debug it, run " + report.ReplayCommand(file) + "\n"
}

// artifactDir returns the folder for the artifacts of a test, if -artifacts is given, without
// which it does not outlive the test.
func artifactDir(t *testing.T) (string, bool) {
	if f := flag.Lookup("test.artifacts"); f == nil || f.Value.String() != "true" {
		return "", false
	}
	dir, err := filepath.Abs(t.ArtifactDir())
	return dir, err == nil
}

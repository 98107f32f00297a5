package runner

import (
	"errors"
	"flag"
	"fmt"
	"net/url"
	"path/filepath"
	"reflect"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/decode/traffic"
	"github.com/terrella-go/terrella/internal/explain/story"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/reexec"
	"github.com/terrella-go/terrella/internal/runner/cause"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/report"
	"github.com/terrella-go/terrella/internal/trace"
)

// writeTrace runs a world again and writes its events to the file of -sim.trace. A failure is told as in its report.
func (r *Runner) writeTrace(o *pool.Outcome) {
	r.t.Helper()
	if r.options.Trace == "" {
		return
	}
	var run *trace.Run
	if o.Failure != nil {
		run = r.tell(o, "", story.Known{}, cause.TwinSearch{Replay: true}).run
	}
	if run == nil {
		run = r.record(o.Case, "")
	}
	if run.Undecoded != "" && run.Failure == "" { // else the report says it
		r.t.Logf("sim: %s", run.Undecoded)
	}
	if err := report.WriteRuns(r.options.Trace, run); err != nil {
		r.t.Errorf("sim: cannot write the trace: %v", err)
	}
}

// A recording is a run that was recorded for another reason than its story.
type recording struct {
	of  plan.Case
	run *trace.Run
}

// record runs a world with all its events kept, unless that has just been done. The world is that of a failure file,
// if one is named.
func (r *Runner) record(c plan.Case, file string) *trace.Run {
	if last := r.recording; last.run != nil && reflect.DeepEqual(last.of, c) {
		r.recording, last.run.Again = recording{}, r.again(c.Seed, file) // a story changes its run
		return last.run
	}
	r.doing("recording the events")
	return decoded(r.do(pool.Task{Case: c, How: pool.How{Record: true}}).Trace(r.meta(c.Seed, file)))
}

// decoded reads the messages of a run, and returns it.
func decoded(run *trace.Run) *trace.Run {
	traffic.Decode(run, func(string) (string, error) { return decoder() })
	return run
}

// decoder is built once in a process, since even a build that fails may take long.
var decoder = sync.OnceValues(func() (string, error) { return reexec.Tool(traffic.Decoder) })

// recordBoth records the smallest case of a failure, and the first if that is another.
func (r *Runner) recordBoth(f *failure, file string) []*trace.Run {
	run := f.run
	if run == nil {
		run = r.record(f.smallest.Case, file)
	}
	run.Again = r.again(uint64(f.smallest.Seed), file)
	if f.story != nil {
		s := *f.story
		s.Again = run.Again
		s.Keep(run)
	}
	runs := []*trace.Run{run}
	if f.first != f.smallest {
		runs = append(runs, r.record(f.first.Case, ""))
	}
	return runs
}

func (r *Runner) meta(seed uint64, file string) trace.Meta {
	return trace.Meta{Test: r.t.Name(), Package: source.TestPackage(), Seed: options.FormatSeed(seed), Again: r.again(seed, file)}
}

// picture leaves the trace of a failure, a page that shows it, and its failure file among the test's
// artifacts, and returns what the report says of them. Without `go test -artifacts` it says how to get
// the page: what is left in a folder that is gone when the test ends, nobody finds.
func (r *Runner) picture(f *failure) string {
	dir, ok := artifactDir(r.t)
	if !ok {
		return "\n" + replayHint(f.name) + "for an HTML report, add -sim.trace=run.html and open that file in a browser\n"
	}
	page := filepath.Join(dir, "run.html")
	runs := r.recordBoth(f, f.name)
	err := errors.Join(report.WriteRuns(filepath.Join(dir, "run.trace"), runs[0]), report.WriteRuns(page, runs...))
	if f.file != nil { // else the failure does not repeat
		err = errors.Join(err, f.file.WriteFile(filepath.Join(dir, "failure.json")))
	}
	if err != nil {
		return fmt.Sprintf("\nthe HTML report could not be written: %v\n", err)
	}
	link := url.URL{Scheme: "file", Path: filepath.ToSlash(page)}
	return fmt.Sprintf("\n%sfor the HTML report, open\n%s\n", replayHint(f.name), &link)
}

// replayHint returns the line of a report that leads to all that it has left out.
func replayHint(file string) string {
	if file == "" || source.Library() { // the last line of such a report has the same command
		return ""
	}
	return "for the whole report, and ways to look closer, run terrella replay " + shell.File(file) + "\n"
}

// artifactDir returns the folder for the artifacts of a test, where this release of Go has one and
// -artifacts is given, without which it does not outlive the test.
func artifactDir(t *testing.T) (string, bool) {
	keeper, ok := any(t).(interface{ ArtifactDir() string })
	if f := flag.Lookup("test.artifacts"); !ok || f == nil || f.Value.String() != "true" {
		return "", false
	}
	dir, err := filepath.Abs(keeper.ArtifactDir())
	return dir, err == nil
}

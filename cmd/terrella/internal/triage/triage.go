// Package triage has the verbs that follow failures over runs and commits: triage and bisect.
package triage

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/github"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/findings"
	"github.com/terrella-go/terrella/internal/report/cover"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// Command returns the verb triage.
func Command() *cobra.Command {
	var t triage
	cmd := &cobra.Command{
		Use:   "triage [directories or failure files]",
		Short: "Group failures by bug, and track them across CI runs",
		Long: `Triage turns many failures into a short list of bugs. It searches directories (default ".") for the
failure files of go test and terrella fuzz, and puts those that are probably the same bug into one
bucket. It prints a table of the buckets, and a command that replays the smallest failure of each.

Failures of one test share a bucket if they have the same cause, which is the triggering fault at
its call site, or if they fail in the same way after the same kind of fault. Line numbers are
ignored, so unrelated edits don't split a bucket. Triage also adds up the coverage of the campaigns.
The failures of workload.Serial share a bucket if they are one finding, and are left out if the
test's baseline has that finding.

With --findings, triage tracks the buckets across runs in a JSON file. A bucket is new when it first
appears, ongoing until it is resolved, and regressed if it comes back. It is resolved once its saved
failure passes (--rerun), and its test has run three times as many worlds without the bug as it
takes to find the bug once. Triage learns which tests ran from the campaign.json of terrella fuzz,
and from --ran. The findings file contains the failure files too, so it is all that CI has to keep.
Several processes may update it at the same time.

With --rerun, triage first replays each failure, including those in the findings file, and does not
list the ones that pass.

Exit codes:
  0  no bucket is open
  1  a bucket is open
  2  the arguments are wrong
  3  a file can't be read or written, or a failure can't be replayed
  4  a test is not deterministic

If several codes apply, 3 takes precedence over 4, and 4 over 1. If no failure file was read and no
world ran, nothing was checked, so the code is 3 instead of 0, unless you passed --forget.`,
		Example: `  terrella triage
  terrella triage --rerun ./register
  terrella triage out --findings findings.json --run "$CI_PIPELINE_ID" --rerun --junit junit.xml
  terrella triage out --findings findings.json --rerun --github --artifacts artifacts`,
		RunE: func(cmd *cobra.Command, args []string) error {
			return t.run(cmd.OutOrStdout(), cmd.ErrOrStderr(), args)
		},
	}
	f := cmd.Flags()
	f.StringVar(&t.record, "findings", "", "track the buckets across runs in this `file`")
	f.StringVar(&t.id, "run", "",
		"the `id` of this run in the findings file (default: from the CI system and the commit)")
	f.StringArrayVar(&t.forget, "forget", nil,
		"remove this `bucket` from the findings file, when its test is gone; may be repeated")
	f.StringArrayVar(&t.ran, "ran", nil,
		"learn which tests ran from this `file`, a campaign.json or the output of go test -json; may be repeated")
	f.BoolVar(&t.rerun, "rerun", false, "replay each failure first, and leave out those that pass")
	f.StringVar(&t.junit, "junit", "", "write a JUnit XML report to this `file`")
	f.BoolVar(&t.github, "github", false, "print annotations for GitHub Actions, and append to the job summary")
	f.StringVar(&t.summary, "summary", "", "append a Markdown summary to this `file`")
	f.StringVar(&t.artifacts, "artifacts", "",
		"copy each bucket's failure files, traces and HTML reports into a subdirectory of this `directory`")
	f.StringVar(&t.cover, "cover", "", console.CoverUsage)
	console.WithJSON(cmd, &t.result)
	cmd.MarkFlagsMutuallyExclusive("json", "github") // annotations are for the standard output, too
	return cmd
}

// A triage holds the flags of the verb.
type triage struct {
	record, id       string
	ran, forget      []string
	rerun, github    bool
	junit, summary   string
	artifacts, cover string

	result struct {
		console.Reply
		Replayed []replayed          `json:"replayed,omitempty"` // with --rerun
		Findings []findings.Row      `json:"findings,omitempty"`
		Untested []findings.Untested `json:"untested,omitempty"` // what has no verdict
		Skipped  []string            `json:"skipped,omitempty"`  // what could not be read, written or replayed
		Known    int                 `json:"known,omitempty"`    // findings in the baselines of the tests
		Covered  *cover.Set          `json:"covered,omitempty"`
	}
}

// A replayed is what came of a failure that was run again.
type replayed struct {
	Bucket  string         `json:"bucket"`
	Test    string         `json:"test"`
	File    string         `json:"file"`
	Verdict worker.Verdict `json:"verdict,omitempty"` // empty if it could not be replayed
}

func (t *triage) run(stdout, stderr io.Writer, args []string) error {
	if len(t.forget) > 0 {
		if t.record == "" {
			return console.Usage("--forget needs --findings, which names the record")
		}
		if err := findings.Forget(t.record, t.forget); err != nil {
			return console.Environment(err)
		}
	}
	var record *findings.Record
	if t.record != "" {
		var err error
		if record, err = findings.ReadRecord(t.record); err != nil {
			return console.Environment(err)
		}
		if t.id == "" {
			if t.id = runID(os.Getenv); t.id == "" {
				return console.Usage("--findings needs an id for this run, such as --run nightly-17: there is no git commit here, " +
					"and no CI system that sets one")
			}
		}
	}
	sources, err := tree.Open(".")
	if err != nil {
		return console.Environment(err)
	}
	g, err := gather(args, t.ran)
	if err != nil {
		return err
	}
	code := console.ExitClean
	worse := func(c int) {
		if console.Weight(c) > console.Weight(code) {
			code = c
		}
	}
	note := func(err error) {
		fmt.Fprintf(stderr, "terrella: %s\n", outside.Lines(err.Error()))
		t.result.Skipped = append(t.result.Skipped, err.Error())
		worse(console.ExitEnvironment)
	}
	for _, err := range g.errs {
		note(err)
	}

	for _, text := range g.notices {
		fmt.Fprintf(stderr, "terrella: %s\n", outside.Line(text))
	}
	idle := len(g.found) == 0 && worlds(g.ran) == 0
	known := &baselines{sources: sources, note: note, files: make(map[string]*baseline.File)}
	known.dropKnown(g)
	findings.Join(g.found, g.counted, record)
	lost := g.lost()

	unjudged := g.unjudged()
	if t.result.Untested = unjudged; len(unjudged) > 0 {
		worse(console.ExitEnvironment)
	}
	run := findings.Run{ID: t.id, Ran: g.ran, Given: &g.given}
	if t.rerun {
		r, err := newRerun(sources, stdout, note)
		if err != nil {
			return err
		}
		defer r.close()
		r.pages, r.baselines = t.artifacts != "", known
		ctx, stop := console.Interrupted()
		defer stop()
		r.all(ctx, g, record)
		if t.result.Replayed = r.done; ctx.Err() != nil { // nothing is entered in the record
			done, _ := r.count.Status()
			return console.Interruption(ctx, done)
		}
		if err := g.given.Add(r.dir); err != nil {
			return console.Environment(err)
		}
		run.Passes = r.passes
		known.dropKnown(g) // the file of an earlier release has got its anomalies only now
	}
	run.Found = new(findings.Set)
	for _, f := range g.found {
		sources.Locate(f)
		if _, err := run.Found.Add(f); err != nil {
			return console.Environment(err)
		}
	}
	for _, c := range g.counted {
		run.Found.AddCounted(c.Key, c.Failures)
	}
	if t.artifacts != "" {
		err := run.Found.Collect(t.artifacts, &g.given)
		if err == nil && run.Found.Len() > 0 {
			err = g.given.Add(t.artifacts)
		}
		if err != nil {
			note(fmt.Errorf("artifacts: %w", err))
		}
	}
	if record != nil {
		// Others may have entered runs of theirs while failures were replayed.
		record, err = findings.Enter(t.record, run)
		if record == nil {
			return console.Environment(err)
		}
		if err != nil {
			note(fmt.Errorf("the record could not be written: %w", err))
		}
	}
	if !g.covered.Empty() {
		t.result.Covered = &g.covered
	}
	if err := console.TellCoverage(stdout, &g.covered, t.cover); err != nil {
		note(err)
	}
	report := &findings.Report{Found: run.Found, Record: record, Ran: g.ran, Unjudged: unjudged, Command: self.Command()}
	report.Idle, report.IsKnown = idle, known.covers
	if !t.tellGaps(stderr, report, lost) {
		worse(console.ExitEnvironment)
	}
	t.result.Findings = t.result.AddBuckets(report)
	for _, err := range t.write(stdout, report) {
		note(err)
	}
	t.result.Known = known.report(stdout, g.ran)
	switch {
	case run.Found.Worst() == findings.Nondeterminism:
		worse(console.ExitNondeterministic)
	case report.Open():
		worse(console.ExitFailed)
	}
	if code != console.ExitClean {
		return &console.ExitError{Code: code}
	}
	return nil
}

// tellGaps adds to a report what its input lacks. It returns false if the report would pass without
// a reason.
func (t *triage) tellGaps(stderr io.Writer, r *findings.Report, lost []findings.Untested) bool {
	r.Unjudged = slices.Concat(r.Unjudged, lost)
	t.result.Untested = r.Unjudged
	if n := len(t.result.Skipped); n > 0 {
		why := t.result.Skipped[0]
		if n > 1 {
			why += fmt.Sprintf(" (and %d more)", n-1)
		}
		r.Unjudged = append(slices.Clip(r.Unjudged), findings.Untested{Why: why})
	}
	idle := r.Idle && len(t.forget) == 0
	if idle && len(t.result.Skipped) == 0 {
		fmt.Fprintln(stderr, "terrella: the input has no failure file and no world. Name the directory that "+
			"terrella fuzz has written, or the output of go test -json with --ran")
	}
	if r.Open() {
		return true
	}
	if idle && len(r.Unjudged) == 0 {
		t.result.Untested = []findings.Untested{{Why: findings.NothingRan}}
	}
	return !idle && len(lost) == 0
}

func (t *triage) write(stdout io.Writer, r *findings.Report) (errs []error) {
	note := func(what string, err error) {
		if err != nil {
			errs = append(errs, fmt.Errorf("%s could not be written: %w", what, err))
		}
	}
	note("the table", r.WriteTable(stdout))
	if t.junit != "" {
		note("JUnit XML", wholefile.WriteBy(t.junit, r.WriteJUnit))
	}
	if t.summary != "" {
		note("the summary", r.AppendSummary(t.summary))
	}
	if t.github {
		note("annotations", r.WriteAnnotations(stdout))
		if name := os.Getenv(github.SummaryVariable); name != "" && name != t.summary {
			note("the summary", r.AppendSummary(name))
		}
	}
	return errs
}

// runID returns an id for this run from the CI system and the commit, or an empty one.
func runID(getenv func(string) string) string {
	commit := cmp.Or(getenv("GITHUB_SHA"), getenv("CI_COMMIT_SHA"))
	if commit == "" {
		if out, err := exec.Command("git", "rev-parse", "HEAD").Output(); err == nil {
			commit = strings.TrimSpace(string(out))
		}
	}
	id, commit := cmp.Or(getenv("GITHUB_RUN_ID"), getenv("CI_PIPELINE_ID")), commit[:min(len(commit), 12)]
	if id == "" || commit == "" {
		return id + commit
	}
	return id + "@" + commit
}

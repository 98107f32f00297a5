package fuzz

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/campaign/flaky"
)

type flakyVerb struct {
	run, folder     string
	runs, workers   int
	limit, patience time.Duration
	shrink          time.Duration
	seed            uint64
	verbose, keep   bool
	build           build.Options
	servers         serverFlags
	said            map[string]bool // the long reasons that have been printed
	pattern         *gotest.Pattern
	env             []string // the user's own, for go test
	out, err        io.Writer
	result          struct {
		console.Reply
		Tests []*flaky.Result `json:"tests,omitempty"`
	}
}

// FlakyCommand returns the verb flaky.
func FlakyCommand() *cobra.Command {
	f := flakyVerb{build: build.Options{Existing: true}}
	cmd := &cobra.Command{
		Use:   "flaky [packages]",
		Short: "Find flaky tests by running your existing tests in worlds",
		Long: `Flaky finds tests that fail now and then. It runs each of your ordinary Go tests in many simulated
worlds, each with a different goroutine schedule. If a test fails in some worlds and passes in
others, it prints what makes the difference and a command that reproduces the failure. You don't
have to change your tests or your module.

In each world the test binary, including TestMain, runs on a simulated machine. Its disk holds the
package's directory and the module's testdata directories, and its only network is the loopback. The
command also runs go test on the real machine, so that it never calls a test steady that fails
there, or broken that passes there.

Integration tests run as they are, and need no Docker. A container that a test starts through
testcontainers-go or dockertest becomes a node of the world. If a test connects to a port of the
repository's compose file, its worlds start that file, and it gets the variables of .env. Such tests
get only short delays unless you add --faults. Go test runs no test that has asked for a server.

A test that is neither steady nor skipped gets one of these verdicts:
  flaky      the result depends on the order of goroutines, or on the machine, such as its time zone
  late       it fails only if the scheduler delays a goroutine by up to 100 ms, as on a busy machine
  dependent  it fails alone, but passes after other tests of its package
  broken     it fails in all worlds, and also under go test
  failing    it has servers and fails in all worlds, which may differ from the real servers
  unfit      the simulation can't judge it, for example because it starts a process, or lacks a server

Exit codes:
  0  no test is flaky, late, dependent, broken or failing
  1  at least one test is
  2  the flags are wrong
  3  a package can't be built, the servers of a test can't start, or no test could be judged`,
		Example: `  terrella flaky ./...
  terrella flaky ./store --run '^TestCache' --runs 2000
  terrella flaky --race ./store
  terrella flaky --tags=integration --compose=compose.test.yaml ./...`,
		RunE: func(cmd *cobra.Command, args []string) error {
			f.out, f.err = cmd.OutOrStdout(), cmd.ErrOrStderr()
			return f.main(args)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.run, "run", "",
		"run only the tests that match this `regexp`, like go test -run, but always with all their subtests")
	flags.IntVar(&f.runs, "runs", 300, "run up to `N` worlds of each test")
	flags.DurationVar(&f.limit, "limit", 10*time.Second, "stop starting new worlds of a test after this `duration`")
	flags.DurationVar(&f.patience, "patience", time.Minute,
		"stop running a test if one world takes longer than this `duration` of real time")
	flags.IntVar(&f.workers, "workers", runtime.NumCPU(),
		"run `N` tests at a time in separate processes, by default one for each core")
	flags.Uint64Var(&f.seed, "seed", 0, "derive all seeds from this `number`")
	flags.DurationVar(&f.shrink, "shrinktime", 10*time.Second,
		"the `budget` for minimizing each failure, like -sim.shrinktime")
	flags.StringVar(&f.folder, "out", "terrella-flaky", "save failures in this `directory`")
	flags.BoolVar(&f.keep, "keep", false,
		"write a regression test for each failure, next to the original test")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "also list the tests that are steady or skipped")
	f.servers.register(cmd)
	f.build.Register(cmd)
	console.WithJSON(cmd, &f.result)
	return cmd
}

// buildExisting builds the tests that know nothing of Terrella into a directory. It fails if there are none.
func buildExisting(
	ctx context.Context, patterns []string, run *gotest.Pattern, o build.Options, work string,
) (*build.Builder, error) {
	built, err := build.Packages(ctx, patterns, run.Match, o, work)
	if err != nil {
		return nil, err
	}
	if len(built.Built) == 0 {
		return nil, console.Environment(errors.New("there is no test to run: the packages have none that --run matches, " +
			"or their tests use package sim; terrella test runs those in worlds"))
	}
	build.NoteLeftOut(patterns, built.Built, "is built without package sim")
	return built, nil
}

func (f *flakyVerb) main(patterns []string) error {
	if f.runs < 1 || f.workers < 1 || f.patience <= 0 {
		return console.Usage("--runs, --workers and --patience must be more than 0")
	}
	var err error
	if f.pattern, err = build.ParseRun(f.run); err != nil {
		return err
	}
	if err := f.servers.check(); err != nil {
		return err
	}
	ctx, stop := console.Interrupted()
	defer stop()
	work, err := build.Temporary("flaky")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	f.env = os.Environ() // before the build sets GODEBUG for the worlds
	built, err := buildExisting(ctx, patterns, f.pattern, f.build, work)
	if err != nil {
		return err
	}
	packages := built.Built
	for _, p := range packages {
		for _, test := range p.Tests {
			if !f.pattern.Whole(test) {
				console.Screen.Note(fmt.Sprintf("%s %s is judged with all its subtests: a world runs a whole test", p.Path, test))
			}
		}
	}
	judged := &judging{Count: console.Count{What: "%d of %d tests judged"}}
	judged.Of.Store(int64(tests(packages)))
	told := console.Screen.Watch(judged.status)
	verdicts := make(map[flaky.Verdict]int)
	f.said = make(map[string]bool)
	for r := range f.results(ctx, built, judged) {
		if ctx.Err() != nil {
			break
		}
		judged.Done.Add(1)
		verdicts[r.Verdict]++
		f.result.Tests = append(f.result.Tests, r)
		if err := f.print(r); err != nil {
			return console.Environment(err)
		}
	}
	told()
	for _, r := range f.result.Tests { // not before: go test would find the new files
		if f.keep && r.File != "" {
			in := slices.IndexFunc(packages, func(p *campaign.Package) bool { return p.Path == r.Package })
			if err := keepTest(f.err, packages[in].Dir, r); err != nil {
				return err
			}
		}
	}
	f.summary(verdicts)
	switch {
	case ctx.Err() != nil:
		return f.interrupted(ctx, packages, &judged.Count)
	case verdicts[flaky.Flaky]+verdicts[flaky.Late]+verdicts[flaky.Dependent]+verdicts[flaky.Broken] > 0,
		verdicts[flaky.Failing] > 0:
		return &console.ExitError{Code: console.ExitFailed}
	case slices.ContainsFunc(f.result.Tests, func(r *flaky.Result) bool { return r.Refused }):
		return console.Environment(errors.New("the servers of some tests can't start, for the reason above"))
	case verdicts[flaky.Skipped] == len(f.result.Tests):
		return console.Environment(errors.New("each test was skipped, so nothing was tested; --verbose says why"))
	case verdicts[flaky.Steady] == 0:
		return console.Environment(errors.New("worlds could judge none of these tests, so each may still be flaky"))
	}
	return nil
}

// interrupted returns the error that ends the verb when a signal has come. The command to go on
// with runs the tests that have no verdict yet.
func (f *flakyVerb) interrupted(ctx context.Context, packages []*campaign.Package, judged *console.Count) error {
	done, _ := judged.Status()
	e := console.Interruption(ctx, done)
	e.Next = fmt.Sprintf("%s flaky --runs %d", self.Command(), f.runs)
	for _, flag := range slices.Concat(f.servers.flags(), f.build.Flags()) {
		e.Next += " " + shell.Quote("-"+flag)
	}
	var names []string
	skip := len(f.result.Tests)
	for _, p := range packages {
		if skip >= len(p.Tests) {
			skip -= len(p.Tests)
			continue
		}
		for _, test := range p.Tests[skip:] {
			if !slices.Contains(names, test) {
				names = append(names, test)
			}
		}
		skip = 0
		e.Next += " " + shell.Quote(build.PatternOf(p))
	}
	e.Next += " --run " + shell.Quote("^("+strings.Join(names, "|")+")$")
	return e
}

// results judges all tests, several at a time, and yields them in order.
func (f *flakyVerb) results(ctx context.Context, built *build.Builder, judged *judging) func(func(*flaky.Result) bool) {
	return func(yield func(*flaky.Result) bool) {
		var wait sync.WaitGroup
		defer wait.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		type job struct {
			judge *flaky.Judge
			test  string
			place int
			done  chan *flaky.Result
		}
		var order []job
		for _, p := range built.Built {
			j := &flaky.Judge{
				Package: p, Runs: f.runs, Limit: f.limit, Patience: f.patience, Seed: f.seed, Work: f.shrink, Out: f.folder,
				Run: f.pattern.TopLevel(), GoTest: nativeTest(built.Homes[p], p.Path, f.env, f.build.Flags()),
				Servers: f.servers.of(p.Dir),
			}
			defer func() { cancel(); j.Wait() }()
			for _, test := range p.Tests {
				order = append(order, job{j, test, len(order), make(chan *flaky.Result, 1)})
			}
		}
		jobs := make(chan job, len(order))
		for _, j := range order {
			jobs <- j
		}
		close(jobs)
		for range f.workers {
			wait.Go(func() {
				w := new(flaky.Worker)
				for j := range jobs {
					if w.Judge != j.judge {
						w.End()
						w = &flaky.Worker{Judge: j.judge}
					}
					w.Tell = func(doing string) { judged.doing.Store(j.place, j.test+": "+doing) }
					r := w.Test(ctx, j.test)
					judged.doing.Delete(j.place)
					j.done <- r
				}
				w.End()
			})
		}
		for _, j := range order {
			r := <-j.done
			j.judge.Confirm(ctx, r) // the workers go on meanwhile
			if !yield(r) {
				return
			}
		}
	}
}

// print tells about a test.
func (f *flakyVerb) print(r *flaky.Result) error {
	if !f.verbose && (r.Verdict == flaky.Steady || r.Verdict == flaky.Skipped) {
		return nil
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%-9s %s %s", r.Verdict, r.Package, r.Test)
	if r.Failed > 0 {
		fmt.Fprintf(&b, ": fails in %d of %s", r.Failed, source.Count(r.Worlds, "world"))
	} else if r.Verdict == flaky.Steady && r.Integration != nil { // there may be few
		fmt.Fprintf(&b, ": passes in %s", source.Count(r.Worlds, "world"))
	}
	b.WriteByte('\n')
	if r.Message != "" {
		fmt.Fprintf(&b, "    %s", outside.Line(strings.TrimSuffix(source.FirstLine(r.Message), ":")))
		if r.Site.File != "" {
			fmt.Fprintf(&b, " (%s:%d)", r.Site.File, r.Site.Line)
		}
		b.WriteByte('\n')
	}
	if r.Turn != "" {
		fmt.Fprintf(&b, "    first difference from a world that passes: %s\n", r.Turn)
	}
	if r.Integration != nil {
		f.explainServers(&b, r)
	} else if r.Why != "" {
		fmt.Fprintf(&b, "    %s\n", outside.Line(source.FirstLine(r.Why)))
	}
	explainLacks(&b, r)
	if r.File != "" {
		file := r.File
		if here, err := os.Getwd(); err == nil {
			if rel, err := filepath.Rel(here, file); err == nil && filepath.IsLocal(rel) {
				file = rel
			}
		}
		fmt.Fprintf(&b, "    again: terrella replay %s", shell.File(file))
		for _, flag := range f.build.Flags() {
			if strings.HasPrefix(flag, "-tags=") { // the test may not exist without them
				b.WriteString(" " + shell.Quote("-"+flag))
			}
		}
		b.WriteByte('\n')
	}
	_, err := io.WriteString(f.out, b.String())
	return err
}

func (f *flakyVerb) summary(verdicts map[flaky.Verdict]int) {
	var parts []string
	total := 0
	for _, v := range []flaky.Verdict{
		flaky.Flaky, flaky.Late, flaky.Dependent, flaky.Broken, flaky.Failing, flaky.Unfit, flaky.Skipped, flaky.Steady,
	} {
		total += verdicts[v]
		if verdicts[v] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", verdicts[v], v))
		}
	}
	fmt.Fprintf(f.err, "terrella: %s: %s\n", source.Count(total, "test"), strings.Join(parts, ", "))
	f.summarizeServers()
	f.summarizeLacks()
}

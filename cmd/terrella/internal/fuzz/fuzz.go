// Package fuzz has the verbs that run many worlds of many tests: fuzz, flaky, races and mutate.
package fuzz

import (
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/processes"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/findings"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report/cover"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/campaign/shard"
	"github.com/terrella-go/terrella/internal/search/sweep"
)

// A fuzz holds the flags of the verb.
type fuzz struct {
	run, seed, shard, folder, memory string
	nats, campaign, cover            string
	build                            build.Options

	duration, cpu, shrink, patience time.Duration
	workers                         int
	runs, sweep                     uint64
	sweepGiven                      bool
	verbose, failFast               bool

	share  shard.Shard
	out    io.Writer
	result fuzzed
}

// A fuzzed is what came of a campaign. Times are in nanoseconds.
type fuzzed struct {
	console.Reply
	Seed    plan.Number   `json:"seed,omitempty"`
	Worlds  uint64        `json:"worlds"`
	Swept   uint64        `json:"swept,omitempty"` // further worlds, which were those of sweeps
	Took    time.Duration `json:"took"`
	Virtual time.Duration `json:"virtual"`
	// Failures counts all worlds that failed, and Investigated those that were run again.
	Failures     uint64              `json:"failures"`
	Investigated int                 `json:"investigated"`
	Share        float64             `json:"investigating"` // the part of the time that this took
	Findings     []findings.Row      `json:"findings,omitempty"`
	Ran          []findings.Ran      `json:"ran,omitempty"`
	Untested     []findings.Untested `json:"untested,omitempty"`
	Missed       []string            `json:"missed,omitempty"` // tests whose planted bug was not found
	Accepted     []campaign.Accepted `json:"accepted,omitempty"`
	Known        []campaign.Known    `json:"known,omitempty"`
	Excused      []campaign.Excused  `json:"excused,omitempty"`
	Fruitless    []string            `json:"fruitless,omitempty"` // tests whose worlds have checked nothing
	Stacks       []campaign.Stack    `json:"stacks,omitempty"`
	Covered      *cover.Set          `json:"covered,omitempty"`
	Reached      results.Milestones  `json:"reached,omitempty"`
}

// Command returns the verb fuzz.
func Command() *cobra.Command {
	var f fuzz
	cmd := &cobra.Command{
		Use:   "fuzz [packages]",
		Short: "Search many worlds for failures, on all cores",
		Long: `Fuzz searches for rare bugs by running your simulation tests with new seeds on all cores. Such a
search is called a campaign. It covers every test that can reach code that imports sim, and a "..."
in a package pattern also matches nested modules. Tests that call sim.Fuzz are left to Go's own
fuzzer.

The campaign ends after the time of --for or the CPU time of --cpu, when each test has run --runs
seeds, or with --failfast at its first failure. Tests start with equal shares of the time, but a
test that keeps finding known failures gets less and less.

If a test has a storm (random fault injection), each seed is followed by some worlds of a sweep,
which tries each fault at each call site. The report says what the worlds have covered and reached.

A new failure is repeated twice in new processes. If the runs differ, the test is not deterministic,
and the report shows where. Otherwise the failure is minimized and sorted into a bucket, which
stands for one probable bug. Failures that a known bug explains are only counted. The smallest
failures of each bucket are saved in --out, each with its trace and its HTML report.

A worker process that dies, or exceeds --memory or --patience, is replaced, and each seed still
counts once. If three workers die on the same seed, that seed is reported.

Press Ctrl-C to end the campaign and get the report, or twice to exit at once. The same --seed and
--runs always give the same worlds, whatever the number of workers.

Exit codes:
  0  nothing failed
  1  a property failed, a test checked nothing, a Sometimes was never true, or a planted bug was missed
  2  the flags are wrong
  3  a package can't be built, nothing was tested, or failure files can't be saved
  4  a test is not deterministic`,
		Example: `  terrella fuzz ./... --for 1h
  terrella fuzz ./register --run '^TestRegister$' --runs 10000 --seed 7
  terrella fuzz ./... --for 30m --shard 3/16 --out artifacts`,
		RunE: func(cmd *cobra.Command, args []string) error {
			f.out = cmd.OutOrStdout()
			if !cmd.Flags().Changed("shrinktime") && f.isTimed() {
				f.shrink = min(f.shrink, cmp.Or(f.duration, f.cpu)/8)
			}
			f.sweepGiven = cmd.Flags().Changed("sweep")
			return f.main(args, cmd.Flags().Changed("seed"))
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.run, "run", "", "run only the tests and subtests that match this `regexp`, like go test -run")
	flags.DurationVar(&f.duration, "for", 0,
		"keep starting new worlds for this `duration` (default 1m, unless --runs or --cpu is given)")
	flags.DurationVar(&f.cpu, "cpu", 0,
		"keep starting new worlds until all workers together have used this `duration` of CPU time; it needs Linux")
	flags.BoolVar(&f.failFast, "failfast", false, "end the campaign once it has found a failure and minimized it")
	flags.Uint64Var(&f.runs, "runs", 0, "run `N` seeds of each test")
	flags.Uint64Var(&f.sweep, "sweep", sweepWithRuns,
		"run `N` worlds of a sweep after each seed that has a storm; 0 runs storms alone; the default is lower without --runs")
	flags.StringVar(&f.cover, "cover", "", console.CoverUsage)
	flags.IntVar(&f.workers, "workers", runtime.NumCPU(),
		"run `N` worlds at a time in separate processes, by default one for each core")
	flags.StringVar(&f.seed, "seed", "", "derive all seeds from this `number` (default: a random one, which is printed)")
	flags.StringVar(&f.shard, "shard", "",
		"run only this job's `share` of the worlds, such as 3/16 (default: taken from the CI system)")
	flags.StringVar(&f.nats, "nats", "",
		"share the work with other machines through the NATS server at this `URL`, or start a server if the value "+
			"is embedded; see nats/README.md")
	flags.StringVar(&f.campaign, "campaign", "terrella", "the `name` of the campaign to start or join, with --nats")
	flags.StringVar(&f.folder, "out", "terrella-fuzz", "save failures in this `directory`")
	flags.StringVar(&f.memory, "memory", "2GiB", "replace a worker whose memory exceeds this `size`, such as 512MiB")
	flags.DurationVar(&f.shrink, "shrinktime", 10*time.Second,
		"the `budget` for minimizing each failure, like -sim.shrinktime; unless you set it, it is capped at an "+
			"eighth of --for or --cpu")
	flags.DurationVar(&f.patience, "patience", campaign.DefaultPatience,
		"replace a worker if one world takes longer than this `duration` of real time")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "at the end, show how each test's time was spent")
	f.build.Register(cmd)
	console.WithJSON(cmd, &f.result)
	return cmd
}

func (f *fuzz) main(patterns []string, seeded bool) error {
	config, err := f.config(seeded)
	if err != nil {
		return err
	}
	// From the beginning, so that an interrupt ends builds in order, too.
	ctx, stop := console.Interrupted()
	defer stop()
	pattern, err := build.ParseRun(f.run)
	if err != nil {
		return err
	}
	program, err := f.queueProgram() // before anything is built
	if err != nil {
		return err
	}
	work, err := build.Temporary("fuzz")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	began := time.Now()
	if config.Packages, err = build.All(ctx, patterns, pattern.Match, f.build, work); err != nil {
		return err
	}
	if len(config.Packages) == 0 {
		return console.Environment(fmt.Errorf("no test in %s has worlds: none that --run matches uses package sim",
			cmp.Or(strings.Join(patterns, " "), ".")))
	}
	build.NoteLeftOut(patterns, config.Packages, "uses package sim")
	built := time.Since(began)
	config.Wanted = func(test string, _ bool) bool { return pattern.Match(test) }
	config.Pattern = pattern.Within
	config.Note = console.Screen.Note
	if f.nats != "" {
		end, err := f.join(program, config, seeded)
		if err != nil {
			return err
		}
		defer end()
	}
	c, err := campaign.New(*config)
	if err != nil {
		return console.Environment(err)
	}
	console.Screen.Note(fmt.Sprintf("seed 0x%x, %s; %s of %s", config.Seed, source.Count(config.Workers, "worker"),
		source.Count(tests(config.Packages), "test"), source.Count(len(config.Packages), "package")))
	told := console.Screen.Watch(f.status(c.Status))
	err = c.Run(ctx)
	if told(); ctx.Err() != nil {
		how := "run the command again"
		if seeded {
			how += " with another --seed"
		}
		console.Screen.Note("interrupted; to go on with other worlds, " + how)
	}
	if f.verbose {
		if err := writeUsage(f.out, built, c.Usage()); err != nil {
			return console.Environment(err)
		}
	}
	return f.report(c, config, err)
}

// sweepWithRuns is the default of --sweep for a campaign with a number of seeds. A lower one would take
// worlds away from such a campaign, and give it no others.
const sweepWithRuns = 2

func (f *fuzz) mix() sweep.Mix {
	if f.runs == 0 && !f.sweepGiven {
		return sweep.StormsFirst
	}
	return sweep.Fixed(f.sweep)
}

// isTimed reports whether the speed of the machine decides how many worlds there are.
func (f *fuzz) isTimed() bool { return f.duration > 0 || f.cpu > 0 }

// mostSweep limits --sweep, since a worker reports nothing until it has run them all.
const mostSweep = 100

// config returns the campaign's configuration, without its packages.
func (f *fuzz) config(seeded bool) (*campaign.Config, error) {
	memory, err := cache.ParseSize(f.memory)
	_, knowsCPU := processes.CPUOfTree(os.Getpid())
	switch {
	case err != nil:
		return nil, console.Usage("--memory: %w", err)
	case f.workers < 1:
		return nil, console.Usage("--workers is %d; want the number of worlds that run at a time, 1 at least", f.workers)
	case f.sweep > mostSweep:
		return nil, console.Usage("--sweep is %d; want at most %d worlds after each seed", f.sweep, mostSweep)
	case min(f.duration, f.cpu, f.shrink) < 0 || f.patience <= 0:
		return nil, console.Usage("--for, --cpu and --shrinktime must not be less than 0, and --patience must be more")
	case f.cpu > 0 && !knowsCPU:
		return nil, console.Usage("--cpu needs Linux, which tells the CPU time of other processes; use --for")
	}
	if f.nats != "" && f.shard != "" {
		return nil, console.Usage("--nats and --shard are two ways to divide worlds; take out one of the two")
	}
	var from string
	if f.nats == "" {
		if f.share, from, err = shard.Find(f.shard, os.LookupEnv); err != nil {
			return nil, console.Usage("%w", err)
		}
	}
	if from != "" {
		fmt.Fprintf(os.Stderr, "terrella: shard %s, by %s\n", f.share, from)
	}
	var seed uint64
	if seeded {
		if seed, err = strconv.ParseUint(f.seed, 0, 64); err != nil {
			return nil, console.Usage("--seed: %q is no seed: want a number from 0 to 2^64-1, such as 7 or 0x5eed", f.seed)
		}
	} else {
		var b [8]byte
		rand.Read(b[:])
		seed = binary.BigEndian.Uint64(b[:])
	}
	if !f.isTimed() && f.runs == 0 {
		f.duration = time.Minute
	}
	return &campaign.Config{
		Workers: f.workers, For: f.duration, CPU: f.cpu, FailFast: f.failFast,
		Orderly: !f.isTimed(), Seed: seed, Mixed: f.runs == 0,
		Queue:  &campaign.Local{Limit: f.runs, Shard: f.share, Sharers: uint64(f.workers)},
		Memory: uint64(memory), Patience: f.patience, Work: f.shrink, Out: f.folder,
		Objects: true,
		Sweep:   f.mix(), Cover: f.cover != cover.Off, Root: console.SourceRoot(),
	}, nil
}

func (f *fuzz) report(c *campaign.Campaign, config *campaign.Config, trouble error) error {
	s := c.Status()
	fmt.Fprintf(f.out, "terrella: %v: %s\n", s.Elapsed.Round(time.Second), summaryOf(s))
	if again := f.again(config.Seed); again != "" {
		fmt.Fprintf(f.out, "terrella: the same worlds again: add %s\n", again)
	}
	f.result.Covered, f.result.Swept = c.Covered(), s.Swept
	uncovered := console.TellCoverage(f.out, c.Covered(), f.cover)
	f.result.Reached = c.Milestones()
	if err := writeReached(f.out, f.result.Reached); err != nil {
		return console.Environment(err)
	}
	report := findings.Report{Found: c.Found(), Ran: c.Ran(), Command: self.Command()}
	fmt.Fprintln(f.out)
	// With --runs, a shard has no world if there are more shards than worlds.
	idle := f.runs > 0 && f.share.Nth(0) >= f.runs && s.Targets > 0
	if idle {
		fmt.Fprintf(f.out, "shard %s has nothing to do: the other shards run all worlds of --runs %d\n", f.share, f.runs)
	} else if s.Seeds == s.Skipped && report.Found.Len() == 0 {
		fmt.Fprintln(f.out, "nothing was tested")
	} else if err := report.WriteTable(f.out); err != nil {
		return console.Environment(err)
	}
	all, looked := c.Seen()
	usage := c.Usage()
	if all > 0 {
		fmt.Fprintf(f.out, "\nInvestigated: %d of %s, in %.0f %% of the time.\n",
			looked, source.Count(all, "failure"), 100*usage.Investigating())
	}
	if all > uint64(looked) {
		fmt.Fprintln(f.out, "The others broke the same properties in the same functions.")
	}
	r := &f.result
	r.Seed, r.Worlds, r.Took, r.Virtual = plan.Number(config.Seed), s.Seeds, s.Elapsed, s.Virtual
	r.Failures, r.Investigated, r.Share, r.Ran = s.Failures, looked, usage.Investigating(), report.Ran
	r.Findings = r.AddBuckets(&report)
	f.reportStacks(c)
	f.reportAccepted(c)
	if f.nats == "" { // else others may have found it, or have run them
		for _, t := range c.Missed() {
			fmt.Fprintf(f.out, "\n%s has a planted bug (Config.Planted), but no world failed because of it.\n", t)
			r.Missed = append(r.Missed, t.String())
		}
		if !c.FailedFast() {
			r.Untested = c.Untested()
		}
	}
	untested := printUntested(f.out, r.Untested)
	switch {
	case trouble != nil:
		return console.Environment(trouble)
	case uncovered != nil:
		return console.Environment(uncovered)
	case c.StoreErr() != nil:
		return console.Environment(fmt.Errorf("failure files are missing: %w", c.StoreErr()))
	case report.Found.Worst() == findings.Nondeterminism:
		return &console.ExitError{Code: console.ExitNondeterministic}
	case report.Found.Len() > 0, r.Missed != nil:
		return &console.ExitError{Code: console.ExitFailed}
	case s.Seeds == 0 && f.nats != "":
		return console.Environment(fmt.Errorf("others have run what there was of campaign %s: see `%s report`, or begin another with --campaign NAME", f.campaign, natsProgram))
	case s.Seeds == 0 && !idle:
		return console.Environment(errors.New("no world was run to its end"))
	case s.Seeds == s.Skipped && !idle:
		return console.Environment(errors.New("each world was skipped; go test -v says why"))
	case untested > 0:
		return console.Environment(errors.New("no test has failed, but some tests have no verdict"))
	}
	return nil
}

// printUntested names the tests that had no world. It returns the number of those that should have had some.
func printUntested(to io.Writer, tests []findings.Untested) (missing int) {
	var without []string // packages
	of := make(map[string][]string)
	for _, u := range tests {
		if u.InOrder {
			if of[u.Package] == nil {
				without = append(without, u.Package)
			}
			of[u.Package] = append(of[u.Package], u.Test)
			continue
		}
		missing++
		why, _, _ := strings.Cut(u.Why, "\n")
		fmt.Fprintf(to, "\n%s %s has no verdict: %s.\n", u.Package, u.Test, outside.Line(why))
	}
	if len(without) > 0 {
		fmt.Fprint(to, "\nThese tests were skipped, or have no worlds:\n")
	}
	for _, pkg := range without {
		fmt.Fprintf(to, "    %s: %s\n", pkg, strings.Join(of[pkg], ", "))
	}
	return missing
}

// again returns the flags that run the same worlds again, or "" if time decided which there were.
func (f *fuzz) again(seed uint64) string {
	if f.isTimed() {
		return ""
	}
	flags := fmt.Sprintf("--seed 0x%x --runs %d", seed, f.runs)
	if f.sweep != sweepWithRuns {
		flags += fmt.Sprintf(" --sweep %d", f.sweep)
	}
	return flags
}

func tests(packages []*campaign.Package) int {
	n := 0
	for _, p := range packages {
		n += len(p.Tests)
	}
	return n
}

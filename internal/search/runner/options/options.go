// Package options says how a test binary was started and built: its -sim flags, its directory and
// its versions.
package options

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// Options are the -sim flags of a test binary. Each can be set in the environment too, under the name
// TERRELLA_ and the flag's in capitals.
type Options struct {
	Seed     *uint64 // nil: the seeds are derived
	Runs     int
	Parallel int
	Trace    string
	Hashes   string
	Verify   bool
	Replay   *File
	Dir      string
	// Shrink is how much work is put into minimizing a failure.
	Shrink time.Duration
	// Sweep is how many faults a world of the sweep may have. 0 means that there is no sweep.
	Sweep int
	// SweepSet says that the flag was given, and so overrides the test's configuration.
	SweepSet bool
	// SweepOnly leaves out the saved failures and the seeds.
	SweepOnly bool
	// Snapshots lets worlds that share their beginning continue from a snapshot.
	Snapshots bool
	// Prune lets a sweep of workload.Serial leave out the work that can't change its verdict.
	Prune bool
	// Shard is the part of such a sweep that this run takes.
	Shard Shard
	// KeepGoing has a test go on after a failure.
	KeepGoing bool
	// Baseline says what becomes of the known failures of a test.
	Baseline BaselineMode
	// Overview is the directory for the overviews of tests with workload.Serial, or empty.
	Overview string
	// Since is a git revision, or empty. A sweep begins with the requests whose code has changed since then.
	Since string
	// DeployFrom is a git revision, or empty. Tests of workload.Serial check the deploy from there to the working tree.
	DeployFrom string
	// Cover is the file for what the worlds have covered, or "-" for the test's output.
	Cover string
	Reach bool // checks that are never reached fail the test
	// Unaccept names a kind of failure that fails the test although the test accepts it.
	Unaccept string
	// Stop and Debug are steps at which one world is looked at. 0 means none.
	Stop, Debug uint64
	// Mutate is what -sim.mutate weakens, or empty.
	Mutate string
	// Mutated says that -sim.mutate is set, if only to count marked points.
	Mutated bool
}

// A Shard is the part with a Number, from 1, of some Count. The zero Shard is the whole.
type Shard struct {
	Number, Count int
	// OnlyDeploy chooses the worlds of the deploy instead.
	OnlyDeploy bool
}

// IsPart reports whether there are other shards.
func (s Shard) IsPart() bool { return s.Count > 1 || s.OnlyDeploy }

func (o *Options) readShard(text string) error {
	if text == "deploy" {
		o.Shard = Shard{OnlyDeploy: true}
		return nil
	}
	number, count, _ := strings.Cut(text, "/")
	n, numberErr := strconv.Atoi(number)
	all, countErr := strconv.Atoi(count)
	if numberErr != nil || countErr != nil || n < 1 || n > all {
		return fmt.Errorf("%q is no part; want one from 1/4 to 4/4 if there are four, or deploy", text)
	}
	o.Shard = Shard{Number: n, Count: all}
	return nil
}

// A BaselineMode is a value of -sim.baseline.
type BaselineMode string

const (
	UseBaseline    BaselineMode = ""
	UpdateBaseline BaselineMode = "update"
	IgnoreBaseline BaselineMode = "ignore"
)

// A File is a failure file that was read.
type File struct {
	Name string
	*plan.File
}

// Register defines the flags, and sets them from the environment. The command line is parsed later
// and wins. What it holds of unknown -sim flags, or of values that make no sense, is an error.
func (o *Options) Register() error {
	flag.Func("sim.seed",
		"run only the world with this `seed`, a decimal number or a hexadecimal one with 0x", o.readSeed)
	flag.Func("sim.runs", "run `N` worlds of each test, each with a different seed", number(&o.Runs))
	flag.Func("sim.parallel",
		"run `N` worlds at a time in separate processes; by default they run one at a time, except with "+
			"Config.Fresh, while a failure is minimized, and in a costly test that is a single call of sim.Test", number(&o.Parallel))
	flag.StringVar(&o.Trace, "sim.trace", "",
		"write the last world's events to this `file`: as an HTML report if the name ends in .html, compressed if "+
			"it ends in .trace, and otherwise as JSON lines")
	flag.StringVar(&o.Hashes, "sim.hashes", "",
		"append a line with each world's seed and hashes to this `file`, for comparing runs")
	flag.BoolVar(&o.Verify, "sim.verify", false,
		"check determinism: run each world twice, and fail if the runs differ")
	flag.Func("sim.replay", "replay the failure in this `file`, instead of trying new seeds", o.readReplay)
	flag.StringVar(&o.Dir, "sim.dir", UsualFolder,
		"save failure files in this `directory`; with none or an empty value, they are not saved")
	flag.DurationVar(&o.Shrink, "sim.shrinktime", ShrinkTime,
		"the `budget` for minimizing and explaining a failure, or 0 to skip that; it is written as a duration but "+
			"counted in simulation steps, so every machine reaches the same result")
	flag.BoolFunc("sim.sweep",
		"after the seeds, try each fault at each call site, one in each world; with -sim.sweep=2, try a second fault at "+
			"the sites reached only after the first; with -sim.sweep=only, run the sweep alone", o.readSweep)
	flag.BoolVar(&o.Snapshots, "sim.snapshots", true,
		"run the beginning that costly worlds share only once, and continue each of them from a snapshot; "+
			"with -sim.snapshots=false, each world runs from the start")
	flag.BoolVar(&o.Prune, "sim.prune", true,
		"have the sweep of workload.Serial leave out the races that have no conflict, the endings that an equal world "+
			"has passed, and the housekeeping of servers; with -sim.prune=false, it runs all of that")
	flag.Func("sim.part",
		"run only this `part` of the sweep of workload.Serial, such as 2/4 for the second of four CI jobs, or deploy "+
			"for the worlds of the deploy", o.readShard)
	flag.BoolVar(&o.KeepGoing, "sim.keepgoing", false,
		"run all worlds even if some fail, and report one failure for each probable bug")
	flag.Func("sim.baseline",
		"with the `mode` update, write the failures of each test to its baseline, so that only new ones fail it, and "+
			"run the complete sweep of workload.Serial for that; with ignore, report the known failures too",
		o.readBaseline)
	flag.StringVar(&o.Overview, "sim.overview", "",
		"write a page with the requests, the sweep and the findings of each test with workload.Serial into this "+
			"`directory`; in GitHub Actions, also add that to the job's summary, and annotate each new finding")
	flag.StringVar(&o.Since, "sim.since", "",
		"have workload.Serial begin with the requests and jobs whose code has changed since this git `revision`")
	flag.StringVar(&o.DeployFrom, "sim.deployfrom", "",
		"have workload.Serial also check the deploy from this git `revision` to the working tree")
	flag.StringVar(&o.Cover, "sim.cover", "",
		"write the faults injected at each call site, and the error handlers that never ran, to this `file`: as "+
			"annotated source if the name ends in .html, as JSON for .json, and otherwise as a list; - prints the "+
			"list, and none saves the CPU of tracking handlers")
	flag.BoolVar(&o.Reach, "sim.reach", false,
		"fail a test if one of its checks was never reached, a Sometimes was never true, or an accepted failure "+
			"never occurred")
	flag.StringVar(&o.Unaccept, "sim.unaccept", "",
		"report the failures that the test accepts under this `name` like any others")
	flag.Uint64Var(&o.Stop, "sim.stop", 0, "run one world, and show every node and goroutine just before this `step`")
	flag.Uint64Var(&o.Debug, "sim.debug", 0,
		"run one world, and call sim.breakpoint at the first event from this `step` on, so that a debugger stops in "+
			"that event's goroutine")
	if err := readEnvironment(os.LookupEnv); err != nil {
		return err
	}
	if err := readFlags(os.Getenv(flagsVariable)); err != nil {
		return err
	}
	return checkArgs(os.Args[1:])
}

// number reads how many there are to be of something.
func number(to *int) func(string) error {
	return func(text string) error {
		n, err := strconv.Atoi(text)
		if err != nil || n < 0 {
			return fmt.Errorf("%q is no number from 0 on", text)
		}
		*to = n
		return nil
	}
}

// readSweep reads a number of faults. The flag alone stands for one.
func (o *Options) readSweep(text string) error {
	switch text {
	case "only":
		o.SweepOnly = true
		text = strconv.Itoa(max(o.Sweep, 1))
	case "true":
		text = "1"
	case "false":
		text = "0"
	}
	o.SweepSet = true
	if err := number(&o.Sweep)(text); err != nil {
		return fmt.Errorf("%w; want a number of faults, true, false or only", err)
	}
	o.SweepOnly = o.SweepOnly && o.Sweep > 0
	return nil
}

func (o *Options) readBaseline(text string) error {
	o.Baseline = BaselineMode(text)
	if !slices.Contains([]BaselineMode{UseBaseline, UpdateBaseline, IgnoreBaseline}, o.Baseline) {
		return fmt.Errorf("%q is no mode; want update or ignore", text)
	}
	return nil
}

// Usage ends the process as package flag does after a flag that it does not know.
func Usage(err error) {
	worker.Leave(worker.Note{Refused: err.Error()})
	fmt.Fprintf(os.Stderr, "sim: %v\n", err)
	os.Exit(2)
}

// readReplay reads the file of -sim.replay: what is wrong with it is said before any test runs.
func (o *Options) readReplay(name string) error {
	f, err := migrate.ReadFailure(name)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("there is no file %s in %s, the package's directory, to which the name is relative", name, workingDirectory())
	}
	if err != nil {
		return err
	}
	o.Replay = &File{name, f}
	return nil
}

func workingDirectory() string {
	dir, err := os.Getwd()
	if err != nil {
		return "this directory"
	}
	return dir
}

var flagNames = []string{
	"seed", "runs", "sweep", "keepgoing", "parallel", "trace", "cover", "hashes", "verify", "replay", "dir",
	"shrinktime", "reach", "unaccept", "stop", "debug", "mutate", "snapshots",
	"baseline", "overview", "since", "prune", "part", "deployfrom",
}

// flagsVariable holds flags, one a line, from `terrella test`: it can't know which of the tests that
// it runs would take them as arguments.
const flagsVariable = "TERRELLA_FLAGS"

// Note tells the go command what the result of a test depends on, for its cache. It looks at the
// variables once more, since the go command has not seen what was read when the process began.
// A test that writes files, or reads some outside of its module, takes its notes away: without
// them nothing is cached, and the next run does the same again.
func (o *Options) Note() {
	for _, name := range []string{flagsVariable, shell.DirVariable, "TERRELLA_VARIABLES", "TERRELLA_SHARED"} {
		os.Getenv(name)
	}
	for _, name := range flagNames {
		os.Getenv(variable(name))
	}
	writesFiles := o.Trace != "" || o.Cover != "" || o.Hashes != "" || o.Overview != "" || o.Baseline == UpdateBaseline
	if writesFiles || o.Replay != nil || o.Since != "" || o.Folder() != "" && o.Dir != UsualFolder {
		if notes := flag.Lookup("test.testlogfile"); notes != nil {
			os.Remove(notes.Value.String())
		}
	}
}

// IsOwnVariable reports whether a variable only stands for flags, or says where a run is to leave its files.
func IsOwnVariable(name string) bool {
	rest, isOwn := strings.CutPrefix(name, "TERRELLA_")
	return isOwn && slices.Contains(flagNames, strings.ToLower(rest)) || slices.Contains(ownVariables, name)
}

var ownVariables = []string{
	flagsVariable, shell.DirVariable, "TERRELLA_INTEGRATION", "TERRELLA_JOB", "TERRELLA_NOTICES", "TERRELLA_TOLD",
	"GITHUB_RUN_ID", "GITHUB_STEP_SUMMARY", "TMPDIR",
}

func variable(name string) string { return "TERRELLA_" + strings.ToUpper(name) }

func readFlags(lines string) error {
	for arg := range strings.SplitSeq(lines, "\n") {
		if arg == "" {
			continue
		}
		if err := checkArgs([]string{arg}); err != nil {
			return err
		}
		if strings.Contains(arg, "=") {
			continue // checkArgs has set it
		}
		name := strings.TrimPrefix(arg, "-")
		if b, ok := flag.Lookup(name).Value.(interface{ IsBoolFlag() bool }); !ok || !b.IsBoolFlag() {
			return fmt.Errorf("%s needs a value: %s=…", arg, arg)
		}
		if err := flag.Set(name, "true"); err != nil {
			return err
		}
	}
	return nil
}

// checkArgs reports a -sim flag that does not exist, or whose value makes no sense: in a few words,
// where package flag would print all flags of a test binary.
func checkArgs(args []string) error {
	for _, a := range args {
		if a == "--" || a == "-test.args" {
			return nil
		}
		name, ok := strings.CutPrefix(strings.TrimPrefix(a, "-"), "-sim.")
		if !ok {
			name, ok = strings.CutPrefix(a, "-sim.")
		}
		if !ok {
			continue
		}
		name, value, given := strings.Cut(name, "=")
		if !slices.Contains(flagNames, name) {
			return fmt.Errorf("unknown flag -sim.%s; there are -sim.%s", name, strings.Join(flagNames, ", -sim."))
		}
		if given {
			if err := flag.Set("sim."+name, value); err != nil {
				return fmt.Errorf("%s: %w", a, err)
			}
		}
	}
	return nil
}

func readEnvironment(lookup func(string) (string, bool)) error {
	for _, name := range flagNames {
		from := variable(name)
		value, ok := lookup(from)
		if !ok || value == "" {
			continue
		}
		if err := flag.Set("sim."+name, value); err != nil {
			return fmt.Errorf("%s=%q: %w", from, value, err)
		}
	}
	return nil
}

func (o *Options) readSeed(text string) error {
	v, err := strconv.ParseUint(text, 0, 64)
	if err != nil {
		return fmt.Errorf("%q is no seed: want a number from 0 to 2^64-1, such as 7 or 0x5eed", text)
	}
	o.Seed = &v
	return nil
}

// FormatSeed returns a seed as flags and reports have it.
func FormatSeed(seed uint64) string { return fmt.Sprintf("0x%x", seed) }

// ShrinkTime is the usual work for minimizing and explaining a failure.
const ShrinkTime = 30 * time.Second

// ForMinimizing returns how much of such work may go into making the failure smaller. Explaining it gets the rest.
func ForMinimizing(work time.Duration) time.Duration { return work / 4 * 3 }

// UsualFolder is where failure files are kept unless -sim.dir says otherwise.
var UsualFolder = filepath.Join("testdata", "sim")

// noFolder is the value of -sim.dir that, as an empty one does, keeps failure files from being
// written. An empty one in the environment means that it is not set.
const noFolder = "none"

// Folder returns where failure files are kept, or "" if they are not. Those of worlds that break
// promises are kept only where a folder is named: they would fail among those of real worlds.
func (o *Options) Folder() string {
	if o.Dir == noFolder || o.Mutated && o.Dir == UsualFolder {
		return ""
	}
	return o.Dir
}

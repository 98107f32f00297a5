package main

import (
	"fmt"
	"io"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
)

type step struct {
	name string
	tier *tier // nil for those that always run
	run  func(w io.Writer) error
	// alone says that it does not run beside others, since they need what it leaves.
	alone bool
}

// The tests of these directories check Terrella's verdicts.
const (
	effectsDir = "test/bugs/effects"
	scriptsDir = "cmd/terrella/e2e"
)

// dirTiers has the directories whose tests belong to a tier. Most are modules. A directory within a module gets a step
// of its own too, and the step of that module leaves it out.
var dirTiers = map[string]*tier{
	"internal/ci/lint": lint, "internal/ci/release": lint, browserModule: browser, "mcp": servers,

	"test": integration, effectsDir: integration, scriptsDir: integration, "test/conform/variables": integration,

	"sim/compose/reader": examples, "internal/build/images/pull": examples,

	"sim/services/servers": long, "internal/report/decode/wire": long,
	"test/conform/programs": long, "test/bugs/schedules": long, "test/bugs/snapshots": long, "test/finding": long,

	"examples/choreography": long, "examples/databases": long, "examples/deltas": long, "examples/events": long,
	"examples/fallacies": long, "examples/fleet": long, "examples/generals": long, "examples/grpc": long,
	"examples/hashiraft": long, "examples/monolith": long, "examples/nethttp": long, "examples/objects": long,
	"examples/paxos": long, "examples/pebble": long, "examples/queue": long, "examples/real": long,
	"examples/images": long, "examples/solar": long, "examples/sqlite": long, "examples/supervisor": long,
	"examples/jobs": long, "examples/workflow": long, "examples/deposed": long, "examples/goleveldb": long,
	"examples/twophase": long, "examples/lease": long, "examples/gossip": long, "examples/checkout": long,
	"examples/stack":      long,
	"test/conform/docker": long, "test/conform/ownimage": long, "test/conform/s3": long,
	"test/conform/stacks": long, "test/conform/system": long, "nats": long,
}

// steps returns all steps, in the order in which they begin.
func steps(emulator string) ([]step, error) {
	modules, err := findModules(".")
	if err != nil {
		return nil, err
	}
	releases := sync.OnceValues(fetchReleases)
	onReleases := func(f func(io.Writer, []string, error) error) func(io.Writer) error {
		return func(w io.Writer) error {
			r, err := releases()
			return f(w, r, err)
		}
	}
	goRun := func(args ...string) func(io.Writer) error {
		return func(w io.Writer) error { return stockGo(w, ".", append([]string{"run"}, args...)...) }
	}
	exact := func(args ...string) func(io.Writer) error {
		return func(w io.Writer) error { return stockGo(w, "test", append([]string{"run", "./exact"}, args...)...) }
	}
	all := []step{
		{name: "format", run: func(io.Writer) error { return checkFormat() }},
		{name: "browser", tier: browser, run: needBrowser},
		{name: "install databases", tier: databases, run: needDatabases},
		{name: "toolchain", run: func(w io.Writer) error { return patchedGo(w, ".", "build", "./sim") }, alone: true},
		// The tests of package toolchain try the edits on all toolchains that the module cache holds.
		{name: "fetch Go releases", tier: long, alone: true,
			run: onReleases(func(_ io.Writer, _ []string, err error) error { return err })},
		// The verdicts come first: a missed bug, a false alarm or a changed world matters more than any other failure.
		{name: "known worlds", tier: known, run: exact("-known", fmt.Sprint("-short=", !long.on))},
		testStep(effectsDir),
		testStep(scriptsDir),
		{name: "test . with Terrella's toolchain", run: func(w io.Writer) error { return testRoot(w, patchedGo, false) }},
		{name: "test . with Go's toolchain", run: func(w io.Writer) error { return testRoot(w, stockGo, true) }},
	}
	for _, dir := range testedDirs(modules) {
		if dir != effectsDir && dir != scriptsDir {
			all = append(all, testStep(dir))
		}
	}
	// The linters come after the tests, whose compiled packages they use.
	all = append(all, step{name: "staticcheck", tier: lint, run: func(w io.Writer) error { return staticcheck(w, ".", lintBaseline) }})
	for _, dir := range modules {
		// Vet looks at all that tests are built from: in examples/real at millions of lines.
		if dir = filepath.ToSlash(dir); dir != "examples/real" {
			vet := func(w io.Writer) error { return patchedGo(w, dir, "vet", "./...") }
			all = append(all, step{name: "vet " + dir, tier: long, run: vet}) // staticcheck has looked at the new files
		}
	}
	first := len(all)
	all = append(all,
		step{name: "doctor", run: onReleases(doctor)},
		step{name: "determinism, demo and stack on all releases", run: onReleases(testReleases)},
		step{name: "kernel under the race detector", run: func(w io.Writer) error {
			return patchedGo(w, ".", "test", noVet, "-race", "./internal/world/kernel")
		}},
		step{name: "simulator under the race detector", run: simulatorUnderRace},
		step{name: "worlds of programs that are linked otherwise", run: linkedOtherwise},
		step{name: "same worlds in two processes", run: exact("-runs=25")},
		step{name: "real programs on an arm64 kernel", run: func(w io.Writer) error {
			if err := needEmulator(w); err != nil {
				return err
			}
			return goRun("./internal/ci/arm64")(w)
		}},
		step{name: "the container under Docker", run: func(w io.Writer) error {
			return stockGo(w, scriptsDir, "test", noVet, "-timeout=60m", "-count=1", "-v", "-run=UnderDocker", ".", "-docker")
		}},
		step{name: "fuzz the readers of what others write", run: fuzzReaders})
	for _, system := range systems {
		all = append(all, step{name: "build " + system, run: func(w io.Writer) error { return buildFor(w, system) }})
	}
	for _, rows := range []string{"loopback", "after an edit"} {
		compare := goRun("./internal/ci/speed", "-against=release", "-only="+rows)
		all = append(all, step{name: "speed compared with the last release: " + rows, run: compare, alone: true})
	}
	for i := range all[first:] {
		all[first+i].tier = long
	}
	if emulator != "" {
		all = append(all, step{name: "same worlds on arm64", run: func(w io.Writer) error { return compareArm64(w, emulator) }})
	}
	return all, nil
}

// testStep returns the step that runs the tests of a directory below the root.
func testStep(dir string) step {
	return step{name: "test " + dir, tier: dirTiers[dir], run: func(w io.Writer) error { return testDir(w, dir) }}
}

// testedDirs returns the directories below the root that have a step for their tests.
func testedDirs(modules []string) []string {
	dirs := slices.Collect(maps.Keys(dirTiers))
	for _, dir := range modules[1:] {
		dirs = append(dirs, filepath.ToSlash(dir))
	}
	slices.SortFunc(dirs, shallowFirst)
	return slices.Compact(dirs)
}

// packagesOf returns the packages that the step of a directory tests, as patterns relative to that directory.
func packagesOf(dir string) ([]string, error) {
	out, err := output(dir, []string{"go", "list", "-find", "-f={{.Dir}}", "./..."})
	if err != nil {
		return nil, err
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	var packages []string
	for line := range strings.Lines(string(out)) {
		rel, err := filepath.Rel(abs, strings.TrimSpace(line))
		if err != nil {
			return nil, err
		}
		if rel = filepath.ToSlash(rel); len(tierDirOf(path.Join(dir, rel))) <= len(dir) {
			packages = append(packages, "./"+rel)
		}
	}
	return packages, nil
}

// tierDirOf returns the innermost directory of dirTiers that holds a file or directory, or "." if none does.
func tierDirOf(name string) string {
	for name != "." && dirTiers[name] == nil {
		name = path.Dir(name)
	}
	return name
}

// A goCommand runs the go command in a module.
type goCommand func(w io.Writer, dir string, args ...string) error

func stockGo(w io.Writer, dir string, args ...string) error {
	return runGo(w, dir, environment(dir), "go", args)
}

// patchedGo compiles tests once. Plain go test would compile them and their libraries a second time.
func patchedGo(w io.Writer, dir string, args ...string) error {
	t, err := toolchain.In(dir)
	if err != nil {
		return err
	}
	// No debugger reads the binaries that these tests build for themselves.
	env := slices.Concat(t.Env(), environment(dir), []string{toolchain.NoDWARF})
	return runGo(w, dir, env, t.Command, append([]string{args[0]}, gotest.WithEngine(args[1:], "")...))
}

// runGo runs a go command. It first compiles the packages of that command with the settings that make compilers
// faster, because tests must not inherit those.
func runGo(w io.Writer, dir string, env []string, name string, args []string) error {
	compile := []string{"list", "-e", "-export", "-buildvcs=false", fmt.Sprint("-test=", args[0] == "test")}
	for _, arg := range args {
		if arg == "-race" || strings.HasPrefix(arg, "-tags=") || strings.HasPrefix(arg, "./") {
			compile = append(compile, arg)
		}
	}
	_ = command(io.Discard, dir, toolchain.ForCompilers(env), name, compile...) // the next command reports any error
	return command(w, dir, env, name, args...)
}

// callsGo matches the directories whose tests run the go command as users do.
var callsGo = regexp.MustCompile(`^(cmd|mcp|internal/(build/(toolchain|reexec)|report/viewer/browsertest|ci/(floors|lint|release)))(/|$)|^internal/ci$`)

// integrates matches the directories of the main module that belong to the tier of that name. They have no steps of
// their own, because one go command keeps the cores busier than several.
var integrates = regexp.MustCompile(
	`^(cmd|examples|sim/(services|compose|workload)|internal/search/campaign)(/|$)`)

// testFlags returns the arguments of go test. The time is for machines that are slow, or busy.
func testFlags() []string {
	if long.on {
		return []string{"test", noVet, "-timeout=60m"}
	}
	return []string{"test", noVet, "-timeout=30m", "-short"}
}

// testRoot tests those packages of the main module that call the go command, or the others.
func testRoot(w io.Writer, run goCommand, calling bool) error {
	all, err := packagesOf(".")
	if err != nil {
		return err
	}
	var packages []string
	for _, pattern := range all {
		dir := path.Clean(pattern)
		switch {
		case callsGo.MatchString(dir) != calling:
		case integrates.MatchString(dir) && !integration.on:
		case dir == "sim": // it takes longest: started last, it would leave a core idle
			packages = slices.Insert(packages, 0, "./"+dir)
		default:
			packages = append(packages, "./"+dir)
		}
	}
	return run(w, ".", slices.Concat(testFlags(), packages)...)
}

func testDir(w io.Writer, dir string) error {
	packages, err := packagesOf(dir)
	if err != nil {
		return err
	}
	args := append(testFlags(), packages...)
	if dir == browserModule && !long.on {
		args = append(args, "-run=^TestTypes$|^TestOpensAtTheFailure$|Hostile|StayText")
	}
	switch {
	case callsGo.MatchString(dir):
		// They look at what belongs to another module. The go command would not see that it has changed.
		return stockGo(w, dir, append(args, "-count=1")...)
	case dir == effectsDir:
		args = append(args, "-short=false", fmt.Sprint("-quick=", !long.on)) // -short would cut the budget of each sweep
	case dir == "examples/real":
		args = append(args, "-sim.runs=2")
	case dir == "sim/compose/reader" || dir == "internal/report/decode/wire" || dir == "internal/build/images/pull":
		return stockGo(w, dir, args...) // it runs in no world
	}
	return patchedGo(w, dir, args...)
}

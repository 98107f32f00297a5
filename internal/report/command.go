package report

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// Command returns the command that runs a world of a test again: that of a failure file, or of a seed if
// there is none.
func Command(test string, o *options.Options, seed uint64, file string) string {
	file = withinCheckout(options.Home, file)
	if source.Library() { // go test would run the test without worlds
		if file != "" {
			return ReplayCommand(file)
		}
		if racesCommand() != "" {
			return racesCommand()
		}
		return fmt.Sprintf("terrella flaky %s --run %s", cmp.Or(source.TestPackage(), "."), shell.Quote(shell.RunPattern(test)))
	}
	what := "-sim.seed=" + options.FormatSeed(seed)
	if file != "" {
		what = "-sim.replay=" + shell.Quote(file)
	}
	command := TestCommand(test, what)
	if o.Sweep > 0 && file == "" {
		command += fmt.Sprintf(" -sim.sweep=%d", o.Sweep)
	}
	if o.SweepOnly && file == "" {
		command += " -sim.sweep=only"
	}
	if o.Unaccept != "" && file == "" { // a file's failure is never accepted in its replay
		command += " -sim.unaccept=" + shell.Quote(o.Unaccept)
	}
	if o.Baseline == options.IgnoreBaseline && file == "" {
		command += " -sim.baseline=ignore"
	}
	if !o.Prune && o.SweepOnly && file == "" {
		command += " -sim.prune=false"
	}
	if file == "" {
		command += deployFlag()
	}
	if o.Mutate != "" {
		command += " -sim.mutate=" + shell.Quote(o.Mutate)
	}
	return command
}

// goTest returns the beginning of the command that runs the tests of this package.
var goTest = sync.OnceValue(func() string {
	command := "go test "
	if packageDir != "" {
		command += "-C " + shell.File(packageDir) + " "
	}
	command += cmp.Or(source.TestPackage(), ".")
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return command
	}
	if options.Raced(info) {
		command += " -race"
	}
	for _, s := range info.Settings {
		if tags := gotest.UsersTags(s.Value); s.Key == "-tags" && tags != "" {
			command += " -tags=" + tags
		}
	}
	return command
})

// TestCommand returns the command that runs one test with some flags.
func TestCommand(test, flags string) string {
	if racesCommand() != "" { // it has no timeout
		return racesCommand() + " -- " + strings.TrimPrefix(flags, "-timeout=0 ")
	}
	return fmt.Sprintf("%s -run %s %s", goTest(), shell.Quote(shell.RunPattern(test)), flags)
}

// FuzzCommand returns the command that runs a campaign of one test.
func FuzzCommand(test string) string {
	if racesCommand() != "" {
		return racesCommand()
	}
	pkg := cmp.Or(packageDir, source.TestPackage(), ".")
	return fmt.Sprintf("terrella fuzz %s --run %s", shell.Quote(pkg), shell.Quote(shell.RunPattern(test)))
}

// racesCommand returns the command that lets the requests of this package's tests overlap, or "" if they don't.
func racesCommand() string {
	if i := worker.OwnIntegration(); i != nil && i.Races {
		return cmp.Or(i.Command, "terrella races "+cmp.Or(source.TestPackage(), "."))
	}
	return ""
}

// ReplayCommand returns the command that prints the full report of a failure file, which is named as -sim.replay
// wants it.
func ReplayCommand(file string) string { return "terrella replay " + shell.File(UsersPath(file)) }

// UsersPath returns the path by which the user's shell finds a file of the test's directory.
func UsersPath(file string) string {
	if packageDir == "" || filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(packageDir, file)
}

// packageDir is the directory of the test as the user would name it. It is empty if the go command runs in the user's
// own directory, and so finds the package by its import path.
var packageDir = seenFrom(os.Getenv(shell.DirVariable), options.Home)

// seenFrom returns dir as a package argument of a command that runs in userDir, or "" if userDir is empty. A directory
// of another repository stays absolute.
func seenFrom(userDir, dir string) string {
	if userDir == "" || userDir == dir {
		return ""
	}
	if rel, err := filepath.Rel(userDir, dir); err == nil && filepath.IsLocal(rel) {
		return "./" + filepath.ToSlash(rel)
	}
	return withinCheckout(userDir, dir)
}

// withinCheckout returns an absolute path as seen from dir, if both are in one repository or module. A command with
// that path also works in another checkout. Any other path is returned as it is.
func withinCheckout(dir, path string) string {
	from, dirErr := filepath.EvalSymlinks(dir) // after a symbolic link, ".." leads elsewhere
	to, pathErr := filepath.EvalSymlinks(path)
	if !filepath.IsAbs(path) || dirErr != nil || pathErr != nil {
		return path
	}
	root := cmp.Or(project.RepositoryRoot(from), project.ModuleRoot(from), from)
	if inRoot, err := filepath.Rel(root, to); err != nil || !filepath.IsLocal(inRoot) {
		return path
	}
	rel, err := filepath.Rel(from, to)
	if err != nil {
		return path
	}
	return filepath.ToSlash(rel)
}

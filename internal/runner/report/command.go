package report

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"sync"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/runner/options"
)

// Command returns the command that runs a world of a test again: that of a failure file, or of a seed if
// there is none.
func Command(test string, o *options.Options, seed uint64, file string) string {
	if source.Library() { // go test would run the test without worlds
		if file != "" {
			return "terrella replay " + shell.File(file)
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
	if o.Mutate != "" {
		command += " -sim.mutate=" + shell.Quote(o.Mutate)
	}
	return command
}

// goTest returns the beginning of the command that runs the tests of this package.
var goTest = sync.OnceValue(func() string {
	command := "go test " + cmp.Or(source.TestPackage(), ".")
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return command
	}
	if options.Raced(info) {
		command += " -race"
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" && s.Value != "" {
			command += " -tags=" + s.Value
		}
	}
	return command
})

// TestCommand returns the command that runs one test with some flags.
func TestCommand(test, flags string) string {
	return fmt.Sprintf("%s -run %s %s", goTest(), shell.Quote(shell.RunPattern(test)), flags)
}

// FuzzCommand returns the command that runs a campaign of one test.
func FuzzCommand(test string) string {
	return fmt.Sprintf("terrella fuzz %s --run %s", cmp.Or(source.TestPackage(), "."), shell.Quote(shell.RunPattern(test)))
}

package runner

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// ownProgram returns this test binary as a program from which workers are started.
func ownProgram(t *testing.T) worker.Program {
	binary, _ := os.Executable() // without it no worker starts, which fails the world that needs one
	return worker.Program{
		Binary: binary, Dir: options.Home, Args: ownArgs(os.Args[1:], testing.Verbose()), Env: environment(),
		Output: t.Output(),
	}
}

// firstEnvironment is that with which this process has started.
var firstEnvironment = os.Environ()

// environment returns the variables of a worker. It has to start as this process did, and set what the test
// sets by itself: nodes get only the variables that the test has set. Left out is what Terrella has taken
// out of its own environment since.
func environment() []string {
	now := os.Environ()
	return slices.DeleteFunc(slices.Clone(firstEnvironment), func(v string) bool {
		return strings.HasPrefix(v, "TERRELLA_") && !slices.Contains(now, v)
	})
}

// sameEnvironment reports whether a worker starts with these variables, apart from Terrella's own.
func sameEnvironment(env []string) bool {
	others := func(all []string) []string {
		own := func(v string) bool { return strings.HasPrefix(v, "TERRELLA_") }
		return slices.DeleteFunc(slices.Sorted(slices.Values(all)), own)
	}
	return slices.Equal(others(env), others(firstEnvironment))
}

// ownArgs returns the arguments with which a test binary runs one test again: its own, but for those
// that choose tests, repeat them, or name files that the first process writes.
func ownArgs(args []string, verbose bool) []string {
	var out []string
	if verbose {
		out = append(out, "-test.v=true")
	}
	for len(args) > 0 {
		arg := args[0]
		name, _, hasValue := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(arg, "-"), "-"), "=")
		if len(arg) < 2 || arg[0] != '-' || name == "" || name == "test.args" {
			break // what follows are no flags
		}
		width := 1
		if f := flag.Lookup(name); f != nil && !hasValue && len(args) > 1 {
			if b, ok := f.Value.(interface{ IsBoolFlag() bool }); !ok || !b.IsBoolFlag() {
				width = 2
			}
		}
		if own, ok := strings.CutPrefix(name, "test."); !ok || !slices.Contains(firstProcess, own) {
			out = append(out, args[:width]...)
		}
		args = args[width:]
	}
	return append(out, args...)
}

// firstProcess are the flags of package testing that are not given to other processes. Coverage is:
// what -test.gocoverdir names is a folder, in which package testing adds up what all processes leave.
var firstProcess = strings.Fields(`run timeout v count cpu list shuffle failfast bench benchtime benchmem fuzz
	fuzztime fuzzminimizetime fuzzcachedir testlogfile coverprofile cpuprofile memprofile blockprofile mutexprofile trace`)

package build

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
)

// TestCommand returns the verb test.
func TestCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "test [arguments of go test]",
		Short: "Run go test with the patched runtime",
		Long: `Test runs go test with the patched runtime that worlds need. Plain go test runs the same worlds,
but it has to build each test a second time to get that runtime.

All arguments are passed on to go test: its own flags, packages, and test flags such as
-sim.runs=200. Unlike in go test, the -sim flags may also come before the packages.

The packages may belong to several modules. If you name a package of another module by its
directory, it is tested in that module, one module after the other. The commands in its reports
then have -C, so that they work from your directory.

Exit codes:
  0  all tests passed
  1  a test or a property failed
  2  the flags are wrong
  3  a package can't be built, or there is no supported Go release
  4  two runs of the same seed differed

If several codes apply, 2 and 3 take precedence because they kept tests from running, and 4 takes
precedence over 1. If no test runs at all, the command says so. It then exits with 3 if you passed
-sim flags, and otherwise with 0, as go test does.`,
		Example: `  terrella test ./...
  terrella test -race ./register -run '^TestRegister$' -sim.runs=200 -v
  terrella test ./examples/hashiraft -sim.seed=0x5eed -sim.verify`,
		DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			a, err := gotest.Parse(args)
			if err != nil {
				return console.Usage("%w", err)
			}
			if a.Help {
				return cmd.Help()
			}
			return runTest(a)
		},
	}
}

// runTest runs go test once for each module that packages are named of.
func runTest(a *gotest.Args) error {
	home, err := filepath.Abs(a.Chdir)
	if err != nil {
		return console.Environment(err)
	}
	known := make(Toolchains)
	runs, err := known.plan(home, a.Packages)
	if err != nil {
		return err
	}
	if flag := a.Writes(); flag != "" && len(runs) > 1 {
		return console.Usage("%s can't be used for packages of several modules: each would write over the one before; name those of one module at a time", flag)
	}
	worst, ran, idle := console.ExitClean, false, false
	for _, r := range runs {
		if len(runs) > 1 {
			fmt.Fprintf(os.Stderr, "terrella: in %s: go test %s\n", r.dir, strings.Join(r.packages, " "))
		}
		tc, err := known.in(r.dir)
		if err != nil {
			return err
		}
		result, err := tc.test(a, home, r.packages)
		if err != nil {
			return err
		}
		code := result.code()
		ran, idle = ran || result.output.ran, idle || result.output.idle
		if console.Weight(code) > console.Weight(worst) {
			worst = code
		}
		if code > console.ExitSignal {
			break
		}
	}
	if worst != console.ExitClean {
		return &console.ExitError{Code: worst}
	}
	if idle && !ran && a.WantsTests() {
		return noTestRan(a)
	}
	return nil
}

// noTestRan reports that go test had nothing to run. That is no error for go test, and scripts rely
// on it to compile tests. It is one here if flags of package sim ask for worlds.
func noTestRan(a *gotest.Args) error {
	const text = "no test ran: the packages have none, or -run and -skip leave none"
	if len(a.Sim) > 0 || os.Getenv("TERRELLA_REPLAY") != "" {
		return console.Environment(errors.New(text))
	}
	fmt.Fprintln(os.Stderr, "terrella: "+text)
	return nil
}

// simFlagsEnv holds flags for package sim, one a line.
const simFlagsEnv = "TERRELLA_FLAGS"

// test runs go test once in the toolchain's folder.
func (t *Toolchain) test(a *gotest.Args, home string, packages []string) (*testResult, error) {
	args := a.PathFlags(home, t.dir)
	args = append(args, a.Before...)
	args = append(args, packages...)
	args = append(args, a.After...)
	cmd := t.GoTest(args...)
	if a.Sim != nil {
		cmd.Env = append(cmd.Env, simFlagsEnv+"="+strings.Join(a.Sim, "\n"))
	}
	result, err := runGoTest(cmd, a.On("json") || t.Flags.on("json"))
	if err != nil {
		return nil, err
	}
	result.report()
	return result, nil
}

// Terrella runs Go tests in simulated worlds, on a runtime patched for determinism.
//
//	terrella demo      watch Terrella find, minimize and explain a bug
//	terrella init      write a first simulation test for a package, a cluster or a compose file
//	terrella test      run go test with the patched runtime
//	terrella fuzz      search many worlds for failures, on all cores
//	terrella flaky     find flaky tests by running your existing tests in worlds
//	terrella races     find races between the requests of your existing tests
//	terrella triage    group failures by bug, and track them across CI runs
//	terrella replay    replay a failure, and show what went wrong and why
//	terrella verify    check whether a fix holds
//	terrella bisect    find the commit that introduced a failure
//	terrella mutate    find gaps in your tests by breaking guarantees of the platform
//	terrella pull      fetch container images, so that tests can run them
//	terrella doctor    check that this machine can run worlds deterministically
//	terrella container set up a Linux container for the tests, as macOS needs
//	terrella env       print the variables that make other tools use the patched runtime
//	terrella mcp       run a Model Context Protocol server for coding agents
//	terrella clean     empty Terrella's cache
//	terrella version   print the versions of Terrella and Go
//
// Each subcommand has its own help, for example: terrella help test.
//
// Exit codes: 0, success; 1, a test or a property failed; 2, wrong arguments; 3, a problem of the
// environment, such as no Go, a failed build or a full disk; 4, a test is not deterministic. After a
// signal, the exit code is 128 and the number of the signal.
package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/demo"
	"github.com/terrella-go/terrella/cmd/terrella/internal/firsttest"
	"github.com/terrella-go/terrella/cmd/terrella/internal/fuzz"
	"github.com/terrella-go/terrella/cmd/terrella/internal/replay"
	"github.com/terrella-go/terrella/cmd/terrella/internal/setup"
	"github.com/terrella-go/terrella/cmd/terrella/internal/triage"
	"github.com/terrella-go/terrella/internal/base/orphans"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/build/launcher"
	_ "github.com/terrella-go/terrella/sim/compose" // for the plans of init; see package stackplan
)

func main() {
	os.Exit(run(os.Args[1:]))
}

func run(args []string) (code int) {
	root := newRoot()
	root.SetArgs(args)
	if e := elsewhere(root, args); e != nil {
		return end(e)
	}
	release := orphans.Guard()
	defer func() {
		// After any other end, a child may have been killed and have left its own children.
		if code == console.ExitClean || code == console.ExitFailed {
			release()
		}
	}()
	verb, err := root.ExecuteC()
	var e *console.ExitError
	if err != nil && !errors.As(err, &e) {
		// Cobra's own errors are all about arguments.
		e = console.Usage("%s\nRun terrella help for the subcommands and their flags.", strings.TrimSpace(err.Error()))
	}
	if err := console.PrintReply(os.Stdout, verb, args, e); err != nil {
		e = console.Environment(err)
	}
	if e == nil {
		return console.ExitClean
	}
	return end(e)
}

// stay are the verbs that concern this system, even if worlds run in a container. Pull needs the engine, and
// hands its images to the container by itself.
var stay = []string{"container", "pull", "clean", "env", "version", "man"}

// elsewhere runs the command in a container if the user wants that, and returns how it has ended. Otherwise it
// returns nil.
func elsewhere(root *cobra.Command, args []string) *console.ExitError {
	verb, _, err := root.Find(args)
	if err != nil || verb == root || slices.Contains(stay, verb.Name()) || slices.Contains(args, "--help") {
		return nil
	}
	switch wanted, err := launcher.Wanted(); {
	case err != nil:
		return console.Usage("%v", err)
	case wanted:
		return setup.MoveIntoContainer(verb.Name(), args)
	}
	return nil
}

// end says why the command ends, and returns its exit code.
func end(e *console.ExitError) int {
	if e.Err != nil {
		fmt.Fprintf(os.Stderr, "terrella: %s\n", outside.Lines(e.Err.Error()))
	}
	if e.Next != "" {
		fmt.Fprintf(os.Stderr, "to go on:\n  %s\n", e.Next)
	}
	return e.Code
}

const introduction = `Terrella runs Go programs on a simulated network, clock and disk, and injects faults into them.
Each simulated run is called a world. One seed decides everything that happens in a world, so any
failure can be replayed exactly.

To see it at work, run terrella demo. To write a first test of your own, run terrella init.`

const exitCodes = `Exit codes:
  0  success
  1  a test or a property failed
  2  the arguments are wrong
  3  the environment has a problem, such as a missing go command, a failed build or a full disk
  4  a test is not deterministic`

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:           "terrella",
		Short:         "Deterministic simulation testing of ordinary Go programs",
		Long:          introduction + "\n\n" + exitCodes,
		SilenceErrors: true,
		SilenceUsage:  true,

		PersistentPreRun: console.BeginReply,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cmd.SetOut(cmd.ErrOrStderr())
			if err := cmd.Help(); err != nil {
				return err
			}
			return &console.ExitError{Code: console.ExitUsage}
		},
	}
	root.SetFlagErrorFunc(suggestFlag)
	listCommandsFirst(root)
	addGroup(root, "Common Commands:",
		firsttest.InitCommand(),
		build.TestCommand(),
		replay.Command(),
		replay.VerifyCommand(),
	)
	addGroup(root, "Commands for Longer Searches:",
		fuzz.Command(),
		fuzz.RacesCommand(),
		fuzz.FlakyCommand(),
		triage.Command(),
		triage.BisectCommand(),
		fuzz.MutateCommand(),
	)
	root.AddCommand(
		demo.Command(),
		setup.PullCommand(),
		setup.DoctorCommand(),
		setup.ContainerCommand(),
		setup.EnvCommand(),
		setup.MCPCommand(),
		setup.CleanCommand(),
		setup.VersionCommand(),
	)
	return root
}

// addGroup adds subcommands that the help lists under one title. Those without a group come last.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, cmd := range commands {
		cmd.GroupID = title
		root.AddCommand(cmd)
	}
}

// listCommandsFirst moves the exit codes to the end of the root's help, because a new user looks for the subcommands.
func listCommandsFirst(root *cobra.Command) {
	defaultHelp := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		if cmd != root {
			defaultHelp(cmd, args)
			return
		}
		fmt.Fprintf(cmd.OutOrStdout(), "%s\n\n%s\n%s\n", introduction, cmd.UsageString(), exitCodes)
	})
}

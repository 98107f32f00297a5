package fuzz

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/campaign/flaky"
	"github.com/terrella-go/terrella/internal/search/worker"
)

type racesVerb struct {
	run       string
	build     build.Options
	servers   serverFlags
	testFlags []string
	out, err  io.Writer
	result    struct {
		console.Reply
		Packages []packageRaces `json:"packages,omitempty"`
	}
}

// packageRaces is the result of one package.
type packageRaces struct {
	Package string `json:"package"`
	Failed  bool   `json:"failed"`
	results.Races
}

// RacesCommand returns the verb races.
func RacesCommand() *cobra.Command {
	r := racesVerb{build: build.Options{Existing: true}}
	cmd := &cobra.Command{
		Use:   "races [packages] [-- test flags]",
		Short: "Find races by letting the HTTP requests of your existing tests overlap",
		Long: `Races runs your API tests in worlds, with the servers that terrella flaky gives them. It stops a test
just before each request that changes stored data, and lets that request overlap with itself, and
with the test's other requests that touch the same rows. If both succeed, the data has to be as after
one of their serial orders. You don't have to change your tests or your module.

Each finding gets a failure file in its package's testdata/sim/races, for terrella replay and verify.
Commit that file to keep it as a regression test: the next search begins with it. The flags after --
are those of a simulation test, such as -sim.baseline=update and -sim.overview=DIR.

Exit codes:
  0  some route was checked, and there is no finding that the baseline lacks
  1  there is such a finding, or a route that the baseline lists is no longer checked
  2  the flags are wrong
  3  a package can't be built, or no route could be checked`,
		Example: `  terrella races ./api
  terrella races ./api -- -sim.baseline=update`,
		RunE: func(cmd *cobra.Command, patterns []string) error {
			r.out, r.err = cmd.OutOrStdout(), cmd.ErrOrStderr()
			if dash := cmd.ArgsLenAtDash(); dash >= 0 {
				patterns, r.testFlags = patterns[:dash], patterns[dash:]
			}
			return r.main(patterns)
		},
	}
	cmd.Flags().StringVar(&r.run, "run", "", "take requests only from the tests that match this `regexp`")
	r.servers.register(cmd)
	r.build.Register(cmd)
	console.WithJSON(cmd, &r.result)
	return cmd
}

func (r *racesVerb) main(patterns []string) error {
	pattern, err := build.ParseRun(r.run)
	if err != nil {
		return err
	}
	if r.servers.Faults != nil {
		return console.Usage("races chooses its own faults, so it has no use for --faults")
	}
	if err := r.servers.check(); err != nil {
		return err
	}
	ctx, stop := console.Interrupted()
	defer stop()
	work, err := build.Temporary("races")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	built, err := buildExisting(ctx, patterns, pattern, r.build, work)
	if err != nil {
		return err
	}
	for i, p := range built.Built {
		fmt.Fprintf(r.err, "terrella: %s\n", p.Path)
		result, err := r.test(ctx, p, filepath.Join(work, fmt.Sprintf("result-%d.json", i)))
		r.result.Packages = append(r.result.Packages, result)
		if ctx.Err() != nil {
			return console.Interruption(ctx, fmt.Sprintf("%d of %d packages searched", i, len(built.Built)))
		} else if err != nil {
			return console.Environment(err)
		}
	}
	return r.verdict()
}

func (r *racesVerb) verdict() error {
	all := r.result.Packages
	switch {
	case slices.ContainsFunc(all, func(p packageRaces) bool { return p.Findings != nil || p.Lost != nil }):
		return &console.ExitError{Code: console.ExitFailed}
	case slices.ContainsFunc(all, func(p packageRaces) bool { return p.Failed }):
		return console.Environment(errors.New("a search has not come to its end, for the reason above"))
	case !slices.ContainsFunc(all, func(p packageRaces) bool { return slices.ContainsFunc(p.Routes, isChecked) }):
		return console.Environment(errors.New("no route was checked, for the reasons above"))
	}
	return nil
}

func isChecked(route results.Route) bool { return route.With != nil }

// explainChoice names the compose file that the tests of a package have got, unless the user has chosen it.
func (r *racesVerb) explainChoice(p *campaign.Package, files []string) {
	if len(files) > 0 && r.servers.Compose == nil {
		fmt.Fprintf(r.err, "terrella: races chose %s for these tests; to take another file, pass --compose FILE, "+
			"and to leave a service out, pass --skip NAME\n", outside.Line(filepath.Join(p.Dir, files[0])))
	}
}

// test has the binary of a package search for races, and write its result to a file.
func (r *racesVerb) test(ctx context.Context, p *campaign.Package, file string) (packageRaces, error) {
	const maxResultBytes = 1 << 30
	program := p.Program()
	program.Integration = &worker.Integration{
		Integration: r.serversOf(ctx, p), Library: p.Library, Result: file, Command: r.command(p),
	}
	program.Integration.Races = true
	if r.run != "" {
		program.Integration.Tests = p.Tests
	}
	// Without -test.v, a test prints nothing until it ends. A finding has only one fault, so there is little to minimize.
	usual := []string{"-test.timeout=0", "-test.v", "-sim.keepgoing", "-sim.shrinktime=0"}
	cmd := program.Command(ctx, append(usual, r.testFlags...)...)
	plain := &unframer{to: r.out}
	defer plain.flush()
	cmd.Stdout, cmd.Stderr = plain, r.err
	cmd.Env = append(cmd.Env, "TMPDIR="+filepath.Dir(file)) // an interrupted binary can't remove its own files
	if here, err := os.Getwd(); err == nil {
		cmd.Env = append(cmd.Env, shell.DirVariable+"="+here)
	}
	result := packageRaces{Package: p.Path}
	err := cmd.Run()
	result.Failed = errors.As(err, new(*exec.ExitError))
	defer func() {
		if !slices.ContainsFunc(result.Routes, isChecked) && ctx.Err() == nil {
			plain.flush()
			r.explainChoice(p, program.Integration.Compose)
		}
	}()
	if err != nil && !result.Failed {
		return result, err
	}
	data, err := outside.ReadFile(file, maxResultBytes)
	if err != nil { // the binary has said why
		result.Failed = true
		return result, nil
	}
	return result, json.Unmarshal(data, &result.Races)
}

// serversOf finds out which servers the tests of a package need, and says so if that takes long.
func (r *racesVerb) serversOf(ctx context.Context, p *campaign.Package) plan.Integration {
	const signOfLife = 15 * time.Second
	judge := flaky.Judge{Package: p, Patience: time.Minute, Servers: r.servers.of(p.Dir)}
	lastLine := time.Now()
	return judge.ServersOfPackage(ctx, func(probed int) {
		if time.Since(lastLine) > signOfLife {
			lastLine = time.Now()
			fmt.Fprintf(r.err, "terrella: none of the first %d of %d tests needs the compose file; "+
				"to skip this question, pass --compose FILE or --compose none\n", probed, len(p.Tests))
		}
	})
}

// command returns the command line that searches a package again.
func (r *racesVerb) command(p *campaign.Package) string {
	command := self.Command() + " races " + shell.Quote(build.PatternOf(p))
	if r.run != "" {
		command += " --run " + shell.Quote(r.run)
	}
	for _, flag := range slices.Concat(r.servers.flags(), r.build.Flags()) {
		command += " " + shell.Quote("-"+flag)
	}
	return command
}

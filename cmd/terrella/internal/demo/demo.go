// Package demo has the subcommand demo. It imports little, because a new user waits while it is compiled.
package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Command returns the subcommand.
func Command() *cobra.Command {
	var d demo
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Watch Terrella find, minimize and explain a bug",
		Long: `Demo shows how Terrella finds a bug. It tests three servers that replicate one value
(examples/register), while it injects crashes, partitions, bad links, full disks and wrong clocks.
At first every world passes. Then the servers get a common bug: they acknowledge writes a little too
early. Demo finds a failure, minimizes it and explains it. It saves the failure file, the trace and
an HTML report in a new directory.

You can run it in any directory. The first build takes a few minutes, and later runs take seconds.

Exit codes:
  0  the bug was found, and its failure replays
  1  the bug was not found, or its failure does not replay
  2  the arguments are wrong
  3  something can't be built or written`,
		Example: `  terrella demo
  terrella demo --out demo`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			d.out = cmd.OutOrStdout()
			return d.run()
		},
	}
	cmd.Flags().StringVar(&d.folder, "out", "", "save the results in this new `directory` (default: terrella-demo)")
	console.WithJSON(cmd, &d.result)
	return cmd
}

type demo struct {
	folder string
	out    io.Writer
	result struct {
		console.Reply
		// File is the failure file, Trace has its events, and Page shows them in a browser.
		File     string      `json:"file,omitempty"`
		Trace    string      `json:"trace,omitempty"`
		Page     string      `json:"page,omitempty"`
		Schedule plan.Number `json:"schedule_hash,omitempty"`
		Events   plan.Number `json:"event_hash,omitempty"`
	}
}

// The tests of examples/register that the demo runs.
const (
	demoCorrect = "TestRegister"
	demoBroken  = "TestEarlyAcknowledgement"
	demoWorlds  = 200
	demoSearch  = 2000 // worlds in which the bug has to show
)

func (d *demo) run() error {
	root, err := self.Source()
	if err != nil {
		return console.Environment(err)
	}
	sources := tree.OfModule(self.Module, root)
	if err := d.makeFolder(); err != nil {
		return err
	}
	defer os.Remove(d.folder) // if it stayed empty
	temp, err := build.Temporary("demo")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	began := time.Now()

	d.say("Three servers hold one value on their disks. Clients read and write it through a majority (examples/register).")
	d.say("Building the tests ...")
	ctx, stop := console.Interrupted()
	defer stop()
	p, err := make(build.Toolchains).Tests(ctx, sources, self.DemoPackage, build.Options{}, temp)
	if err != nil {
		return err
	}

	d.say("\nThe correct register, in %d worlds, each with its own storm of faults ...", demoWorlds)
	c, err := d.worlds(ctx, p, demoCorrect, demoWorlds, runtime.NumCPU())
	if err != nil {
		return err
	}
	s := c.Status()
	if s.Failures > 0 || s.Seeds != demoWorlds {
		return d.unexpected("the correct register has failed")
	}
	d.say("%s passed, %v of virtual time.", source.Count(s.Seeds, "world"), s.Virtual.Round(time.Second))

	d.say("\nNow the servers acknowledge a write before it is on their disks ...")
	if c, err = d.worlds(ctx, p, demoBroken, demoSearch, 1); err != nil {
		return err
	}
	if c.Found().Len() != 1 {
		return d.unexpected("the bug was not found")
	}
	seed := c.Found().Buckets()[0].Smallest[0].Seed
	d.say("World %d fails: seed 0x%x.", c.Status().Seeds, uint64(seed))

	d.say("\nWhich of its faults and operations matter?")
	keep := worker.Keep{Case: plan.Plan{Seed: seed}, Dir: temp, Work: 10 * time.Second}
	k, err := build.Minimize(ctx, p, demoBroken, keep)
	if err != nil {
		return err
	}
	failure, err := d.keep(temp, k)
	if err != nil {
		return err
	}
	file, err := migrate.ReadFailure(failure)
	if err != nil {
		return console.Environment(err)
	}
	if file.Shrunk == nil {
		return d.unexpected("the failure was not minimized")
	}
	d.say("%d of %s and %d of %s, after %s of the world.",
		file.Shrunk.Faults[1], source.Count(file.Shrunk.Faults[0], "fault"),
		file.Shrunk.Operations[1], source.Count(file.Shrunk.Operations[0], "operation"), source.Count(file.Shrunk.Runs, "run"))
	run, err := d.readTrace()
	if err != nil {
		return console.Environment(err)
	}
	if s := story.Kept(run); s != nil {
		verdict := cmp.Or(s.Contradiction, s.Headline)
		s.Contradiction = ""
		d.say("\nWhat happened:\n\n    %s\n\n%s\n", verdict, source.Indent("    ", strings.TrimSpace(s.Timeline())))
	}

	abs, err := filepath.Abs(failure)
	if err != nil {
		return console.Environment(err)
	}
	a, err := build.Ask(ctx, p, demoBroken, worker.Request{Replay: &worker.Replay{File: abs}})
	if err != nil {
		return err
	}
	if a.Verdict != worker.Same {
		return d.unexpected(fmt.Sprintf("the replay has the verdict %q", a.Verdict))
	}
	d.say("Replayed from its file, the failure is the same run, step by step: schedule hash 0x%016x, event hash 0x%016x.",
		uint64(a.Schedule), uint64(a.Events))
	d.say("All this took %v. To go on:\n", time.Since(began).Round(100*time.Millisecond))
	command, r := self.Command(), &d.result
	r.File, r.Trace, r.Page = failure, filepath.Join(d.folder, "run.trace"), filepath.Join(d.folder, "run.html")
	r.Schedule, r.Events = a.Schedule, a.Events
	again := fmt.Sprintf("%s replay %s", command, shell.Quote(failure))
	r.Next = []string{again, fmt.Sprintf("%s --step %d", again, run.DecisiveStep(file.Found.Step))}
	d.say("  %s", again)
	d.say("  %s   shows all machines just before the power fails", r.Next[1])
	d.say("  open %s in a browser", r.Page)
	d.say("  %s init ./yourpackage   writes a first test for a package of your own", command)
	return nil
}

func (d *demo) readTrace() (*trace.Run, error) {
	f, err := os.Open(filepath.Join(d.folder, "run.trace"))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return trace.ReadRun(f)
}

func (d *demo) say(format string, args ...any) { fmt.Fprintf(d.out, format+"\n", args...) }

// unexpected ends a demo that did not go as it always has to.
func (d *demo) unexpected(what string) error {
	return &console.ExitError{Code: console.ExitFailed, Err: fmt.Errorf("%s; this should not happen: has the example been changed?", what)}
}

func (d *demo) worlds(
	ctx context.Context, p *campaign.Package, test string, n uint64, workers int,
) (*campaign.Campaign, error) {
	one := *p
	one.Tests = []string{test}
	c, err := campaign.New(campaign.Config{
		Packages: []*campaign.Package{&one}, Workers: workers, First: true, Seed: 1,
		Queue: &campaign.Local{Limit: n, Sharers: uint64(workers)},
	})
	if err != nil {
		return nil, console.Environment(err)
	}
	status := func() (string, float64) {
		s := c.Status()
		return fmt.Sprintf("%s of up to %d", source.Count(s.Seeds, "world"), n), float64(s.Seeds) / float64(n)
	}
	told := console.Screen.Watch(status)
	err = c.Run(ctx)
	told()
	switch {
	case ctx.Err() != nil:
		done, _ := status()
		return nil, console.Interruption(ctx, done)
	case err != nil:
		return nil, console.Environment(err)
	}
	return c, nil
}

// keep moves what a worker has written to the demo's folder, and returns the name of the failure file.
func (d *demo) keep(from string, k *worker.Kept) (string, error) {
	failure := filepath.Join(d.folder, "failure.json")
	for _, f := range [][2]string{
		{k.File, failure}, {k.Trace, filepath.Join(d.folder, "run.trace")}, {k.Page, filepath.Join(d.folder, "run.html")},
	} {
		data, err := os.ReadFile(filepath.Join(from, f[0]))
		if err == nil {
			err = os.WriteFile(f[1], data, 0o666)
		}
		if err != nil {
			return "", console.Environment(err)
		}
	}
	return failure, nil
}

// makeFolder makes a new folder: what an earlier demo left may have been edited.
func (d *demo) makeFolder() error {
	name, n := d.folder, 1
	if name == "" {
		name = "terrella-demo"
	}
	for try := name; ; {
		err := os.Mkdir(try, 0o777)
		switch {
		case err == nil:
			d.folder = try
			return nil
		case errors.Is(err, os.ErrExist) && d.folder == "":
			n++
			try = fmt.Sprintf("%s-%d", name, n)
		case errors.Is(err, os.ErrExist):
			return console.Usage("--out: there is a %s already: name a new directory", try)
		default:
			return console.Environment(fmt.Errorf("cannot make the demo's directory: %w; name another by --out", err))
		}
	}
}

package replay

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/report/viewer"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Command returns the verb replay.
func Command() *cobra.Command {
	var r replay
	cmd := &cobra.Command{
		Use:   "replay FILE|SEED [package]",
		Short: "Replay a failure, and show what went wrong and why",
		Long: `Replay runs a failing world again and explains it. It prints what went wrong, a timeline of how the
run differs from one that passes, and whether the run matches the recorded one.

FILE is a failure file from testdata/sim or from terrella fuzz. It knows its own package and test.
To run a SEED instead, name the package (default ".") and pass --test. FILE may also be a trace that
--trace or -sim.trace has written. In that case replay shows the recorded events and runs nothing.

To look closer at the same run:
  --follow VALUE   show where a value such as order-18 went, and where its path differs from
                   those of similar values
  --events         print all events, or those that match --only
  --page FILE      write an HTML report of the run
  --serve          serve that report on localhost instead, until you press Ctrl-C
  --against OTHER  compare the run with another one, and show where they diverge
  --at TIME        show every node and goroutine at this virtual time
  --step N         show the same just before step N
  --exec 'NODE: COMMAND'
                   run a command on a node at the failure, or at --at or --step, while all other
                   nodes are paused. With only NODE, open psql, redis-cli or a shell there
  --print 'FILE:LINE EXPRESSION'
                   print an expression each time that a line is about to run, with the virtual
                   time, the node and the goroutine. This needs Delve, and no edit of the program
  --debug          open Delve at the failure, or at --at or --step
  --smaller        minimize the failure further, and write the result to a new file

A plain replay always runs the world, and keeps the run in Terrella's cache. --follow, --events,
--only, --page and --serve then use that run, as long as no file of the repository, nothing else that
the test has read, and no environment variable has changed.

Exit codes:
  0  the world passes now, or it was only shown
  1  the world fails, or the command of --exec does
  2  the arguments are wrong
  3  the tests can't be built, or they don't run this world or the command of --exec
  4  two runs of the world differ`,
		Example: `  terrella replay testdata/sim/TestRegister/failure-c318ecdbe88f0812.json
  terrella replay failure.json --follow order-18
  terrella replay failure.json --events --only 'node=b kind=drop,crash t>2s'
  terrella replay failure.json --at 5.87s
  terrella replay failure.json --at 13.7s --exec 'db: psql -c "select * from orders"'
  terrella replay failure.json --print 'pool.go:393 len(p.ch)'
  terrella replay 0x5eed ./register --test TestRegister --page run.html
  terrella replay 7 ./register --test TestRegister --against 8
  terrella replay failure.json --smaller --work 10m`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			r.out = cmd.OutOrStdout()
			r.stepped = cmd.Flags().Changed("step")
			r.executes = cmd.Flags().Changed("exec")
			return r.run(args)
		},
	}
	f := cmd.Flags()
	f.StringVar(&r.test, "test", "", "the `name` of the test to run, if you give a seed")
	r.show.register(cmd)
	f.StringVar(&r.trace, "trace", "",
		"write all events to this `file`, as JSON lines, or compressed if the name ends in .trace")
	f.Uint64Var(&r.step, "step", 0, "show every node and goroutine just before this `step`")
	f.DurationVar(&r.at, "at", 0, "show every node and goroutine at this virtual `time`, such as 5.87s")
	f.StringVar(&r.exec, "exec", "",
		"run this `command` on a node at the failure, or at --at or --step, such as 'db: psql -l'")
	f.StringArrayVar(&r.print, "print", nil,
		"print an `expression` each time that a line runs, such as 'pool.go:393 len(p.ch)'; can be repeated")
	f.BoolVar(&r.debug, "debug", false, "open Delve at the failure, or at --at or --step")
	f.BoolVar(&r.smaller, "smaller", false, "minimize the failure further, and write the result to FILE-smaller.json")
	f.DurationVar(&r.work, "work", 5*time.Minute,
		"the `budget` of --smaller, written as a duration but counted in simulation steps; go test uses 30s")
	r.build.Register(cmd)
	console.WithJSON(cmd, &r.result)
	for _, other := range []string{"trace", "events", "page", "serve", "against", "follow"} {
		for _, alone := range []string{"at", "step", "exec", "debug", "smaller", "print"} {
			cmd.MarkFlagsMutuallyExclusive(alone, other)
		}
	}
	for _, other := range []string{"at", "step", "exec", "debug", "smaller", "only"} {
		cmd.MarkFlagsMutuallyExclusive("print", other)
	}
	cmd.MarkFlagsMutuallyExclusive("page", "serve")
	cmd.MarkFlagsMutuallyExclusive("smaller", "step")
	cmd.MarkFlagsMutuallyExclusive("smaller", "debug", "exec")
	cmd.MarkFlagsMutuallyExclusive("json", "serve") // these two talk to people
	cmd.MarkFlagsMutuallyExclusive("json", "debug")
	cmd.MarkFlagsMutuallyExclusive("at", "step")
	cmd.MarkFlagsMutuallyExclusive("at", "smaller")
	return cmd
}

// A replay holds the flags of the verb.
type replay struct {
	test     string
	show     show
	trace    string
	step     uint64
	stepped  bool
	at       time.Duration
	exec     string
	executes bool
	print    []string
	debug    bool
	smaller  bool
	work     time.Duration
	build    build.Options

	out    io.Writer
	result told
}

// A told is what came of a replay, and the story if the world fails.
type told struct {
	console.Reply
	Verdict      worker.Verdict `json:"verdict,omitempty"`
	ScheduleHash plan.Number    `json:"schedule_hash,omitempty"`
	EventHash    plan.Number    `json:"event_hash,omitempty"`
	Cached       bool           `json:"cached,omitempty"` // the run is that of an earlier replay
	*story.Story
	Followed   *follow.Trail  `json:"followed,omitempty"`   // with --follow, or else that of the story
	State      string         `json:"state,omitempty"`      // of the world, with --at or --step
	Exec       *executed      `json:"exec,omitempty"`       // with --exec
	Recorded   []*trace.Event `json:"recorded,omitempty"`   // with --events or --only
	Printed    []printed      `json:"printed,omitempty"`    // with --print
	Difference string         `json:"difference,omitempty"` // with --against, or with --print if the run is another
	// Files that were written, as the flags ask for.
	Trace   string `json:"trace,omitempty"`
	Page    string `json:"page,omitempty"`
	Smaller string `json:"smaller,omitempty"`
}

func (r *replay) run(args []string) error {
	if r.stepped && r.step == 0 {
		return console.Usage("--step is 0; steps are counted from 1")
	}
	if filepath.Ext(r.trace) == ".html" {
		return console.Usage("--trace writes events, and no HTML; use --page %s", shell.File(r.trace))
	}
	var command *worker.Exec
	var err error
	if r.executes {
		if command, err = parseExec(r.exec, r.at); err != nil {
			return err
		}
	}
	probes := make([]*probe, len(r.print))
	for i, value := range r.print {
		if probes[i], err = parseProbe(value); err != nil {
			return err
		}
	}
	dir, err := build.Temporary("replay")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	defer func() { noteOutputs(r.result.Trace, r.result.Page, r.result.Smaller) }()
	ctx, stop := console.Interrupted()
	defer stop()
	if run, err := recorded(args[0]); err != nil {
		return err
	} else if run != nil {
		return r.showTrace(ctx, run, args, dir)
	}
	w, err := openWorld(args, r.test)
	if err != nil {
		return err
	}
	if len(probes) > 0 {
		return r.printProbes(ctx, w, probes, dir)
	}
	if r.debug && r.at == 0 {
		return r.openDebugger(ctx, w, nil, dir)
	}
	if command == nil && r.at <= 0 && !r.stepped && !r.smaller {
		return r.judge(ctx, w, args, dir)
	}
	p, err := w.build(ctx, r.build, dir)
	if err != nil {
		return err
	}
	q, err := w.request()
	if err != nil {
		return console.Environment(err)
	}
	if command != nil {
		q.Step, q.Exec = r.step, command
		return r.execute(ctx, w, p, q)
	}
	if r.at > 0 {
		if err := r.findStep(ctx, w, p, *q, filepath.Join(dir, "times.trace")); err != nil {
			return err
		}
		if r.debug {
			return r.openDebugger(ctx, w, p, dir)
		}
	}
	q.Step = r.step
	if r.smaller {
		return r.minimize(ctx, w, p, q)
	}
	a, err := build.Ask(ctx, p, w.test, worker.Request{Replay: q})
	if err != nil {
		return err
	}
	fmt.Fprintln(r.out, outside.Lines(a.Report))
	r.result.State = a.Report
	return nil
}

// judge says what comes of a world, and shows of its run what the flags ask for.
func (r *replay) judge(ctx context.Context, w *world, args []string, dir string) error {
	a, run, err := r.runWorld(ctx, w, dir)
	if a != nil {
		fmt.Fprintln(r.out, outside.Lines(a.Report))
	}
	if err != nil {
		return err
	}
	r.result.Verdict, r.result.ScheduleHash, r.result.EventHash = a.Verdict, a.Schedule, a.Events
	r.result.Story = story.Kept(run)
	if r.show.follow != "" {
		fmt.Fprintln(r.out)
	}
	if err := r.showRun(ctx, run, args, dir); err != nil {
		return err
	}
	switch {
	case a.Verdict == worker.Passes:
		return nil
	case a.Verdict == worker.Diverges:
		return &console.ExitError{Code: console.ExitNondeterministic}
	case a.Failure == nil: // nobody knows whether it is mended
		return &console.ExitError{Code: console.ExitEnvironment}
	}
	again := self.Command() + " replay " + w.arguments()
	if a.Failure.Step > 0 { // nobody knows that of a data race
		r.result.Next = []string{fmt.Sprintf("%s --step %d", again, run.DecisiveStep(a.Failure.Step))}
		fmt.Fprintf(r.out, "\nto look closer:\n  %s\n  %s --debug\n", r.result.Next[0], again)
	}
	if w.file != nil {
		verify := self.Command() + " verify " + w.arguments()
		r.result.Next = append(r.result.Next, verify)
		fmt.Fprintf(r.out, "\nto check a fix:\n  %s\n", verify)
	}
	return &console.ExitError{Code: console.ExitFailed}
}

// findStep runs the world once, to find the step that --at means: that of the first event from then on.
func (r *replay) findStep(ctx context.Context, w *world, p *campaign.Package, q worker.Replay, name string) error {
	q.Trace = name
	if _, err := build.Ask(ctx, p, w.test, worker.Request{Replay: &q}); err != nil {
		return err
	}
	run, err := ReadTrace(name, trace.ReadRun)
	if err != nil {
		return err
	}
	for i := range run.Events {
		if e := &run.Events[i]; e.At >= r.at {
			r.step, r.stepped = max(e.Step, 1), true
			return nil
		}
	}
	return console.Usage("--at is %v, and the world ends at %v", r.at, run.Span())
}

// recorded returns the run of a trace, or nil if the file is none or there is none.
func recorded(name string) (*trace.Run, error) {
	if ext := filepath.Ext(name); ext != ".trace" && ext != ".jsonl" {
		return nil, nil
	}
	return ReadTrace(name, trace.ReadOthers)
}

func (r *replay) showTrace(ctx context.Context, run *trace.Run, args []string, dir string) error {
	if r.stepped || r.at > 0 || r.executes || r.debug || r.smaller || r.print != nil {
		return console.Usage("%s is a trace, which can't be run again: give the failure file or the seed", args[0])
	}
	decodeLate(run)
	s := story.Kept(run)
	r.result.Story = s
	if s != nil && !r.show.listed() && !r.show.serve && r.show.follow == "" {
		if _, err := fmt.Fprintf(r.out, "%s\n\n%s", outside.Line(s.Headline), s.Timeline()); err != nil {
			return console.OutputError(err)
		}
	}
	if s == nil && r.show == (show{}) && r.trace == "" {
		fmt.Fprintf(r.out, "%s holds %s, and none is a failure; --events prints them\n",
			outside.Line(args[0]), source.Count(len(run.Events), "event"))
	}
	return r.showRun(ctx, run, args, dir)
}

func (r *replay) showRun(ctx context.Context, run *trace.Run, args []string, dir string) error {
	runs := []viewer.Named{{Name: filepath.Base(args[0]), Run: run}}
	if r.trace != "" {
		write := run.WriteLines
		if filepath.Ext(r.trace) == ".trace" {
			write = run.WritePacked
		}
		if err := wholefile.WriteBy(r.trace, write); err != nil {
			return console.Environment(err)
		}
		r.result.Trace = r.trace
		fmt.Fprintf(r.out, "\nthe events are in %s\n", r.trace)
	}
	if r.show.against != "" {
		other, err := r.record(ctx, append([]string{r.show.against}, args[1:]...), dir)
		if err != nil {
			return err
		}
		runs = append(runs, viewer.Named{Name: filepath.Base(r.show.against), Run: other})
	}
	return r.show.print(ctx, r.out, runs, &r.result)
}

// record returns the run that arguments name, which is run for it if it is no trace.
func (r *replay) record(ctx context.Context, args []string, dir string) (*trace.Run, error) {
	if run, err := recorded(args[0]); run != nil || err != nil {
		return run, err
	}
	return r.recordWorld(ctx, args, dir)
}

// recordWorld runs the world of a failure file or a seed, and returns its events.
func (r *replay) recordWorld(ctx context.Context, args []string, dir string) (*trace.Run, error) {
	w, err := openWorld(args, r.test)
	if err != nil {
		return nil, err
	}
	p, err := w.build(ctx, r.build, dir)
	if err != nil {
		return nil, err
	}
	q, err := w.request()
	if err != nil {
		return nil, console.Environment(err)
	}
	q.Trace = filepath.Join(dir, "other.trace")
	if _, err := build.Ask(ctx, p, w.test, worker.Request{Replay: q}); err != nil {
		return nil, err
	}
	return ReadTrace(q.Trace, trace.ReadRun)
}

// ReadTrace reads the trace in a file.
func ReadTrace(name string, read func(io.Reader) (*trace.Run, error)) (*trace.Run, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, console.Usage("cannot read the trace: %v; terrella replay --trace FILE makes one", err)
	}
	defer f.Close()
	run, err := read(f)
	if err != nil {
		return nil, console.Usage("%s is no trace: %v", name, err)
	}
	return run, nil
}

// VerdictText says what came of a replay. Its subject is the test.
func VerdictText(v worker.Verdict) string {
	return map[worker.Verdict]string{
		worker.Passes:    "no longer fails",
		worker.Unclear:   "does not fail now, which may be chance",
		worker.Misfit:    "does not fit the program any more",
		worker.Same:      "fails, in the recorded run",
		worker.Changed:   "still fails, in another run",
		worker.Different: "fails in another way",
		worker.Diverges:  "is not deterministic",
	}[v]
}

package replay

import (
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/deprecated"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/viewer"
)

// DeprecatedCommands returns the verbs that belong to a release, and that help does not list.
func DeprecatedCommands() []*cobra.Command {
	return []*cobra.Command{newView(), newTrace(), newDiff(), newShrink()}
}

func newDiff() *cobra.Command {
	var d deprecated.Diff
	var r replay
	cmd := &cobra.Command{
		Use:   "diff A B [package]",
		Short: "Show where two traces, failure files or seeds part; the exit code is 1 if they do",
		Args:  cobra.RangeArgs(2, 3),
		RunE: func(cmd *cobra.Command, args []string) error {
			if d.Window < 1 {
				return console.Usage("--window is %d; want how many events are shown, 1 at least", d.Window)
			}
			runs, err := r.recordEach(args[:2], args[2:])
			if err != nil {
				return err
			}
			same, err := d.Print(cmd.OutOrStdout(), runs[0], runs[1])
			if err != nil || same {
				return console.OutputError(err)
			}
			return &console.ExitError{Code: console.ExitFailed}
		},
	}
	f := cmd.Flags()
	f.StringVar(&r.test, "test", "", "the `name` of the test, for seeds")
	f.IntVar(&d.Window, "window", 10, "show so many `events` of each run from where they part, and half as many before")
	f.BoolVar(&d.Loose, "loose", false, "let steps and goroutines differ")
	r.build.Register(cmd)
	return deprecated.Mark(cmd, "terrella replay A --against B")
}

// recordEach reads the runs of traces, and runs the worlds of failure files and seeds.
func (r *replay) recordEach(names, pkg []string) ([]viewer.Named, error) {
	dir, err := build.Temporary("diff")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	ctx, stop := console.Interrupted()
	defer stop()
	runs := make([]viewer.Named, len(names))
	for i, name := range names {
		if runs[i].Name = name; deprecated.NamesWorld(name) {
			runs[i].Run, err = r.recordWorld(ctx, append([]string{name}, pkg...), dir)
		} else {
			runs[i].Run, err = readAnyTrace(name)
		}
		if err != nil {
			return nil, err
		}
	}
	return runs, nil
}

func newShrink() *cobra.Command {
	r := replay{smaller: true}
	cmd := &cobra.Command{
		Use:   "shrink FILE [package]",
		Short: "Minimize a failure further",
		Args:  cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if r.work <= 0 {
				return console.Usage("--for is %v; want more than 0", r.work)
			}
			if _, err := plan.ReadFile(args[0]); err != nil && deprecated.NamesWorld(args[0]) {
				return console.Usage("%s is a seed: run its test, which writes a minimized failure file", args[0])
			}
			if err := deprecated.CheckShrinkOutput(args[0], r.smallerFile); err != nil {
				return deprecated.WithExitCode(err)
			}
			r.out = cmd.OutOrStdout()
			return r.run(args)
		},
	}
	f := cmd.Flags()
	f.DurationVar(&r.work, "for", 5*time.Minute, "put so much `work` into it, counted in steps of worlds")
	f.StringVarP(&r.smallerFile, "output", "o", "", "write the result to this `file` (default: FILE-smaller.json)")
	r.build.Register(cmd)
	return deprecated.Mark(cmd, "terrella replay FILE --smaller")
}

// withOutput adds the flag --output, another name of --page, to the verb replay.
func (r *replay) withOutput(cmd *cobra.Command) {
	cmd.Flags().StringVarP(&r.show.page, "output", "o", "", "Deprecated: use --page")
	cmd.Flags().Lookup("output").Hidden = true
	cmd.PreRun = func(cmd *cobra.Command, _ []string) {
		if cmd.Flags().Changed("output") {
			deprecated.Note(cmd.ErrOrStderr(), "--output", "use --page")
		}
		if r.traceIsPage() {
			deprecated.Note(cmd.ErrOrStderr(), "--trace with a name that ends in .html", "use --page")
		}
	}
}

func (r *replay) traceIsPage() bool { return filepath.Ext(r.trace) == ".html" }

package replay

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/worker"
)

// VerifyCommand returns the verb verify.
func VerifyCommand() *cobra.Command {
	var v verification
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Find out whether the fix of a failure holds",
		Long: `Verify runs the failure of a file again: as it was found, with the same faults and requests in other
schedules, with faults at the events that they met, with faults and requests moved in time, and with new
seeds. It says how many of these runs fail, and how many did when the failure was found. It says that the
fix holds only if so many runs would very likely have shown the failure.

If the failure still occurs, the first run that shows it is written to FILE-still.json, for terrella replay.

Exit codes: 0, no run fails; 1, one fails, in whatever way; 2, wrong arguments; 3, the tests can't be built,
the file doesn't fit the program any more, or its world is skipped.`,
		Example: `  terrella verify testdata/sim/TestRegister/failure-c318ecdbe88f0812.json
  terrella verify failure.json --runs 1000`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			v.out = cmd.OutOrStdout()
			return v.run(args)
		},
	}
	cmd.Flags().IntVar(&v.runs, "runs", 0, "run `N` worlds of each variation (default: as many as it takes to tell, at least 100)")
	v.build.Register(cmd)
	console.WithJSON(cmd, &v.result)
	return cmd
}

// A verification holds the flags of the verb.
type verification struct {
	runs  int
	build build.Options
	out   io.Writer

	result struct {
		console.Reply
		// Holds says that the failure's world has run, and that no run has failed.
		Holds bool `json:"holds"`
		// Conclusive says that this is very unlikely to be chance.
		Conclusive bool `json:"conclusive"`
		// Tallies count the runs: as it was found, and in each variation.
		Tallies []worker.Tally `json:"tallies,omitempty"`
		Still   string         `json:"still,omitempty"` // a new file with a run that still fails
		Report  string         `json:"report,omitempty"`
	}
}

func (v *verification) run(args []string) error {
	if v.runs < 0 {
		return console.Usage("--runs is %d; want a number of worlds", v.runs)
	}
	w, err := openWorld(args, "")
	if err != nil {
		return err
	}
	if w.file == nil {
		return console.Usage("%s is a seed; want a failure file", w.name)
	}
	dir, err := build.Temporary("verify")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	ctx, stop := console.Interrupted()
	defer stop()
	p, err := w.build(ctx, v.build, dir)
	if err != nil {
		return err
	}
	q := worker.Verify{Runs: v.runs}
	if q.File, err = filepath.Abs(w.name); err != nil {
		return console.Environment(err)
	}
	still := freeName(w.name, "still")
	if q.Still, err = filepath.Abs(still); err != nil {
		return console.Environment(err)
	}
	a, err := build.Ask(ctx, p, w.test, worker.Request{Verify: &q})
	if err != nil {
		return err
	}
	fmt.Fprintln(v.out, outside.Lines(a.Report))
	r := &v.result
	if r.Report = a.Report; a.Verified == nil {
		return &console.ExitError{Code: console.ExitEnvironment}
	}
	r.Tallies, r.Conclusive = a.Verified.Tallies, a.Verified.Conclusive
	if a.Verified.Still != "" {
		r.Still, r.Next = still, []string{self.Command() + " replay " + shell.File(still)}
		fmt.Fprintf(v.out, "\nto see a run that still fails:\n  %s\n", r.Next[0])
	}
	r.Holds = !slices.ContainsFunc(r.Tallies, func(t worker.Tally) bool { return t.Same+t.Other > 0 })
	if !r.Holds {
		return &console.ExitError{Code: console.ExitFailed}
	}
	if a.Skipped != "" {
		r.Holds = false
		return console.Environment(errors.New("the world of the failure was skipped, so nobody knows whether the fix holds"))
	}
	return nil
}

package replay

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// VerifyCommand returns the verb verify.
func VerifyCommand() *cobra.Command {
	var v verification
	cmd := &cobra.Command{
		Use:   "verify FILE...",
		Short: "Check whether a fix holds",
		Long: `Verify checks whether you have really fixed a saved failure. One passing run proves little, because
your edit may only have changed the timing. So verify replays the file and many variations of it:
other schedules, faults tied to the events at which they first occurred, faults and requests moved
in time, and new seeds. If a sweep has found the failure, it sweeps the new code too. Then it runs
the worlds that go test would run.

It prints how many runs of each variation fail now, and how many failed when the bug was found. It
says that the fix holds only if that many runs would very likely have shown the failure. Each
failing run counts, unless the test accepts its failure. One run for each way of failing is saved
for terrella replay, as FILE-still.json, FILE-still-2.json and so on.
Several files are checked one after the other.

Exit codes:
  0  the fix holds
  1  a run fails, in the same way or in another
  2  the arguments are wrong
  3  no run fails, but that does not confirm the fix; or the tests can't be built, or the file no
     longer fits the program`,
		Example: `  terrella verify testdata/sim/TestRegister/failure-c318ecdbe88f0812.json
  terrella verify failure.json --runs 1000`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			v.out = cmd.OutOrStdout()
			if len(args) > 1 && cmd.Flags().Changed("json") {
				return console.Usage("--json tells of one file, but %d are given", len(args))
			}
			return v.runAll(args)
		},
	}
	cmd.Flags().IntVar(&v.runs, "runs", 0,
		"run `N` worlds of each variation (default: as many as a verdict needs, within a budget)")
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
		Still   string         `json:"still,omitempty"`  // a new file with a run that still fails
		Others  []string       `json:"others,omitempty"` // new files with runs that fail in further ways
		Report  string         `json:"report,omitempty"`
	}
}

// runAll verifies one file after the other. It goes on after one that has no confirmed fix, but not after other
// trouble. A failing run counts for more than a doubt.
func (v *verification) runAll(files []string) error {
	var failed, unconfirmed error
	for i, file := range files {
		if len(files) > 1 {
			fmt.Fprintf(v.out, "%s%s:\n", strings.Repeat("\n", min(i, 1)), outside.Line(file))
		}
		var exit *console.ExitError
		switch err := v.run(file); {
		case errors.As(err, &exit) && exit.Code == console.ExitFailed:
			failed = err
		case errors.Is(err, errUnconfirmed):
			unconfirmed = err
		case err != nil:
			return err
		}
	}
	return cmp.Or(failed, unconfirmed)
}

// errUnconfirmed has no message, since the report says why the fix is not confirmed.
var errUnconfirmed error = &console.ExitError{Code: console.ExitEnvironment}

func (v *verification) run(file string) error {
	if v.runs < 0 {
		return console.Usage("--runs is %d; want a number of worlds", v.runs)
	}
	w, err := openWorld([]string{file}, "")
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
	defer func() { noteOutputs(append(v.result.Others, v.result.Still)...) }()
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
	still := plan.FreeName(w.name, "still")
	if q.Still, err = filepath.Abs(still); err != nil {
		return console.Environment(err)
	}
	a, err := build.Ask(ctx, p, w.test, worker.Request{Verify: &q})
	if err == nil && a.Verified != nil && a.Verified.OtherCall && !a.Verified.Failed() {
		q.AnyCall = true
		a, err = build.Ask(ctx, p, w.test, worker.Request{Verify: &q})
	}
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
		for _, other := range a.Verified.Others {
			name := filepath.Join(filepath.Dir(still), filepath.Base(other))
			r.Others = append(r.Others, name)
			r.Next = append(r.Next, self.Command()+" replay "+shell.File(name))
		}
		fmt.Fprintf(v.out, "\nto see a run that still fails:\n  %s\n", strings.Join(r.Next, "\n  "))
	}
	r.Holds = !a.Verified.Failed()
	if !r.Holds {
		return &console.ExitError{Code: console.ExitFailed}
	}
	if a.Skipped != "" {
		r.Holds = false
		return console.Environment(errors.New("the world of the failure was skipped, so nobody knows whether the fix holds"))
	}
	if !r.Conclusive {
		return errUnconfirmed
	}
	return nil
}

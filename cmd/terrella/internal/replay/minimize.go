package replay

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

func (r *replay) minimize(ctx context.Context, w *world, p *campaign.Package, q *worker.Replay) error {
	if w.file == nil {
		return console.Usage("%s is a seed: run its test, which minimizes what fails and writes a failure file", w.name)
	}
	if r.work <= 0 {
		return console.Usage("--work is %v; want more than 0", r.work)
	}
	a, err := build.Ask(ctx, p, w.test, worker.Request{Replay: q})
	if err != nil {
		return err
	}
	r.result.Verdict = a.Verdict
	switch a.Verdict {
	case worker.Same, worker.Changed:
	case worker.Diverges:
		fmt.Fprintln(r.out, outside.Lines(a.Report))
		return &console.ExitError{Code: console.ExitNondeterministic}
	default:
		fmt.Fprintln(r.out, outside.Lines(a.Report))
		return &console.ExitError{Code: console.ExitFailed}
	}
	scratch, err := build.Temporary("smaller")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	keep := worker.Keep{Case: *cmp.Or(a.Fails, &w.file.Plan), Dir: scratch, Work: r.work}
	keep.Worlds, keep.Swept = w.file.Rate(plan.Seeds).Of, w.file.Swept
	keep.Want = results.FailureIn(w.file)
	k, err := build.Minimize(ctx, p, w.test, keep)
	if err != nil {
		return err
	}
	small, err := migrate.ReadFailure(filepath.Join(scratch, k.File))
	if err != nil {
		return console.Environment(err)
	}
	same := equalPlans(&small.Plan, &w.file.Plan)
	if same {
		fmt.Fprintf(r.out, "no smaller failure was found; %s stays as it is\n", w.name)
	}
	if same && (small.Cause == nil || w.file.Cause != nil && w.file.Cause.HasPaths()) {
		return nil
	}
	continueFrom(small, w.file)
	name := plan.FreeName(w.name, "smaller")
	if err := small.WriteFile(name); err != nil {
		return console.Environment(err)
	}
	if r.result.Smaller = name; same {
		fmt.Fprintf(r.out, "a copy that names its cause is in %s\n", name)
		return nil
	}
	fmt.Fprintf(r.out, "%s\n\nthe smaller failure is in %s\n", outside.Lines(k.Report), name)
	return nil
}

// equalPlans reports whether two plans mean the same case. A search that finds nothing smaller
// returns what it was given.
func equalPlans(a, b *plan.Plan) bool {
	var texts [2][]byte
	for i, p := range []*plan.Plan{a, b} {
		c, err := p.Case()
		if err != nil {
			return false
		}
		if texts[i], err = json.Marshal(plan.PlanOf(c)); err != nil {
			return false
		}
	}
	return bytes.Equal(texts[0], texts[1])
}

// continueFrom has a smaller failure say where it came from: the failure as it was first found.
func continueFrom(small, was *plan.File) {
	if small.Original = was.Original; small.Original == nil {
		small.Original = &plan.Original{Message: was.Message, Found: was.Found, Plan: was.Plan}
	}
	if was.Shrunk != nil && small.Shrunk != nil {
		small.Shrunk.Faults[0], small.Shrunk.Operations[0] = was.Shrunk.Faults[0], was.Shrunk.Operations[0]
		small.Shrunk.Runs += was.Shrunk.Runs
	}
}

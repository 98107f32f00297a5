package runner

import (
	"fmt"
	"sync"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/reexec"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/runner/trial"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/worker"
)

var noteAgain = sync.OnceFunc(func() {
	reexec.Notify("sim: -sim.again and TERRELLA_AGAIN are deprecated; use terrella replay FILE --smaller\n")
})

// ShrinkAgain does what -sim.again asks for. It minimizes the failure of a file further, and keeps
// the result in the folder of -sim.dir. The test passes if the failure is still there, since what
// is wanted is the file.
func (r *Runner) ShrinkAgain(f *options.File) {
	r.t.Helper()
	noteAgain()
	if err := r.foreign(f); err != nil {
		options.Usage(err)
	}
	c, _ := f.Plan.Case() // was read already
	r.host.warm(c)
	t := trial.New(r.worlds(), f, c, false).Search()
	o := t.Shown()
	switch {
	case o.Divergence != "":
		r.reportDivergence(o)
	case o.Failure == nil:
		if trouble := r.pass(f, t); trouble != "" {
			r.t.Fatal("sim: " + trouble)
		}
		return
	case t.Judge() == worker.Different:
		r.t.Fatalf("sim: %s: %s", r.t.Name(), outside.Lines(t.Changed()))
	}
	q := r.request(o)
	q.Rarity = search.FoundAfter(f.Rate(plan.Seeds).Of)
	found := r.runPipeline(q)
	switch {
	case !found.Confirmation.Repeats:
		o.Divergence = fmt.Sprintf("sim: %s is not deterministic: two runs of seed %s differ; "+
			"-sim.verify shows the first step", r.t.Name(), options.FormatSeed(c.Seed))
		r.reportDivergence(o)
	case found.Saved.Err != nil:
		r.t.Fatalf("sim: the failure could not be kept in a file: %v", found.Saved.Err)
	}
	r.t.Log(outside.Lines(r.minimized(found)))
}

package runner

import (
	"errors"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// look shows one world as it stands before a step, here or in a debugger.
func (r *Runner) look() {
	r.t.Helper()
	var c plan.Case
	switch o := &r.options; {
	case o.Replay != nil:
		if err := r.foreign(o.Replay); err != nil {
			options.Usage(err)
		}
		c, _ = o.Replay.Plan.Case() // was read already
	case o.Seed != nil:
		c.Seed = *o.Seed
	default:
		options.Usage(errors.New("-sim.stop and -sim.debug look at one world: " +
			"say which, by -sim.replay=FILE or -sim.seed=SEED"))
	}
	r.host.once(pool.Task{Case: c}) // see host.warm
	text, err := r.host.program.Show(c, max(r.options.Stop, r.options.Debug))
	switch {
	case err != nil:
		options.Usage(err)
	case r.options.Debug == 0:
		r.t.Logf("sim: %s", text)
		return
	}
	o := r.host.program.Debug(c, r.options.Debug)
	if o.Failure == nil {
		r.t.Logf("sim: the world passes")
		return
	}
	r.t.Fatalf("sim: %s failed\n\n%s", r.t.Name(), report.Failure(o, nil, report.Whole))
}

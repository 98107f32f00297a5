package runner

import (
	"context"
	"time"

	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/report"
)

// tryNewProcesses finds out whether the runs of a case differ because each leaves something to the next, and returns
// what a report says of that. If they do, two new processes agree with each other. And either both of them see the
// difference when they run the case again, or this process, which has run more worlds, keeps differing from them.
// Chance would hardly do that.
func (r *Runner) tryNewProcesses(c plan.Case) string {
	if r.config.Fresh || r.late() {
		return ""
	}
	var runs [2]*pool.Outcome
	for i := range runs {
		ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second+10*time.Duration(r.longest.Load()))
		runs[i] = r.test().RunAlone(ctx, pool.Task{Case: c, Verify: true, Brief: true})
		cancel()
		if runs[i].Steps == 0 {
			return ""
		}
	}
	a, b := runs[0], runs[1]
	differs := func(o *pool.Outcome) bool { return o.Schedule != a.Schedule || o.Events != a.Events }
	keepsDiffering := func() bool {
		for range 2 {
			if !differs(r.do(pool.Task{Case: c})) {
				return false
			}
		}
		return true
	}
	switch {
	case differs(b):
		return "Two new processes differ from each other too, so the cause is not just " +
			"something that one run leaves to the next.\n"
	case a.Divergence != "" && b.Divergence != "", keepsDiffering():
		return report.SharedState
	}
	return "Two new processes agreed with each other and with another run in this one, " +
		"so the difference seems to be rare.\n"
}

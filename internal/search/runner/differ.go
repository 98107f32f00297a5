package runner

import (
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

func (h *host) Compare(first, second pool.Task) (a, b *pool.Outcome, parting string) {
	first.Steps = new(kernel.Record)
	second.Steps = new(kernel.Record)
	second.Compare = first.Steps
	a = h.Run(first)
	b = h.Run(second)
	return a, b, report.Parting(a, b, first.Steps, second.Steps)
}

// tryNewProcesses finds out whether the runs of a case differ because each leaves something to the next, and returns
// what a report says of that. If they do, two new processes agree with each other. And either both of them see the
// difference when they run the case again, or this process, which has run more worlds, keeps differing from them.
// Chance would hardly do that. The case is taken from first, which is the run that was not repeated.
func (h *host) tryNewProcesses(first *pool.Outcome) string {
	c := first.Case
	if h.test.Fresh || h.Late() {
		return ""
	}
	alone := func() *pool.Outcome {
		ctx, cancel := h.timeoutElsewhere()
		defer cancel()
		return h.test.RunAlone(ctx, pool.Task{Case: c, Options: worker.Options{Verify: true, Brief: true}})
	}
	a, b := alone(), alone()
	if a.Steps == 0 || b.Steps == 0 {
		return ""
	}
	differs := func(o *pool.Outcome) bool { return pool.Compare(o, a) != pool.Identical }
	// Something real may have few values, so that two processes agree by chance.
	for more := 6; more > 0 && (a.Asked || a.Served) && !differs(b); more-- {
		if b = alone(); b.Steps == 0 {
			return ""
		}
	}
	keepsDiffering := func() bool {
		for range 2 {
			if !differs(h.Run(pool.Task{Case: c})) {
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
	case differs(first):
		return "Two new processes agreed with each other and with another run in this one, but not with the first run.\n" +
			"So the cause is something that only the first run met, and -sim.verify may not show it.\n"
	}
	return "Two new processes agreed with the first run and with another run in this process, " +
		"so the difference seems to be rare.\n"
}

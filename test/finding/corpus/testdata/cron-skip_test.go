//go:build ignore

package worlds

import (
	"testing"

	"github.com/robfig/cron/v3"

	"github.com/terrella-go/terrella/sim"
)

// A job is skipped only while that same job runs.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		chain := cron.NewChain(cron.SkipIfStillRunning(cron.DiscardLogger))
		together(2, 1, func() {
			runs := 0
			job := chain.Then(cron.FuncJob(func() { runs++; nap(10) }))
			for range 3 {
				nap(100)
				job.Run()
			}
			if runs != 3 {
				w.Fatalf("a job is skipped: %d runs of 3", runs)
			}
		})
	})
}

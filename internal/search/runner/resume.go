package runner

import (
	"os"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/resume"
)

// resumeUpdate has the sweep of an update keep its outcomes, and take up those of an interrupted one. Warm is the world
// of workload.Serial that has warmed the process up.
func (s *testSearch) resumeUpdate(warm *pool.Outcome) {
	if !s.UpdatesBaseline() || warm.Failure != nil {
		return
	}
	if warm.Serial.Comparison.HasTests() { // existing tests read real files that the process does not note
		return
	}
	// The findings of the baseline make no difference, since an update accepts all.
	key := []any{s.test.Name, s.test.Call, ownArgs(os.Args[1:], false), s.baseline.Clone().Failures}
	sweep, err := resume.Open(options.Home, key, warm)
	if err != nil {
		s.console.verbosef("this update can't be continued after an interrupt: %v", err)
		return
	}
	s.pool.resumed = sweep
	if kept := sweep.Kept(); kept > 0 {
		s.Warn("the update continues after the " + source.Count(kept, "world") + " of an interrupted one")
	}
}

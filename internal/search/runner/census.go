package runner

import (
	"path/filepath"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
)

// censusPool returns worlds that keep their known bugs. It stops when the test runs out of time.
func (r *Runner) censusPool() pool.Pool {
	return pool.Serial(func(t pool.Task) *pool.Outcome {
		if r.host.outOfTime() {
			return nil
		}
		t.Unaccept = true
		o := r.host.Run(t)
		if o.SpoilsProcess() {
			r.t.Fatalf("sim: %s: a world of the baseline's census has failed: %s\nto see it:\n    %s",
				r.t.Name(), outside.Line(report.Title(o.Failure)), r.commandWith(r.options, t.Seed, ""))
		}
		return o
	})
}

// takeCensus is [search.TakeCensus] for a known failure. It fails the test if it returns nil.
func (r *Runner) takeCensus(file string, earlier []int) []int {
	r.t.Helper()
	f, _ := accept.Read(file) // was read already
	counts := search.TakeCensus(r.censusPool(), results.FailureIn(f), earlier)
	if counts == nil {
		r.t.Errorf("sim: %s: the search is incomplete: no time was left to count the values of the known failure %s; "+
			"raise -timeout", r.t.Name(), outside.Line(file))
	}
	return counts
}

// reportGrowth fails a test whose worlds have passed, if a known failure names more values than it did at the update.
func (s *testSearch) reportGrowth() {
	s.t.Helper()
	if s.UpdatesBaseline() || s.options.Seed != nil {
		return
	}
	for _, file := range s.baseline.Files() {
		earlier := s.baseline.LimitOf(file).Census
		if earlier == nil || s.t.Failed() {
			continue
		}
		now := s.takeCensus(file, earlier)
		change := search.ChangeOf(earlier, now)
		if !change.IsGrowth() {
			continue
		}
		o := s.options
		o.Unaccept = file
		s.t.Errorf("sim: %s: the known failure %s has grown\n"+
			"Its check names more values than at the last update in %d of %d fixed worlds, and fewer in %d.\n"+
			"Either a second bug has the same symptom, or the known one strikes more often.\n"+
			"To accept that, update %s.\n"+
			"This world has gained the most:\n    %s",
			s.t.Name(), outside.Line(file), change.More, len(now), change.Fewer, filepath.ToSlash(s.baselineName()),
			s.commandWith(o, search.CensusSeed(change.Example), ""))
	}
}

package runner

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/sweep"
)

// A test with workload.Serial sweeps its scenarios in place of its seeds. Only its first world shows
// that it is such a test.

// scenarioBudget is counted in steps, as results.Outcome.CostInSweep does it. Under -short a test gets a part of it.
const scenarioBudget, shortPart = 150 * time.Second, 10

// newScenarios returns a source that has no worlds until it gets its list.
func (s *testSearch) newScenarios() *sweep.Scenarios {
	source := &sweep.Scenarios{Seed: s.first.Seed, Faults: s.options.Sweep, OutOfTime: s.host.outOfTime}
	source.Prunes, source.Known = s.options.Prune, s.baseline.Findings()
	source.Shard, source.Shards = s.options.Shard.Number, s.options.Shard.Count
	source.OnlyDeploy = s.options.Shard.OnlyDeploy
	if s.options.Seed == nil {
		source.Seed++ // so that the seed in a report tells the sweep from the first storm
	}
	if s.options.Sweep == 0 && !s.UpdatesBaseline() {
		source.Budget = usualBudget()
	}
	return source
}

// useScenarios chooses the sources of a test, given the run that has warmed the process up, which may be
// nil. It reports whether the test has scenarios. Its seeds then run only if somebody has set their number.
func (s *testSearch) useScenarios(warm *pool.Outcome) bool {
	if warm == nil || warm.Serial == nil {
		return false
	}
	if warm.Serial.Comparison.HasTests() && warm.Serial.Scenarios == nil { // no request has written
		s.own = search.Sources{search.One(s.first)}
		return true
	}
	if s.scenarios == nil || warm.Serial.Scenarios == nil { // if a reference fails, so does the first seed
		return true
	}
	s.scenarios.List, s.sweep = warm.Serial.Scenarios, nil
	s.scenarioSeed = &s.scenarios.Seed
	s.preferChanged()
	if s.cache != nil && warm.Failure == nil { // otherwise all worlds may fail, as when a request no longer works
		s.pool.comparison = warm.Serial.Comparison
	}
	sources := search.Sources{s.scenarios}
	if s.config.RunsSet && !s.options.SweepOnly {
		sources = append(sources, s.own[0])
	}
	s.own = append(sources, s.recheck)
	s.pool.expected = sweepWorlds
	return true
}

// summarizeScenarios says what a test that has passed has compared, and what it has left out.
func (s *testSearch) summarizeScenarios() {
	for _, line := range s.describeScenarios(testing.Verbose()) {
		s.Warn(line)
	}
}

// describeScenarios returns the lines of that summary. Without verbose it shortens its lists.
func (s *testSearch) describeScenarios(verbose bool) []string {
	lines := s.sum.Serial.Lines(verbose)
	if lines != nil && s.scenarios != nil && !s.isOfSuite() {
		for _, name := range s.scenarios.Untested() {
			lines = append(lines, "this write got no fault: "+outside.Line(name))
		}
		if pruned := s.scenarios.Pruned(); pruned != "" && verbose {
			lines = append(lines, pruned+"; to run those too, add -sim.prune=false")
		}
		lines = append(lines, s.scenarios.Summary()+". To try them: "+report.FuzzCommand(s.t.Name()))
	}
	if known := s.describeKnown(); known != "" {
		lines = append(lines, known)
	}
	return lines
}

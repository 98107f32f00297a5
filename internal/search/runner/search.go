package runner

import (
	"fmt"
	"io"
	"strconv"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/sweep"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/machine/withheld"
)

// A testSearch is the search of go test. It ends at the first new bug, unless -sim.keepgoing is set.
type testSearch struct {
	*Runner
	pool *testPool
	// own has the sources of the test's own worlds. Its saved failures go before them.
	own   search.Sources
	first plan.Case    // of the first seed
	sweep *sweep.Sweep // nil unless it is among the sources

	scenarios *sweep.Scenarios // nil if one seed is asked for
	// found has the worlds with findings that fail the test, and known has the worlds with findings of its baseline.
	found, known sightings
	hasSevere    bool          // some finding is not minor
	grace        time.Duration // the cost of the worlds that may still run after that
	interim      interim

	// announced is the baseline with the findings that an update has told of, or nil.
	announced *baseline.File

	further *search.FurtherSeeds // is among the sources only in an update

	hasLearned bool // it has added a failure to the baseline; see learn
	// acceptedSaved counts the known failures in the runs of saved files.
	acceptedSaved results.AcceptedCounts

	captured capturedVariables
	census   *census
	recheck  *recheck
	progress progress
	sum      report.Sum
	seeds    int           // worlds that are not of the sweep
	reused   int           // worlds
	escaped  bool          // any world has; see results.Outcome
	last     search.World  // that has run
	sample   *pool.Outcome // is repeated in another process at the end; it may be nil
	// The reports wait until the search is over, since a test that has failed would fail all worlds to come.
	bugs []*bug
}

// sweepWorlds is about how many worlds a sweep has at least. That is needed before it is known, to
// decide where they run.
const sweepWorlds = 100

func (r *Runner) newSearch() *testSearch {
	s := &testSearch{Runner: r, sum: newSum()}
	seeds := &search.Seeds{Key: prng.Worlds(r.config.Seed, r.t.Name()), Count: r.config.Runs}
	s.first, s.own = seeds.Case(0), search.Sources{seeds}
	if r.options.Seed != nil {
		s.first = plan.Case{Seed: *r.options.Seed}
		s.own = search.Sources{search.One(s.first)}
	}
	if r.options.SweepOnly {
		s.first.Given, s.own = true, nil
	}
	s.pool = &testPool{Runner: r, expected: s.own.Planned()}
	if r.options.Sweep > 0 {
		s.sweep = &sweep.Sweep{Seed: s.first.Seed, Faults: r.options.Sweep}
		s.own = append(s.own, s.sweep)
		s.pool.expected += sweepWorlds
	}
	s.further = &search.FurtherSeeds{After: seeds, Needed: &r.neededSeeds}
	if r.isOpenEnded() {
		s.further.Extra = s.extraSeeds(seeds)
		s.own = append(s.own, s.further.Extra)
	}
	s.own = append(s.own, &search.SpareSeeds{After: seeds})
	updatesFailures := r.UpdatesBaseline() && len(r.baseline.Files()) > 0
	if updatesFailures && r.options.Seed == nil && !r.options.SweepOnly {
		s.own = append(s.own, s.further)
	}
	if r.options.Seed == nil || r.options.Sweep > 0 {
		s.scenarios = s.newScenarios()
		s.own = append(s.own, s.scenarios)
	}
	s.census = &census{Runner: r}
	if r.options.Seed == nil && !r.options.SweepOnly {
		s.own = append(s.own, s.census)
	}
	s.recheck = &recheck{branches: r.host.branches}
	s.own = append(s.own, s.recheck)
	return s
}

// isOpenEnded reports whether the test may go on after its first seeds.
func (r *Runner) isOpenEnded() bool {
	return r.config.More != nil && r.options.Seed == nil && !r.options.SweepOnly
}

// seeksPlanted reports whether the test passes if a world fails.
func (s *testSearch) seeksPlanted() bool { return s.config.Planted && s.options.Seed == nil }

// run reports whether the search is done. If not, it has to be repeated with the baseline that it has left.
func (s *testSearch) run() (isDone bool) {
	s.t.Helper()
	began, costBefore := time.Now(), extraCost
	warm := s.warmUp()
	if !s.seeksPlanted() && !s.options.SweepOnly {
		s.runSaved()
	}
	hasScenarios := s.useScenarios(warm)
	if !s.options.SweepOnly && !hasScenarios {
		s.pool.warm = warm
	}
	if s.isOpenEnded() && !hasScenarios {
		s.watchCaptured()
	}
	s.pool.place(warm)
	unreported := s.runOwn(warm)
	s.host.closeSnapshots()
	if s.hasLearned && !unreported && s.bugs == nil && s.last.Divergence == "" {
		extraCost = costBefore
		return false
	}
	if summary := s.host.branches.Summary(); summary != "" && !s.isOfSuite() {
		s.console.verbosef("%s", summary)
	}

	s.reportReuse()
	s.reportUnsettled()
	s.reportAccepted(&s.sum)
	s.writeCoverage(&s.sum)
	s.UpdateLimits(Sightings{
		Worlds: s.sum.Worlds, Met: s.sum.Accepted, Saved: s.acceptedSaved, Census: s.census.counts,
	})
	isUpdated := s.finishUpdate()
	s.cache.Close(isUpdated && (s.scenarios == nil || !s.scenarios.TimedOut()))
	if s.seeksPlanted() && !unreported && s.found != nil { // all its findings are minor
		s.last, unreported = *s.found[0].world, true
	}
	switch last := s.last; {
	case last.Outcome == nil:
		s.reportBugs()
		s.t.Skipf("sim: %s: -sim.part=deploy leaves no world, since %s", s.t.Name(), warm.Serial.Comparison.NoDeploy)
	case last.Divergence != "":
		s.reportDivergence(last.Outcome)
	case s.sum.Skipped == s.sum.Worlds:
		s.t.Skipf("sim: %s: each world was skipped; the last one: %s", s.t.Name(), last.Skipped)
	case s.seeksPlanted():
		found := s.judgePlanted()
		if found {
			return true
		}
	}
	s.console.attribute(worker.WorldsKey, strconv.Itoa(s.sum.Worlds))
	if unreported {
		s.investigate(s.last)
	} else if s.found != nil {
		s.last = *s.found.findings()[0].world
	}
	s.investigateFindings()
	s.writeTrace(s.last.Outcome)
	s.reportBugs()
	s.summarizeSuite()
	s.writeOverview()
	if !isUpdated {
		s.reportIncomplete()
	}
	s.summarize(time.Since(began))
	s.repeatElsewhere(s.sample)
	s.reportUnreached()
	s.census.report()
	s.reportGaps()
	s.object()
	return true
}

// warmUp warms the process up with the first world, and returns that run or nil. A failure counts only once a second
// run has confirmed it, but the user hears of it at once if the test's time may not last that long.
func (s *testSearch) warmUp() *pool.Outcome {
	began := time.Now()
	t := pool.Task{Case: s.first, Options: worker.Options{WarmUp: s.options.Seed == nil, Cover: s.covers()}}
	t.QuietSweep = s.options.Prune && (t.WarmUp || s.options.SweepOnly)
	warm := s.host.warmBy(t)
	if warm == nil || warm.Failure == nil || s.seeksPlanted() || accept.Resembles(warm) {
		return warm
	}
	ownWorld := warm.Serial == nil // a test with scenarios warms up with another world than that of the seed
	if ownWorld && s.host.lateFor(time.Since(began)) {
		s.console.unconfirmed(warm)
	}
	return warm
}

// runOwn runs the test's own worlds. It reports whether the last one has a failure that is still to be
// investigated. Warm is the run that has warmed the process up, or nil.
func (s *testSearch) runOwn(warm *pool.Outcome) (unreported bool) {
	s.t.Helper()
	p := &s.progress
	p.t, p.beginsSlowly = s.t, s.scenarioSeed != nil && !s.isOfSuite() // its first worlds wait for most references
	p.afterwards.Store("to go on with other worlds:\n" + report.FuzzCommand(s.t.Name()))
	if s.UpdatesBaseline() {
		p.print = s.console.print
		p.afterwards.Store(s.howToContinueUpdate())
	} else if s.pool.comparison != nil {
		p.afterwards.Store("the same command continues where this one has stopped")
	}
	p.planned.Store(int64(s.own.Planned()))
	p.start()
	defer func() { p.stop() }() // also if the test ends in the middle

	for w := range s.own.Worlds(s.pool) {
		s.last = w
		if w.Said != "" && (testing.Verbose() || w.Failure != nil) {
			io.WriteString(s.t.Output(), withheld.WithoutRepeats(w.Said))
		}
		if w.Divergence != "" {
			return false
		}
		s.count(w)
		s.writeHashes(w.Outcome)
		s.noteKnown(w)
		doubtful := accept.Resembles(w.Outcome)
		if w.Failure == nil || !doubtful && s.collects(w) {
			if w.Failure != nil {
				s.collect(w)
			}
			s.saveInterim()
			if s.hasSeenEnough(w) {
				return false
			}
			continue
		}
		if s.UpdatesBaseline() {
			p.stop()
			isKnown := s.learnFrom(w)
			p.start()
			if isKnown {
				continue
			}
			if s.hasLearned { // its first failure may be listed by now, and the report must not replace that file
				w.Outcome = s.host.Run(pool.Task{Case: w.Case})
				if w.Failure == nil {
					continue
				}
				s.last, doubtful = w, accept.Resembles(w.Outcome)
			}
		}
		if !s.seeksPlanted() && !doubtful && warm != w.Outcome && w.RepeatedBy(warm) {
			s.console.Confirmed(w.Outcome)
		}
		if s.seeksPlanted() || w.SpoilsProcess() || s.t.Failed() || !s.options.KeepGoing && !doubtful {
			return true
		}
		p.stop()
		goOn := s.triage(w)
		if !goOn {
			return false
		}
		p.start()
	}
	return false
}

// count adds one of the test's own worlds to the sums.
func (s *testSearch) count(w search.World) {
	if w.IsReused {
		s.reused++
	} else if w.Failure == nil && s.repeatsElsewhere(s.sum.Worlds) && (w.Serial == nil || !w.Serial.SharesEnding) {
		s.sample = w.Outcome
	}
	s.sum.Add(w.Outcome)
	s.escaped = s.escaped || w.Escaped
	// With Config.Fresh no world has run before the seeds.
	if w.Serial != nil && w.Serial.Scenarios != nil && s.scenarios != nil {
		s.scenarios.List = w.Serial.Scenarios
	}
	if w.Source != search.Source(s.sweep) && w.Source != search.Source(s.scenarios) {
		s.seeds++
	}
	s.progress.ran.Add(1)
	s.progress.planned.Store(int64(s.own.Planned()))
}

// judgePlanted reports whether the last world has failed by the planted bug. If none has failed, it ends
// the test.
func (s *testSearch) judgePlanted() (found bool) {
	s.t.Helper()
	switch f := s.last.Failure; {
	case f == nil:
		s.t.Fatalf("sim: %s: none of %d worlds failed. The program has a bug that was put there on purpose "+
			"(Config.Planted), and the worlds do not find it", s.t.Name(), s.sum.Worlds)
	case f.Expected(s.config.Expect):
		s.console.verbosef("the planted bug is found at seed %#x (%s): %s",
			s.last.Case.Seed, s.last.Position(), report.Title(f))
		return true
	case !f.Refused():
		fmt.Fprintf(s.t.Output(), "sim: %s: a world fails, but not by the planted bug: "+
			"Config.Expect is %#q, which does not match %#q\n", s.t.Name(), s.config.Expect, report.Title(f))
	}
	return false
}

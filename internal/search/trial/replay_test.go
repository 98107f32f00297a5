package trial

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A replayRow says what go test makes of a saved failure.
type replayRow struct {
	name    string
	file    []edit
	worlds  []rule
	timeFor int
	want    replayVerdict
	runs    counts
}

type replayVerdict struct {
	Verdict worker.Verdict
	// Doubt is the reason why passing runs are no evidence.
	Doubt reason
	// Unfinished says that the test fails although no run does.
	Unfinished bool
	// FailsIn is the kind of the failing run that is shown.
	FailsIn kind
	// OtherBugIn is the kind of the run that is reported as a new failure.
	OtherBugIn kind
	// Assumes says that the verdict names the program's waits as its assumption.
	Assumes bool
}

var (
	passes     = replayVerdict{Verdict: worker.Passes}
	unclear    = replayVerdict{Verdict: worker.Unclear}
	unfinished = replayVerdict{Verdict: worker.Unclear, Unfinished: true}
	misfit     = replayVerdict{Verdict: worker.Misfit}
	same       = replayVerdict{Verdict: worker.Same, FailsIn: savedRun}
)

func changedIn(k kind) replayVerdict   { return replayVerdict{Verdict: worker.Changed, FailsIn: k} }
func differentIn(k kind) replayVerdict { return replayVerdict{Verdict: worker.Different, FailsIn: k} }
func otherBugIn(k kind) replayVerdict  { return replayVerdict{Verdict: worker.Passes, OtherBugIn: k} }
func doubted(r reason) replayVerdict   { return replayVerdict{Verdict: worker.Unclear, Doubt: r} }

func (row replayRow) search(t *testing.T) (*script, *Trial) {
	s := newScript(t, row.file, row.worlds)
	s.timeFor = row.timeFor
	return s, s.start().Search()
}

var replayRows = slices.Concat(recurringRows, evidenceRows, otherBugRows, sweepRows, sleepRows, holdRows)

func TestReplay(t *testing.T) {
	for _, row := range replayRows {
		t.Run(row.name, func(t *testing.T) {
			s, trial := row.search(t)
			got := replayVerdict{Verdict: trial.Judge()}
			if shown := trial.Shown(); shown.Failure != nil {
				got.FailsIn = s.kinds[shown]
			} else if shown.Divergence == "" {
				got.Doubt = trial.whyInconclusive()
				got.Unfinished = trial.Unfinished()
				got.OtherBugIn = s.kinds[trial.OtherBug()]
				got.Assumes = got.Verdict == worker.Passes && trial.assumption() != ""
			}
			if got != row.want {
				t.Errorf("the verdict is %+v; want %+v", got, row.want)
			}
			s.checkRuns(t, row.runs)
		})
	}
}

func programs(hash string, names ...string) plan.Installation {
	i := plan.Installation{Programs: make(map[string]string)}
	for _, name := range names {
		i.Programs[name] = hash
	}
	return i
}

func hasOdds(f *plan.File) {
	f.Odds = []plan.Odds{{Fails: 8, Of: 12}, {Without: savedCrash, Of: 12}}
}

// recurringRows are about failures that are still there.
var recurringRows = []replayRow{{
	name:   "a failure at the recorded step is the same, and needs no variation",
	file:   []edit{hasOdds},
	worlds: []rule{failsAsRecorded},
	want:   same, runs: counts{anyRun: exactly(1)},
}, {
	name:   "a failure at the recorded step is the same although its events differ",
	file:   []edit{func(f *plan.File) { f.Found.Events++ }},
	worlds: []rule{failsAsRecorded},
	want:   same,
}, {
	name:   "a failure at the recorded step is the same with another build of a server",
	file:   []edit{installed(programs("old", "postgres"))},
	worlds: []rule{failsAsRecorded, installs(programs("new", "postgres"))},
	want:   same,
}, {
	name:   "a failure at another step has changed",
	file:   []edit{func(f *plan.File) { f.StrictDisk = true }},
	worlds: []rule{fails},
	want:   changedIn(savedRun),
}, {
	name:   "a failure is still there after an upgrade of Go",
	file:   []edit{func(f *plan.File) { f.Versions.Go = "go1.1" }},
	worlds: []rule{fails},
	want:   changedIn(savedRun),
}, {
	name:   "a failure is still there after an upgrade of Terrella",
	file:   []edit{func(f *plan.File) { f.Versions.Terrella = "v0.0.1" }},
	worlds: []rule{fails},
	want:   changedIn(savedRun),
}, {
	name:   "a failure is still there after an upgrade of many programs",
	file:   []edit{installed(programs("old", "a", "b", "c", "d", "e"))},
	worlds: []rule{fails, installs(programs("new", "a", "b", "c", "d", "e"))},
	want:   changedIn(savedRun),
}, {
	name:   "a failure is still there on another processor",
	file:   []edit{installed(plan.Installation{Processor: "old"})},
	worlds: []rule{fails, installs(plan.Installation{Processor: "new"})},
	want:   changedIn(savedRun),
}, {
	name:   "a failure counts although a part of its file no longer fits",
	worlds: []rule{fails, lacksNode, redrawsValue},
	want:   changedIn(savedRun),
}, {
	name:   "a failure of another check is different",
	worlds: []rule{failsOtherwise},
	want:   differentIn(savedRun), runs: counts{anyVariation: none},
}, {
	name:   "a world whose two runs differ gets no variation",
	worlds: []rule{diverges},
	want:   replayVerdict{Verdict: worker.Diverges}, runs: counts{anyVariation: none},
}, {
	name:   "any failure is the same as that of a hand-written file",
	file:   []edit{isHandWritten, withFaults()},
	worlds: []rule{failsOtherwise},
	want:   same,
}, {
	name:   "the search finds the failure in another schedule, and ends there",
	file:   []edit{hasOdds},
	worlds: []rule{inNth(5, otherSchedule, fails)},
	want:   changedIn(otherSchedule), runs: counts{otherSchedule: exactly(5)},
}, {
	name:   "a variation that fails at the recorded step is not the recorded run",
	worlds: []rule{in(otherSchedule, failsAsRecorded)},
	want:   changedIn(otherSchedule),
}, {
	name:   "the search finds the failure with the fault at the same event",
	file:   []edit{metItsEvent, hasOdds},
	worlds: []rule{in(atEvents, fails)},
	want:   changedIn(atEvents),
}, {
	name:   "the search finds the failure with the fault at another time",
	worlds: []rule{in(moved, fails)},
	want:   changedIn(moved),
}, {
	name:   "the search finds the failure with a new seed",
	worlds: []rule{in(newSeed, fails)},
	want:   changedIn(newSeed),
}, {
	name:   "a rate of one in one is not trusted after a few runs",
	file:   []edit{rarity(rate(plan.Seeds, 1, 1))},
	worlds: []rule{inNth(200, newSeed, fails)},
	want:   changedIn(newSeed),
}, {
	name:   "the saved failure goes before another failure that came first",
	worlds: []rule{in(otherSchedule, failsOtherwise), inNth(3, newSeed, fails)},
	want:   changedIn(newSeed),
}, {
	name:   "a failure of another platform may be there in the file's own run",
	file:   []edit{hasOtherPlatform},
	worlds: []rule{fails},
	want:   changedIn(savedRun),
}, {
	name:   "a failure of another platform is searched for",
	file:   []edit{hasOtherPlatform},
	worlds: []rule{in(newSeed, fails)},
	want:   changedIn(newSeed),
}, {
	name:   "a file of another platform may fail in another way",
	file:   []edit{hasOtherPlatform},
	worlds: []rule{failsOtherwise},
	want:   differentIn(savedRun),
}, {
	name:   "a failure counts although the use of -race has changed",
	file:   []edit{hasOtherRaceSetting},
	worlds: []rule{fails},
	want:   changedIn(savedRun),
}}

// evidenceRows are about what it means that no run fails.
var evidenceRows = []replayRow{{
	name: "a frequent failure is gone when all variations pass",
	want: passes, runs: counts{otherSchedule: atLeast(32), moved: some, newSeed: some, sweptFault | sleepListing: none},
}, {
	name: "the search goes on until the chance of luck is below one in a thousand",
	file: []edit{rarity(rate(plan.Schedules, 1, 2))}, worlds: []rule{costs(time.Millisecond)},
	want: passes, runs: counts{otherSchedule: {1998, 1999}},
}, {
	name: "a chance of one in twenty is enough when the budget ends",
	file: []edit{rarity(rate(plan.Schedules, 1, 10))},
	want: passes, runs: counts{anyRun: {590, 610}},
}, {
	name: "the runs beyond the usual ones go to the variation that has failed most often",
	file: []edit{rarity(rate(plan.Schedules, 1, 1), rate(plan.Seeds, 1, 1000))},
	want: passes, runs: counts{otherSchedule: atLeast(200), newSeed: {1, 41}},
}, {
	name: "a failure that is too rare to rule out keeps failing a test with quick worlds",
	file: []edit{isRare},
	want: unfinished,
}, {
	name: "a rare failure does not fail a test with services",
	file: []edit{isRare}, worlds: []rule{hasServices},
	want: unclear,
}, {
	name: "a rare failure does not fail a test with a real server",
	file: []edit{isRare}, worlds: []rule{hasRealServer},
	want: unclear,
}, {
	name: "a rare failure does not fail a test with costly worlds",
	file: []edit{isRare}, worlds: []rule{isCostly},
	want: unclear, runs: counts{anyRun: {30, 31}},
}, {
	name: "a rare failure does not fail a test with workload.Serial",
	file: []edit{isRare}, worlds: []rule{usesSerial()},
	want: unclear,
}, {
	name: "the test goes on if no variation ever failed",
	file: []edit{neverRecurred},
	want: unclear,
}, {
	name: "a file that does not say how rare its failure was gets thousands of runs",
	file: []edit{isUnmeasured}, worlds: []rule{costs(0)},
	want: passes, runs: counts{otherSchedule: atLeast(blindRuns), newSeed: exactly(blindRuns / 4)},
}, {
	name: "two requests of an existing test get only a few runs",
	file: []edit{isUnmeasured, withScenario(
		plan.Step{Start: plan.Setup, Test: "TestPay", Sent: "POST /pay"},
		plan.Step{Request: "POST /pay", Sent: "POST /pay"},
	)},
	want: passes, runs: counts{newSeed: exactly(pairRuns)},
}, {
	name: "a rare failure is gone if the very schedule that failed now passes",
	file: []edit{isRare}, worlds: []rule{hasSavedSchedule},
	want: passes, runs: counts{newSeed: {1, 41}},
}, {
	name: "the same schedule says little without scheduling noise",
	file: []edit{isRare, isFIFO}, worlds: []rule{hasSavedSchedule},
	want: unfinished,
}, {
	name: "the test fails if its timeout ends the search", timeFor: 20,
	want: unfinished, runs: counts{anyRun: exactly(20)},
}, {
	name: "the timeout fails the test of a stack too", timeFor: 20,
	worlds: []rule{hasServices},
	want:   unfinished,
}, {
	name: "faults that meet their events are evidence",
	file: []edit{metItsEvent},
	want: passes,
}, {
	name: "faults that miss their events are no evidence, and neither are faults that keep their times",
	file: []edit{metItsEvent}, worlds: []rule{in(atEvents, missesEvent)},
	want: unfinished,
}, {
	name:   "skipped variations are no evidence",
	worlds: []rule{in(anyVariation, isSkipped)},
	want:   unfinished,
}, {
	name:   "variations whose two runs differ are no evidence",
	worlds: []rule{in(anyVariation, diverges)},
	want:   unfinished,
}, {
	name:   "variations that end with an accepted failure are no evidence",
	worlds: []rule{in(anyVariation, failsBy(acceptedProperty))},
	want:   unfinished,
}, {
	name: "variations whose requests could not overlap are no evidence",
	worlds: []rule{in(anyVariation, func(_ run, o *results.Outcome) {
		o.Serial = &results.Serial{LeftOut: "the test has ended"}
	})},
	want: unfinished,
}, {
	name: "only a replay on the platform of the failure can confirm its fix",
	file: []edit{hasOtherPlatform},
	want: doubted(differentBuild),
}, {
	name: "the test goes on if the use of -race has changed",
	file: []edit{isRare, hasOtherRaceSetting},
	want: doubted(differentBuild),
}, {
	name: "the test goes on if the file's values can no longer be drawn",
	file: []edit{isRare}, worlds: []rule{redrawsValue},
	want: doubted(valuesRedrawn),
}, {
	name: "the test goes on if it skips the world",
	file: []edit{isRare}, worlds: []rule{isSkipped},
	want: doubted(worldSkipped),
}, {
	name:   "worlds that an accepted failure ends can't show the saved one",
	worlds: []rule{isHalted},
	want:   doubted(worldHalted),
}, {
	name:   "variations can make up for a world that an accepted failure ends",
	worlds: []rule{in(savedRun, isHalted)},
	want:   passes,
}, {
	name:   "a file that names a missing node does not fit",
	worlds: []rule{lacksNode},
	want:   misfit,
}, {
	name: "a file does not fit if no run reaches its failpoint",
	file: []edit{withFaults("fire old at 1st visit", "fire old at 2nd visit")}, worlds: []rule{reaches("new")},
	want: misfit,
}, {
	name: "a file fits if a single variation reaches its failpoint",
	file: []edit{withFaults("fire old at 1st visit")}, worlds: []rule{inNth(9, newSeed, reaches("old"))},
	want: passes,
}, {
	name: "a hand-written file that passes gets no variation",
	file: []edit{isHandWritten}, worlds: []rule{in(anyVariation, fails)},
	want: passes, runs: counts{anyRun: exactly(1)},
}, {
	name: "an edited plan gets no other seeds, and its faults are not moved far",
	file: []edit{lastsLong, isEdited}, worlds: []rule{in(newSeed, fails), when(movesFar, fails)},
	want: passes, runs: counts{newSeed: none, otherSchedule: some, moved: some},
}, {
	name:   "the search moves the faults of a storm far",
	file:   []edit{lastsLong},
	worlds: []rule{when(movesFar, fails)},
	want:   changedIn(moved),
}, {
	name:   "the search does not move the faults far that the test names itself",
	file:   []edit{lastsLong},
	worlds: []rule{namesItsFaults, when(movesFar, fails)},
	want:   passes,
}, {
	name:   "the search stays within the limits of the storm",
	worlds: []rule{in(moved, exceedsStorm, fails)},
	want:   passes,
}, {
	name:   "the limits of the storm excuse nothing if the saved plan is beyond them too",
	worlds: []rule{exceedsStorm, in(moved, fails)},
	want:   changedIn(moved),
}, {
	name:   "the limits of the storm don't excuse a world that the storm has drawn",
	worlds: []rule{in(newSeed, exceedsStorm, fails)},
	want:   changedIn(newSeed),
}}

// lastsLong gives the faults of a file a minute in which they can be moved.
func lastsLong(f *plan.File) { f.Found.Time = plan.Duration(time.Minute) }

// movesFar reports whether the usual crash comes several seconds later.
func movesFar(r run) bool { return r.kind == moved && r.Faults[0].When.At > 3*time.Second }

// otherBugRows are about variations that fail in another way than the file.
var otherBugRows = []replayRow{{
	name:   "another failure in another schedule of the same plan fails the replay",
	worlds: []rule{inNth(2, otherSchedule, failsOtherwise)},
	want:   differentIn(otherSchedule),
}, {
	name:   "another failure with a new seed is another bug",
	worlds: []rule{inNth(2, newSeed, failsOtherwise)},
	want:   otherBugIn(newSeed),
}, {
	name:   "another failure with a moved fault is another bug",
	worlds: []rule{in(moved, failsOtherwise)},
	want:   otherBugIn(moved),
}, {
	name:   "a test that names its faults promises nothing about other times",
	worlds: []rule{namesItsFaults, in(moved, failsOtherwise)},
	want:   passes,
}, {
	name:   "a plan that is beyond the storm promises nothing about other times",
	worlds: []rule{exceedsStorm, in(moved, failsOtherwise)},
	want:   passes,
}, {
	name:   "a test that names its faults has to pass with a new seed",
	worlds: []rule{namesItsFaults, in(newSeed, failsOtherwise)},
	want:   otherBugIn(newSeed),
}, {
	name:   "a failure that the test accepts is no other bug",
	worlds: []rule{in(newSeed, failsBy(acceptedProperty))},
	want:   passes,
}, {
	name:   "an accepted failure does not hide another bug",
	worlds: []rule{in(newSeed, failsBy(acceptedProperty)), inNth(9, newSeed, failsOtherwise)},
	want:   otherBugIn(newSeed),
}, {
	name: "moved requests show no bug if a world without requests fails in the same way",
	file: []edit{withOperation}, worlds: []rule{in(moved|idleRun, failsOtherwise)},
	want: passes, runs: counts{idleRun: exactly(1)},
}, {
	name: "moved requests show a bug if a world without requests passes",
	file: []edit{withOperation}, worlds: []rule{in(moved, failsOtherwise)},
	want: otherBugIn(moved),
}, {
	name: "a world without requests does not excuse the saved failure",
	file: []edit{withOperation}, worlds: []rule{in(moved|idleRun, fails)},
	want: changedIn(moved),
}, {
	name: "a world without requests does not excuse a run with the saved requests",
	file: []edit{withOperation}, worlds: []rule{in(otherSchedule|idleRun, failsOtherwise)},
	want: differentIn(otherSchedule),
}, {
	name:   "a world that reaches a limit of the machine uses up much of the budget",
	worlds: []rule{in(moved, failsOtherwise, reachesLimit)},
	want:   otherBugIn(moved), runs: counts{moved: {1, int(maxWork / limitWork)}},
}}

func TestAcceptedFailureIsNotSearchedFor(t *testing.T) {
	for _, row := range []struct {
		name     string
		accepted results.Accepted
		want     string
		runs     bounds
	}{
		{"the test accepts its name", results.Accepted{Name: savedProperty}, savedProperty, none},
		{"the test accepts another name", results.Accepted{Name: acceptedProperty}, "", some},
		{"the user wants to see it", results.Accepted{Name: savedProperty, Lifted: true}, "", some},
		{"the name stands for a file", results.Accepted{Name: savedProperty, File: true}, "", some},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := newScript(t, nil, []rule{accepts(row.accepted)})
			if got := s.start().Search().Accepted(); got != row.want {
				t.Errorf("it is accepted as %q; want %q", got, row.want)
			}
			s.checkRuns(t, counts{anyVariation: row.runs})
		})
	}
}

func TestDataRaceIsNotSearchedForWithoutTheDetector(t *testing.T) {
	if options.Versions().Race {
		t.Skip("this binary has the race detector")
	}
	s := newScript(t, []edit{hasOtherRaceSetting, func(f *plan.File) { f.Property = pool.DataRace }}, nil)
	if got := s.start().Search().Judge(); got != worker.Unclear {
		t.Errorf("the verdict is %s; want %s", got, worker.Unclear)
	}
	s.checkRuns(t, counts{anyVariation: none})
}

func TestFirstRunIsNotRepeated(t *testing.T) {
	s := newScript(t, nil, []rule{failsAsRecorded})
	w := s.worlds()
	w.First = w.Do(pool.Task{Case: s.saved})
	if trial := New(w, s.file, s.saved, false).Search(); trial.Shown() != w.First {
		t.Errorf("the trial shows %+v; want the run that it was given", trial.Shown())
	}
	s.checkRuns(t, counts{anyRun: exactly(1)})
}

func TestOddsAreOnlyKnownForTheFaultsOfTheFile(t *testing.T) {
	for k, want := range map[kind]bool{savedRun: true, otherSchedule: true, moved: false, newSeed: false} {
		known := newScript(t, []edit{hasOdds}, []rule{in(k, fails)}).start().Search().Known()
		if got := known.Odds != nil; got != want {
			t.Errorf("after a failure in %v, the odds are %v", k, known.Odds)
		}
	}
}

func TestProgressOfCostlyWorldsCountsOnlyTheRunsThatTheBudgetAllows(t *testing.T) {
	s := newScript(t, []edit{isRare}, []rule{isCostly})
	var estimates []int
	w := s.worlds()
	w.Varying = func(at worker.Progress) { estimates = append(estimates, at.Of) }
	New(w, s.file, s.saved, false).Search()
	if len(estimates) == 0 || slices.Max(estimates) > s.total {
		t.Errorf("there were %d runs, but the estimates were %v", s.total, estimates)
	}
}

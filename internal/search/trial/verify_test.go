package trial

import (
	"fmt"
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A verifyRow says what terrella verify makes of a saved failure.
type verifyRow struct {
	name    string
	file    []edit
	worlds  []rule
	own     func(*Own) // changes what go test runs
	asked   int        // by --runs
	timeFor int
	want    conclusion
	// saves has the kinds of the failing runs that are saved, in their order.
	saves []kind
	runs  counts
}

type conclusion string

const (
	holds       conclusion = "holds"
	unconfirmed conclusion = "unconfirmed"
	stillFails  conclusion = "still fails"
	otherFails  conclusion = "fails in another way"
	doesNotFit  conclusion = "does not fit"
)

func conclude(v *worker.Verified) conclusion {
	switch {
	case v == nil:
		return doesNotFit
	case v.Conclusive:
		return holds
	case slices.ContainsFunc(v.Tallies, func(n worker.Tally) bool { return n.Same > 0 }):
		return stillFails
	case v.Failed():
		return otherFails
	}
	return unconfirmed
}

func (row verifyRow) verify(t *testing.T) (*script, *Trial, *worker.Verified) {
	s := newScript(t, row.file, row.worlds)
	s.timeFor = row.timeFor
	trial, own := s.start(), s.own()
	if row.own != nil {
		row.own(&own)
	}
	return s, trial, trial.Verify(row.asked, own)
}

func TestVerify(t *testing.T) {
	for _, row := range verifyRows {
		t.Run(row.name, func(t *testing.T) {
			s, trial, v := row.verify(t)
			if got := conclude(v); got != row.want {
				t.Errorf("the conclusion is %q; want %q", got, row.want)
			}
			var saves []kind
			for _, o := range trial.Failing() {
				saves = append(saves, s.kinds[o])
			}
			if !slices.Equal(saves, row.saves) {
				t.Errorf("it saves %v; want %v", saves, row.saves)
			}
			s.checkRuns(t, row.runs)
		})
	}
}

var pay, refund = plan.Step{Request: "POST /pay"}, plan.Step{Request: "POST /refund"}

func withScenario(steps ...plan.Step) edit {
	return func(f *plan.File) {
		f.Plan.Scenario = plan.PlanOf(plan.Case{Scenario: &plan.Scenario{Steps: steps}}).Scenario
	}
}

func hadWrongData(f *plan.File) { f.Wrong = string(trace.Differs) }

// usesSerial makes a run one of workload.Serial, in which some requests change nothing.
func usesSerial(ineffective ...string) rule {
	return func(_ run, o *results.Outcome) {
		o.Serial = &results.Serial{Comparison: &results.Comparison{Ineffective: ineffective}}
	}
}

func checksNothing(own *Own) {
	own.Vacuous = func() []string { return []string{"no request got a response"} }
}

// failsEachInItsWay gives each run a failure of its own.
func failsEachInItsWay(r run, o *results.Outcome) {
	failsBy(fmt.Sprintf("check %c", 'a'+r.number%26))(r, o)
}

var verifyRows = []verifyRow{{
	name: "a fix holds after the variations, the test's own worlds and its other files have passed",
	want: holds,
	runs: counts{otherSchedule: atLeast(fewRuns), ownWorld: exactly(4), otherFile: exactly(1), sweepBaseline: none},
}, {
	name:   "no fix holds while the saved run fails, and the test's own worlds are not needed then",
	worlds: []rule{in(savedRun, failsAsRecorded)},
	want:   stillFails, saves: []kind{savedRun}, runs: counts{ownWorld: none},
}, {
	name:   "the variations go on after a failure, to tell how often it occurs",
	worlds: []rule{in(otherSchedule, fails)},
	want:   stillFails, saves: []kind{otherSchedule}, runs: counts{otherSchedule: exactly(fewRuns), ownWorld: none},
}, {
	name:   "a run that is close to the file is saved in place of a new seed that has failed first",
	worlds: []rule{in(newSeed, fails), inNth(9, otherSchedule, fails)},
	want:   stillFails, saves: []kind{otherSchedule},
}, {
	name:   "no fix holds while a new seed breaks the same check",
	worlds: []rule{inNth(9, newSeed, fails)},
	want:   stillFails, saves: []kind{newSeed},
}, {
	name:   "no fix holds while the saved run fails in another way",
	worlds: []rule{in(savedRun, failsOtherwise)},
	want:   otherFails, saves: []kind{savedRun},
}, {
	name:   "no fix holds while a world of the test breaks the same check",
	worlds: []rule{inNth(3, ownWorld, fails)},
	want:   stillFails, saves: []kind{ownWorld},
}, {
	name:   "each new bug of the test's own worlds is saved once",
	worlds: []rule{in(ownWorld, failsOtherwise), inNth(2, ownWorld, failsBy("no deadlock"))},
	want:   otherFails, saves: []kind{ownWorld, ownWorld}, runs: counts{ownWorld: exactly(4)},
}, {
	name:   "up to eight new failures are saved",
	worlds: []rule{in(newSeed, failsEachInItsWay)},
	want:   otherFails, saves: slices.Repeat([]kind{newSeed}, 8),
}, {
	name:   "the saved failure comes first among the failures",
	worlds: []rule{in(moved, failsOtherwise), inNth(9, otherSchedule, fails)},
	want:   stillFails, saves: []kind{otherSchedule, moved},
}, {
	name:   "no fix holds while another saved failure occurs",
	worlds: []rule{in(otherFile, failsOtherwise)},
	want:   otherFails, saves: []kind{otherFile},
}, {
	name: "an edited file gets the test's own worlds too",
	file: []edit{isEdited}, worlds: []rule{in(ownWorld, failsOtherwise)},
	want: otherFails, saves: []kind{ownWorld}, runs: counts{newSeed: none},
}, {
	name:   "a fix holds beside a failure that the test accepts",
	worlds: []rule{in(ownWorld, failsBy(acceptedProperty))},
	want:   holds,
}, {
	name:   "no fix holds while two runs of a world differ",
	worlds: []rule{inNth(2, ownWorld, diverges)},
	want:   otherFails,
}, {
	name: "no fix holds if the test's worlds check nothing", own: checksNothing,
	want: otherFails,
}, {
	name: "a test whose worlds are meant to fail runs none of them", own: func(own *Own) { *own = Own{} },
	want: holds, runs: counts{ownWorld | otherFile: none},
}, {
	name:   "a world that reaches a limit of the machine spoils the worlds after it",
	worlds: []rule{inNth(2, ownWorld, failsOtherwise, reachesLimit)},
	want:   otherFails, saves: []kind{ownWorld}, runs: counts{ownWorld: exactly(2), otherFile: none},
}, {
	name: "no fix holds if the requests with the wrong result do nothing any more",
	file: []edit{withScenario(pay), hadWrongData}, worlds: []rule{usesSerial(pay.Request)},
	want: otherFails,
}, {
	name: "a fix holds if one of those requests still has an effect",
	file: []edit{withScenario(pay, refund), hadWrongData}, worlds: []rule{usesSerial(pay.Request)},
	want: holds,
}, {
	name: "a request needs no effect if its failure was not about the data",
	file: []edit{withScenario(pay)}, worlds: []rule{usesSerial(pay.Request)},
	want: holds,
}, {
	name: "a rare failure gets ten times the budget of a test",
	file: []edit{isRare},
	want: unconfirmed, runs: counts{anyVariation: {5900, 6100}},
}, {
	name: "that budget confirms a fix that a test can't",
	file: []edit{rarity(rate(plan.Seeds, 1, 100))},
	want: holds, runs: counts{newSeed: {1890, 1900}},
}, {
	name: "too few runs by --runs leave a fix unconfirmed", asked: 455,
	file: []edit{rarity(rate(plan.Seeds, 1, 24))},
	want: unconfirmed, runs: counts{newSeed: exactly(455)},
}, {
	name: "enough runs by --runs confirm it", asked: 456,
	file: []edit{rarity(rate(plan.Seeds, 1, 24))},
	want: holds,
}, {
	name: "no fix is confirmed if no variation ever failed",
	file: []edit{neverRecurred},
	want: unconfirmed,
}, {
	name: "no fix is confirmed if the file does not say how rare the failure was",
	file: []edit{isUnmeasured},
	want: unconfirmed,
}, {
	name: "no fix is confirmed if the faults miss their events", asked: 100,
	file: []edit{metItsEvent}, worlds: []rule{in(atEvents, missesEvent)},
	want: unconfirmed,
}, {
	name: "no fix is confirmed on another platform",
	file: []edit{hasOtherPlatform},
	want: unconfirmed,
}, {
	name:   "no fix is confirmed if the test skips the saved world",
	worlds: []rule{in(savedRun, isSkipped)},
	want:   unconfirmed,
}, {
	name:   "no fix is confirmed if the saved values can't be drawn",
	worlds: []rule{redrawsValue},
	want:   unconfirmed,
}, {
	name: "no fix is confirmed if an accepted failure ends each world", asked: 100,
	worlds: []rule{isHalted},
	want:   unconfirmed,
}, {
	name: "no fix is confirmed if the timeout ends the search", timeFor: 200,
	want: unconfirmed,
}, {
	name: "no fix is confirmed that has added a sleep to a race",
	file: []edit{isRace()}, worlds: []rule{waits(oldSleep)},
	want: unconfirmed,
}, {
	name: "no fix is confirmed if a long hold brings the race back",
	file: hadOldSleep, worlds: withOldSleep(in(longHold, fails)),
	want: unconfirmed,
}, {
	name: "the fix of a race holds beside an old sleep",
	file: hadOldSleep, worlds: withOldSleep(),
	want: holds,
}, {
	name: "no fix is confirmed that has added a timer which no stall outlasts",
	file: []edit{sweptWith(stallInStore)}, worlds: []rule{hasCalls, hasLongTimers(time.Hour)},
	want: unconfirmed,
}, {
	name:   "a file that names a missing node gets no variation",
	worlds: []rule{lacksNode},
	want:   doesNotFit, runs: counts{anyRun: exactly(1)},
}, {
	name: "a file whose failpoint no run reaches does not fit",
	file: []edit{withFaults("fire old at 1st visit")},
	want: doesNotFit,
}, {
	name: "the new code is swept with other faults too",
	file: []edit{sweptWith(killInStore)}, worlds: []rule{hasCalls, withSwept(stallInMail, failsOtherwise)},
	want: otherFails, saves: []kind{sweptFault},
}, {
	name: "the other faults are left to the test if it has a sweep of its own",
	own:  func(own *Own) { own.Sweeps = true },
	file: []edit{sweptWith(killInStore)}, worlds: []rule{hasCalls, withSwept(stallInMail, failsOtherwise)},
	want: holds, runs: counts{sweptFault: exactly(2)},
}, {
	name: "a stack is swept too",
	file: lostItsCall, worlds: []rule{hasCalls, hasServices, withSwept(killInMail, fails)},
	want: stillFails, saves: []kind{sweptFault},
}, {
	name: "sweeps confirm a fix that no variation can",
	file: lostItsCall, worlds: []rule{hasCalls},
	want: holds, runs: counts{sweepBaseline: {474, 475}},
}, {
	name: "costly worlds get other faults only in the source files of the failure",
	file: []edit{sweptWith(killInStore)}, worlds: []rule{isCostly, hasCalls, withSwept(stallInMail, failsOtherwise)},
	want: holds, runs: counts{sweptFault: exactly(3)},
}, {
	name: "a sweep of costly worlds ends at its first failure",
	file: []edit{sweptWith(killInStore)}, worlds: []rule{isCostly, hasCalls, in(sweptFault, failsOtherwise)},
	want: otherFails, saves: []kind{sweptFault}, runs: counts{sweptFault: exactly(1), ownWorld: none},
}, {
	name:   "a fix holds after a few costly runs",
	worlds: []rule{isCostly},
	want:   holds, runs: counts{anyVariation: {4, 30}, ownWorld: exactly(4)},
}, {
	name:   "costly worlds get the very runs that the test would make",
	worlds: []rule{isCostly, inNth(2, newSeed, fails)},
	want:   stillFails, saves: []kind{newSeed},
}, {
	name:   "few costly runs follow once the saved run has failed",
	worlds: []rule{isCostly, in(savedRun, fails)},
	want:   stillFails, saves: []kind{savedRun}, runs: counts{anyVariation: {0, 4}},
}, {
	name:   "the costly worlds of the test end at their first failure",
	worlds: []rule{isCostly, inNth(2, ownWorld, failsOtherwise)},
	want:   otherFails, saves: []kind{ownWorld}, runs: counts{ownWorld: exactly(2)},
}}

func verifyOtherCall(t *testing.T, worlds ...rule) (*script, *Trial, *worker.Verified) {
	s := newScript(t, nil, worlds)
	trial, v := VerifyOtherCall(s.worlds(), s.file, s.own())
	return s, trial, v
}

func TestOtherCallRunsOnlyItsOwnWorlds(t *testing.T) {
	for want, worlds := range map[conclusion][]rule{unconfirmed: nil, otherFails: {in(ownWorld, failsOtherwise)}} {
		s, _, v := verifyOtherCall(t, worlds...)
		if got := conclude(v); got != want || !v.OtherCall {
			t.Errorf("the conclusion from %+v is %q; want %q", v, got, want)
		}
		s.checkRuns(t, counts{ownWorld: exactly(4), savedRun | anyVariation: none})
	}
}

func TestVerificationSweepsFromSnapshots(t *testing.T) {
	s := newScript(t, []edit{sweptWith(killInStore)}, []rule{hasCalls})
	own, branches := s.own(), 0
	own.Branches = func(tasks []pool.Task) iter.Seq[*pool.Outcome] {
		for _, task := range tasks {
			if task.SharesBeginning {
				branches++
			}
		}
		return pool.Serial(s.worlds().Do).Each(tasks)
	}
	s.start().Verify(0, own)
	if branches == 0 || branches != s.runs[sweptFault] {
		t.Errorf("%d of %d worlds with a fault have begun at a snapshot", branches, s.runs[sweptFault])
	}
}

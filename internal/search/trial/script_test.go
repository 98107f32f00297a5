package trial

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// The tables of this package need no world. A row has a failure file, as edits of a usual one, and rules that say what
// each kind of run returns. A run to which no rule applies passes, in another schedule than the recorded one.

// A kind says why a world is run. Kinds can be combined into a set.
type kind int

const (
	savedRun      kind = 1 << iota // the plan as the file has it
	otherSchedule                  // that plan in another schedule
	atEvents                       // its fault waits for the event that it has met
	moved                          // its faults or operations come at other times
	newSeed
	idleRun // without faults and operations
	sweepBaseline
	sweptFault
	sleepListing
	longHold
	ownWorld
	otherFile

	anyVariation = otherSchedule | atEvents | moved | newSeed
	anyRun       = 2*otherFile - 1
)

// A run is a world that a script is asked for.
type run struct {
	pool.Task
	kind   kind
	number int // among the runs of its kind, from 1
}

// A rule fills in the outcome of a run.
type rule func(run, *results.Outcome)

// in applies some rules only to runs of the given kinds.
func in(kinds kind, rules ...rule) rule {
	return when(func(r run) bool { return r.kind&kinds != 0 }, rules...)
}

// inNth applies some rules to a single run of a kind.
func inNth(number int, k kind, rules ...rule) rule {
	return when(func(r run) bool { return r.kind == k && r.number == number }, rules...)
}

func when(applies func(run) bool, rules ...rule) rule {
	return func(r run, o *results.Outcome) {
		for _, apply := range rules {
			if applies(r) {
				apply(r, o)
			}
		}
	}
}

const (
	savedProperty    = "no write is lost"
	acceptedProperty = "reads are fresh" // Worlds.Excuses is true of it
	savedStep        = 70
	savedSchedule    = 0x5c
	savedEvents      = 0xe7
	savedCrash       = "crash a at 1s for 1s"
)

func failsBy(property string) rule {
	return func(_ run, o *results.Outcome) {
		o.Failure = &results.Failure{
			Property: property, Message: "it is not so", Step: savedStep + 1, At: 2 * time.Second,
		}
	}
}

var (
	fails          = failsBy(savedProperty)
	failsOtherwise = failsBy("one leader")
)

func failsAsRecorded(r run, o *results.Outcome) {
	fails(r, o)
	hasSavedSchedule(r, o)
	o.Failure.Step = savedStep
	o.Events = savedEvents
}

func hasSavedSchedule(_ run, o *results.Outcome) { o.Schedule = savedSchedule }
func diverges(_ run, o *results.Outcome)         { o.Divergence = "two runs differ at step 9" }
func isSkipped(_ run, o *results.Outcome)        { o.Skipped = "it needs a server" }
func isHalted(_ run, o *results.Outcome)         { o.Halted = true }
func redrawsValue(_ run, o *results.Outcome)     { o.Redrawn = []string{"the key 12"} }
func lacksNode(_ run, o *results.Outcome)        { o.Unused = []string{"there is no node a"} }
func missesEvent(_ run, o *results.Outcome)      { o.Fit.Missed = 1 }
func exceedsStorm(_ run, o *results.Outcome)     { o.Fit.Exceeded = true }
func namesItsFaults(_ run, o *results.Outcome)   { o.Fit.Scripted = true }
func hasServices(_ run, o *results.Outcome)      { o.Services = []results.Service{{Name: "api"}} }
func hasRealServer(_ run, o *results.Outcome)    { o.RealStarts = 1 }
func reachesLimit(_ run, o *results.Outcome)     { o.Failure.Machine = true }

func reaches(point string) rule {
	return func(_ run, o *results.Outcome) { o.Fit.Points = []string{point} }
}

func accepts(a results.Accepted) rule {
	return func(_ run, o *results.Outcome) { o.Accepted = []results.Accepted{a} }
}

func installs(i plan.Installation) rule {
	return func(_ run, o *results.Outcome) { o.Installation = &i }
}

// costs gives a run as many steps as make up some work.
func costs(work time.Duration) rule {
	perStep := (&results.Outcome{Steps: 1}).Cost() - new(results.Outcome).Cost()
	return func(_ run, o *results.Outcome) { o.Steps = uint64(work / perStep) }
}

// isCostly makes a world so slow that the budget of a test is spent after 30 runs.
var isCostly = costs(2 * time.Second)

// An edit changes the usual failure file. That file has one crash, and has failed in 8 of 12 other schedules.
type edit func(*plan.File)

func rarity(rates ...plan.Rate) edit { return func(f *plan.File) { f.Rarity = rates } }

func rate(v plan.Variation, fails, of int) plan.Rate { return plan.Rate{In: v, Fails: fails, Of: of} }

var (
	// isRare needs 19,000 new seeds, and the budget of a test allows about 600.
	isRare        = rarity(rate(plan.Seeds, 1, 1000))
	neverRecurred = rarity(rate(plan.Schedules, 0, 24))
	isUnmeasured  = rarity()
)

func withFaults(lines ...string) edit { return func(f *plan.File) { f.Plan.Faults = &lines } }

func withOperation(f *plan.File) {
	f.Plan.Operations = &[]plan.Op{{Node: "client", At: plan.Duration(time.Second)}}
}

// metItsEvent lets the crash follow an event, where it has failed about as often as in other schedules.
func metItsEvent(f *plan.File) {
	f.Met = []plan.Met{{Fault: savedCrash, Began: plan.Duration(time.Second), At: []string{"2nd write of a"}}}
	f.Rarity = append(f.Rarity, rate(plan.Events, 8, 9))
}

func isEdited(f *plan.File)            { f.PlanHash = f.Plan.Hash() + 1 }
func isFIFO(f *plan.File)              { f.Plan.Schedule = "fifo" }
func hasOtherPlatform(f *plan.File)    { f.Versions.Platform = "plan9/386" }
func hasOtherRaceSetting(f *plan.File) { f.Versions.Race = !f.Versions.Race }

func isHandWritten(f *plan.File) { *f = plan.File{Schema: f.Schema, Test: f.Test, Plan: f.Plan} }

func installed(i plan.Installation) edit { return func(f *plan.File) { f.Installation = &i } }

// A script stands in for a test and its worlds.
type script struct {
	file  *options.File
	saved plan.Case
	rules []rule
	// timeFor is the number of runs after which the test's timeout is near, or 0.
	timeFor int

	runs  map[kind]int
	total int
	kinds map[*pool.Outcome]kind
}

func newScript(t *testing.T, edits []edit, rules []rule) *script {
	t.Helper()
	f := &plan.File{
		Schema: plan.Schema, Test: "TestStore", Property: savedProperty, Message: "it was not so",
		Found: plan.Found{
			Step: savedStep, Time: plan.Duration(2 * time.Second), Schedule: savedSchedule, Events: savedEvents,
		},
		Plan:     plan.Plan{Seed: 1, Faults: &[]string{savedCrash}},
		Rarity:   []plan.Rate{rate(plan.Schedules, 8, 12)},
		Versions: options.Versions(),
	}
	for _, change := range edits {
		change(f)
	}
	c, err := f.Plan.Case()
	if err != nil {
		t.Fatal(err)
	}
	return &script{
		file: &options.File{Name: "saved.json", File: f}, saved: c,
		rules: slices.Concat([]rule{costs(100 * time.Millisecond)}, rules),
		runs:  make(map[kind]int), kinds: make(map[*pool.Outcome]kind),
	}
}

func (s *script) worlds() Worlds {
	return Worlds{
		Test:    pool.Test{Name: "TestStore", Call: 1},
		Do:      func(task pool.Task) *pool.Outcome { return s.do(s.kindOf(task), task) },
		Excuses: func(o *pool.Outcome) bool { return o.Failure.Property == acceptedProperty },
		Late:    func() bool { return s.timeFor > 0 && s.total >= s.timeFor },
		Again:   func(seed uint64) string { return "go test -sim.seed=" + options.FormatSeed(seed) },
	}
}

func (s *script) start() *Trial { return New(s.worlds(), s.file, s.saved, false) }

func (s *script) kindOf(task pool.Task) kind {
	sameTimes := slices.Equal(faults.Texts(task.Faults), faults.Texts(s.saved.Faults)) &&
		slices.EqualFunc(task.Ops, s.saved.Ops, func(a, b plan.Op) bool { return a.At == b.At })
	switch {
	case s.total == 0:
		return savedRun
	case task.ListSleeps:
		return sleepListing
	case task.LongHold != nil:
		return longHold
	case task.ListCallSites != nil && len(task.Faults) == 0:
		return sweepBaseline
	case task.ListCallSites != nil:
		return sweptFault
	case !task.Given:
		return newSeed
	case sameTimes:
		return otherSchedule
	case len(task.Faults)+len(task.Ops) == 0:
		return idleRun
	case s.file.Met != nil && task.Faults[0].When.Nth > 0:
		return atEvents
	}
	return moved
}

func (s *script) do(k kind, task pool.Task) *pool.Outcome {
	s.total++
	s.runs[k]++
	o := &pool.Outcome{Case: task.Case, Detail: func() *results.Detail { return &results.Detail{Case: task.Case} }}
	for _, apply := range s.rules {
		apply(run{task, k, s.runs[k]}, &o.Outcome)
	}
	s.kinds[o] = k
	return o
}

// own returns what go test runs: four seeds, and one other failure file.
func (s *script) own() Own {
	const seeds = 4
	replay := func() *pool.Outcome { return s.do(otherFile, pool.Task{}) }
	return Own{
		Worlds: func(yield func(*pool.Outcome) bool) {
			for seed := range uint64(seeds) {
				if !yield(s.do(ownWorld, pool.Task{Case: plan.Case{Seed: seed}})) {
					return
				}
			}
		},
		Planned: func() int { return seeds },
		Vacuous: func() []string { return nil },
		Saved:   []func() *pool.Outcome{replay},
	}
}

// bounds are the least and the most runs that a row allows.
type bounds struct{ least, most int }

var (
	none = bounds{}
	some = bounds{1, maxRuns}
)

func exactly(runs int) bounds { return bounds{runs, runs} }
func atLeast(runs int) bounds { return bounds{runs, maxRuns} }

// counts has bounds for the runs of some sets of kinds.
type counts map[kind]bounds

func (s *script) checkRuns(t *testing.T, want counts) {
	t.Helper()
	for kinds, b := range want {
		sum := 0
		for k, runs := range s.runs {
			if k&kinds != 0 {
				sum += runs
			}
		}
		if sum < b.least || sum > b.most {
			t.Errorf("there were %d runs of %v; want from %d to %d", sum, kinds, b.least, b.most)
		}
	}
}

func (k kind) String() string {
	names := []string{
		"savedRun", "otherSchedule", "atEvents", "moved", "newSeed", "idleRun", "sweepBaseline", "sweptFault",
		"sleepListing", "longHold", "ownWorld", "otherFile",
	}
	var own []string
	for i, name := range names {
		if k&(1<<i) != 0 {
			own = append(own, name)
		}
	}
	return strings.Join(own, "|")
}

// Package trial finds out whether a kept failure still occurs, and says how sure that is. It is given
// a function that runs a world.
package trial

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/variations"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// Worlds are what a trial needs of the test.
type Worlds struct {
	Test pool.Test
	// Do runs a world.
	Do func(pool.Task) *pool.Outcome
	// Excuses reports whether the test accepts the failure of a world. It may have to minimize that failure.
	Excuses func(*pool.Outcome) bool
	// First is a run of the file's plan that was the recorded one, or nil. It stands for the trial's own.
	First *pool.Outcome
	// Varying, if it is not nil, is told after each run of a variation how far the trial is.
	Varying func(worker.Progress)
	// Late reports whether the time is nearly over.
	Late func() bool
	// Again returns the command that runs the world of a seed.
	Again func(seed uint64) string
}

// A kept is a failure file, as a trial judges it.
type kept options.File

// A Trial finds out whether a kept failure still occurs. It runs the file's plan, and variations of
// it for as long as the failure's rarity calls for.
type Trial struct {
	Base *pool.Outcome // of the plan as the file has it

	worlds    Worlds
	branches  pool.Batch // see Own; nil until a verification begins
	file      *kept
	edited    bool // see plan.File.Edited
	otherCall bool // the file is about another call of sim.Config.Test, and has not run
	varier    *variations.Varier
	tallies   []*tally
	swept     *tally   // of the sweeps for a failure that a sweep has found; its passed counts whole sweeps
	own       []*tally // of what go test runs, once a verification has come to that
	work      time.Duration
	late      bool            // the test's time has ended a search; see isOutOfTime
	points    map[string]bool // fault points that any run has come to

	same  *pool.Outcome // the first variation that fails as the file says
	by    *tally        // which it is of
	other *pool.Outcome // the first that fails in another way, in another schedule of the same plan
	aside *pool.Outcome // the first of any other variation that does
	asked int           // runs of each variation, if the user has said how many

	failing   []*pool.Outcome    // the first run with each symptom
	objection string             // why the test fails without a failing world, as when two runs differ
	longer    []faults.LongTimer // see findLongerTimers
	sleeps    []faults.Sleep     // that are new; see checkSleeps
	assumed   []faults.Sleep     // see assumption
	hidden    *hiddenRace        // see findHiddenRace
	idle      *pool.Outcome      // of the plan without faults and operations, once that was needed
}

// A tally counts the runs of one variation.
type tally struct {
	variations.Variation
	worker.Tally
	then   plan.Rate
	want   int  // runs
	counts bool // as evidence that the failure is gone
	passed int  // runs that pass, and in which the failure had its chance
	work   time.Duration
}

func newTally(v variations.Variation) *tally {
	return &tally{Variation: v, Tally: worker.Tally{Name: v.Label}}
}

const (
	// margin is how many failures the runs of a variation would show at the recorded rate. It leaves
	// room for an edit that makes the failure several times rarer.
	margin = 20
	// blindRuns is how many schedules are tried if nobody knows how rare the failure is. The other
	// variations get a quarter.
	blindRuns = 4096
	// pairRuns takes its place for two requests of an existing test. Their worlds differ only from those requests on,
	// and the search that follows sweeps them again.
	pairRuns = 10
	// doubt is the largest probability, of all runs passing by chance, at which a failure is gone.
	doubt = 0.0501 // one in twenty, whatever rounding does
	// certainty is the probability that a search goes for while it has work left. The margin alone reaches it if several
	// failures have told the rate. A rate such as 1 of 1 may be far too high, and needs many more runs.
	certainty = 0.001

	// trialWork limits the runs that a replay wants, and wideWork those of each wide variation.
	// Until it is certain, a replay goes on up to maxWork. See pool.Test.Cost.
	trialWork = 30 * time.Second
	wideWork  = 4 * time.Second
	maxWork   = 60 * time.Second
	// limitWork is what a world counts for that has reached a limit of real time or memory.
	limitWork = 10 * time.Second
)

// New runs the plan of a file as it is.
func New(w Worlds, f *options.File, c plan.Case, twice bool) *Trial {
	t := &Trial{worlds: w, file: (*kept)(f), edited: f.Edited(), points: make(map[string]bool)}
	if t.Base = w.First; t.Base == nil {
		t.Base = t.run(pool.Task{Case: c, Options: worker.Options{Verify: twice}})
	}
	t.varier = variations.Of(c, f.Met, max(t.Base.Elapsed, time.Duration(f.Found.Time)))
	for _, v := range t.varier.All(!t.Base.Fit.Scripted && !t.Base.Fit.Exceeded) {
		// Whoever edits a plan asks about that plan, and not whether any other fails.
		if !t.edited || !v.Wide {
			n := newTally(v)
			n.then = f.Rate(v.ID)
			n.Before = [2]int{n.then.Fails, n.then.Of}
			t.tallies = append(t.tallies, n)
		}
	}
	t.plan()
	if t.Base.Failure != nil {
		t.failing = append(t.failing, t.Base)
	}
	return t
}

// plan decides how many runs each variation gets, and which of them are evidence. Faults that keep
// their times may miss what an edit has moved. So their runs are no evidence if faults can follow
// their events.
func (t *Trial) plan() {
	follows := slices.ContainsFunc(t.tallies, func(n *tally) bool { return n.ID == plan.Events && n.then.Fails > 0 })
	for _, n := range t.tallies {
		n.counts = n.then.Fails > 0 && (!follows || n.ID == plan.Events || n.ID == plan.Seeds)
	}
	for _, n := range t.tallies {
		switch {
		case n.then.Fails > 0:
			n.want = int(min(margin*float64(n.then.Of)/float64(n.then.Fails), maxRuns))
		case t.measurable():
		case t.Base.Case.Scenario.HasTest():
			n.want, n.Least = pairRuns, 0
		case n.ID == plan.Schedules:
			n.want = blindRuns
		default:
			n.want = blindRuns / 4
		}
		n.want = max(n.want, n.Least)
	}
}

// maxRuns is more runs than anybody waits for.
const maxRuns = 1 << 30

// measurable reports whether runs can tell that the failure is gone: some variation has shown it.
func (t *Trial) measurable() bool {
	return slices.ContainsFunc(t.all(), func(n *tally) bool { return n.counts })
}

// all returns the tallies of the variations, of the sweeps and of the test's own worlds.
func (t *Trial) all() []*tally {
	if t.swept == nil {
		return slices.Concat(t.tallies, t.own)
	}
	return slices.Concat(t.tallies, []*tally{t.swept}, t.own)
}

// Search looks for the failure in variations, if the plan has passed.
func (t *Trial) Search() *Trial {
	if !t.needsSearch() {
		t.tallies = nil
		return t
	}
	t.search()
	if !t.runsStack() {
		t.sweepUntilGone(t.work + maxWork)
	}
	t.findLongerTimers()
	t.checkSleeps(wideWork)
	return t
}

// needsSearch reports whether variations could tell more than the run of the file's own plan has.
func (t *Trial) needsSearch() bool {
	switch {
	case t.Base.Failure != nil, t.Base.Divergence != "": // the test fails already
		return false
	case t.file.Found.Schedule == 0: // the file was written by hand, and records no failure
		return false
	case t.file.Property == pool.DataRace && !options.Versions().Race: // only the race detector sees that failure
		return false
	case t.Accepted() != "": // no world fails by a failure that the test accepts
		return false
	}
	return true
}

// isOutOfTime is asked by a search that would otherwise go on. Once it has said yes, the trial has no verdict.
func (t *Trial) isOutOfTime() bool {
	t.late = t.late || t.worlds.Late()
	return t.late
}

// search looks for the failure in variations, within the budget of a test.
func (t *Trial) search() {
	t.inTurn(func(n *tally) bool { return t.same == nil && t.wants(n, 1) })
	if !t.file.sameSchedule(t.Base) {
		t.settle(certainty, maxWork)
	}
}

// Accepted returns the name by which the test accepts the failure of the file, or "" if it does not.
func (t *Trial) Accepted() string {
	for _, a := range t.Base.Accepted {
		if !a.Lifted && !a.File && samebug.NameCovers(a.Name, t.file.failure()) {
			return a.Name
		}
	}
	return ""
}

// wants reports whether a variation needs more runs, and may have them if the limits of work are
// multiplied by patience.
func (t *Trial) wants(n *tally, patience time.Duration) bool {
	return n.Runs < n.want && t.work < patience*trialWork && (!n.Wide || n.work < patience*wideWork)
}

// inTurn runs one variation after the other, as long as more is true for any.
func (t *Trial) inTurn(more func(*tally) bool) {
	for ran := true; ran; {
		ran = false
		for _, n := range t.tallies {
			if more(n) && !t.isOutOfTime() {
				t.vary(n)
				ran = true
			}
		}
	}
}

// settle goes on with the variation that tells most, until the chance is down to the goal or the work is done.
func (t *Trial) settle(goal float64, work time.Duration) {
	for t.Shown().Failure == nil && t.chance() > goal && t.work < work && !t.isOutOfTime() {
		var best *tally
		most := 0.0
		for _, n := range t.tallies {
			if gain := n.useful() * float64(n.then.Fails) / float64(n.then.Of+n.passed); n.counts && gain > most {
				best, most = n, gain
			}
		}
		if best == nil {
			return
		}
		t.vary(best)
	}
}

func (t *Trial) run(k pool.Task) *pool.Outcome {
	k.Check = true
	return t.note(t.worlds.Do(k))
}

// note adds the work and the failpoints of a run to the trial, and returns that run.
func (t *Trial) note(o *pool.Outcome) *pool.Outcome {
	t.work += time.Duration(t.worlds.Test.Cost(o))
	if o.Failure != nil && o.Failure.Machine {
		t.work += limitWork
	}
	for _, point := range o.Fit.Points {
		t.points[point] = true
	}
	return o
}

// vary runs the next case of a variation.
func (t *Trial) vary(n *tally) {
	before := t.work
	o := t.run(pool.Task{Case: n.Make(uint64(n.Runs))})
	n.work += t.work - before
	if t.beyondTest(o) {
		n.Runs++
	} else if t.count(n, o) && (n.ID != plan.Events || o.Fit.Missed == 0) {
		n.passed++
	}
	t.tell(t.progress())
}

func (t *Trial) tell(now worker.Progress) {
	if t.worlds.Varying != nil {
		t.worlds.Varying(now)
	}
}

// progress says how far the trial is. Where runs are costly, the work ends it before the number of runs does.
func (t *Trial) progress() worker.Progress {
	at := worker.Progress{Stage: "trying variations of the failure", Runs: 1 + t.runs(), Of: 1}
	for _, n := range t.tallies {
		at.Of += max(cmp.Or(t.asked, max(n.want, fewRuns)), n.Runs)
		at.Failed += n.Same + n.Other
	}
	if t.asked == 0 && t.costly() {
		at.Of = max(at.Runs, min(at.Of, int(float64(at.Runs)*float64(maxWork)/float64(t.work))))
	}
	at.Done = float64(at.Runs) / float64(at.Of)
	return at
}

// Shown returns the run that stands for the trial: the one that tells most against a fix.
func (t *Trial) Shown() *pool.Outcome {
	switch {
	case t.Base.Failure != nil:
	case t.same != nil:
		return t.same
	case t.other != nil:
		return t.other
	}
	return t.Base
}

// runs returns how many variations were run.
func (t *Trial) runs() (sum int) {
	for _, n := range t.all() {
		sum += n.Runs
	}
	return sum
}

// unused returns what the file has and the program has no use for. One run may miss a fault point,
// so only a point that no run has come to counts.
func (t *Trial) unused() []string {
	out := slices.Clone(t.Base.Unused)
	var told []string
	for _, f := range t.varier.Faults {
		if f.Spec().Layer != faults.Point {
			continue
		}
		if point := f.Victims()[0]; !t.points[point] && !slices.Contains(told, point) {
			told = append(told, point)
			out = append(out, fmt.Sprintf("the fault %q names a failpoint that no run reaches; the failpoints are %q",
				f, slices.Sorted(maps.Keys(t.points))))
		}
	}
	return out
}

// chance returns the probability that all runs pass although the failure is as frequent as when it
// was found.
func (t *Trial) chance() float64 { return t.chanceOf(func(n *tally) int { return n.passed }) }

func (t *Trial) chanceOf(passed func(*tally) int) float64 {
	p := 1.0
	if n := t.swept; n != nil {
		p = allBefore(n.then, n.passed)
	}
	for _, n := range t.tallies {
		if n.counts {
			p *= allBefore(n.then, passed(n))
		}
	}
	return p
}

// enough returns how many runs of each variation leave no doubt, 0 if no number does.
func (t *Trial) enough() int {
	return sort.Search(maxRuns, func(runs int) bool {
		return t.chanceOf(func(n *tally) int { return int(float64(runs) * n.useful()) }) <= doubt
	}) % maxRuns
}

// useful returns the part of the runs that are evidence.
func (n *tally) useful() float64 { return float64(n.passed) / float64(max(n.Runs, 1)) }

// allBefore returns the probability that all failures lie among the earlier runs, and none among so
// many later ones, if each run is as likely to fail. This is Fisher's exact test.
func allBefore(then plan.Rate, later int) float64 {
	factorial := func(n float64) float64 { // its logarithm
		x, _ := math.Lgamma(n + 1)
		return x
	}
	k, m, n := float64(then.Fails), float64(then.Of), float64(later)
	return min(math.Exp(factorial(m)-factorial(m-k)+factorial(m+n-k)-factorial(m+n)), 1)
}

package trial

import (
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/variations"
	"github.com/terrella-go/terrella/internal/search/sweep"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A fix often removes the very call that a saved fault waits for, and then no variation can tell
// whether it holds. If a sweep has found the failure, a sweep of the new code can.

// canSweep reports whether a sweep could still tell anything.
func (t *Trial) canSweep() bool {
	return t.file.Swept && !t.edited && !t.blind() && t.Shown().Failure == nil
}

// sweepUntilGone sweeps the failure's own faults, in as many schedules as its rarity calls for.
func (t *Trial) sweepUntilGone(work time.Duration) {
	for complete := true; complete && t.canSweep() && !t.gone(); {
		complete = t.sweep(t.sameFaults(), work)
	}
}

// sweepAroundFix tries other faults too, since the new code may have new weak spots. If worlds are
// costly, only the source files of the failure's call sites get those.
func (t *Trial) sweepAroundFix(work time.Duration) {
	same, sites := t.sameFaults(), ""
	if t.file.Cause != nil {
		sites = t.file.Cause.Details()
	}
	t.sweep(func(at faults.Site, f faults.Fault) bool {
		return !t.costly() || same(at, f) || at.File != "" && strings.Contains(sites, "("+source.ShortFile(at.File)+":")
	}, work)
}

// sweptFaults returns those that the sweep has added to the world in which it found the failure.
func (t *Trial) sweptFaults() []faults.Fault {
	c, _ := t.file.FirstPlan().Case() // without faults, a sweep tries nothing and proves nothing
	return slices.DeleteFunc(c.Faults, func(f faults.Fault) bool { return !f.Sweepable() })
}

// findLongerTimers looks for timers that no stall outlasts, and that the program did not have when a hanging call
// made it fail. An edit may only have made a timeout longer than the test.
func (t *Trial) findLongerTimers() {
	if !t.canSweep() || t.isOutOfTime() {
		return
	}
	found, _ := t.file.FirstPlan().Case() // without faults, no timer matters
	before := slices.Clone(t.file.LongTimers)
	for _, timer := range sweep.LongTimers(pool.Serial(t.run), found) {
		i := slices.IndexFunc(before, func(length plan.Duration) bool { // a deadline is set a little sooner or later
			return (time.Duration(length) - timer.Length).Abs() <= timer.Length/100
		})
		if i < 0 {
			t.longer = append(t.longer, timer)
		} else {
			before = slices.Delete(before, i, i+1)
		}
	}
}

// doubtOfTimers says what those timers mean for the runs that have passed.
func (t *Trial) doubtOfTimers() string {
	return "That says little if your edit has made a timeout longer, because the sweep has left out " +
		source.List(faults.NameTimers(t.longer)) + "."
}

// sameFaults chooses the faults of the classes that have led to the failure, at any site.
func (t *Trial) sameFaults() sweep.Filter {
	found := t.sweptFaults()
	return func(_ faults.Site, f faults.Fault) bool {
		return slices.ContainsFunc(found, func(was faults.Fault) bool { return was.Class() == f.Class() })
	}
}

// sweep runs one sweep of the file's seed, and reports whether it has ended without the failure.
// The first has the schedule in which the failure was found.
func (t *Trial) sweep(only sweep.Filter, work time.Duration) (complete bool) {
	if t.swept == nil {
		t.swept = newTally(variations.Variation{Label: "in a sweep of the new code", Wide: true})
		// A sweep finds a window as often as the fault in that window leads to the failure.
		t.swept.then, t.swept.counts = t.file.Rate(plan.Schedules), true
		if t.swept.then.Fails == 0 {
			t.swept.then = plan.Rate{Fails: 1, Of: 1 + t.swept.then.Of}
		}
	}
	n, luck := t.swept, uint64(t.swept.passed)
	s := sweep.Sweep{
		Seed: t.Base.Case.Seed, Scenario: t.Base.Case.Scenario, Quiet: t.Base.Case.Quiet,
		Faults: max(len(t.sweptFaults()), 1), Only: only,
	}
	inSchedule := func(tasks []pool.Task) iter.Seq[*pool.Outcome] {
		for i := range tasks {
			tasks[i].Start = t.Base.Case.Start
			tasks[i].Luck = luck
			tasks[i].Check = true
			tasks[i].SharesBeginning = tasks[i].SharesBeginning && t.branches != nil
		}
		each := t.branches
		if each == nil {
			each = pool.Serial(t.worlds.Do).Each
		}
		return func(yield func(*pool.Outcome) bool) {
			each(tasks)(func(o *pool.Outcome) bool { return yield(t.note(o)) })
		}
	}
	runs, passed := 0, 0
	for o := range s.Worlds(pool.Batch(inSchedule)) {
		runs++
		if t.count(n, o) {
			passed++
		}
		t.tell(worker.Progress{
			Stage: "sweeping the new code", Runs: runs, Of: s.Planned(), Done: float64(runs) / float64(s.Planned()),
		})
		if t.work >= work || t.isOutOfTime() || t.costly() && t.failed() {
			return false
		}
	}
	if n.Same > 0 || passed < 2 { // the first world has no fault
		return false
	}
	n.passed++
	return true
}

package trial

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/variations"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A sleep can keep the two sides of a race further apart than the scheduler ever delays a goroutine. All worlds pass
// then, although the race is still there. So the file of a race lists the program's sleeps, and a trial looks for
// new ones. Whether a fix relies on an old sleep shows only in runs with long holds; see findHiddenRace.

// bridged is by how much an edit may move goroutines apart, so that holds still bring them together.
const bridged = kernel.LongestHold / 2

// Sleeps returns what a failure file lists as its sleeps. It returns nil if the failure can't be a race.
func Sleeps(run func(pool.Task) *pool.Outcome, f *plan.File, failing plan.Case) []plan.Sleep {
	if !mayBeRace(failing) {
		return nil
	}
	listed := []plan.Sleep{}
	all, passing := listSleeps(run, f, failing)
	for _, s := range all {
		entry := plan.Sleep{Func: s.Func, Longest: plan.Duration(s.Longest)}
		if i := slices.IndexFunc(passing, s.SamePlace); i >= 0 && !s.OfTest {
			entry.Passing, entry.Total = plan.Duration(passing[i].Longest), plan.Duration(passing[i].Total)
		}
		listed = append(listed, entry)
	}
	return listed
}

// mayBeRace reports whether a failure needs no fault, or needs a preemption too.
func mayBeRace(failing plan.Case) bool {
	needsFault := slices.ContainsFunc(failing.Faults, func(f faults.Fault) bool { return f.Kind != faults.Hold })
	preemptions := failing.Preemptions()
	return !needsFault || preemptions != nil && len(preemptions.Turns) > 0
}

// dependsOnSchedule is also true of a failure that needs a hold, even if the hold always works.
func dependsOnSchedule(f *plan.File, failing plan.Case) bool {
	return !f.InAllSchedules() || slices.ContainsFunc(failing.Faults, isHold)
}

func isHold(f faults.Fault) bool { return f.Kind == faults.Hold }

// listSleeps runs a case, and then other schedules until one passes, since a failure may end its world before some
// sleeps are reached.
func listSleeps(run func(pool.Task) *pool.Outcome, f *plan.File, c plan.Case) (all, passing []faults.Sleep) {
	const mostSchedules = 8
	c.Until = 0
	others, canPass := withoutHolds(c), dependsOnSchedule(f, c)
	for number := range uint64(mostSchedules + 1) {
		o := run(pool.Task{Case: c, Options: worker.Options{Brief: true, ListSleeps: true}})
		all = faults.MergeSleeps(all, o.Sleeps...)
		if o.Passed() {
			return all, o.Sleeps
		}
		if !canPass {
			break
		}
		c = others.Schedule(number)
	}
	return all, nil
}

// withoutHolds varies a case that runs to its end, and has none of its holds.
func withoutHolds(c plan.Case) *variations.Varier {
	c = c.Clone()
	c.Until, c.Faults = 0, slices.DeleteFunc(c.Faults, isHold)
	return variations.Of(c, nil, 0)
}

// checkSleeps looks for sleeps that may hide a race, if no run has shown it. The budget is for its long holds.
func (t *Trial) checkSleeps(budget time.Duration) {
	switch {
	case t.edited: // the file's sleeps belong to another plan
		return
	case t.Shown().Failure != nil: // nothing is hidden
		return
	case t.file.Sleeps == nil && !t.lacksSleeps():
		return
	}
	all, _ := listSleeps(t.run, t.file.File, t.Base.Case)
	added, cut := compareSleeps(t.file.Sleeps, all)
	switch isRace := dependsOnSchedule(t.file.File, t.Base.Case); {
	case added != nil && isRace:
		t.sleeps = added
	case added != nil && t.file.Sleeps != nil: // a race may be lost in all schedules, if one side is always too early
		t.sleeps = added
	case isRace:
		t.findHiddenRace(longHolds(t.file.Sleeps, all, cut), budget)
	}
	t.assumed = unbridged(all)
}

// lacksSleeps reports whether a race would count as gone, although its file does not say which sleeps are old, as the
// files of earlier releases don't. Any sleep may be new then, unless the goroutines still run in the order that failed.
func (t *Trial) lacksSleeps() bool {
	f := t.file
	return f.Found.Schedule != 0 && mayBeRace(t.Base.Case) && !f.sameSchedule(t.Base) && t.gone()
}

// unbridged returns the sleeps, the longest first, if together they can keep goroutines apart. Otherwise it returns nil.
func unbridged(sleeps []faults.Sleep) []faults.Sleep {
	left := bridged
	for _, s := range sleeps {
		if left -= s.Total; left < 0 {
			slices.SortStableFunc(sleeps, func(a, b faults.Sleep) int { return cmp.Compare(b.Total, a.Total) })
			return sleeps
		}
	}
	return nil
}

// compareSleeps returns the sleeps that were added or have become much longer, if they can keep goroutines apart. It also
// returns the most that was cut from one sleep. An old sleep has kept its function or its length.
func compareSleeps(before []plan.Sleep, now []faults.Sleep) (added []faults.Sleep, cut time.Duration) {
	before = slices.Clone(before)
	// Each sleep takes the shortest old one that fits, and the longer sleeps choose first.
	slices.SortStableFunc(before, func(a, b plan.Sleep) int { return cmp.Compare(a.Longest, b.Longest) })
	slices.SortStableFunc(now, func(a, b faults.Sleep) int { return cmp.Compare(b.Longest, a.Longest) })
	for _, matches := range []func(plan.Sleep, faults.Sleep) bool{isUnchanged, hasSameLength, isNoLonger} {
		var left []faults.Sleep
		for _, s := range now {
			if i := slices.IndexFunc(before, func(old plan.Sleep) bool { return matches(old, s) }); i >= 0 {
				cut = max(cut, time.Duration(before[i].Passing)-s.Longest)
				before = slices.Delete(before, i, i+1)
			} else {
				left = append(left, s)
			}
		}
		now = left
	}
	for _, removed := range before {
		cut = max(cut, time.Duration(removed.Passing))
	}
	return unbridged(now), cut
}

func isUnchanged(old plan.Sleep, s faults.Sleep) bool {
	return old.Func == s.Func && hasSameLength(old, s)
}

func hasSameLength(old plan.Sleep, s faults.Sleep) bool {
	return time.Duration(old.Longest) == s.Longest
}

// isNoLonger allows for jitter: a sleep of random length need not have had its longest before.
func isNoLonger(old plan.Sleep, s faults.Sleep) bool {
	limit := time.Duration(old.Longest) + bridged
	return old.Func == s.Func && s.Shortest <= limit && s.Longest/2 <= limit
}

// doubtOfSleeps says what the new sleeps mean for the runs that have passed.
func (t *Trial) doubtOfSleeps() string {
	if t.file.Sleeps == nil {
		return "A new wait could hide a race from these runs, and the file does not say which waits are old.\n" +
			"The program waits " + describeSleeps(t.sleeps) + ".\n" +
			"If your fix has added a wait, try it without. To have that checked, save the failure anew without your fix."
	}
	return "That says little, because the failure may have been a race, and the program now waits " +
		describeSleeps(t.sleeps) +
		".\nThe scheduler does not delay a goroutine for so long, but a busy machine may. " +
		"Try your fix with the waits as they were."
}

// assumption qualifies the verdict that a fix holds, since long holds don't find every race.
// It returns "" if no sleep could hide a race.
func (t *Trial) assumption() string {
	if t.assumed == nil {
		return ""
	}
	return "\nThat assumes that your fix does not rely on waiting, since a long wait can hide a race from these runs.\n" +
		"The program waits " + describeSleeps(t.assumed) + "."
}

func describeSleeps(sleeps []faults.Sleep) string {
	const mostNamed = 3
	var places, phrases []string
	for _, s := range sleeps {
		if slices.Contains(places, s.Place) { // with other callers
			continue
		}
		places = append(places, s.Place)
		length := max(s.Total.Round(time.Millisecond), time.Millisecond).String()
		if s.Total > s.Longest+time.Millisecond {
			length = "a total of " + length
		}
		phrases = append(phrases, fmt.Sprintf("for %s at %s", length, s.Place))
	}
	if len(phrases) > mostNamed {
		phrases = append(phrases[:mostNamed], "at "+source.Count(len(places)-mostNamed, "other line"))
	}
	return source.List(phrases)
}

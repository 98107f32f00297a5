package trial

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/variations"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// A sleep can keep the two sides of a race further apart than the scheduler ever delays a goroutine. All worlds pass
// then, although the race is still there. So the file of a race lists the program's sleeps, and a trial looks for
// new ones. It can't tell whether a fix relies on any other sleep, so a verdict names those as its assumption.

// bridged is by how much an edit may move goroutines apart, so that holds still bring them together.
const bridged = kernel.LongestHold / 2

// Sleeps returns what a failure file lists as its sleeps. It returns nil if the failure is no race.
func Sleeps(run func(pool.Task) *pool.Outcome, failing plan.Case) []plan.Duration {
	if !mayBeRace(failing) {
		return nil
	}
	sleeps, passes := listSleeps(run, failing)
	if !passes {
		return nil
	}
	lengths := []plan.Duration{}
	for _, s := range ownSleeps(sleeps) {
		lengths = append(lengths, plan.Duration(s.Longest))
	}
	return lengths
}

// mayBeRace reports whether a failure needs no fault, or needs a preemption too.
func mayBeRace(failing plan.Case) bool {
	needsFault := slices.ContainsFunc(failing.Faults, func(f faults.Fault) bool { return f.Kind != faults.Hold })
	return !needsFault || failing.Preemptions() != nil
}

// ownSleeps leaves out the background work of libraries, which differs too much between runs to be compared.
func ownSleeps(all []faults.Sleep) []faults.Sleep {
	return slices.DeleteFunc(slices.Clone(all), func(s faults.Sleep) bool { return s.Background })
}

// listSleeps runs a case, and then other schedules until one passes, since a failure may end its world before some
// sleeps are reached.
func listSleeps(run func(pool.Task) *pool.Outcome, c plan.Case) (sleeps []faults.Sleep, passes bool) {
	const mostSchedules = 8
	c.Until = 0
	unheld := c.Clone()
	unheld.Faults = slices.DeleteFunc(unheld.Faults, func(f faults.Fault) bool { return f.Kind == faults.Hold })
	others := variations.Of(unheld, nil, 0)
	for number := uint64(0); number <= mostSchedules && !passes; number++ {
		o := run(pool.Task{Case: c, Options: worker.Options{Brief: true, ListSleeps: true}})
		sleeps = faults.MergeSleeps(sleeps, o.Sleeps...)
		passes = o.Passed()
		c = others.Schedule(number)
	}
	return sleeps, passes
}

// findNewSleeps looks for sleeps that may hide a race, if no run has shown it.
func (t *Trial) findNewSleeps() {
	if t.file.Sleeps == nil || t.edited || t.Shown().Failure != nil {
		return
	}
	now, _ := listSleeps(t.run, t.Base.Case)
	t.sleeps = unbridged(newSleeps(t.file.Sleeps, ownSleeps(now)))
}

// findAssumedSleeps looks for the sleeps on which a confirmed fix must not rely. An edit may call an old sleep more
// often, and the files of earlier releases don't say which sleeps are old.
func (t *Trial) findAssumedSleeps() {
	if t.file.Sleeps != nil || mayBeRace(t.Base.Case) {
		now, _ := listSleeps(t.run, t.Base.Case)
		t.assumed = unbridged(now)
	}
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

// newSleeps returns the sleeps that were added, or have become much longer. An edit moves lines and renames functions,
// so only lengths are compared. A sleep of random length counts with its shortest, which it need not have had before.
func newSleeps(before []plan.Duration, now []faults.Sleep) (added []faults.Sleep) {
	before = slices.Sorted(slices.Values(before))
	// Sleeps whose lengths are unchanged choose first, and then the longer ones, so that the new one is left over.
	isChanged := func(s faults.Sleep) int {
		if slices.Contains(before, plan.Duration(s.Longest)) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(now, func(a, b faults.Sleep) int {
		return cmp.Or(cmp.Compare(isChanged(a), isChanged(b)), cmp.Compare(b.Longest, a.Longest))
	})
	for _, s := range now {
		i := slices.Index(before, plan.Duration(s.Longest))
		if i < 0 {
			i, _ = slices.BinarySearch(before, plan.Duration(s.Shortest-bridged))
		}
		if i == len(before) {
			added = append(added, s)
		} else {
			before = slices.Delete(before, i, i+1)
		}
	}
	return added
}

// doubtOfSleeps says what the new sleeps mean for the runs that have passed.
func (t *Trial) doubtOfSleeps() string {
	return "That says little, because the failure was a race, and the program now waits " + describeSleeps(t.sleeps) +
		".\nThe scheduler does not delay a goroutine for so long, but a busy machine may. " +
		"Try your fix without that wait."
}

// assumption qualifies the verdict that a fix holds. It returns "" if no sleep could hide a race.
func (t *Trial) assumption() string {
	if t.assumed == nil {
		return ""
	}
	return "\nThat assumes that your fix does not rely on waiting, since a long wait can hide a race from these runs.\n" +
		"The program waits " + describeSleeps(t.assumed) + "."
}

func describeSleeps(sleeps []faults.Sleep) string {
	const mostNamed = 3
	var phrases []string
	for _, s := range sleeps[:min(len(sleeps), mostNamed)] {
		phrases = append(phrases, fmt.Sprintf("for %v at %s", max(s.Total.Round(time.Millisecond), time.Millisecond), s.Place))
	}
	if len(sleeps) > mostNamed {
		phrases = append(phrases, "at "+source.Count(len(sleeps)-mostNamed, "other line"))
	}
	return source.List(phrases)
}

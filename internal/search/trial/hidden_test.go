package trial

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func sleepIn(function string, length time.Duration) faults.Sleep {
	return faults.Sleep{Place: function + ".go:5", Func: function, Shortest: length, Longest: length, Total: length}
}

func waits(sleeps ...faults.Sleep) rule {
	return in(sleepListing, func(_ run, o *results.Outcome) { o.Sleeps = sleeps })
}

// isRace gives a file a failure that needs no fault, and the sleeps that its program had.
func isRace(sleeps ...faults.Sleep) edit {
	return func(f *plan.File) {
		withFaults()(f)
		f.Sleeps = []plan.Sleep{}
		for _, s := range sleeps {
			length := plan.Duration(s.Longest)
			f.Sleeps = append(f.Sleeps, plan.Sleep{Func: s.Func, Longest: length, Passing: length, Total: length})
		}
	}
}

func listsNoSleeps(f *plan.File) { f.Sleeps = nil }

var (
	inAllSchedules = rarity(rate(plan.Schedules, 8, 8))
	oldSleep       = sleepIn("save", time.Second)
	assumesWaits   = replayVerdict{Verdict: worker.Passes, Assumes: true}
)

// sleepRows are about sleeps that an edit has added to a program with a race.
var sleepRows = []replayRow{{
	name: "the fix of a race without any sleep needs no assumption",
	file: []edit{isRace()},
	want: passes, runs: counts{sleepListing: exactly(1), longHold: none},
}, {
	name: "a new sleep of 45 ms hides no race",
	file: []edit{isRace()}, worlds: []rule{waits(sleepIn("load", 45*time.Millisecond))},
	want: passes, runs: counts{longHold: none},
}, {
	name: "a new sleep of more than 45 ms leaves the fix unconfirmed",
	file: []edit{isRace()}, worlds: []rule{waits(sleepIn("load", 46*time.Millisecond))},
	want: doubted(newSleeps),
}, {
	name: "new sleeps add up",
	file: []edit{isRace()},
	worlds: []rule{waits(
		faults.Sleep{Place: "poll.go:5", Func: "poll", Longest: time.Millisecond, Total: 20 * time.Millisecond},
		faults.Sleep{Place: "poll.go:5", Func: "poll", Callers: []string{"main.go:3"}, Total: time.Millisecond},
		sleepIn("a", 10*time.Millisecond), sleepIn("b", 10*time.Millisecond), sleepIn("c", 10*time.Millisecond),
	)},
	want: doubted(newSleeps),
}, {
	name: "a new sleep may hide a race that was lost in all schedules",
	file: []edit{isRace(), inAllSchedules}, worlds: []rule{waits(oldSleep)},
	want: doubted(newSleeps),
}, {
	name: "an old sleep is only named as an assumption",
	file: []edit{isRace(oldSleep)}, worlds: []rule{waits(oldSleep)},
	want: assumesWaits,
}, {
	name: "any sleep may be new if the file of a race lists none",
	file: []edit{isRace(), listsNoSleeps}, worlds: []rule{waits(oldSleep)},
	want: doubted(newSleeps),
}, {
	name: "no sleep is new if the goroutines still run in the order that failed",
	file: []edit{isRace(), listsNoSleeps}, worlds: []rule{hasSavedSchedule, waits(oldSleep)},
	want: passes,
}, {
	name: "a file that lists no sleeps and has failed in all schedules is taken for no race",
	file: []edit{isRace(), listsNoSleeps, inAllSchedules}, worlds: []rule{waits(oldSleep)},
	want: assumesWaits, runs: counts{longHold: none},
}, {
	name:   "a sleep does not matter to a failure that needs only a fault",
	worlds: []rule{waits(oldSleep)},
	want:   passes,
}, {
	name: "the sleeps are not checked for an edited plan",
	file: []edit{isRace(), isEdited}, worlds: []rule{waits(oldSleep)},
	want: passes,
}, {
	name: "the sleeps are not checked while the race still shows",
	file: []edit{isRace()}, worlds: []rule{in(otherSchedule, fails)},
	want: changedIn(otherSchedule), runs: counts{sleepListing: none},
}}

// hasMoments lets a long hold begin at three moments of one goroutine. During each hold, the other goroutines take two
// steps, and the test's first wait ends.
var hasMoments = in(longHold, costs(0), func(r run, o *results.Outcome) {
	if hold := r.LongHold; hold.Nth <= 3 {
		o.Held = &faults.Held{Place: fmt.Sprint("store.go:", hold.Nth), Previous: hold.Nth - 1, Moments: 2}
		if hold.OutlastedWaits == 0 {
			o.Held.LimitingWait = 1
		}
	}
})

// failsIfHeld brings the failure back with some of the holds that begin.
func failsIfHeld(matches func(faults.LongHold) bool) rule {
	return func(r run, o *results.Outcome) {
		if o.Held != nil && matches(*r.LongHold) {
			fails(r, o)
		}
	}
}

func withOldSleep(rules ...rule) []rule { return append([]rule{waits(oldSleep), hasMoments}, rules...) }

var hadOldSleep = []edit{isRace(oldSleep)}

// holdRows are about old sleeps that an edit may have moved, repeated or shortened.
var holdRows = []replayRow{{
	name: "a fix stands if no long hold brings the failure back",
	file: hadOldSleep, worlds: withOldSleep(),
	// Three lengths are tried at three moments, with and without the test's wait. Each moment has two ends, and one
	// more run finds that there is no fourth moment.
	want: assumesWaits, runs: counts{longHold: exactly(3*3*2 + 3*2 + 1)},
}, {
	name: "a hold that outlasts an old sleep brings the failure back",
	file: hadOldSleep,
	worlds: withOldSleep(failsIfHeld(func(h faults.LongHold) bool {
		return h.Nth == 2 && h.Length > time.Second
	})),
	want: doubted(hiddenBySleep),
}, {
	name: "a short hold is tried too, since a long one may leave time for a repair",
	file: hadOldSleep,
	worlds: withOldSleep(failsIfHeld(func(h faults.LongHold) bool {
		return h.Length < time.Second/2
	})),
	want: doubted(hiddenBySleep), runs: counts{longHold: exactly(1)},
}, {
	name: "a hold that ends between two steps of the others brings the failure back",
	file: hadOldSleep,
	worlds: withOldSleep(failsIfHeld(func(h faults.LongHold) bool {
		return h.Nth == 2 && h.EndsAt == 4
	})),
	want: doubted(hiddenBySleep),
}, {
	name: "a hold that outlasts a wait of the test brings the failure back",
	file: hadOldSleep,
	worlds: withOldSleep(failsIfHeld(func(h faults.LongHold) bool {
		return h.Nth == 2 && h.OutlastedWaits == 1
	})),
	want: doubted(hiddenBySleep),
}, {
	name: "a hold that only takes away the time which the test gives the program shows no race",
	file: hadOldSleep,
	worlds: withOldSleep(failsIfHeld(func(h faults.LongHold) bool {
		return h.OutlastedWaits == 1
	})),
	want: assumesWaits,
}, {
	name: "a hold that gives back what an edit has cut from a sleep may outlast all waits of the test",
	file: []edit{isRace(sleepIn("save", 3*time.Second))},
	worlds: withOldSleep(failsIfHeld(func(h faults.LongHold) bool {
		return h.OutlastedWaits > 1 && h.Length > 2*time.Second
	})),
	want: doubted(hiddenBySleep),
}, {
	name: "a hold outlasts a sleep that an edit has repeated",
	file: hadOldSleep,
	worlds: []rule{
		waits(faults.Sleep{Place: "save.go:5", Func: "save", Longest: time.Second, Total: 5 * time.Second}),
		hasMoments, failsIfHeld(func(h faults.LongHold) bool { return h.Length > 5*time.Second }),
	},
	want: doubted(hiddenBySleep),
}, {
	name: "a hold that breaks another check does not count",
	file: hadOldSleep, worlds: withOldSleep(in(longHold, failsOtherwise)),
	want: assumesWaits,
}, {
	name: "the waits of the test itself call for no hold",
	file: []edit{isRace(), func(f *plan.File) {
		f.Sleeps = []plan.Sleep{{Func: "test", Longest: plan.Duration(time.Second)}}
	}},
	worlds: []rule{waits(sleepOfTest), hasMoments},
	want:   assumesWaits, runs: counts{longHold: none},
}, {
	name: "no hold is tried while the failure is too rare to rule out",
	file: []edit{isRace(oldSleep), isRare}, worlds: withOldSleep(),
	want: unfinished, runs: counts{longHold: none},
}, {
	name: "the holds stay within their budget",
	file: hadOldSleep, worlds: withOldSleep(in(longHold, isCostly)),
	want: assumesWaits, runs: counts{longHold: {2, 3}},
}}

var sleepOfTest = faults.Sleep{
	Place: "store_test.go:5", Func: "test", Longest: time.Second, Total: time.Second, OfTest: true,
}

func TestSleepsThatAFileLists(t *testing.T) {
	const second = plan.Duration(time.Second)
	failsAtFirst := in(savedRun, fails)
	sleeps := func(list ...faults.Sleep) rule { return func(_ run, o *results.Outcome) { o.Sleeps = list } }
	preempted := func(f *plan.File) { f.Plan.Preemptions = &plan.Preemptions{Turns: []plan.Number{1}} }
	for _, row := range []struct {
		name   string
		file   []edit
		worlds []rule
		want   []plan.Sleep
		runs   int
	}{{
		name:   "a failure that needs only a fault has no list",
		worlds: []rule{sleeps(oldSleep)},
	}, {
		name: "a failure that needs a preemption too has a list, even without sleeps",
		file: []edit{preempted}, worlds: []rule{failsAtFirst},
		want: []plan.Sleep{}, runs: 2,
	}, {
		name: "a schedule that passes adds the sleeps after the failure",
		file: []edit{withFaults()}, worlds: []rule{failsAtFirst, in(sleepListing, sleeps(oldSleep))},
		want: []plan.Sleep{{Func: "save", Longest: second, Passing: second, Total: second}}, runs: 2,
	}, {
		name: "a sleep that only the failure leads to has no passing length",
		file: []edit{withFaults()}, worlds: []rule{failsAtFirst, in(savedRun, sleeps(oldSleep))},
		want: []plan.Sleep{{Func: "save", Longest: second}}, runs: 2,
	}, {
		name: "a wait of the test has no passing length",
		file: []edit{withFaults()}, worlds: []rule{failsAtFirst, sleeps(sleepOfTest)},
		want: []plan.Sleep{{Func: "test", Longest: second}}, runs: 2,
	}, {
		name: "no other schedule is tried if all of them have failed",
		file: []edit{withFaults(), inAllSchedules}, worlds: []rule{fails, sleeps(oldSleep)},
		want: []plan.Sleep{{Func: "save", Longest: second}}, runs: 1,
	}} {
		t.Run(row.name, func(t *testing.T) {
			s := newScript(t, row.file, row.worlds)
			if got := Sleeps(s.worlds().Do, s.file.File, s.saved); !reflect.DeepEqual(got, row.want) {
				t.Errorf("the file lists %#v; want %#v", got, row.want)
			}
			s.checkRuns(t, counts{anyRun: exactly(row.runs)})
		})
	}
}

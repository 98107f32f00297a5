package trial

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// The edited program has one call in store.go and one in mail.go, and a sweep can kill or stall it at each.
const (
	killInStore  = "kill a at end of 1st sync of a for 1s"
	stallInStore = "stall a at start of 1st sync of a for 1m0s"
	killInMail   = "kill a at end of 1st request of a for 1s"
	stallInMail  = "stall a at start of 1st request of a for 1m0s"
)

func sweptSite(id uint64, file string, lines ...string) faults.SweptSite {
	list, err := faults.ParseAll(lines)
	if err != nil {
		panic(err)
	}
	at := faults.SweptSite{Site: faults.Site{ID: id, File: file}}
	for _, f := range list {
		at.First = append(at.First, faults.SweptFault{Fault: f})
	}
	return at
}

var hasCalls = in(sweepBaseline, func(_ run, o *results.Outcome) {
	o.Sweep = &faults.Sweep{Sites: []faults.SweptSite{
		sweptSite(1, "store.go", killInStore, stallInStore), sweptSite(2, "mail.go", killInMail, stallInMail),
	}}
})

func hasLongTimers(lengths ...time.Duration) rule {
	return in(sweepBaseline, func(_ run, o *results.Outcome) {
		for _, length := range lengths {
			timer := faults.LongTimer{Length: length, Place: "store.go:9", Obstacle: "the test ends first"}
			o.Sweep.LongTimers = append(o.Sweep.LongTimers, timer)
		}
	})
}

func hadLongTimer(f *plan.File) { f.LongTimers = []plan.Duration{plan.Duration(time.Hour)} }

// sweptWith makes a file say that a sweep has found its failure, with a fault in store.go.
func sweptWith(fault string) edit {
	return func(f *plan.File) {
		withFaults(fault)(f)
		f.Swept = true
		f.Cause = &plan.Cause{Sites: []faults.Place{{Name: "the sync in save (store.go:7)"}}}
	}
}

// lostItsCall is the file of a sweep whose variations prove nothing, so that only a new sweep can confirm a fix.
var lostItsCall = []edit{sweptWith(killInStore), neverRecurred}

func withSwept(fault string, rules ...rule) rule {
	hasFault := func(r run) bool { return slices.Contains(faults.Texts(r.Faults), fault) }
	return in(sweptFault, when(hasFault, rules...))
}

// sweepRows are about failures that a sweep has found.
var sweepRows = []replayRow{{
	name: "a sweep finds the failure at the call to which an edit has moved it",
	file: lostItsCall, worlds: []rule{hasCalls, withSwept(killInMail, fails)},
	want: changedIn(sweptFault), runs: counts{sweepBaseline: exactly(1)},
}, {
	name:   "sweeps confirm a fix although the saved fault no longer meets its call",
	file:   []edit{sweptWith(killInStore)},
	worlds: []rule{hasCalls, in(anyVariation, isSkipped)},
	// After 8 failures in 12 runs, three sweeps pass by luck with a chance of 7.7 %, and four with 3.8 %.
	want: passes, runs: counts{sweepBaseline: exactly(4), sweptFault: exactly(8)},
}, {
	name:   "each sweep has another schedule",
	file:   []edit{sweptWith(killInStore)},
	worlds: []rule{hasCalls, in(anyVariation, isSkipped), in(sweptFault, when(hasLuck(2), fails))},
	want:   changedIn(sweptFault),
}, {
	name:   "the sweep of a test tries only the kind of fault that has led to the failure",
	file:   []edit{sweptWith(killInStore), rarity(rate(plan.Schedules, 0, 1))},
	worlds: []rule{hasCalls, withSwept(stallInStore, fails)},
	want:   passes, runs: counts{sweepBaseline: exactly(38)},
}, {
	name: "sweeps that the budget ends too soon leave a doubt, but don't fail the test",
	file: lostItsCall, worlds: []rule{hasCalls},
	want: unclear, runs: counts{sweepBaseline | sweptFault: {590, 610}},
}, {
	name: "a sweep without any fault to try proves nothing",
	file: lostItsCall,
	want: unclear, runs: counts{sweepBaseline: exactly(1)},
}, {
	name: "a test does not sweep a stack",
	file: lostItsCall, worlds: []rule{hasCalls, hasServices},
	want: unclear, runs: counts{sweptFault: none},
}, {
	name: "an edited plan is not swept",
	file: []edit{sweptWith(killInStore), neverRecurred, isEdited}, worlds: []rule{hasCalls},
	want: unclear, runs: counts{sweepBaseline: none},
}, {
	name: "a failure of a storm is not swept",
	file: []edit{neverRecurred}, worlds: []rule{hasCalls},
	want: unclear, runs: counts{sweepBaseline: none},
}, {
	name: "a new timer that no stall outlasts leaves the fix unconfirmed",
	file: []edit{sweptWith(stallInStore)}, worlds: []rule{hasCalls, hasLongTimers(time.Hour)},
	want: doubted(longerTimeout),
}, {
	name:   "an old timer is no reason for doubt, even if it is set a little later",
	file:   []edit{sweptWith(stallInStore), hadLongTimer},
	worlds: []rule{hasCalls, hasLongTimers(time.Hour - time.Second)},
	want:   passes,
}, {
	name:   "an old timer does not excuse a second one of its length",
	file:   []edit{sweptWith(stallInStore), hadLongTimer},
	worlds: []rule{hasCalls, hasLongTimers(time.Hour, time.Hour)},
	want:   doubted(longerTimeout),
}, {
	name: "a long timer can't hide a failure that needs no hanging call",
	file: []edit{sweptWith(killInStore)}, worlds: []rule{hasCalls, hasLongTimers(time.Hour)},
	want: passes,
}}

func hasLuck(luck uint64) func(run) bool { return func(r run) bool { return r.Luck == luck } }

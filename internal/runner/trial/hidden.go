package trial

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// A hiddenRace is a long hold that brings the saved failure back. It is a reason for doubt, and does not fail the test,
// which may rely on timing on purpose.
type hiddenRace struct {
	length time.Duration
	place  string
}

// findHiddenRace holds a goroutine at one scheduling point after the other, for long enough to outlast the program's
// sleeps. That can bring the two sides of a race together again after an edit has moved, repeated or shortened a sleep.
func (t *Trial) findHiddenRace(holds []faults.LongHold, budget time.Duration) {
	if holds == nil || !t.gone() {
		return
	}
	c := withoutHolds(t.Base.Case).Schedule(0)
	limit := t.work + budget
	for nth := 1; ; nth++ {
		for _, hold := range holds {
			if t.work >= limit || t.worlds.Late() {
				return
			}
			hold.Nth = nth
			o := t.run(pool.Task{Case: c, Options: worker.Options{Brief: true, LongHold: &hold}})
			if o.HeldAt == "" {
				return
			}
			if t.file.is(o.Failure) {
				t.hidden = &hiddenRace{hold.Length, o.HeldAt}
				return
			}
		}
	}
}

// longHolds returns those that are tried at each moment. A test may sleep to give the program time, so its own waits
// are outlasted only to give back what an edit has cut from a sleep.
func longHolds(sleeps []faults.Sleep, cut time.Duration) (holds []faults.LongHold) {
	ofProgram := unbridged(slices.DeleteFunc(slices.Clone(sleeps), func(s faults.Sleep) bool { return s.OfTest }))
	for _, length := range holdLengths(ofProgram) {
		holds = append(holds, faults.LongHold{Length: length, Outlasts: ofProgram})
	}
	if cut > bridged {
		length := (cut + kernel.LongestHold).Round(time.Millisecond)
		holds = append(holds, faults.LongHold{Length: length, Outlasts: sleeps, OutlastsTest: true})
	}
	return holds
}

// holdLengths returns growing lengths, of which the last outlasts all sleeps in a row. The shorter ones are needed
// because a long hold may give the others the time to repair what it has broken.
func holdLengths(sleeps []faults.Sleep) (lengths []time.Duration) {
	const growth, longest = 4, 24 * time.Hour
	if sleeps == nil {
		return nil
	}
	all := kernel.LongestHold
	for _, s := range sleeps {
		all = min(all+min(s.Total, longest), longest)
	}
	for length := 250 * time.Millisecond; length < all; length *= growth {
		lengths = append(lengths, length)
	}
	return append(lengths, all.Round(10*time.Millisecond))
}

func (r *hiddenRace) doubt() string {
	return fmt.Sprintf("That says little, because the failure comes back if a goroutine is up to %v late in %s.\n"+
		"The scheduler does not delay a goroutine for so long, but a busy machine may. "+
		"So your fix or your test relies on timing.", r.length, r.place)
}

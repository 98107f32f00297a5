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
	faults.LongHold
	place string
}

// findHiddenRace holds a goroutine at one scheduling point after the other, for long enough to outlast the program's
// sleeps. That brings the two sides of a race together again, whether an edit has moved, repeated or shortened a sleep.
func (t *Trial) findHiddenRace(sleeps []faults.Sleep, work time.Duration) {
	if !t.gone() {
		return
	}
	sleeps = unbridged(slices.DeleteFunc(slices.Clone(sleeps), func(s faults.Sleep) bool { return s.OfTest }))
	c, lengths := withoutHolds(t.Base.Case).Schedule(0), holdLengths(sleeps)
	for nth := 1; lengths != nil; nth++ {
		for _, length := range lengths {
			if t.work >= work || t.worlds.Late() {
				return
			}
			hold := faults.LongHold{Nth: nth, Length: length, Outlasts: sleeps}
			o := t.run(pool.Task{Case: c, Options: worker.Options{Brief: true, LongHold: &hold}})
			if o.HeldAt == "" {
				return
			}
			if t.file.is(o.Failure) {
				t.hidden = &hiddenRace{hold, o.HeldAt}
				return
			}
		}
	}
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
		"The scheduler does not delay a goroutine for so long, but a busy machine may.\n"+
		"So your fix or your test relies on timing. The program waits %s.", r.Length, r.place, describeSleeps(r.Outlasts))
}

package scenario

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/sim/internal/control"
)

// Work that a fault has interrupted may be taken up hours later, by a job that looks for old rows or
// by a broker whose timeout ends. An idle hour of a stack costs as much as a hundred worlds, though,
// because its programs keep polling. So time passes in leaps, and the system runs between them.

// staleAfter is how long a cache may keep a value that has changed, beyond the time for recovery.
const staleAfter = 5 * time.Minute

// Each of these adds up to three hours. Recovery often takes several steps that each wait for the one
// before, such as a timeout and then a backoff, and each step may need a leap.
var (
	fewLeaps  = []time.Duration{staleAfter, 175 * time.Minute}
	manyLeaps = []time.Duration{staleAfter, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute, time.Hour, time.Hour}
)

// An effort says how much a system runs around a leap.
type effort struct {
	steps uint64        // before it, so that a system which is nearly idle needs no leap
	after time.Duration // long enough to reconnect
}

var (
	brief   = effort{0, 2 * time.Second}
	patient = effort{1000, 10 * time.Second}
)

// pass lets some time pass.
func (r *run) pass(d time.Duration, e effort) {
	end, limit := r.world.Elapsed()+d, r.inside.Steps()+e.steps
	for nap := tick; r.world.Elapsed() < end && r.inside.Steps() < limit; nap *= 2 {
		time.Sleep(min(nap, end-r.world.Elapsed()))
	}
	if left := end - r.world.Elapsed(); left > 0 && !slices.Contains(r.Storm.Without, "pause") {
		r.awaitLull()
		if r.inside.Skip(left) {
			r.skipped += left
			control.OfWorld(r.world).EndHalfOpen() // keep-alive would have done so
		}
	}
	time.Sleep(e.after)
}

// tick is the pause of the loops that wait for something.
const tick = 20 * time.Millisecond

// awaitLull waits a little for a moment at which nothing happens, so that a leap interrupts no call.
func (r *run) awaitLull() {
	const lull, tries, ownSteps = 5 * time.Millisecond, 200, 2
	for range tries {
		before := r.inside.Steps()
		time.Sleep(lull)
		if r.inside.Steps()-before <= ownSteps {
			return
		}
	}
}

// repeat calls f at growing intervals until it reports true, for as long as the system may take to recover.
func (r *run) repeat(f func() bool) bool {
	end := r.world.Elapsed() + control.OfWorld(r.world).Shorten(r.Recovery)
	for pause := time.Second; !f(); pause += pause / 2 {
		if r.world.Elapsed() >= end {
			return false
		}
		time.Sleep(min(pause, end-r.world.Elapsed()))
	}
	return true
}

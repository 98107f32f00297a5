package scenario

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
)

// Work that a fault has interrupted may be taken up hours later, by a job that looks for old rows or
// by a broker whose timeout ends. An idle hour of a stack costs as much as a hundred worlds, though,
// because its programs keep polling. So most of the time is skipped, and the system runs between the skips.

// waiting is the part of a run that lets time pass.
type waiting struct {
	// idleRate is how many steps the system took in a second before the first request.
	idleRate float64
	// skipped is for how long the nodes were paused to save time.
	skipped time.Duration
	// mayExit has the nodes whose processes may end after a skip. In a reference, anyMayExit is set instead.
	mayExit    []string
	anyMayExit bool
}

// staleAfter is how long a cache may keep a value that has changed, beyond the time for recovery.
const staleAfter = 5 * time.Minute

// Each of these adds up to three hours. Recovery often takes several steps that each wait for the one
// before, such as a timeout and then a backoff, and each step may need a skip.
var (
	fewSkips  = []time.Duration{staleAfter, 175 * time.Minute}
	manySkips = []time.Duration{staleAfter, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute, time.Hour, time.Hour}
)

// withRounds adds some rounds of a scenario's job to a list of skips, if the skips are too short for that job. Its next
// run may well make up for one that a fault has interrupted.
func withRounds(skips []time.Duration, period time.Duration, rounds int) []time.Duration {
	const allRounds = 2
	if period <= time.Hour {
		return skips
	}
	return slices.Concat(skips, slices.Repeat([]time.Duration{allRounds * period / time.Duration(rounds)}, rounds))
}

// An effort says how much a system runs around a skip.
type effort struct {
	steps uint64        // before it, so that a system which is nearly idle needs no skip
	after time.Duration // long enough to reconnect
}

var (
	brief    = effort{0, 2 * time.Second}
	extended = effort{1000, 10 * time.Second}
)

// pass lets some time pass.
func (r *run) pass(d time.Duration, e effort) {
	if r.isCostly() && r.canSkip(d) {
		e.steps = 0
	}
	end, limit := r.world.Elapsed()+d, r.inside.Steps()+e.steps
	for nap := tick; r.world.Elapsed() < end && r.inside.Steps() < limit; nap *= 2 {
		time.Sleep(min(nap, end-r.world.Elapsed()))
	}
	r.skip(end - r.world.Elapsed())
	time.Sleep(e.after)
}

// isCostly reports whether the pollers of an idle system use up the steps of an extended wait within seconds.
func (r *run) isCostly() bool { return r.idleRate*extended.after.Seconds() > float64(extended.steps) }

// passExtended lets the time of one of manySkips and their rounds pass. A costly system runs for long only after the first
// skip and after the skips of an hour or more. The skips in between merely fire its timers, so that it is a step
// further.
func (r *run) passExtended(d time.Duration) {
	if r.isCostly() && staleAfter < d && d < time.Hour {
		r.pass(d, brief)
	} else {
		r.pass(d, extended)
	}
}

func (r *run) passAll(skips []time.Duration, e effort) {
	for _, d := range skips {
		r.pass(d, e)
	}
}

func (r *run) canSkip(d time.Duration) bool {
	return !slices.Contains(r.Storm.Without, "pause") && r.inside.CanSkip(d)
}

// skip pauses all nodes for some time, if the test allows that.
func (r *run) skip(d time.Duration) {
	if d <= 0 || !r.canSkip(d) {
		return
	}
	r.outlastFaults()
	r.awaitIdleMoment()
	r.inside.Skip(d, func(node string) bool { return r.anyMayExit || slices.Contains(r.mayExit, node) })
	r.skipped += d
	control.OfWorld(r.world).EndHalfOpen() // keep-alive would have done so
}

// jobTime returns how long the system runs after a skip that is a step.
func (r *run) jobTime() time.Duration { return max(r.settle, 5*time.Second) }

// tick is the pause of the loops that wait for something.
const tick = 20 * time.Millisecond

// awaitIdleMoment waits a little for a moment at which nothing happens, so that a skip interrupts no call.
func (r *run) awaitIdleMoment() {
	const moment, tries, ownSteps = 5 * time.Millisecond, 200, 2
	for range tries {
		before := r.inside.Steps()
		time.Sleep(moment)
		if r.inside.Steps()-before <= ownSteps {
			return
		}
	}
}

// outlastFaults waits until the present faults are over. It heals the world if they last too long.
func (r *run) outlastFaults() {
	lasts := r.inside.Lasting()
	for end := r.world.Elapsed() + r.Duration; lasts(); time.Sleep(10 * tick) {
		if r.world.Elapsed() >= end {
			r.world.Heal()
			return
		}
	}
}

// sleep lets the system run, and returns how many steps it took in a second.
func (r *run) sleep(d time.Duration) (rate float64) {
	before := r.inside.Steps()
	time.Sleep(d)
	return float64(r.inside.Steps()-before) / d.Seconds()
}

// repeat calls f at growing intervals until it reports true, for as long as the system may take to recover. Once a
// costly system is as busy as it was before any request, its pollers only repeat themselves, and the rest is skipped.
func (r *run) repeat(f func() bool) bool {
	const (
		minRunning = 8 * time.Second
		busyFactor = 1.5
	)
	began := r.world.Elapsed()
	end := began + control.OfWorld(r.world).Shorten(r.Recovery)
	isIdle := false
	for pause := time.Second; !f(); pause += pause / 2 {
		left := end - r.world.Elapsed()
		if left <= 0 {
			return false
		}
		running := min(pause, left)
		maySkip := r.isCostly() && !r.RunsAllRecovery && r.canSkip(running) && running > brief.after
		if maySkip && isIdle && r.world.Elapsed()-began >= minRunning {
			pause *= 2
			r.skip(min(pause, left) - brief.after)
			running = brief.after
		}
		isIdle = r.sleep(running) <= busyFactor*r.idleRate
	}
	return true
}

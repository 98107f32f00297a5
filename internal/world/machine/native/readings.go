//go:build linux

package native

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// A thread that keeps reading the clock of the vDSO either waits for some time, or times its work. A wait should pass
// quickly, but work must not be slowed down. So now and then the clock stands still for a few readings. A thread that
// only waits then comes back to the same registers and memory, while one that works gets on.

// yieldsInVDSO reports whether the thread has stopped because it has used up its readings.
func (t *Thread) yieldsInVDSO(stop stub.Stop) bool {
	return stop.Why == stub.Called && stop.Trap == syscall.SYS_SCHED_YIELD && t.thread.IP() >= stub.VDSO
}

// tellWorkFromWaiting is called at each stop of the thread, before any other runs. Run lets the thread go on, and the
// result is its last stop.
func (t *Thread) tellWorkFromWaiting(stop stub.Stop, run func() stub.Stop) stub.Stop {
	// A wait that counts its rounds looks like work. After so many yields, or 1.4 virtual seconds, it is a wait anyway.
	const mostYields = 1 << 16
	const settling, longestRound = 8, 8 // readings
	if !t.yieldsInVDSO(stop) {
		t.yields = 0
		return stop
	}
	if t.yields++; t.yields%patientPolls != 0 || t.yields > mostYields {
		return stop
	}
	c := t.system.keeper.Clock()
	next := func() bool {
		c.Step, c.Left = 0, 0
		t.thread.SetResult(0)
		stop = run()
		return t.yieldsInVDSO(stop)
	}
	for range settling { // until it has forgotten the readings before
		if !next() {
			return stop
		}
	}
	if !t.thread.ComesBack(longestRound, next, t.writable()) {
		t.polls = 0
	}
	return stop
}

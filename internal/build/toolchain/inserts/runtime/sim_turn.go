//go:build ignore

package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

// A syncMutex is laid out as a sync.Mutex.
type syncMutex struct {
	_  struct{}
	mu struct {
		state int32 // 1 if it is locked and nobody waits
		sema  uint32
	}
}

// simTurnLocks are the locks that a goroutine has in its turn, the latest last. Nobody waits for
// them in a world, so that all there is to know is what to unlock if the goroutine ends the world,
// or its own node.
type simTurnLocks struct {
	of [8]uintptr
	n  int32
}

// simLockInTurn locks a mutex that goroutines hold only while they keep their turn: no scheduling
// point lies in between.
//
//go:nosplit
func simLockInTurn(m *syncMutex) {
	simHold()
	gp := getg()
	if gp.sim.steered {
		simUses(gp, uintptr(unsafe.Pointer(m)))
	}
	if raceenabled {
		simLockSlow(unsafe.Pointer(m))
		return
	}
	if !atomic.Casint32(&m.mu.state, 0, 1) { // somebody outside of the world has it
		simLocking(gp, uintptr(unsafe.Pointer(m))|simMutex, 0)
		simLockSlow(unsafe.Pointer(m))
		simUnlocked(gp, uintptr(unsafe.Pointer(m)), false)
	}
	t := &gp.sim.inTurn
	if int(t.n) == len(t.of) {
		throw("terrella: a goroutine holds too many of the simulator's locks")
	}
	t.of[t.n] = uintptr(unsafe.Pointer(m))
	t.n++
}

// simUnlockInTurn unlocks what simLockInTurn has locked.
//
//go:nosplit
func simUnlockInTurn(m *syncMutex) {
	if !raceenabled {
		getg().sim.inTurn.drop(uintptr(unsafe.Pointer(m)))
	}
	if raceenabled || !atomic.Casint32(&m.mu.state, 1, 0) {
		simUnlockSlow(unsafe.Pointer(m))
	}
	simRelease()
}

//go:nosplit
func (t *simTurnLocks) drop(lock uintptr) {
	t.n--
	for i, later := t.n, uintptr(0); later != lock; i-- {
		t.of[i], later = later, t.of[i]
	}
}

// unlockAll unlocks them, for a goroutine that will never come back to where it has locked them.
func (t *simTurnLocks) unlockAll() {
	for t.n > 0 {
		simUnlockInTurn((*syncMutex)(unsafe.Pointer(t.of[t.n-1])))
	}
}

// simLockSlow and simUnlockSlow do that for a mutex that somebody outside of the world has or waits
// for, and for all under the race detector. Package internal/sync sets them.
var simLockSlow, simUnlockSlow func(m unsafe.Pointer)

//go:linkname internal_sync_simSetSlow internal/sync.runtime_simSetSlow
func internal_sync_simSetSlow(lock, unlock func(m unsafe.Pointer)) {
	simLockSlow, simUnlockSlow = lock, unlock
}

//go:build ignore

package sync

import (
	"internal/race"
	"sync/atomic"
	"unsafe"
)

//go:linkname runtime_simSetSlow
func runtime_simSetSlow(lock, unlock func(m unsafe.Pointer))

func init() {
	runtime_simSetSlow(func(m unsafe.Pointer) { (*Mutex)(m).simLockInTurn() }, func(m unsafe.Pointer) { (*Mutex)(m).simUnlockInTurn() })
}

// simLockInTurn is Lock without a note of who has the mutex; see package runtime.
func (m *Mutex) simLockInTurn() {
	if race.Enabled {
		m.Lock()
	} else {
		m.lockSlow()
	}
}

func (m *Mutex) simUnlockInTurn() {
	if race.Enabled {
		m.Unlock()
	} else if new := atomic.AddInt32(&m.state, -mutexLocked); new != 0 {
		m.simUnlock(new)
	}
}

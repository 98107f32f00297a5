//go:build ignore

package sync

import (
	"internal/race"
	"sync/atomic"
	"unsafe"
)

// runtime_simOn is above 0 while the process runs a world. Otherwise locks cost what they always do.
//
//go:linkname runtime_simOn runtime.simOn
var runtime_simOn uint32

// runtime_simTries is 0 until TryLock is called in a world.
//
//go:linkname runtime_simTries runtime.simTries
var runtime_simTries uint32

// simSlow reports whether Lock leaves the work to simLock. Under the race detector, which inlines
// no method of a Mutex, Lock itself has the scheduling point.
func simSlow() bool { return !race.Enabled && runtime_simOn != 0 }

// simLock is Lock for a mutex that is locked, or may belong to a world.
func (m *Mutex) simLock() {
	slow := simSlow()
	if slow {
		runtime_simLock(unsafe.Pointer(m))
	}
	if !slow || !atomic.CompareAndSwapInt32(&m.state, 0, mutexLocked) {
		m.lockSlow()
	}
	if runtime_simTries != 0 {
		runtime_simTaken(unsafe.Pointer(m))
	}
}

// simUnlock does what is left of Unlock, for a mutex that others wait for or that may belong to a world.
func (m *Mutex) simUnlock(new int32) {
	if new != 0 {
		m.unlockSlow(new)
	}
	runtime_simUnlock(unsafe.Pointer(m))
}

//go:linkname runtime_simLock
func runtime_simLock(m unsafe.Pointer)

//go:linkname runtime_simTry
func runtime_simTry(m unsafe.Pointer)

//go:linkname runtime_simTried
func runtime_simTried(m unsafe.Pointer)

//go:linkname runtime_simTaken
func runtime_simTaken(m unsafe.Pointer)

//go:linkname runtime_simUnlock
func runtime_simUnlock(m unsafe.Pointer)

//go:linkname runtime_simHandOver
func runtime_simHandOver(m unsafe.Pointer)

//go:linkname runtime_simHold
func runtime_simHold()

//go:linkname runtime_simRelease
func runtime_simRelease()

// A simQuietMutex is a Mutex without scheduling points. Maps that grow once in the life of a
// process, as caches of types do, lock it in the first world that meets a type and in no later one:
// a point there would make a seed's schedule depend on the worlds before it.
type simQuietMutex struct{ mu Mutex }

func (m *simQuietMutex) Lock() {
	runtime_simHold()
	runtime_simTried(unsafe.Pointer(&m.mu))
	if !atomic.CompareAndSwapInt32(&m.mu.state, 0, mutexLocked) {
		m.mu.lockSlow()
	} else if race.Enabled {
		race.Acquire(unsafe.Pointer(&m.mu))
	}
}

func (m *simQuietMutex) Unlock() {
	if race.Enabled {
		race.Release(unsafe.Pointer(&m.mu))
	}
	if new := atomic.AddInt32(&m.mu.state, -mutexLocked); new != 0 {
		m.mu.unlockSlow(new)
	}
	runtime_simUnlock(unsafe.Pointer(&m.mu))
	runtime_simRelease()
}

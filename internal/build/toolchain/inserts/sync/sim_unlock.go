//go:build ignore

package sync

import (
	"internal/race"
	"unsafe"
)

// runtime_simOn is above 0 while the process runs a world. Otherwise nothing here costs any time.
//
//go:linkname runtime_simOn runtime.simOn
var runtime_simOn uint32

// runtime_simTries is 0 until TryLock is called in a world.
//
//go:linkname runtime_simTries runtime.simTries
var runtime_simTries uint32

// simSlow reports whether RLock and RUnlock leave the work to simRLock and simRUnlock. Under the
// race detector, which inlines neither, they have the scheduling points themselves.
func simSlow() bool { return !race.Enabled && runtime_simOn != 0 }

// simRLock is RLock if slow, and else waits for the writer that RLock has met.
func (rw *RWMutex) simRLock(slow bool) {
	if slow {
		runtime_simRLock(unsafe.Pointer(rw))
	}
	if !slow || rw.readerCount.Add(1) < 0 {
		runtime_SemacquireRWMutexR(&rw.readerSem, false, 0)
	}
	if slow && runtime_simTries != 0 {
		runtime_simTaken(unsafe.Pointer(rw))
	}
}

// simRUnlock does what is left of RUnlock, for a mutex that a writer waits for or that may belong to a world.
func (rw *RWMutex) simRUnlock(r int32) {
	if r < 0 {
		rw.rUnlockSlow(r)
	}
	if !race.Enabled {
		runtime_simRUnlock(unsafe.Pointer(rw))
	}
}

// Notes of who holds what; see package runtime.
func runtime_simRLock(rw unsafe.Pointer)
func runtime_simTryR(rw unsafe.Pointer)
func runtime_simTriedR(rw unsafe.Pointer)
func runtime_simTaken(rw unsafe.Pointer)
func runtime_simRUnlock(rw unsafe.Pointer)
func runtime_simLockedFor()
func runtime_simWriter(rw unsafe.Pointer, pending bool)
func runtime_simSetUnlock(f func(lock unsafe.Pointer, way uintptr))

func init() { runtime_simSetUnlock(simUnlock) }

// simUnlock unlocks what a goroutine held that was killed. The ways are those of package runtime.
// A goroutine outside of the world may have unlocked it already, which leaves the world's note behind.
func simUnlock(lock unsafe.Pointer, way uintptr) {
	if way <= 2 && simIsFree(lock, way) {
		return
	}
	switch way {
	case 0:
		(*Mutex)(lock).Unlock()
	case 1:
		(*RWMutex)(lock).RUnlock()
	case 2:
		(*RWMutex)(lock).Unlock()
	case 3:
		// Lock had announced itself and was waiting for readers. Those that have come since wait for it.
		rw := (*RWMutex)(lock)
		if race.Enabled {
			race.Disable()
			defer race.Enable()
		}
		r := rw.readerCount.Add(rwmutexMaxReaders) - rw.readerWait.Swap(0)
		for range r {
			runtime_Semrelease(&rw.readerSem, false, 0)
		}
		rw.w.Unlock()
	case 4:
		(*RWMutex)(lock).readerCount.Add(-1)
	}
}

// simIsFree reports whether nobody holds a lock in the given way.
//
//go:norace
func simIsFree(lock unsafe.Pointer, way uintptr) bool {
	if way == 0 {
		return *(*int32)(lock)&1 == 0 // the bit mutexLocked of its state
	}
	readers := *(*int32)(unsafe.Pointer(&(*RWMutex)(lock).readerCount))
	return way == 1 && readers == 0 || way == 2 && readers >= 0
}

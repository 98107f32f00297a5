//go:build ignore

package sync

import "unsafe"

// Scheduling points of the runtime; see there.
func runtime_simPoint()
func runtime_simPointAt(what unsafe.Pointer, how uint32)
func runtime_simPointOfMap(m unsafe.Pointer, reads bool)
func runtime_simPointOfPool(p unsafe.Pointer)
func runtime_simAdd(home *uint32, delta int)
func runtime_simWait(home *uint32, state unsafe.Pointer)
func runtime_simOutside() uint32
func runtime_simCond(outside uint32)
func runtime_simOnceHome() uint32
func runtime_simOnceShared(once unsafe.Pointer, home uint32) bool
func runtime_simOnceBegin(once unsafe.Pointer) (rand, key uint64)
func runtime_simOnceEnd(rand, key uint64)
func runtime_simUnmarked(rand uint64) (outer uint64)
func runtime_simMarked(outer uint64)

func (m *Map) simPoint(reads bool) { runtime_simPointOfMap(unsafe.Pointer(m), reads) }

// simPoint is a scheduling point of o in a world. It reports whether o is done.
func (o *Once) simPoint() bool {
	if runtime_simOn == 0 {
		return false
	}
	const read, change = 1, 2
	how := uint32(change)
	if o.done.Load() {
		how = read
	}
	runtime_simPointAt(unsafe.Pointer(o), how)
	return o.done.Load()
}

// simLock and simUnlock are no scheduling points: only the first caller of a Once comes to them.
func (o *Once) simLock() {
	outer := runtime_simUnmarked(0)
	o.m.Lock()
	runtime_simLockedFor()
	runtime_simMarked(outer)
}

func (o *Once) simUnlock() {
	outer := runtime_simUnmarked(0)
	o.m.Unlock()
	runtime_simMarked(outer)
}

func (o *Once) simShared() bool {
	return runtime_simOn != 0 && runtime_simOnceShared(unsafe.Pointer(o), o.sim)
}

func (o *Once) simBegin() (rand, key uint64) { return runtime_simOnceBegin(unsafe.Pointer(o)) }

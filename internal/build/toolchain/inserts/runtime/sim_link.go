//go:build ignore

package runtime

import (
	"internal/goarch"
	"internal/runtime/atomic"
	"unsafe"
)

// What other packages of the standard library call.

// simMutexFrame returns the frame below that of the method of sync.Mutex which the program has
// called, for the frame of a function that internal/sync calls. Without the race detector that
// method is inlined, and there is no such frame.
//
//go:nosplit
func simMutexFrame(fp uintptr) uintptr {
	if raceenabled && fp != 0 {
		return *(*uintptr)(unsafe.Pointer(fp))
	}
	return fp
}

// internal_sync_simLock is a scheduling point before m is locked.
//
//go:linkname internal_sync_simLock internal/sync.runtime_simLock
//go:nosplit
func internal_sync_simLock(m unsafe.Pointer) {
	gp := getg()
	if gp.sim.nheld > 0 {
		simNesting(gp)
	}
	gp.sim.what, gp.sim.how = uintptr(m), simTake
	gp.sim.points--
	if gp.sim.points < 0 || gp.sim.observed {
		simPointSlow(gp)
	}
	simLocking(gp, uintptr(m)|simMutex, simMutexFrame(getfp()))
}

// internal_sync_simTry is a scheduling point before it is tried to lock m.
//
//go:linkname internal_sync_simTry internal/sync.runtime_simTry
//go:nosplit
func internal_sync_simTry(m unsafe.Pointer) {
	simTrying(m)
	simPointAt(m, simChange)
}

//go:linkname sync_simTryR sync.runtime_simTryR
//go:nosplit
func sync_simTryR(rw unsafe.Pointer) {
	simTrying(rw)
	simPointAt(rw, simChange)
}

// simTries is 0 until a goroutine of a world tries to lock something.
//
//go:linkname simTries
var simTries uint32

// simTrying notes that a lock is tried. From then on those who take it may lose their turn while
// they have it: otherwise no try would ever fail, if they do nothing with a scheduling point of its
// own. An RWMutex has the address of the Mutex in it.
//
//go:nosplit
func simTrying(lock unsafe.Pointer) {
	if w := simWorldOf(getg()); w != nil {
		w.tried = uintptr(lock)
		atomic.Store(&simTries, 1)
	}
}

//go:linkname internal_sync_simTaken internal/sync.runtime_simTaken
//go:nosplit
func internal_sync_simTaken(m unsafe.Pointer) { simTaken(m) }

//go:linkname sync_simTaken sync.runtime_simTaken
//go:nosplit
func sync_simTaken(rw unsafe.Pointer) { simTaken(rw) }

// simTaken is a scheduling point if the lock, which the goroutine has taken, was tried, or may be
// in another schedule.
//
//go:nosplit
func simTaken(lock unsafe.Pointer) {
	if w := simWorldOf(getg()); w != nil && (w.steer != nil || w.tried == uintptr(lock)) {
		simPointAt(lock, simRead)
	}
}

// internal_sync_simTried notes that m was locked without waiting.
//
//go:linkname internal_sync_simTried internal/sync.runtime_simTried
//go:nosplit
func internal_sync_simTried(m unsafe.Pointer) {
	simLocking(getg(), uintptr(m)|simMutex, simMutexFrame(getfp()))
	simTaken(m)
}

// internal_sync_simUnlock is a scheduling point after m was unlocked.
//
//go:linkname internal_sync_simUnlock internal/sync.runtime_simUnlock
//go:nosplit
func internal_sync_simUnlock(m unsafe.Pointer) {
	gp := getg()
	if gp.sim.handed {
		gp.sim.handed = false
	} else {
		simUnlocked(gp, uintptr(m), false)
	}
	gp.sim.what, gp.sim.how = uintptr(m), simGive
	gp.sim.points--
	if gp.sim.points < 0 || gp.sim.observed {
		simPointSlow(gp)
	}
}

// internal_sync_simHandOver notes that m was unlocked, before the turn goes to the one to whom m is
// handed over: who is killed while he waits for his next turn has m no more.
//
//go:linkname internal_sync_simHandOver internal/sync.runtime_simHandOver
func internal_sync_simHandOver(m unsafe.Pointer) {
	gp := getg()
	simUnlocked(gp, uintptr(m), false)
	gp.sim.handed = true
}

// sync_simRLock is a scheduling point before rw is locked for reading.
//
//go:linkname sync_simRLock sync.runtime_simRLock
//go:nosplit
func sync_simRLock(rw unsafe.Pointer) {
	if gp := getg(); gp.sim.nheld > 0 {
		simNesting(gp)
	}
	simPointAt(rw, simRead)
	fp := getfp()
	if !raceenabled && fp != 0 {
		fp = *(*uintptr)(unsafe.Pointer(fp)) // RLock has called simRLock, and is not inlined itself
	}
	simLocking(getg(), uintptr(rw)|simReader, fp)
}

// sync_simTriedR notes that rw was locked for reading without waiting.
//
//go:linkname sync_simTriedR sync.runtime_simTriedR
//go:nosplit
func sync_simTriedR(rw unsafe.Pointer) {
	simLocking(getg(), uintptr(rw)|simReader, getfp())
	simTaken(rw)
}

// sync_simRUnlock is a scheduling point after a reader has unlocked rw.
//
//go:linkname sync_simRUnlock sync.runtime_simRUnlock
//go:nosplit
func sync_simRUnlock(rw unsafe.Pointer) {
	simUnlocked(getg(), uintptr(rw), true)
	simPointAt(rw, simGive)
}

// sync_simWriter notes that the goroutine that holds rw's mutex becomes, or has become,
// its writer.
//
//go:linkname sync_simWriter sync.runtime_simWriter
//go:nosplit
func sync_simWriter(rw unsafe.Pointer, pending bool) {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil {
		return
	}
	h := w.noteOf(gp, uintptr(rw))
	if h == nil {
		return
	}
	h.lock = uintptr(rw) | simWriter
	if pending {
		h.lock = uintptr(rw) | simPending
	}
	if fp := getfp(); fp != 0 {
		up := *(*uintptr)(unsafe.Pointer(fp))
		h.pc = *(*uintptr)(unsafe.Pointer(up + goarch.PtrSize))
	}
}

//go:linkname internal_sync_simHold internal/sync.runtime_simHold
//go:nosplit
func internal_sync_simHold() { simHold() }

//go:linkname internal_sync_simRelease internal/sync.runtime_simRelease
//go:nosplit
func internal_sync_simRelease() { simRelease() }

//go:linkname internal_godebug_simHold internal/godebug.runtime_simHold
func internal_godebug_simHold() { simHold() }

//go:linkname internal_godebug_simRelease internal/godebug.runtime_simRelease
func internal_godebug_simRelease() { simRelease() }

//go:linkname internal_testlog_simHold internal/testlog.runtime_simHold
func internal_testlog_simHold() { simHold() }

//go:linkname internal_testlog_simRelease internal/testlog.runtime_simRelease
func internal_testlog_simRelease() { simRelease() }

//go:linkname unique_simHold unique.runtime_simHold
func unique_simHold() { simHold() }

//go:linkname unique_simRelease unique.runtime_simRelease
func unique_simRelease() { simRelease() }

//go:linkname sync_simPoint sync.runtime_simPoint
//go:nosplit
func sync_simPoint() { simPoint() }

//go:linkname sync_simPointAt sync.runtime_simPointAt
//go:nosplit
func sync_simPointAt(what unsafe.Pointer, how uint32) { simPointAt(what, how) }

//go:linkname sync_simPointOfMap sync.runtime_simPointOfMap
func sync_simPointOfMap(m unsafe.Pointer, reads bool) {
	if reads {
		simPointFor(m, simRead)
	} else {
		simPointFor(m, simChange)
	}
}

// internal_sync_simPointOfRange is a scheduling point before Range looks at its next entry.
//
//go:linkname internal_sync_simPointOfRange internal/sync.runtime_simPointOfRange
func internal_sync_simPointOfRange(m unsafe.Pointer) { simPointFor(m, simRead) }

// sync_simPointOfPool is a scheduling point before the program uses a pool. What the standard
// library pools, no program can see.
//
//go:linkname sync_simPointOfPool sync.runtime_simPointOfPool
func sync_simPointOfPool(p unsafe.Pointer) {
	if getg().sim.hold == 0 && simCaller(simThroughAtomic) == simProgram {
		simPointOf(p, simChange)
	}
}

// internal_sync_simRealRand returns a random number that no world knows of.
//
//go:linkname internal_sync_simRealRand internal/sync.runtime_simRealRand
func internal_sync_simRealRand() uintptr { return uintptr(cheaprand()) }

//go:linkname sync_simPools sync.runtime_simPools
func sync_simPools() *unsafe.Pointer {
	gp := getg()
	if w := simWorldOf(gp); w != nil {
		return &w.groups[gp.sim.group].pools
	}
	return nil
}

// sync_simDrop draws whether a pool forgets a value. It leaves no mark on the goroutine's random
// numbers, since what is pooled also depends on caches.
//
//go:linkname sync_simDrop sync.runtime_simDrop
func sync_simDrop() bool {
	s := &getg().sim
	return s.apart == 0 && simMix(^s.rand)%32 == 0
}

// sysrand_simFill makes crypto/rand, and keys, nonces and UUIDs with it, follow from the seed. Nothing that
// a test makes in a world is secret.
//
//go:linkname sysrand_simFill crypto/internal/sysrand.runtime_simFill
func sysrand_simFill(b []byte) bool {
	if simWorldOf(getg()) == nil {
		return false
	}
	var x uint64
	for i := range b {
		if i%8 == 0 {
			x, _ = simRand()
			x ^= simSalt()
		}
		b[i] = byte(x >> (i % 8 * 8))
	}
	return true
}

// simHashKey returns the i-th of the keys that all hashes begin with. Since Go 1.27 it is
// package maps that keeps them.
//
//go:linkname simHashKey internal/runtime/maps.simHashKey
func simHashKey(i int) uintptr { return uintptr(simMix(uint64(i+1) * simGolden)) }

// simProcs is the number of processors that a program in a world is told of.
const simProcs = 4

//go:build ignore

package runtime

import (
	"internal/runtime/atomic"
	"internal/runtime/math"
	"internal/runtime/sys"
	_ "unsafe" // for linkname
)

// What ends a real process must end no more than a simulated one: a panic, a fatal error, a fault of the
// processor, a stack or an allocation that is too large. The test binary has a report to write, and other
// tests to run.

// simPanicked hands a panic that nobody has recovered from to the world. It returns if the world does not
// want it.
func simPanicked(arg any) {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || w.onPanic == nil || gp.sim.fatal {
		return
	}
	gp.sim.abandon()
	runningPanicDefers.Add(-1)
	w.onPanic(arg)
}

// simRecovered tells the world of a panic from which the current goroutine recovers. The deferred call has
// returned, and the stack is still that of the panic.
func simRecovered(p *_panic) {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || w.onRecover == nil {
		return
	}
	printed := gp.sim.printsPanic
	gp.sim.printsPanic = false
	sp, pc := sys.GetCallerSP(), sys.GetCallerPC()
	var resumes string
	systemstack(func() {
		var u unwinder
		for u.initAt(pc, sp, 0, gp, unwindSilentErrors); u.valid() && resumes == ""; u.next() {
			if u.frame.sp == uintptr(p.sp) {
				resumes = funcname(u.frame.fn)
			}
		}
	})
	w.onRecover(p.arg, funcNameForPrint(resumes), printed)
}

// simPrintsPanic is called when package fmt has recovered from the panic of a method whose receiver is no nil pointer.
//
//go:linkname simPrintsPanic
func simPrintsPanic() { getg().sim.printsPanic = true }

// simPanics returns the values of the panics that are under way in the current goroutine, the first
// one first. A deferred call may panic, too, or panic again with what it has recovered.
func simPanics() []any {
	var values []any
	for p := getg()._panic; p != nil; p = p.link {
		if !p.goexit {
			values = append([]any{p.arg}, values...)
		}
	}
	return values
}

// simCanFail reports whether the current goroutine is in a world, and in a state in which it can report
// a failure there.
//
//go:nosplit
func simCanFail() bool {
	gp := getg()
	mp, w := gp.m, simWorldOf(gp)
	return w != nil && w.onPanic != nil && !gp.sim.fatal && mp.curg == gp && mp.locks == 0 && mp.mallocing == 0 &&
		mp.preemptoff == "" && mp.throwing == throwTypeNone && gp.syscallsp == 0 && !gp.throwsplit
}

// simFatal is simPanicked for a fatal error of the program's: an unlock of an unlocked mutex, a
// concurrent write to a map.
//
//go:yeswritebarrierrec
func simFatal(msg string) {
	if gp := getg(); simCanFail() {
		gp.sim.abandon()
		gp.bubble.sim.onPanic(simFatalError(msg))
	}
}

// abandon prepares the current goroutine for onPanic. Its end may come at any place, so it drops what it
// was doing for the simulator.
func (s *simG) abandon() {
	s.fatal = true // a panic in onPanic ends the process
	s.inTurn.unlockAll()
	if s.hold > 0 {
		s.hold, s.points = 0, s.pointsHeld
	}
	s.apart = 0
	s.aside = 0
}

// A simFatalError is what onPanic is called with for a fatal error.
type simFatalError string

func (e simFatalError) Error() string { return "fatal error: " + string(e) }
func (e simFatalError) RuntimeError() {}

// simAllocates is called before a large object is allocated. A length that a program has read from a
// damaged file may be more than the machine has, which the runtime would find out too late to go on.
func simAllocates(size uintptr) {
	if w := simWorldOf(getg()); w != nil && w.maxObject != 0 && size > w.maxObject {
		var digits [20]byte
		simFatal("out of memory: one allocation of " + string(itoa(digits[:], uint64(size>>20))) +
			" MB is more than a world may use (Config.MaxMemory)")
	}
	// Assembly code is not counted, but where it computes much, as for a password hash, it does so in large buffers.
	const large, operationsPerByte = 1 << 20, 4
	if gp := getg(); size >= large && simWorldOf(gp) != nil && simCaller(simThroughStd) == simProgram {
		gp.simComputed += uint64(size) * operationsPerByte
	}
}

// simMakesMap is simAllocates for a map, whose room is allocated in many small parts. Go ignores a hint
// that no machine could follow.
func simMakesMap(hint int, groupSize uintptr) {
	if size, overflow := math.MulUintptr(uintptr(hint/8), groupSize); hint > 0 && !overflow && size < maxAlloc/4 {
		simAllocates(size)
	}
}

// simGrows is called on the system stack before the stack of gp grows to a size. If that is too much, it
// ends gp's world, at once or as soon as gp can be stopped. It reports whether gp is in a world.
func simGrows(gp *g, size uintptr) bool {
	w := simWorldOf(gp)
	if w == nil {
		return false
	}
	limit := maxstacksize
	if set := &w.groups[w.process(gp)].settings.maxStack; set.changed {
		limit = min(uintptr(set.value), maxstackceiling)
	}
	if size <= max(limit, simLargestStart) {
		if size >= simSlowStack {
			atomic.Xadd64(&w.growths, 1)
		}
		return true
	}
	if !canPreemptM(gp.m) {
		return size/4 < limit // it is stopped when it grows the next time
	}
	gp.sim.hold = 0
	w.interrupt.Store(uint32(simOverflow))
	gp.syncSafePoint = true
	gopreempt_m(gp) // it does not return
	return true
}

// simSlowStack is the size from which on it takes so long to move a stack that the watchdog has to be told.
const simSlowStack = 32 << 20

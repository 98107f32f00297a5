//go:build ignore

package runtime

import "unsafe"

// simPoint is a scheduling point: the goroutine may lose its turn here.
//
//go:nosplit
func simPoint() { simPointAt(nil, 0) }

// simPointAt is a scheduling point before, or for simGive after, the current goroutine does
// something to what.
//
//go:nosplit
func simPointAt(what unsafe.Pointer, how uint32) {
	gp := getg()
	gp.sim.what, gp.sim.how = uintptr(what), how
	gp.sim.points--
	if gp.sim.points < 0 || gp.sim.observed {
		simPointSlow(gp)
	}
}

// simPointLoad is called where the program reads a value that others may change at any time.
//
//go:nosplit
func simPointLoad(what unsafe.Pointer) { simPointOf(what, simRead) }

// simPointStore is called where it changes an atomic value.
//
//go:nosplit
func simPointStore(what unsafe.Pointer) { simPointOf(what, simStore) }

// simPointLoadFor and simPointStoreFor are called by those methods of sync/atomic that are not
// inlined.
func simPointLoadFor(what unsafe.Pointer)  { simPointFor(what, simRead) }
func simPointStoreFor(what unsafe.Pointer) { simPointFor(what, simStore) }

// simPointLoadStd and simPointStoreStd are called by the packages of the standard library that each
// process initializes. Where there is no process, their variables outlive the world.
func simPointLoadStd(what unsafe.Pointer) {
	if getg().simDelta != 0 {
		simPointOf(what, simRead)
	}
}

func simPointStoreStd(what unsafe.Pointer) {
	if getg().simDelta != 0 {
		simPointOf(what, simStore)
	}
}

// simPointFor is a scheduling point if a process's own code has asked for the operation.
func simPointFor(what unsafe.Pointer, how uint32) {
	if gp := getg(); simWorldOf(gp) != nil && gp.sim.hold == 0 {
		if code := simCaller(simThroughAtomic); code == simProgram || code == simStdOwn && gp.simDelta != 0 {
			simPointOf(what, how)
		}
	}
}

// simPointOf is simPointAt for a value that may lie anywhere: the compiler does not always know its address.
//
//go:nosplit
func simPointOf(what unsafe.Pointer, how uint32) {
	gp := getg()
	if gp.sim.measures || raceenabled && firstmoduledata.covctrs <= uintptr(what) && uintptr(what) < firstmoduledata.ecovctrs {
		return // with the race detector, the compiler can't tell the counters of coverage
	}
	gp.sim.what, gp.sim.how = max(uintptr(what), simAnywhere), how
	gp.sim.points--
	if gp.sim.points < 0 || gp.sim.observed {
		simPointSlow(gp)
	}
}

func simPointSlow(gp *g) {
	w := simWorldOf(gp)
	mp := gp.m
	if w == nil || gp == mp.g0 || gp == mp.gsignal {
		gp.sim.points = 1<<31 - 1
		return
	}
	if gp.sim.hold > 0 {
		if gp.sim.points < 0 { // otherwise only an observer has led here, which must not change the count
			gp.sim.points = 1<<31 - 1
		}
		return
	}
	what, how, yields := gp.sim.what, gp.sim.how, true
	if gp.sim.observed {
		if w.journal != nil && how == simGive {
			simNoteUse(simNoteUnlock, 0, what)
		}
		held := w.observePoint(gp)
		yields = !held && gp.sim.points < 0
		mp = gp.m // the observer may have been preempted, and gone on in another thread
	}
	switch {
	case !yields:
	case mp.locks != 0 || mp.mallocing != 0 || mp.preemptoff != "":
		if how == simStore {
			w.touch(gp, simChange, what) // the first Store of an atomic.Value
		}
		gp.sim.points = 0 // at the next point
	case w.steer != nil:
		w.simSteered(gp)
	case w.empty() && w.retain(gp):
	default:
		mcall(simPoint_m)
	}
	if w.journal != nil {
		simNotePoint(what, how)
	}
}

// simPoint_m is simPoint's continuation on g0.
func simPoint_m(gp *g) {
	trace := traceAcquire()
	if trace.ok() {
		trace.GoPreempt()
	}
	w := simWorldOf(gp)
	casgstatus(gp, _Grunning, _Grunnable)
	if trace.ok() {
		traceRelease(trace)
	}
	dropg()
	simYield(w, gp)
}

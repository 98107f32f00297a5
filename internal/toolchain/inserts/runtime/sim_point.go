//go:build ignore

package runtime

import "unsafe"

// simPoint is a scheduling point: the goroutine may lose its turn here.
//
//go:nosplit
func simPoint() {
	gp := getg()
	gp.sim.points--
	if gp.sim.points < 0 {
		simPointSlow(gp)
	}
}

// simPointLoad is called where the program reads a value that others may change at any time. A
// goroutine's first are scheduling points: the value may change before it is read again. Of the
// later ones, many of which stand in loops that wait for a change, it is one in eight.
//
//go:nosplit
func simPointLoad(what unsafe.Pointer) {
	s := &getg().sim
	s.loads++
	if s.loads < 32 || s.loads%8 == 0 || s.steered {
		simPointRead(what)
	}
}

//go:nosplit
func simPointRead(what unsafe.Pointer) {
	if !simBesideNodes(getg()) {
		simPointOf(what, simRead)
	}
}

// simPointStore is called where it changes such a value.
//
//go:nosplit
func simPointStore(what unsafe.Pointer) {
	if !simBesideNodes(getg()) {
		simPointOf(what, simChange)
	}
}

// simPointOf is simPointAt for a value that may lie anywhere: the compiler does not always know its address.
//
//go:nosplit
func simPointOf(what unsafe.Pointer, how uint32) {
	s := &getg().sim
	s.what, s.how = max(uintptr(what), simAnywhere), how
	simPoint()
}

// simBesideNodes reports whether gp works on the real machine. How many atomic operations it makes
// may depend on that. It is so for the test's own function in a world that has nodes, and for what
// init functions have started for it: a library may measure how busy the machine is.
//
//go:nosplit
func simBesideNodes(gp *g) bool {
	if gp.bubble == nil {
		return false
	}
	w := &gp.bubble.sim
	return gp.sim.group == 0 && w.nodes || gp.sim.group != 0 && gp.sim.group == w.inits
}

func simPointSlow(gp *g) {
	w := simWorldOf(gp)
	mp := gp.m
	if w == nil || gp == mp.g0 || gp == mp.gsignal {
		gp.sim.points = 1<<31 - 1
		return
	}
	if gp.sim.hold > 0 {
		gp.sim.points = 1<<31 - 1
		return
	}
	if w.steer != nil && mp.locks == 0 && mp.mallocing == 0 && mp.preemptoff == "" {
		w.simSteered(gp)
		return
	}
	if mp.locks != 0 || mp.mallocing != 0 || mp.preemptoff != "" {
		gp.sim.points = 0 // at the next point
		return
	}
	if w.empty() && w.retain(gp) {
		return
	}
	mcall(simPoint_m)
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

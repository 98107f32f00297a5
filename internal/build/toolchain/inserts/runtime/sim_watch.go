//go:build ignore

package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

// What the watchdog, which runs outside of worlds, asks.

// simProgress returns a number that grows while a world gets on.
func simProgress(p unsafe.Pointer) uint64 {
	w := &(*synctestBubble)(p).sim
	return atomic.Load64(&w.step) + atomic.Load64(&w.growths)
}

// simInterrupt asks the goroutine that has a world's turn to give it up, or the world to
// end. That happens when the goroutine next comes to a point at which it can be preempted.
func simInterrupt(p unsafe.Pointer, why simOutcome) {
	b := (*synctestBubble)(p)
	b.sim.interrupt.Store(uint32(why))
	systemstack(func() { b.sim.rouse() })
	mp := acquirem() // allp may not change meanwhile
	for _, pp := range allp {
		if pp == nil {
			continue
		}
		if m := pp.m.ptr(); m != nil {
			if gp := m.curg; gp != nil && gp.bubble == b {
				preemptone(pp)
			}
		}
	}
	releasem(mp)
}

// simTurnOf tells about the goroutine that has a world's turn: its number, its group, and, in buf,
// its stack. It stops all goroutines for a moment.
func simTurnOf(p unsafe.Pointer, buf []byte) (n int) {
	w := &(*synctestBubble)(p).sim
	stw := stopTheWorld(stwAllGoroutinesStack)
	gp := w.turn.ptr()
	if gp != nil && gp.bubble == (*synctestBubble)(p) {
		systemstack(func() { n = simPrintStack(gp, buf) })
	}
	startTheWorld(stw)
	return n
}

// simSample returns a world's time, and the group and the label of the goroutine that has its turn.
// The world runs on meanwhile, so the results may be of different steps.
func simSample(p unsafe.Pointer) (now int64, group uint32, label string, ok bool) {
	b := (*synctestBubble)(p)
	now = b.now
	gp := b.sim.turn.ptr()
	if gp == nil || gp.bubble != b {
		return now, 0, "", false
	}
	if l := gp.sim.label; l != nil {
		label = *l
	}
	return now, gp.sim.group, label, true
}

// simLabel sets what simSample says of the current goroutine, and returns the label before.
func simLabel(label *string) (before *string) {
	if gp := getg(); simWorldOf(gp) != nil {
		before, gp.sim.label = gp.sim.label, label
	}
	return before
}

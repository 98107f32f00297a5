//go:build ignore

package runtime

import (
	"internal/abi"
	"unsafe"
)

// simStacks writes the stacks of a world's goroutines into buf, in the order in which they were created,
// each under a line "goroutine NUMBER GROUP [REASON]:". Before that stands a line of simPrintWait. It returns the
// bytes written. The world has ended, or the current goroutine is the one that has its turn.
func simStacks(p unsafe.Pointer, buf []byte) int {
	w := &(*synctestBubble)(p).sim
	var gps []*g
	for i := range w.groups {
		for gp := w.groups[i].first.ptr(); gp != nil; gp = gp.sim.next.ptr() {
			gps = append(gps, gp)
		}
	}
	for i := 1; i < len(gps); i++ {
		for j := i; j > 0 && gps[j].sim.num < gps[j-1].sim.num; j-- {
			gps[j], gps[j-1] = gps[j-1], gps[j]
		}
	}
	n := 0
	self := getg()
	stw := stopTheWorld(stwAllGoroutinesStack)
	systemstack(func() {
		for _, gp := range gps {
			if gp == self {
				continue
			}
			n += simPrintWait(gp, buf[n:])
			n += simPrintStack(gp, buf[n:])
		}
	})
	startTheWorld(stw)
	return n
}

// simPrintWait writes the line "wait SINCE TURNS WAKER CHANNEL TIMED". The channel is the first that gp waits for, and
// TIMED says whether one of them is a timer's.
func simPrintWait(gp *g, buf []byte) int {
	simPrintTo(buf)
	var first *hchan
	timed := false
	for sg := gp.waiting; sg != nil; sg = sg.waitlink {
		if c := simChan(sg); c != nil {
			if timed = timed || c.timer != nil; first == nil {
				first = c
			}
		}
	}
	print("wait ", gp.sim.since, " ", gp.sim.epoch, " ", gp.sim.waker, " ", uint64(uintptr(unsafe.Pointer(first))), " ", timed, "\n")
	return simPrintTo(nil)
}

// simPrintStack writes one goroutine's stack. It runs on the system stack while all goroutines stand still.
func simPrintStack(gp *g, buf []byte) int {
	g0 := getg()
	g0.m.traceback = 1
	simPrintTo(buf)
	reason := "runnable"
	switch readgstatus(gp) &^ _Gscan {
	case _Gwaiting:
		reason = gp.waitreason.String()
	case _Gsyscall:
		reason = "system call"
	case _Grunnable:
		if gp.sim.late {
			reason = "runnable, late"
		}
	}
	print("goroutine ", gp.sim.num, " ", gp.sim.group, " [", reason, "]:\n")
	traceback(^uintptr(0), ^uintptr(0), 0, gp)
	print("\n")
	g0.m.traceback = 0
	return simPrintTo(nil)
}

// simHidesArgs prints "..." in place of a function's arguments, which may be addresses, if first, which
// describes them, says that there are any. It reports false outside of worlds.
func simHidesArgs(first uint8) bool {
	if gp := getg().m.curg; gp == nil || simWorldOf(gp) == nil {
		return false
	}
	if first != abi.TraceArgsEndSeq {
		print("...")
	}
	return true
}

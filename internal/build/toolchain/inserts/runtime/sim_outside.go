//go:build ignore

package runtime

import (
	"internal/runtime/sys"
	"unsafe"
)

// Goroutines of a world may wait for what was made outside of it: a channel, a timer, a WaitGroup.
// While others can run, or time can move, that makes no difference. When nobody can, the world has not
// ended: its thread leaves, and who wakes a goroutine from outside has the world go on.

// awaitsOutside reports whether a goroutine waits for something that was made outside.
func (w *simWorld) awaitsOutside() bool {
	for i := range w.groups {
		if w.groups[i].frozen {
			continue
		}
		for gp := w.groups[i].first.ptr(); gp != nil; gp = gp.sim.next.ptr() {
			if w.outside(gp) {
				return true
			}
		}
	}
	return false
}

func (w *simWorld) outside(gp *g) bool {
	switch gp.waitreason {
	case waitReasonChanReceive, waitReasonChanSend, waitReasonSelect:
	case waitReasonSyncCondWait:
		return gp.sim.foreign
	case waitReasonSyncWaitGroupWait:
		sg := gp.waiting
		return sg != nil && *(*uint32)(add(simElem(sg), 4)) != uint32(gp.bubble.id) // WaitGroup.sim, behind its sema
	default:
		return false
	}
	for sg := gp.waiting; sg != nil; sg = sg.waitlink {
		if c := simChan(sg); c != nil && c.bubble == nil {
			return true
		}
	}
	return false
}

// leave has nobody hold the turn until rouse is called. It returns false if that has happened already.
func (w *simWorld) leave() bool {
	w.asleep = true
	w.away.Store(1)
	if w.remote.Load() != 0 || w.interrupt.Load() != 0 {
		return !w.away.CompareAndSwap(1, 0)
	}
	return true
}

// rouse has a world go on that nobody is in.
func (w *simWorld) rouse() {
	if w.away.Load() == 1 && w.away.CompareAndSwap(1, 0) {
		ready(w.host, 0, true)
	}
}

// simGoOutside starts f in no world, as if the caller of simRun had done so.
func simGoOutside(f func()) {
	host, pc := simMustWorld("Outside").host, sys.GetCallerPC()
	systemstack(func() {
		newg := newproc1(*(**funcval)(unsafe.Pointer(&f)), host, pc, false, waitReasonZero)
		runqput(getg().m.p.ptr(), newg, false)
		wakep()
	})
}

// simAsk notes that a goroutine asks the timer of c, which fires by real time if it is one of outside.
func simAsk(c *hchan) {
	if c.bubble == nil {
		if w := simWorldOf(getg()); w != nil {
			w.served = true
		}
	}
}

// simOver reports whether b is a world that has ended. To close its channels and stop its timers does
// no harm then.
func simOver(b *synctestBubble) bool { return b.sim.on && b.sim.over }

// sync_simAdd is a scheduling point before the counter of a WaitGroup changes, and notes whose it is.
//
//go:linkname sync_simAdd sync.runtime_simAdd
func sync_simAdd(home *uint32, delta int) {
	simPointAt(unsafe.Pointer(home), simCount)
	if gp := getg(); delta > 0 && simWorldOf(gp) != nil {
		*home = uint32(gp.bubble.id)
	}
}

// sync_simWait is a scheduling point before a WaitGroup is waited for.
//
//go:linkname sync_simWait sync.runtime_simWait
func sync_simWait(home *uint32, state unsafe.Pointer) {
	s := &getg().sim
	s.counter = uintptr(state)
	simPointAt(unsafe.Pointer(home), simAwait)
}

// sync_simOutside returns 1 outside of worlds, for a Cond that is made there.
//
//go:linkname sync_simOutside sync.runtime_simOutside
func sync_simOutside() uint32 {
	if simWorldOf(getg()) == nil {
		return 1
	}
	return 0
}

// sync_simCond notes that the current goroutine is about to wait for a Cond from outside, or not any more.
//
//go:linkname sync_simCond sync.runtime_simCond
func sync_simCond(outside uint32) { getg().sim.foreign = outside != 0 }

// context_simHome tells worlds apart. It returns 0 outside.
//
//go:linkname context_simHome context.runtime_simHome
func context_simHome() uint64 {
	if gp := getg(); simWorldOf(gp) != nil {
		return gp.bubble.id
	}
	return 0
}

// context_simDisown makes a channel one of outside.
//
//go:linkname context_simDisown context.runtime_simDisown
func context_simDisown(c chan struct{}) {
	(*(**hchan)(unsafe.Pointer(&c))).bubble = nil
}

// context_simGroup returns the group of the current goroutine.
//
//go:linkname context_simGroup context.runtime_simGroup
func context_simGroup() uint32 { return getg().sim.group }

// context_simStart starts f as a goroutine of another group, unless that was killed. It returns false if
// group is the current goroutine's.
//
//go:linkname context_simStart context.runtime_simStart
func context_simStart(group uint32, f func()) bool {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || group == gp.sim.group {
		return false
	}
	if !w.groups[group].dead {
		own := gp.sim.group
		gp.sim.group = group
		gp.sim.hold++ // the go statement is a scheduling point
		go f()
		gp.sim.group = own
		gp.sim.hold--
	}
	return true
}

//go:linkname context_simLook context.runtime_simLook
func context_simLook(c unsafe.Pointer) { simPointLoad(c) }

// context_simMeet is a scheduling point in worlds that go through all schedules. In others a lock
// or a channel is near.
//
//go:linkname context_simMeet context.runtime_simMeet
func context_simMeet(c unsafe.Pointer, ends bool) {
	switch {
	case !getg().sim.steered:
	case ends:
		simPointAt(c, simChange)
	default:
		simPointAt(c, simRead)
	}
}

//go:linkname context_simUnmarked context.runtime_simUnmarked
func context_simUnmarked(rand uint64) (outer uint64) { return simUnmarked(rand) }

//go:linkname context_simMarked context.runtime_simMarked
func context_simMarked(outer uint64) { simMarked(outer) }

// simInPlainBubble reports whether gp is in a bubble of package synctest, and not in a world.
func (gp *g) simInPlainBubble() bool { return gp.bubble != nil && !gp.bubble.sim.on }

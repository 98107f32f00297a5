//go:build ignore

package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

// A simSteer has a world run one schedule of many, and notes what its goroutines do to what they
// share: two schedules that differ only in the order of steps that have nothing to do with each
// other are the same. Each step begins at a scheduling point and ends at the next. Keep in sync
// with internal/kernel, which chooses the schedules.
type simSteer struct {
	script []uint32   // who runs in the first steps, by the numbers of goroutines
	asleep []uint32   // who need not run after that, until something is done that has to do with what they are about to do
	ran    []uint32   // who ran, in each step
	could  []simTouch // who could have run; how is 1 for those asleep
	did    []simTouch // what was done in each step
	spent  bool       // all who could run were asleep: this schedule is known
	full   bool       // there was no more room
}

// A simTouch is something that a goroutine does to something that others may use.
type simTouch struct {
	step uint32
	who  uint32
	how  uint32
	what uintptr
}

// The ways of simTouch.how. Keep in sync with internal/kernel.
const (
	simRead   = 1 + iota // commutes with itself
	simChange            // with nothing
	simTake              // a mutex is locked: waits until it is free
	simGive              // and unlocked
	simCount             // the counter of a wait group changes: commutes with itself
	simAwait             // it is waited for: waits until it is 0
	simBegets            // a goroutine, whose number is what, is made or may go on
	simAny               // nobody knows yet: a select statement
)

// simAnywhere is simTouch.what for a value whose address is unknown. Keep in sync with internal/kernel.
const simAnywhere = 1

// simPointAt is a scheduling point before, or for simGive after, the current goroutine does
// something to what.
//
//go:nosplit
func simPointAt(what unsafe.Pointer, how uint32) {
	s := &getg().sim
	s.what, s.how = uintptr(what), how
	simPoint()
}

// touch notes something in the current step.
//
//go:nowritebarrierrec
func (w *simWorld) touch(gp *g, how uint32, what uintptr) {
	s := w.steer
	if s == nil || what == 0 {
		return
	}
	n := len(s.did)
	if n == cap(s.did) {
		s.full = true
		return
	}
	s.did = s.did[:n+1]
	s.did[n] = simTouch{uint32(len(s.ran)) - 1, uint32(gp.sim.num), how, what}
}

// simSteered is a scheduling point in a world that is steered.
func (w *simWorld) simSteered(gp *g) {
	s := &gp.sim
	how, what := s.how, s.what
	s.what = 0
	if how == simGive {
		w.touch(gp, how, what)
	}
	s.wants, s.wantsHow = what, how
	if how == simGive {
		s.wants = 0
	}
	if len(w.heap) > 0 {
		mcall(simPoint_m)
	} else {
		simTurn(w, gp)
	}
	s.wants = 0
	if how != simGive && how != simAny {
		w.touch(gp, how, what)
	}
}

// simSelects notes the channels of a select statement.
func simSelects(cas0 *scase, n int) {
	gp := getg()
	if !gp.sim.steered {
		return
	}
	for _, c := range (*[1 << 16]scase)(unsafe.Pointer(cas0))[:n:n] {
		simWorldOf(gp).touch(gp, simChange, uintptr(unsafe.Pointer(c.c)))
	}
}

// waitsFirst reports whether gp is about to do what it would have to wait for.
func (s *simG) waitsFirst() bool {
	switch {
	case s.wants == 0:
	case s.wantsHow == simTake:
		return atomic.Load((*uint32)(unsafe.Pointer(s.wants)))&1 != 0 // mutexLocked
	case s.wantsHow == simAwait:
		return *(*uint64)(unsafe.Pointer(s.counter))>>32 != 0
	}
	return false
}

// popSteered takes the goroutine that runs next out of the queue; nil if there is none, or the
// schedule need not go on.
func (w *simWorld) popSteered() *g {
	s := w.steer
	if len(w.heap) == 0 {
		return nil
	}
	step := len(s.ran)
	if step == cap(s.ran) || len(s.could)+len(w.heap) > cap(s.could) {
		s.full = true
	}
	if s.full {
		return nil
	}
	if step >= len(s.script) {
		w.stir(uint32(step) - 1)
	}
	for i := range w.heap {
		if gp := w.heap[i].gp.ptr(); w.groups[gp.sim.group].hidden {
			return w.remove(i) // the simulator's own work is done at once
		}
	}
	best, free, asleep := -1, false, false
	for i := range w.heap {
		gp := w.heap[i].gp.ptr()
		if gp.sim.waitsFirst() {
			continue
		}
		free = true
		n := len(s.could)
		s.could = s.could[:n+1]
		s.could[n] = simTouch{step: uint32(step), who: uint32(gp.sim.num)}
		switch {
		case step < len(s.script):
			if uint64(s.script[step]) == gp.sim.num {
				best = i
			}
		case s.sleeps(uint32(gp.sim.num)):
			asleep = true
			s.could[n].how = 1
		case best < 0 || gp == w.turn.ptr() || w.heap[best].gp != w.turn && gp.sim.num < w.heap[best].gp.ptr().sim.num:
			best = i // go on with the same one, if that is possible
		}
	}
	if best < 0 && asleep {
		s.spent = true
		return nil
	}
	if best < 0 && !free {
		best = 0 // they wait for each other, or for time
	}
	if best < 0 {
		s.full = true // the script does not fit
		return nil
	}
	gp := w.remove(best)
	s.ran = s.ran[:step+1]
	s.ran[step] = uint32(gp.sim.num)
	if gp.sim.waits.lock != 0 {
		w.touch(gp, simTake, gp.sim.waits.lock&^7)
	}
	return gp
}

// remove takes an entry out of the middle of the queue.
func (w *simWorld) remove(i int) *g {
	gp := w.heap[i].gp.ptr()
	last := len(w.heap) - 1
	moved := w.heap[last]
	w.heap = w.heap[:last]
	if i < last {
		w.down(i, moved)
		w.up(i, w.heap[i])
	}
	w.groups[gp.sim.group].ready--
	return gp
}

func (s *simSteer) sleeps(num uint32) bool {
	for _, who := range s.asleep {
		if who == num {
			return true
		}
	}
	return false
}

// stir wakes those who are about to do something that has to do with what was done in a step.
func (w *simWorld) stir(step uint32) {
	s := w.steer
	for i := len(s.did) - 1; i >= 0 && s.did[i].step == step; i-- {
		for _, e := range w.heap {
			gp := e.gp.ptr()
			if !simDepend(simTouch{how: gp.sim.wantsHow, what: gp.sim.wants}, s.did[i]) {
				continue
			}
			for j, who := range s.asleep {
				if uint64(who) == gp.sim.num {
					s.asleep[j] = 0
				}
			}
		}
	}
}

// simDepend reports whether the order of two actions matters.
func simDepend(a, b simTouch) bool {
	switch {
	case a.what == 0 || b.how == simBegets:
		return false
	case a.how == simAny:
		return true
	}
	same := a.what == b.what || a.how <= simChange && b.how <= simChange && (a.what == simAnywhere || b.what == simAnywhere)
	return same && !(a.how == b.how && (a.how == simRead || a.how == simCount))
}

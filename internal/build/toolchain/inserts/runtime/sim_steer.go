//go:build ignore

package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

// A simSteer has a world run one schedule of many, and notes what its goroutines do to what they
// share: two schedules that differ only in the order of steps that have nothing to do with each
// other are the same. Each step begins at a scheduling point and ends at the next. Keep in sync
// with internal/world/kernel, which chooses the schedules.
type simSteer struct {
	script []uint32   // who runs in the first steps, by the numbers of goroutines; see simCaseShift
	asleep []uint32   // who need not run after that, until something is done that has to do with what they are about to do; see simLightly
	ran    []uint32   // who ran, in each step
	could  []simTouch // who could have run; how is 1 for those asleep, and what is the group
	did    []simTouch // what was done in each step
	spent  bool       // all who could run were asleep: this schedule is known
	full   bool       // there was no more room
	lost   bool       // the script does not fit
	fair   bool       // goroutines that spin need not run; see simLoop
}

// A simTouch is something that a goroutine does to something that others may use.
type simTouch struct {
	step   uint32
	who    uint32
	how    uint32
	origin uint32
	what   uintptr
}

// Values of simTouch.origin, besides 0. Keep in sync with internal/world/kernel.
const (
	simAnnounced = 1 + iota // the scheduling point at which the step began
	simOfDevice             // a lock of the simulator
)

// simCaseShift is where an entry of a script has which of the ready cases of a select statement is
// taken. Keep in sync with internal/world/kernel.
const simCaseShift = 20

// simLightly is set for a goroutine that is asleep, and whose step does more than its scheduling
// point tells. Anything wakes it. Keep in sync with internal/world/kernel.
const simLightly = 1 << 31

// The ways of simTouch.how. Keep in sync with internal/world/kernel.
const (
	simRead   = 1 + iota // commutes with itself
	simChange            // with nothing
	simTake              // a mutex is locked: waits until it is free
	simGive              // and unlocked
	simCount             // the counter of a wait group changes: commutes with itself
	simAwait             // it is waited for: waits until it is 0
	simBegets            // a goroutine, whose number is what, is made or may go on
	simCases             // a select statement has as many cases that are ready as what says
	simStops             // the group what is killed or frozen
	simAny               // nobody knows yet: a select statement
	simStore             // an atomic value is written: noted as simChange
)

// Values of simTouch.what that are no addresses.
const (
	simAnywhere    = 1 + iota // a value whose address is unknown; keep in sync with internal/world/kernel
	simRealMachine            // all that the real machine has
	simAnyDevice              // see simUses and simOnlyFile
)

// touch notes something in the current step.
//
//go:nowritebarrierrec
func (w *simWorld) touch(gp *g, how uint32, what uintptr) { w.touchAs(gp, how, what, 0) }

//go:nowritebarrierrec
func (w *simWorld) touchAs(gp *g, how uint32, what uintptr, origin uint32) {
	s := w.steer
	if s == nil || what == 0 {
		return
	}
	t := simTouch{uint32(len(s.ran)) - 1, uint32(gp.sim.num), how, origin, what}
	n := len(s.did)
	for i := n - 1; origin == simOfDevice && i >= 0 && s.did[i].step == t.step; i-- {
		if s.did[i] == t {
			return
		}
	}
	if n == cap(s.did) {
		s.full = true
		return
	}
	s.did = s.did[:n+1]
	s.did[n] = t
}

// simSteered is a scheduling point in a world that is steered.
func (w *simWorld) simSteered(gp *g) {
	s := &gp.sim
	how, what, stores := s.how, s.what, uintptr(0)
	if how == simStore {
		how, stores = simChange, what
	}
	at := w.arrive(gp)
	s.wants, s.wantsHow = what, how
	if how == simGive {
		w.touch(gp, how, what)
		s.wants = 0
	}
	if len(w.heap) > 0 || w.spins(gp) {
		mcall(simPoint_m)
	} else {
		simTurn(w, gp)
	}
	s.wants = 0
	w.depart(gp, at, stores)
	if how != simGive && how != simAny {
		w.touchAs(gp, how, what, simAnnounced)
	}
}

// simChoose has the script decide which case a select statement takes, if several are ready. It
// moves that case to the front of the order in which they are tried.
func simChoose(cases []scase, order []uint16, sends int) {
	gp := getg()
	if !gp.sim.steered || gp.sim.hold > 0 {
		return
	}
	w := &gp.bubble.sim
	s := w.steer
	if w.groups[gp.sim.group].hidden || simReadyCase(cases, sends, 1) < 0 {
		return
	}
	if w.chose == w.step { // a step has one choice
		gp.sim.wants, gp.sim.wantsHow = simAnywhere, simAny
		mcall(simPoint_m)
		gp.sim.wants = 0
		simSelects(&cases[0], len(cases))
	}
	w.chose = w.step
	ready := 0
	for simReadyCase(cases, sends, ready) >= 0 {
		ready++
	}
	w.touch(gp, simCases, uintptr(ready))
	step, choice := len(s.ran)-1, uint32(0)
	if step < len(s.script) {
		choice = s.script[step] >> simCaseShift
	}
	s.ran[step] |= choice << simCaseShift
	chosen := simReadyCase(cases, sends, int(choice))
	for i, c := range order {
		if int(c) == chosen {
			order[0], order[i] = order[i], order[0]
		}
	}
}

// simReadyCase returns the index of a case that is ready, after skipping some that are; -1 if there
// is none.
func simReadyCase(cases []scase, sends, skip int) int {
	for i, sc := range cases {
		c := sc.c
		if c == nil || c.closed == 0 && (i < sends && full(c) || i >= sends && c.qcount == 0 && c.sendq.first == nil) {
			continue
		}
		if skip--; skip < 0 {
			return i
		}
	}
	return -1
}

// simSelects notes the channels of a select statement.
func simSelects(cas0 *scase, n int) {
	gp := getg()
	if !gp.sim.steered || gp.sim.apart > 0 {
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
			w.news++
			return w.remove(i) // the simulator's own work is done at once
		}
	}
	fair := s.fair && step >= len(s.script)
	if w.onlySpinners() {
		if next := simNextTimer(&w.heap[0].gp.ptr().bubble.timers); next != 0 && next != maxWhen {
			return nil // they wait for time to pass
		}
		fair = false
	}
	best, free, asleep := -1, false, false
	for i := range w.heap {
		gp := w.heap[i].gp.ptr()
		if gp.sim.waitsFirst() || fair && w.spins(gp) {
			continue
		}
		free = true
		n := len(s.could)
		s.could = s.could[:n+1]
		s.could[n] = simTouch{step: uint32(step), who: uint32(gp.sim.num), what: uintptr(gp.sim.group)}
		switch {
		case step < len(s.script):
			if uint64(s.script[step]&(1<<simCaseShift-1)) == gp.sim.num {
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
		s.full, s.lost = true, true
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
		if who&^simLightly == num {
			return true
		}
	}
	return false
}

// stir wakes those who are about to do something that has to do with what was done in a step.
func (w *simWorld) stir(step uint32) {
	s := w.steer
	for i := len(s.did) - 1; i >= 0 && s.did[i].step == step; i-- {
		if how := s.did[i].how; how == simBegets || how == simCases {
			continue
		}
		for _, e := range w.heap {
			gp := e.gp.ptr()
			depends := simDepend(simTouch{how: gp.sim.wantsHow, what: gp.sim.wants}, s.did[i])
			for j, who := range s.asleep {
				if uint64(who&^simLightly) == gp.sim.num && (depends || who&simLightly != 0) {
					s.asleep[j] = 0
				}
			}
		}
	}
}

// simDepend reports whether the order of two actions matters.
func simDepend(a, b simTouch) bool {
	switch {
	case a.what == 0:
		return false
	case a.how == simAny, b.how == simStops:
		return true
	}
	same := a.what == b.what || a.how <= simChange && b.how <= simChange && (a.what == simAnywhere || b.what == simAnywhere)
	return same && !(a.how == b.how && (a.how == simRead || a.how == simCount))
}

//go:build ignore

package runtime

// A simObserver is told what the goroutines of a program do, and may hold them at scheduling points.
// Its functions run on those goroutines, and leave no mark in the schedule. Keep in sync with
// internal/world/kernel.
type simObserver struct {
	point func(simVisit) simDelay           // at each scheduling point; may be nil
	timer func(simVisit, int64) *simTimeout // when a timeout is set, with the time it is due
	clock func(simVisit)                    // when the wall clock is read; may be nil
	sleep func(simVisit, int64)             // when a sleep begins, with the time it ends; may be nil
	ticks func(simVisit, int64) *simTimeout // when a ticker starts, with the time of its first tick; may be nil
}

// A simVisit describes the goroutine that calls an observer. Keep in sync with internal/world/kernel.
type simVisit struct {
	now       int64
	lost      int64  // see simWork
	rand      uint64 // follows from its key, its turn and its place in that turn
	goroutine uint64
	group     uint32
	how       uint32 // see simPointAt
	holding   bool   // another goroutine is being held
}

// A simDelay says how long a goroutine is held, and is zero if it is not. The goroutine goes on as
// soon as no timer is due within the limit, so time passes only if something happens meanwhile. Keep
// in sync with internal/world/kernel.
type simDelay struct {
	until   int64 // the limit
	wakeups int32 // how often the others may wake up from waiting for time
	drawn   bool  // the schedule asks for it, and no fault
}

// A simHolding describes the latest hold. While that lasts, its goroutine is simWork.late.
type simHolding struct {
	goroutine uint64
	wakeups   int32  // that are left
	turns     uint64 // simWork.turns when time last moved
}

// A simTimeout is where the runtime notes what has become of a timer that is not a sleep.
// Keep in sync with internal/world/kernel.
type simTimeout struct {
	ended int64 // when it fired, or was stopped or reset; 0 until then
	fired bool
	last  int64 // when it fired last, as a ticker does many times
}

// end may be called for a nil timeout.
func (t *simTimeout) end(now int64, fired bool) {
	if t != nil && t.ended == 0 {
		t.ended, t.fired = now, fired
	}
}

// simObserve replaces the observer of the current world.
func simObserve(o simObserver) {
	w := simMustWorld("Observe")
	w.observer = o
	for i := range w.groups {
		for gp := w.groups[i].first.ptr(); gp != nil; gp = gp.sim.next.ptr() {
			gp.sim.observed = o.point != nil || w.journal != nil
		}
	}
}

// observes reports whether gp is running the program, in a state in which it can call any function.
func (w *simWorld) observes(gp *g) bool {
	s, mp := &gp.sim, gp.m
	if gp != mp.curg || mp.locks != 0 || mp.mallocing != 0 || mp.preemptoff != "" {
		return false
	}
	if s.hold > 0 || s.apart > 0 || s.answering || s.worldTime || s.fatal {
		return false
	}
	return w.steer == nil && !w.bubble.on && !w.groups[s.group].hidden
}

// visit calls a function that calls the observer.
func (w *simWorld) visit(gp *g, call func(simVisit)) {
	s := &gp.sim
	v := simVisit{
		now: gp.bubble.now, lost: w.work.lost, rand: simMix(s.rand ^ uint64(s.points)*simGolden),
		goroutine: s.num, group: s.group, how: s.how, holding: w.work.holds(),
	}
	what := s.what
	simRaceHide(gp)
	rand, key := simBeginAside()
	call(v)
	simEndAside(rand, key)
	simRaceShow(gp)
	s.what, s.how = what, v.how
}

// observePoint asks the observer at a scheduling point, and reports whether gp was held there. One
// goroutine is late at a time, so a hold lets the previous one go on.
func (w *simWorld) observePoint(gp *g) bool {
	if w.observer.point == nil || !w.observes(gp) {
		return false
	}
	var delay simDelay
	w.visit(gp, func(v simVisit) { delay = w.observer.point(v) })
	if delay.until == 0 {
		return false
	}
	if w.journal != nil {
		simNoteUse(simNoteYield, 0, 0)
	}
	if delay.drawn && w.preemptions != nil && w.decideTurn(gp) {
		mcall(simPoint_m) // only begins its next turn
		return true
	}
	if !delay.drawn && w.journal != nil {
		w.journal.focusOn(gp)
	}
	k := &w.work
	if k.exact {
		delay.wakeups = 0
	}
	if previous := k.late.ptr(); previous != nil {
		w.push(previous)
	}
	k.holding = simHolding{goroutine: gp.sim.num, wakeups: delay.wakeups, turns: k.turns - 1}
	k.until = delay.until
	k.rest = maxWhen // random delays would add to what the observer allows
	k.late.set(gp)
	gp.sim.late = true
	mcall(simPoint_m)
	gp.sim.late = false
	if k.holding.goroutine == gp.sim.num {
		k.holding = simHolding{}
	}
	return true
}

// holds reports whether a goroutine is being held.
func (k *simWork) holds() bool { return k.late != 0 && k.late.ptr().sim.num == k.holding.goroutine }

// extendHold is called when only the held goroutine could run. It reports whether that goroutine
// waits for the next timer. Timers that wake only the simulator don't count as wakeups.
func (k *simWork) extendHold(next int64) bool {
	h := &k.holding
	if h.turns != k.turns {
		h.turns = k.turns
		h.wakeups--
	}
	return h.wakeups >= 0 && next != 0 && next < k.until
}

// simLimitHold has the held goroutine, if there is one, go on by some time.
func simLimitHold(until int64) {
	if k := &simMustWorld("LimitHold").work; k.holds() {
		k.until = min(k.until, until)
	}
}

// observeTimer tells the observer that gp has set a timeout.
func (w *simWorld) observeTimer(gp *g, when int64) (timeout *simTimeout) {
	if w.observes(gp) {
		w.visit(gp, func(v simVisit) { timeout = w.observer.timer(v, when) })
	}
	return timeout
}

// observeSleep tells the observer that gp goes to sleep.
func (w *simWorld) observeSleep(gp *g, until int64) {
	if w.observes(gp) {
		w.visit(gp, func(v simVisit) { w.observer.sleep(v, until) })
	}
}

// observeTicker tells the observer that gp starts a ticker.
func (w *simWorld) observeTicker(gp *g, first int64) (timeout *simTimeout) {
	if w.observes(gp) {
		w.visit(gp, func(v simVisit) { timeout = w.observer.ticks(v, first) })
	}
	return timeout
}

// simDeadline is observeTimer for a deadline that the simulator keeps for the current goroutine. It
// replaces a previous one, which may be nil. There is no new deadline unless after is above 0.
func simDeadline(previous *simTimeout, after int64) (timeout *simTimeout) {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || w.observer.timer == nil {
		return nil
	}
	now := gp.bubble.now
	previous.end(now, false)
	if after > 0 && after < maxWhen-now && !w.groups[gp.sim.group].hidden {
		w.visit(gp, func(v simVisit) { timeout = w.observer.timer(v, now+after) })
	}
	return timeout
}

// simProgramCall returns the innermost return address outside of the standard library, above the
// observer that calls it. It returns 0 unless that address is in the program.
//
//go:noinline
func simProgramCall() uintptr {
	fp := getfp()
	gp := getg()
	if fp == 0 {
		return 0
	}
	var pcs [48]uintptr
	_, frames := simWalk(gp, gp.stack.hi-fp, pcs[:])
	inObserver := true
	for _, pc := range pcs[:min(frames, len(pcs))] {
		switch code := simCodeAt(pc, simThroughStd); {
		case code == simPassed:
			inObserver = false
		case inObserver:
		case code == simProgram:
			return pc
		default:
			return 0
		}
	}
	return 0
}

//go:build ignore

package runtime

import "unsafe"

// Goroutines that wait in a circle for each other's locks are not deadlocked for certain, because any
// goroutine may unlock a mutex. A client may lock one, start a reader that unlocks it when the answer is
// there, and lock it again in order to wait. The compiler knows of most mutexes that no code does so. A
// circle of those is a deadlock, and any other has to outlast whatever could open it.

const (
	// simCirclePatience is for a circle that nobody can open. It is in nanoseconds of virtual time, like the
	// other times here.
	simCirclePatience = 60e9
	// Any other circle may last a year while the test runs.
	simMostPatience = 365 * 24 * 3600e9
	// After the test it is given longer than the 16 minutes in which TCP gives up a connection.
	simLeastPatience = 20 * 60e9
	// Then it is given as long as is cheap: some tenths of a second of real time. A sleep of days ends
	// within that, unless the rest of the world is busy.
	simPatientSteps = 200_000
	// A goroutine that has started another, or a timer, may well wait for that. It is given some seconds.
	simAwaitedSteps = 5_000_000
)

// A simCircle is what a world knows of the circle that it has found last.
type simCircle struct {
	by    guintptr // the goroutine that has closed it; 0 if there is none
	num   uint64   // of that goroutine
	since int64

	kept    bool // each of its locks is one that only its holder unlocks
	told    bool // it looks like a wait for a signal, or one of its goroutines has talked to others
	started bool // one of its goroutines has started another, or a timer
}

// A simCircles is a world's record of circles.
type simCircles struct {
	simCircle
	handsOver bool    // a goroutine has unlocked what another had locked
	endedAt   int64   // when the test's function returned, and the world began to wait for its circles
	endedIn   uint64  // the step of that; 0 while the test runs
	cut       uintptr // a call that had waited in a circle for long when its process was killed
}

// tells notes that the goroutine does something that others can notice: it moves data, or unlocks
// a lock. That may be how it asks for its other locks to be unlocked.
//
//go:nosplit
func (s *simG) tells() {
	s.told = s.nheld > 0
	s.started = s.started && s.told
}

// starts is tells for the start of a goroutine or a timer.
//
//go:nosplit
func (s *simG) starts() { s.told, s.started = s.nheld > 0, s.nheld > 0 }

// mayOpen reports whether somebody may yet unlock a lock of the circle.
func (c *simCircles) mayOpen() bool { return !c.kept && (c.told || c.handsOver) }

// hopeless reports whether the circle that was found last is a deadlock if it lasts until a time.
func (w *simWorld) hopeless(until int64) bool {
	c := &w.circle
	if c.by == 0 || !w.circledFor(until) {
		return false
	}
	if !c.mayOpen() {
		return true
	}
	for i := range w.groups {
		if w.groups[i].frozen { // who is to answer may be paused, so the patience begins anew
			c.since = until
			return false
		}
	}
	steps := uint64(simPatientSteps)
	if c.started {
		steps = simAwaitedSteps
	}
	return until-c.since > simMostPatience ||
		c.endedIn != 0 && until-max(c.since, c.endedAt) > simLeastPatience && w.step > c.endedIn+steps
}

// circledFor reports whether there is a circle that will have lasted for simCirclePatience at a time.
func (w *simWorld) circledFor(until int64) bool {
	if until-w.circle.since <= simCirclePatience || !w.stillCircled() {
		return false
	}
	return until-w.circle.since > simCirclePatience // it may be a later one
}

// noteCircle notes the circle that gp has closed, if it has.
func (w *simWorld) noteCircle(gp *g) bool {
	if !w.inCircle(gp, nil) {
		return false
	}
	c := simCircle{num: gp.sim.num, since: gp.bubble.now, kept: true}
	c.by.set(gp)
	w.inCircle(gp, &c)
	w.circle.simCircle = c
	return true
}

// noteKill is called before a group is killed, which would erase a deadlock among its goroutines. So a circle that
// nobody can open ends the world now. Another one is noted if it has lasted, so that the world can run again.
func (w *simWorld) noteKill(group uint32, now int64) {
	switch c := &w.circle; {
	case !w.stillCircled() || c.by.ptr().sim.group != group:
	case c.kept:
		simEndAs(simLockCycle)
	case !c.handsOver && w.circledFor(now):
		c.cut = simCallOfSync(c.by.ptr().sim.waits.pc)
	}
}

// stillCircled reports whether the circle that was found last is still there, or one that has formed
// meanwhile.
func (w *simWorld) stillCircled() bool {
	gp := w.circle.by.ptr()
	if gp == nil {
		return false
	}
	if gp.sim.num == w.circle.num && gp.sim.waits.lock != 0 && w.inCircle(gp, nil) {
		return true
	}
	for gp := w.holders.ptr(); gp != nil; gp = gp.sim.nextHolder.ptr() {
		if gp.sim.waits.lock != 0 && w.noteCircle(gp) {
			return true
		}
	}
	w.circle.by = 0
	return false
}

// simCircled is called when the test's function has returned. It reports whether goroutines of the current
// world wait for each other's locks at the moment, and whether somebody may yet unlock one.
func simCircled() (circled, mayOpen bool) {
	w := simMustWorld("Circled")
	if c := &w.circle; c.endedIn == 0 {
		c.endedAt, c.endedIn = getg().bubble.now, w.step+1
	}
	circled = w.stillCircled()
	return circled, circled && w.circle.mayOpen()
}

// inCircle reports whether gp waits for a lock that is held, in the end, by itself. It enters what it meets on
// the way into c, unless that is nil.
func (w *simWorld) inCircle(gp *g, c *simCircle) bool {
	if gp.sim.blocks(gp.sim.waits) {
		c.add(&gp.sim, gp.sim.waits)
		if c != nil && gp.sim.waits.lock&simHeldWay == simMutex { // that is how one waits for a signal
			c.told = true
		}
		return true
	}
	w.marks++
	var todo guintptr
	at := gp
	for {
		for o := w.holders.ptr(); o != nil; o = o.sim.nextHolder.ptr() {
			s := &o.sim
			if s.mark == w.marks || s.waits.lock == 0 || !s.blocks(at.sim.waits) {
				continue
			}
			c.add(s, at.sim.waits)
			if gp.sim.blocks(s.waits) {
				c.add(&gp.sim, s.waits)
				return true
			}
			s.mark = w.marks
			s.nextMarked = todo
			todo.set(o)
		}
		at = todo.ptr()
		if at == nil {
			return false
		}
		todo = at.sim.nextMarked
	}
}

// add takes in a goroutine that holds what another waits for.
func (c *simCircle) add(holder *simG, wanted simHeld) {
	if c == nil {
		return
	}
	c.told, c.started = c.told || holder.told, c.started || holder.started
	for _, own := range holder.held[:holder.nheld] {
		if own.is(wanted.lock&^simHeldWay, wanted.lock&simHeldWay == simPending) {
			c.kept = c.kept && simKeptAt(simCallOfSync(own.pc))
		}
	}
}

// simKeptAt reports whether the call before a return address locks a mutex that no other goroutine unlocks.
// Keep in sync with the compiler's simLineHash.
func simKeptAt(pc uintptr) bool {
	if pc == 0 {
		return false
	}
	file, line := funcline1(findfunc(pc-1), pc-1, false)
	hash := uint64(line)
	for i := range len(file) {
		hash = hash*1099511628211 + uint64(file[i])
	}
	for _, t := range simImages.tasks {
		for rest := t.pkg().keptLocks; len(rest) >= 8; rest = rest[8:] {
			if readUnaligned64(unsafe.Pointer(unsafe.StringData(rest))) == hash {
				return true
			}
		}
	}
	return false
}

//go:build ignore

package runtime

// Goroutines that wait in a circle for each other's locks are not deadlocked for certain, because any
// goroutine may unlock a mutex. A client may lock one, start a reader that unlocks it when the answer is
// there, and lock it again in order to wait. So a circle is a deadlock only when it has outlasted whatever
// could open it.

const (
	// simCirclePatience is for a circle of several goroutines that have told nobody of their locks. It
	// is in nanoseconds of virtual time, like the other times here.
	simCirclePatience = 60e9
	// Any other circle is given longer than the 16 minutes in which TCP gives up a connection.
	simLeastPatience = 20 * 60e9
	// After that it is given as long as is cheap: some tenths of a second of real time, or a year of
	// virtual time. A sleep of days ends within that, unless the rest of the world is busy.
	simPatientSteps = 200_000
	// A goroutine that has started another, or a timer, may well wait for that. It is given some seconds.
	simAwaitedSteps = 5_000_000
	simMostPatience = 365 * 24 * 3600e9
)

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

// hopeless reports whether the circle that was found last is a deadlock if it lasts until a time.
func (w *simWorld) hopeless(until int64) bool {
	if w.circled == 0 || until-w.circledAt <= simCirclePatience || !w.stillCircled() {
		return false
	}
	age := until - w.circledAt
	if !w.mayOpen {
		return age > simCirclePatience
	}
	for i := range w.groups {
		if w.groups[i].frozen { // who is to answer may be paused, so the patience begins anew
			w.circledAt, w.circledIn = until, w.step
			return false
		}
	}
	steps := uint64(simPatientSteps)
	if w.mayAwait {
		steps = simAwaitedSteps
	}
	return age > simMostPatience || age > simLeastPatience && w.step-w.circledIn > steps
}

func (w *simWorld) noteCircle(gp *g) {
	w.circled.set(gp)
	w.circledNum, w.circledAt, w.circledIn = gp.sim.num, gp.bubble.now, w.step
}

// stillCircled reports whether the circle that was found last is still there, or one that has formed
// meanwhile.
func (w *simWorld) stillCircled() bool {
	gp := w.circled.ptr()
	if gp == nil {
		return false
	}
	if gp.sim.num == w.circledNum && gp.sim.waits.lock != 0 && w.circle(gp) {
		return true
	}
	for gp := w.holders.ptr(); gp != nil; gp = gp.sim.nextHolder.ptr() {
		if gp.sim.waits.lock != 0 && w.circle(gp) {
			w.noteCircle(gp)
			return true
		}
	}
	w.circled = 0
	return false
}

// simCircled reports whether goroutines of the current world wait for each other's locks at the moment,
// and whether somebody may yet unlock one.
func simCircled() (circled, mayOpen bool) {
	w := simMustWorld("Circled")
	circled = w.stillCircled()
	return circled, circled && w.mayOpen
}

// circle reports whether gp waits for a lock that is held, in the end, by itself. It sets mayOpen and mayAwait.
func (w *simWorld) circle(gp *g) bool {
	w.mayOpen, w.mayAwait = w.handsOver || gp.sim.told, gp.sim.started
	if gp.sim.blocks(gp.sim.waits) {
		w.mayOpen = w.mayOpen || gp.sim.waits.lock&simHeldWay == simMutex // that is how one waits for a signal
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
			w.mayOpen, w.mayAwait = w.mayOpen || s.told, w.mayAwait || s.started
			if gp.sim.blocks(s.waits) {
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

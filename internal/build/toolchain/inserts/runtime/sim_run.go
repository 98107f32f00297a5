//go:build ignore

package runtime

import (
	"internal/runtime/atomic"
	"internal/runtime/sys"
	"unsafe"
)

// simOn is above 0 while there are worlds in this process. Code outside of worlds then pays for its
// scheduling points, which do nothing there.
//
//go:linkname simOn
var simOn uint32

// A simConfig describes a world to simNew. Keep in sync with internal/world/kernel.
type simConfig struct {
	seed      uint64
	start     int64  // nanoseconds since 1970, and above 0: the runtime's timers know no other times
	maxTime   int64  // likewise
	ahead     int64  // seconds that the time of day is ahead of that
	maxSteps  uint64 // 0: no limit
	maxWait   uint64 // 0: no limit
	maxStill  uint64 // 0: no limit
	strategy  simStrategy
	fifo      bool
	record    bool
	steps     []simStep // room for the record
	stacks    []uintptr
	expect    []simStep
	note      string
	onPanic   func(any)
	onRecover func(any, string, bool)
	value     any

	steer  *simSteer
	exact  bool   // see simWork
	pace   uint32 // likewise
	seldom uint64 // likewise
	reach  int64  // likewise

	redraw     uint64 // with redrawFrom, see simWorld
	redrawFrom uint64

	maxObject uint64 // see simWorld
	branches  *simBranches
	observer  simObserver

	journal     *simJournal
	preemptions *simPreemptions
}

// A simResult tells how a world ended. Keep in sync with internal/world/kernel.
type simResult struct {
	outcome simOutcome
	steps   uint64
	hash    uint64
	now     int64
	created uint64
	live    int
	logged  int // steps in the record
	served  bool
	asked   bool
	wrote   bool
	circled bool    // goroutines had waited for each other's locks for simCirclePatience
	cut     uintptr // see simCircles

	computed uint64

	helper       string
	unshared     []simUnshared
	unregistered simUnshared
}

// simNew makes a world that has not begun.
func simNew(c *simConfig) unsafe.Pointer {
	b := &synctestBubble{id: bubbleGen.Add(1), now: c.start}
	lockInit(&b.mu, lockRankSynctest)
	lockInit(&b.timers.mu, lockRankTimers)
	w := &b.sim
	w.on = true
	w.seed = c.seed
	w.fifo = c.fifo
	w.strategy = c.strategy
	w.redraw, w.redrawFrom = c.redraw, c.redrawFrom
	if w.redrawFrom == 0 {
		w.luck = w.redraw
	}
	w.steer, w.news = c.steer, 1
	if w.steer != nil {
		atomic.Store(&simTries, 1) // all schedules have the same steps
	}
	w.work = simWork{exact: c.exact, pace: c.pace, seldom: c.seldom, reach: c.reach}
	w.rest()
	w.maxSteps = c.maxSteps
	if w.maxSteps == 0 {
		w.maxSteps = ^uint64(0)
	}
	w.maxWait = c.maxWait
	w.checkAt = w.maxSteps
	if w.maxWait != 0 {
		w.checkAt = min(w.maxSteps, w.maxWait)
	}
	w.maxStill = c.maxStill
	if w.maxStill == 0 {
		w.maxStill = ^uint64(0)
	}
	w.maxTime = c.maxTime
	w.ahead = c.ahead
	w.maxObject = uintptr(c.maxObject)
	w.onPanic, w.onRecover = c.onPanic, c.onRecover
	w.value = c.value
	w.note = c.note
	w.branches = c.branches
	w.observer = c.observer
	w.journal, w.preemptions = c.journal, c.preemptions
	w.hash = simMix(c.seed)
	w.log = simLog{on: c.record, steps: c.steps[:0], stacks: c.stacks[:0], expect: c.expect}
	w.groups = append(make([]simGroup, 0, 8), simGroup{past: new(uint64)})
	return unsafe.Pointer(b)
}

// simRun runs f in a new goroutine of the world p and returns when the world has ended.
// The goroutines that are left stay where they are until simEnd.
func simRun(p unsafe.Pointer, f func(), res *simResult) {
	b := (*synctestBubble)(p)
	w := &b.sim
	gp := getg()
	if gp.bubble != nil {
		panic(plainError("terrella: a world can't be started inside another world or a synctest bubble"))
	}
	if w.host != nil {
		panic(plainError("terrella: a world runs once"))
	}
	w.host = gp
	atomic.Xadd(&simOn, 1)
	if w.branches != nil {
		atomic.Xadd(&simNoting, 1)
		defer atomic.Xadd(&simNoting, -1)
	}
	pc := sys.GetCallerPC()
	systemstack(func() {
		fv := *(**funcval)(unsafe.Pointer(&f))
		newg := newproc1(fv, gp, pc, false, waitReasonZero)
		newg.bubble = b
		newg.sim = simG{key: simMix(w.seed)}
		newg.simWorked, newg.simComputed = false, 0
		w.main = newg
		w.adopt(newg)
		newg.sim.steered = w.steer != nil
		w.push(newg)
	})
	for w.outcome == simRunning { // see simWorld.away
		gopark(simBegin, p, waitReasonSynctestRun, traceBlockSynctest, 0)
	}
	*res = simResult{
		outcome: w.outcome,
		steps:   w.step,
		hash:    simMix(w.hash ^ w.last),
		now:     b.now,
		created: w.created,
		live:    w.live,
		logged:  len(w.log.steps),
		served:  w.served,
		asked:   w.asked,
		wrote:   w.wrote,
		circled: w.circledFor(b.now + 1),
		cut:     w.circle.cut,
	}
	res.computed = w.work.computed
	res.unshared = w.judgeUses()
	res.helper, res.unregistered = w.helper, w.unregistered
}

// simBegin gives a turn, on g0, once the host is parked.
func simBegin(_ *g, p unsafe.Pointer) bool {
	w := &(*synctestBubble)(p).sim
	if gp := w.pick(); gp != nil {
		runqput(getg().m.p.ptr(), gp, true)
	}
	return true
}

// simEnd destroys what is left of an ended world.
func simEnd(p unsafe.Pointer) {
	b := (*synctestBubble)(p)
	w := &b.sim
	for i := range w.groups {
		w.kill(uint32(i), nil)
	}
	if raceenabled {
		raceacquireg(getg(), b.raceaddr())
	}
	for i := range w.groups {
		w.release(uint32(i))
	}
	w.over = true
	w.heap, w.gap, w.line = nil, false, simLine{}
	w.numbers = simNumbers{}
	w.pinned, w.weak = nil, nil
	w.log, w.branches = simLog{}, nil
	w.observer, w.journal, w.preemptions = simObserver{}, nil, nil
	// A channel or timer that outlives the world points to b, so b must not lead to anything large.
	w.value, w.onPanic, w.begun, w.gobTypes = nil, nil, nil, nil
	w.onRecover = nil
	for i := range w.groups {
		w.groups[i] = simGroup{dead: true}
	}
	simForgetTimers(b, simAllGroups)
	if w.host != nil {
		atomic.Xadd(&simOn, -1)
	}
}

// simWaitIdle waits until no other goroutine of the world can run. It returns once for
// each such moment: called again before anything else has run, it lets time pass.
func simWaitIdle() {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil {
		panic(plainError("terrella: WaitIdle outside a world"))
	}
	if w.idler != 0 {
		panic(plainError("terrella: two goroutines of a world wait for it to be idle"))
	}
	w.watched = true
	w.idler.set(gp)
	gopark(nil, nil, waitReasonSynctestWait, traceBlockSynctest, 1)
}

// simStatus tells about the current goroutine's world; ok is false if it is in none. The time of day is
// ahead of now by so many seconds.
func simStatus() (step uint64, now, ahead int64, num uint64, group uint32, ok bool) {
	gp := getg()
	b := gp.bubble
	if b == nil || !b.sim.on {
		return 0, 0, 0, 0, 0, false
	}
	return b.sim.step, b.now, b.sim.ahead, gp.sim.num, gp.sim.group, true
}

// simHold begins, and simRelease ends, a stretch during which the current goroutine
// keeps its turn at scheduling points. The points that it passes there do not count.
//
//go:nosplit
func simHold() {
	s := &getg().sim
	if s.hold == 0 {
		s.pointsHeld = s.points
		s.points = 1<<31 - 1
	}
	s.hold++
}

//go:nosplit
func simRelease() {
	s := &getg().sim
	s.hold--
	if s.hold == 0 {
		s.points = s.pointsHeld
	}
}

// simUnmarked begins, and simMarked ends, a stretch that leaves no mark in the world's schedule:
// the current goroutine keeps its turn at scheduling points, draws its random numbers from a state
// of their own, and what it begins is counted apart. What simUnmarked returns is for simMarked.
//
//go:linkname simUnmarked
func simUnmarked(rand uint64) (outer uint64) {
	s := &getg().sim
	outer = s.apartRand
	s.apartRand = rand
	if s.apart == 0 {
		s.workedBefore, s.computedBefore = getg().simWorked, getg().simComputed
	}
	s.apart++
	simHold()
	return outer
}

//go:linkname simMarked
func simMarked(outer uint64) {
	s := &getg().sim
	s.apartRand = outer
	if s.apart--; s.apart == 0 {
		getg().simWorked, getg().simComputed = s.workedBefore, s.computedBefore
	}
	simRelease()
}

// simBeginAside begins, and simEndAside ends, work that only some runs of a world do. It is a stretch
// without marks in which map keys get only provisional numbers. Counting them apart would not be enough,
// because the program runs without marks too, as in its init functions. The results are for simEndAside.
func simBeginAside() (rand, key uint64) {
	s := &getg().sim
	key = s.apartKey
	s.apartKey = 0
	s.aside++
	return simUnmarked(0), key
}

func simEndAside(rand, key uint64) {
	s := &getg().sim
	s.aside--
	s.apartKey = key
	simMarked(rand)
}

// simApart begins, and simTogether ends, a stretch in which the current goroutine acts for the
// world: the timers that it sets there outlive its node, and are not counted among what it has
// begun.
//
//go:nosplit
func simApart() (group uint32) {
	s := &getg().sim
	group = s.group
	s.group = 0
	s.apart++
	return group
}

//go:nosplit
func simTogether(group uint32) {
	s := &getg().sim
	s.group = group
	s.apart--
}

// simStop ends the world of the current goroutine as if its function had returned. It does not
// return.
func simStop() {
	if simWorldOf(getg()) == nil {
		panic(plainError("terrella: Stop outside a world"))
	}
	simEndAs(simDone)
}

// simEndAs is simStop with any outcome.
func simEndAs(outcome simOutcome) {
	simWorldOf(getg()).ending = outcome
	mcall(func(gp *g) {
		w := simWorldOf(gp)
		gp.sim.kept = false
		gp.waitreason = waitReasonSelectNoCases
		casgstatus(gp, _Grunning, _Gwaiting)
		dropg()
		w.left(gp)
		w.outcome = w.ending
		simNext(w)
	})
}

// simValue returns what the current goroutine's world was given to keep, nil outside worlds.
//
//go:linkname simValue
func simValue() any {
	if w := simWorldOf(getg()); w != nil {
		return w.value
	}
	return nil
}

// simCurrent returns the current goroutine's world.
func simCurrent() unsafe.Pointer {
	simMustWorld("Stacks")
	return unsafe.Pointer(getg().bubble)
}

// simGroupSize returns the number of goroutines of a group.
func simGroupSize(group uint32) int { return simMustWorld("Size").groups[group].count }

// simGoid returns what a goroutine is called in stack dumps: in a world its number there.
func simGoid(gp *g) uint64 {
	if simWorldOf(gp) != nil && gp.sim.num != 0 {
		return gp.sim.num
	}
	return gp.goid
}

// simNote is printed before a stack dump that ends the process.
func simNote(gp *g) {
	simTellRaces()
	if w := simWorldOf(gp); w != nil && w.note != "" {
		print("\n", w.note, "\n")
	}
}

// simForeign ends the operation op on a channel or timer of another world, or of one that has ended.
func simForeign(op, what string) {
	msg := "terrella: " + op + " a " + what + " that was made in another world: state was carried from one world to the next, through a package-level variable perhaps"
	if simWorldOf(getg()) == nil {
		msg = "terrella: " + op + " a " + what + " of a world from outside of it"
	}
	panic(plainError(msg))
}

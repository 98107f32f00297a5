//go:build ignore

package runtime

import (
	"unsafe"
)

// simSpawned enters a new goroutine into its creator's world. It reports
// whether there is one; if so the goroutine stands in the world's queue and not in a P's.
func simSpawned(newg *g) bool {
	w := simWorldOf(newg)
	if w == nil {
		return false
	}
	if gp := getg().m.curg; w.steer != nil && gp != nil && gp.bubble == newg.bubble {
		w.touch(gp, simBegets, uintptr(newg.sim.num))
	}
	if gp := getg().m.curg; gp != nil {
		gp.simWorked = true
		gp.sim.starts()
		if j := w.journal; j != nil && gp.bubble == newg.bubble {
			j.add(gp, simNoteStart, 0, newg.sim.num, j.stackOf(gp, gp.stack.hi-gp.sched.bp))
		}
	}
	w.push(newg)
	w.idled = false
	return true
}

// simInherit gives a new goroutine its identity. The creator may be a g0 that runs a timer.
func simInherit(newg, creator *g) {
	w := simWorldOf(newg)
	if w == nil {
		simDisinherit(newg)
		return
	}
	s := &newg.sim
	*s = simG{}
	newg.simWorked, newg.simComputed = false, 0
	s.key = simChildKey(creator)
	s.group = creator.sim.group
	s.hosted = w.groups[s.group].hosted
	s.steered = w.steer != nil
	simStartOrigin(newg, creator)
	newg.simDelta, newg.simTests = w.groups[s.group].delta, w.groups[s.group].tests
	if w.strategy.burst {
		creator.sim.points = max(creator.sim.points, simBurst)
	}
	w.adopt(newg)
}

// simDisinherit clears a new goroutine that is in no world. Its structure may have served in one.
func simDisinherit(newg *g) { newg.sim, newg.simDelta, newg.simTests = simG{}, 0, 0 }

// simChildKey returns the key of what gp begins next: a goroutine or a timer. What it begins
// in a stretch without marks is counted apart, for other worlds won't see it.
func simChildKey(gp *g) uint64 {
	s := &gp.sim
	if s.apart > 0 {
		s.apartSpawned++
		return simMix(^s.key + uint64(s.apartSpawned)*simGolden)
	}
	s.spawned++
	return simMix(s.key + uint64(s.spawned)*simGolden)
}

// adopt numbers newg, enters it into its group's list and makes room for it in the queue.
func (w *simWorld) adopt(newg *g) {
	w.created++
	newg.sim.num, newg.simID = w.created, w.created
	newg.sim.observed = w.observer.point != nil || w.journal != nil
	w.live++
	if cap(w.heap) < w.live {
		heap := make([]simEntry, len(w.heap), 2*w.live)
		copy(heap, w.heap)
		w.heap = heap
	}
	w.groups[newg.sim.group].add(newg)
	simTurn(w, newg)
	newg.sim.epoch = 0
}

func (grp *simGroup) add(gp *g) {
	grp.count++
	if grp.frozen && cap(grp.held) < grp.count {
		held := make([]guintptr, len(grp.held), 2*grp.count)
		copy(held, grp.held)
		grp.held = held
	}
	gp.sim.prev = 0
	gp.sim.next = grp.first
	if next := grp.first.ptr(); next != nil {
		next.sim.prev.set(gp)
	}
	grp.first.set(gp)
}

func (grp *simGroup) remove(gp *g) {
	grp.count--
	prev, next := gp.sim.prev.ptr(), gp.sim.next.ptr()
	if prev != nil {
		prev.sim.next = gp.sim.next
	} else {
		grp.first = gp.sim.next
	}
	if next != nil {
		next.sim.prev = gp.sim.prev
	}
}

// simTurn prepares gp for its next turn. What it will decide, when to yield and
// which random numbers to draw, follows from its key and the number of the turn.
// One lock or one map more during a turn changes the rest of that turn at most.
func simTurn(w *simWorld, gp *g) {
	s := &gp.sim
	s.epoch++
	r := simMix((s.key ^ w.luck) + uint64(s.epoch)*0xd1342543de82ef95)
	s.rand = r
	points := int32(1<<31 - 1)
	if !w.fifo {
		points = int32(uint64(uint32(r>>7)) * uint64(w.strategy.spread) >> 32)
	}
	if s.hold > 0 {
		s.pointsHeld = points
	} else {
		s.points = points
	}
}

// simReady makes gp ready in its world and reports whether that was all there
// was to do: a goroutine that kept its turn while it waited (for the collector,
// say) goes the ordinary way.
func simReady(gp *g, traceskip int) bool {
	b := gp.bubble
	if b == nil || !b.sim.on {
		return false
	}
	if gp.sim.kept {
		gp.sim.kept = false
		return false
	}
	mp := acquirem()
	if readgstatus(gp)&^_Gscan != _Gwaiting {
		dumpgstatus(gp)
		throw("bad g->status in simReady")
	}
	trace := traceAcquire()
	casgstatus(gp, _Gwaiting, _Grunnable)
	if trace.ok() {
		trace.GoUnpark(gp, traceskip)
		traceRelease(trace)
	}
	w := &b.sim
	if w.steer != nil && mp.curg != nil && mp.curg.bubble == b {
		w.touch(mp.curg, simBegets, uintptr(gp.sim.num))
	}
	if getg().bubble == b || mp.curg != nil && mp.curg.bubble == b {
		if gp.sim.waker = 0; mp.curg != nil && mp.curg.bubble == b {
			gp.sim.waker = mp.curg.sim.num
		}
		if !w.testsStopped || !gp.sim.isTest {
			w.push(gp)
		}
		if gp != w.idler.ptr() {
			w.idled = false
		}
	} else {
		// A thread outside the world: leave gp where the holder of the turn will find it.
		for {
			old := w.remote.Load()
			gp.schedlink = guintptr(old)
			if w.remote.CompareAndSwap(old, uintptr(unsafe.Pointer(gp))) {
				break
			}
		}
		w.rouse()
	}
	releasem(mp)
	return true
}

// simPark is called when gp is about to park. It returns gp's world if
// gp gives up its turn, and nil if it keeps it or is in none.
func simPark(gp *g) *simWorld {
	w := simWorldOf(gp)
	if w == nil {
		return nil
	}
	gp.sim.kept = !simGivesUpTurn[gp.waitreason]
	if gp.sim.kept {
		return nil
	}
	if simAwaitsLock(gp.waitreason) && !w.await(gp) {
		gp.sim.kept = true
		return nil
	}
	if gp.sim.hold > 0 && gp.sim.apart == 0 {
		throw("terrella: a goroutine waits while it has promised to keep its turn")
	}
	if w.journal != nil {
		w.noteStop(gp, simNoteBlock)
	}
	w.news++
	w.left(gp)
	w.raceLeft(gp)
	return w
}

// left notes in which state gp's turn ended: a turn that drew one random number more
// than in another run shows up in the hash of the next step. The scheduling points
// passed are left out: to pass one more, in filling a cache say, changes nothing unless it is the
// one at which the goroutine yields.
func (w *simWorld) left(gp *g) {
	w.last = gp.sim.rand
	gp.sim.since = (*synctestBubble)(unsafe.Add(unsafe.Pointer(w), -int(unsafe.Offsetof(synctestBubble{}.sim)))).now
	if w.steer != nil {
		w.review(gp)
	}
	w.progressed(gp)
	w.work.computed += gp.simComputed
	gp.simComputed = 0
	if gp.sim.nheld > 0 {
		w.list(gp)
	}
	if w.log.on {
		w.logLeft(gp)
	}
}

// raceLeft orders, for the race detector, what gp did up to here before the next moment of
// idleness, or, if gp is the one that waited for it, what it saw there before all that follows.
func (w *simWorld) raceLeft(gp *g) {
	if !raceenabled {
		return
	}
	if gp.sim.caller != 0 {
		simRaceRelease(gp, unsafe.Pointer(gp.sim.caller))
	}
	if gp == w.idler.ptr() {
		simRaceRelease(gp, w.afterIdle())
	} else {
		simRaceRelease(gp, gp.bubble.raceaddr())
	}
}

// afterIdle is the address at which what happened up to a moment of idleness is
// ordered, for the race detector, before all that comes after it.
func (w *simWorld) afterIdle() unsafe.Pointer { return unsafe.Pointer(&w.idled) }

// simGivesUpTurn lists the reasons for waiting that are the program's own. During all others, the
// collector's and the operating system's, the goroutine keeps its turn.
var simGivesUpTurn = [len(waitReasonStrings)]bool{
	waitReasonChanReceive:           true,
	waitReasonChanReceiveNilChan:    true,
	waitReasonChanSend:              true,
	waitReasonChanSendNilChan:       true,
	waitReasonSelect:                true,
	waitReasonSelectNoCases:         true,
	waitReasonSleep:                 true,
	waitReasonSyncCondWait:          true,
	waitReasonSyncMutexLock:         true,
	waitReasonSyncRWMutexLock:       true,
	waitReasonSyncRWMutexRLock:      true,
	waitReasonSyncWaitGroupWait:     true,
	waitReasonSynctestChanReceive:   true,
	waitReasonSynctestChanSend:      true,
	waitReasonSynctestSelect:        true,
	waitReasonSynctestWait:          true,
	waitReasonSynctestWaitGroupWait: true,
}

// simExit is called when gp is about to exit. It returns the world that has to
// go on once gp is gone.
func simExit(gp *g) *simWorld {
	w := simWorldOf(gp)
	if w == nil {
		return nil
	}
	if gp.sim.nheld > 0 {
		w.orphan(gp)
	}
	simNoteStack(gp)
	if w.journal != nil {
		w.journal.add(gp, simNoteExit, 0, 0, 0)
	}
	w.news++
	w.left(gp)
	w.live--
	w.groups[gp.sim.group].remove(gp)
	if gp == w.main {
		w.outcome = simDone
		if w.stillCircled() {
			w.outcome = simLockCycle
		}
	}
	if gp.lockedm != 0 {
		// The thread ends with its goroutine and won't come back here.
		curg := gp.m.curg
		gp.m.curg = nil
		if next := w.pick(); next != nil {
			runqput(gp.m.p.ptr(), next, true)
		}
		gp.m.curg = curg
		return nil
	}
	return w
}

// simCoroExit is called when gp, a coroutine, is about to exit; its turn
// goes on with the goroutine that it is switched to.
func simCoroExit(w *simWorld, gp *g) {
	w.live--
	w.groups[gp.sim.group].remove(gp)
}

// simNext gives the turn to the goroutine that the world picks.
// It runs on g0 without a current goroutine, and never returns.
func simNext(w *simWorld) {
	gp := w.pick()
	if gp == nil {
		schedule()
	}
	mp := getg().m
	pp := mp.p.ptr()
	if mp.lockedg == 0 && gp.lockedm == 0 && !sched.gcwaiting.Load() && gcBlackenEnabled == 0 &&
		pp.runSafePointFn == 0 && !pp.preempt {
		execute(gp, true)
	}
	// Others wait for this P: go through the scheduler, behind them
	// if the monitor thread found that they wait for long.
	runqput(pp, gp, !pp.preempt)
	schedule()
}

// pick decides who runs next, letting time pass when nobody can. It
// returns nil when the world has ended.
func (w *simWorld) pick() *g {
	b := (*synctestBubble)(unsafe.Pointer(uintptr(unsafe.Pointer(w)) - unsafe.Offsetof(synctestBubble{}.sim)))
	for w.outcome == simRunning {
		if why := simOutcome(w.interrupt.Load()); why != simRunning {
			w.interrupt.Store(0)
			if why != simInterruptYield {
				if why == simStuck && w.asleep {
					why = simUnserved
				}
				w.outcome = why
				break
			}
		}
		if w.remote.Load() != 0 {
			w.takeRemote()
		}
		if w.work.brief.left > 0 {
			w.withhold(b)
		}
		if w.work.owed != 0 || w.work.late != 0 {
			b.now += w.work.owed
			w.work.owed = 0
			if next := b.timers.wakeTime(); next != 0 && next <= b.now || w.work.late != 0 || b.now > w.maxTime {
				w.pass(b)
			}
		}
		gp := w.pop()
		if w.steer != nil && (w.steer.spent || w.steer.full) {
			w.outcome = simDone
			break
		}
		if gp == nil {
			if w.idle(b) && w.leave() {
				return nil
			}
			continue
		}
		if w.work.waking.turns != 0 && w.work.oversleeps(b, gp) {
			continue
		}
		if w.work.seldom != 0 && (w.picked&w.work.seldom == 0 || gp.sim.late || w.work.due) && w.delay(b, gp) {
			continue
		}
		w.asleep = false
		if gp.sim.listed {
			w.unlist(gp)
		}
		simTurn(w, gp)
		w.step++
		w.work.reads = 0
		w.take(gp)
		if w.step == w.redrawFrom {
			w.luck = w.redraw
		}
		w.hash = simHashStep(w.hash, w.last, gp.sim.rand, b.now)
		w.turn.set(gp)
		if w.step >= w.checkAt && !w.goesOn() {
			w.outcome = simStepLimit
			break
		}
		still := w.step - w.moved
		if still >= w.maxStill && w.livelocked(still) {
			w.outcome = simLivelock
			break
		}
		if still >= simPatience && still%simRelief == 0 {
			w.relieve()
		}
		if w.log.on && !w.logStep(gp) {
			w.outcome = simDiverged
			break
		}
		if raceenabled && gp.sim.caller != 0 {
			simRaceAcquire(gp, unsafe.Pointer(gp.sim.caller))
		}
		if raceenabled && w.watched {
			if gp == w.woken.ptr() {
				simRaceAcquire(gp, b.raceaddr())
			} else {
				simRaceAcquire(gp, w.afterIdle())
			}
		}
		gp.sim.roused = false // not before: a limit may end the world before gp takes its lock
		return gp
	}
	ready(w.host, 0, true)
	return nil
}

// goesOn reports whether the world may make more steps: it has not made too many, and its function
// waits for time, or has run since this was last asked.
func (w *simWorld) goesOn() bool {
	main := w.main
	sleeps := readgstatus(main) == _Gwaiting && main.waitreason == waitReasonSleep
	if w.step >= w.maxSteps || !sleeps && main.sim.epoch == w.mainEpoch {
		return false
	}
	w.mainEpoch = main.sim.epoch
	w.checkAt = min(w.maxSteps, w.step+w.maxWait)
	return true
}

// simHashStep extends the schedule hash by one decision: the state in which the turn before ended,
// who is picked, and the time. One multiplication is enough: as the step can be undone, two runs
// that differ once stay different, unless a later step happens to make up for it. simRun mixes the
// final hash. Benchmarks of internal/world/kernel copy it.
func simHashStep(hash, last, picked uint64, now int64) uint64 {
	h := (hash ^ last ^ picked) * simGolden
	return (h<<29 | h>>35) ^ uint64(now)
}

// takeRemote enters the goroutines that other threads made ready, oldest first.
func (w *simWorld) takeRemote() {
	var list guintptr
	for gp := guintptr(w.remote.Swap(0)); gp != 0; {
		next := gp.ptr().schedlink
		gp.ptr().schedlink = list
		list, gp = gp, next
	}
	for list != 0 {
		gp := list.ptr()
		list = gp.schedlink
		gp.schedlink = 0
		w.push(gp)
	}
	w.idled = false
	w.served = w.served || w.asleep
}

// idle is called when no goroutine can run. It wakes the one that waits for this, or else
// moves time to the next timer and runs what is due. Else the world ends, or idle reports that
// only somebody outside can wake a goroutine.
func (w *simWorld) idle(b *synctestBubble) (outside bool) {
	late := w.work.late != 0
	if idler := w.idler.ptr(); idler != nil && !w.idled && !late {
		w.idled = true
		w.idler = 0
		w.woken.set(idler)
		casgstatus(idler, _Gwaiting, _Grunnable)
		w.push(idler)
		return false
	}
	next := simNextTimer(&b.timers)
	if w.work.holds() {
		extended := w.work.extendHold(next)
		if !extended {
			w.work.until = b.now
			return false
		}
	}
	if late && (next == 0 || next > w.work.until) {
		w.work.awaitLate(b)
		return false
	}
	if next == 0 || next == maxWhen { // of a clock that stands still
		if w.awaitsOutside() {
			return true
		}
		w.outcome = simDeadlock
		return false
	}
	if w.hopeless(next) {
		w.outcome = simLockCycle
		return false
	}
	if next > w.maxTime {
		b.now = w.maxTime
		w.outcome = simTimeLimit
		return false
	}
	if next > b.now {
		if late {
			w.work.lost += next - b.now
		}
		b.now = next
		w.moved = w.step
		w.work.alone, w.work.idle = 0, 0
		if late {
			w.work.brief = simBrief{} // a timer overtakes a goroutine
		} else {
			w.rest()
		}
	}
	w.idled = false
	w.news++
	b.timers.check(b.now, b)
	return false
}

// simNextTimer returns when the next timer is due, 0 if there is none. It is exact where wakeTime
// is a lower bound: time must not pause for a timer that was stopped, for whether such a one is still
// in the heap depends on when the collector has asked for the processor.
//
//go:yeswritebarrierrec
func simNextTimer(ts *timers) (when int64) {
	if ts.wakeTime() == 0 {
		return 0
	}
	ts.lock()
	for len(ts.heap) > 0 {
		head := ts.heap[0]
		if first := ts.minWhenModified.Load(); first != 0 && first < head.when {
			ts.adjust(first, true)
			continue
		}
		if head.timer.astate.Load()&(timerModified|timerZombie) == 0 {
			when = head.when
			break
		}
		head.timer.lock()
		head.timer.updateHeap()
		head.timer.unlock()
	}
	ts.unlock()
	return when
}

// simYield puts the current goroutine back into the queue and picks the next. It is
// called on g0 once gp is runnable and dropped from its M.
func simYield(w *simWorld, gp *g) {
	if w.journal != nil && w.work.late.ptr() != gp { // observePoint notes a hold
		w.noteStop(gp, simNoteYield)
	}
	w.left(gp)
	w.raceLeft(gp)
	if w.work.late.ptr() != gp { // else it is held
		w.yield(gp)
	}
	// What the simulator does at a moment of idleness makes no new one, however often it yields.
	w.idled = w.idled && w.groups[gp.sim.group].hidden
	simNext(w)
}

// simGosched is called on g0 when gp is runnable and dropped from its M. A goroutine that gives up its turn
// of its own will has the next one picked. One that is preempted keeps it, unless the watchdog
// has asked for more.
func simGosched(w *simWorld, gp *g, preempted bool) {
	if gp.sim.hold > 0 {
		return
	}
	if preempted {
		switch why := simOutcome(w.interrupt.Load()); why {
		case simRunning:
			return
		case simInterruptYield:
			w.interrupt.Store(0)
		default:
			simDropRegs(gp)
			w.outcome = why
			w.left(gp)
			simNext(w)
		}
	}
	gp.sim.givesWay()
	simYield(w, gp)
}

// simInterruptYield is the value of simWorld.interrupt that takes the turn from a goroutine, where
// the others end the world.
const simInterruptYield simOutcome = 1<<32 - 1

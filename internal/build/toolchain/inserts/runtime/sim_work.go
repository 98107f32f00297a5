//go:build ignore

package runtime

import _ "unsafe" // for linkname

// A simWork is what a world's goroutines take for their turns, in virtual time. Now and then one
// that could run is late: the operating system has given its processor to somebody else. Without
// either, no timer would ever fire in the middle of work.
type simWork struct {
	exact bool   // turns take no time
	pace  uint32 // a turn takes up to so many nanoseconds
	owed  int64  // taken, but not passed yet
	turns uint64 // so far
	alone uint64 // turns of goroutines that nobody else could have had, since time last moved
	idle  uint64 // turns since time last moved or a goroutine made progress
	reads uint32 // how often the clock was read in this step
	brief simBrief

	seldom uint64 // a goroutine is late in one of so many turns, plus 1; a power of two less 1. 0: never
	reach  int64  // by up to so many nanoseconds
	late   guintptr
	until  int64
	rest   int64  // nobody is late before that time
	times  uint32 // how often somebody was
	due    bool   // whoever comes next is late
	waking simWaking

	holding simHolding
	lost    int64 // nanoseconds that have passed while only a late goroutine could run

	computed uint64 // the operations of all turns that have ended, as the compiler has them counted
}

// simUnrested is how often a goroutine may be late right after another. After that, at most a part
// of the time is lost so.
const simUnrested = 4

// simShort is how many turns the goroutines of a short program may take. Its bugs show when
// goroutines yield often, and when time passes while they work. Longer ones have to get anywhere
// first, and a failure of theirs can be minimized only if one step more does not move all that
// follows: there, work takes time only where somebody is late.
const simShort = 2000

// simOwnTurn is how many scheduling points the simulator's own goroutines pass before they yield.
// To interrupt them more often would cost time and show nothing about the program.
const simOwnTurn = 256

// take notes what gp's turn, which begins, will take. Long work takes simLongTurn for each turn.
// While all goroutines do nothing but try again, time passes faster and faster: what they wait for
// may need a timer.
func (w *simWorld) take(gp *g) {
	k := &w.work
	k.idle++
	if w.groups[gp.sim.group].hidden {
		if w.steer == nil && gp.sim.hold == 0 {
			gp.sim.points = max(gp.sim.points, simOwnTurn)
		}
		return
	}
	if k.turns++; k.turns == simShort {
		w.strategy.spread = w.strategy.longSpread
		k.pace = 0
	}
	if k.exact {
		return
	}
	k.owed += int64(uint64(uint32(gp.sim.rand>>11)) * uint64(k.pace) >> 32)
	if k.brief.left > 0 {
		if k.brief.left--; k.brief.left == 0 {
			k.show(gp.bubble)
		}
	}
	if still := w.step - w.moved + k.alone; still > simPatience {
		idle := k.idle
		if still/(simEndless-1) >= w.maxStill {
			// It may be a loop that counts its tries. Otherwise the world is about to end anyway.
			idle = max(idle, still-(simEndless-1)*w.maxStill)
		}
		k.owed += simLongTurn << min((max(idle, simPatience)-simPatience)>>14, 30)
	}
}

// simLongTurn is how many nanoseconds a turn takes after simPatience of them without a timer.
const simLongTurn = 1000

// simEndless is how many times maxStill the steps may be that goroutines make without a timer, if
// they make progress.
const simEndless = 16

// livelocked reports whether goroutines seem to go on for ever, after so many steps without a timer.
func (w *simWorld) livelocked(still uint64) bool {
	return w.work.idle >= w.maxStill || still/simEndless >= w.maxStill
}

// progressed reports whether gp has made progress since this was last asked. It has if it has
// started a goroutine, moved data through a channel or a file, or computed a variable from its own
// value. The compiler adds the code for that.
//
//go:nosplit
func (w *simWorld) progressed(gp *g) bool {
	if !gp.simWorked {
		return false
	}
	gp.simWorked, w.work.idle = false, 0
	return true
}

// simWorks notes that the current goroutine makes progress.
//
//go:nosplit
func simWorks() {
	gp := getg()
	gp.simWorked = true
	gp.sim.tells()
}

// pass does what has to be done when turns have taken time: it runs the timers that are due, and
// brings back who is late.
func (w *simWorld) pass(b *synctestBubble) {
	k := &w.work
	if b.now > w.maxTime {
		b.now = w.maxTime
		w.outcome = simTimeLimit
		return
	}
	if gp := k.late.ptr(); gp != nil && b.now >= k.until {
		k.late = 0
		w.push(gp)
	}
	if next := b.timers.wakeTime(); next == 0 || next > b.now {
		return
	}
	if next := simNextTimer(&b.timers); next == 0 || next > b.now {
		return
	}
	w.moved = w.step
	k.alone, k.idle = 0, 0
	w.idled = false
	b.timers.check(b.now, b)
}

// retain reports whether gp, which nobody else could take the turn from, keeps it at a point at
// which it would yield.
func (w *simWorld) retain(gp *g) bool {
	k := &w.work
	simTurn(w, gp)
	w.progressed(gp)
	k.alone++
	if k.alone > simPatience {
		return false // count steps
	}
	w.take(gp)
	now := gp.bubble.now + k.owed + k.brief.unseen
	if k.late != 0 && k.until <= now {
		return false
	}
	if k.seldom != 0 && k.late == 0 && simMix(gp.sim.rand)&k.seldom == 0 && gp.bubble.now >= k.rest {
		k.due = true
		return false
	}
	ts := &gp.bubble.timers
	if next := ts.wakeTime(); next == 0 || next > now {
		return true
	}
	next := simNextTimer(ts)
	return next == 0 || next > now
}

// delay reports whether gp, which was picked, is late. Then it stands nowhere but in w.work.
func (w *simWorld) delay(b *synctestBubble, gp *g) bool {
	k := &w.work
	k.due = false
	if gp.sim.late || gp.sim.prompt {
		gp.sim.late = false
		return false
	}
	if k.late != 0 || b.now < k.rest || w.groups[gp.sim.group].hidden {
		return false
	}
	d := 1 + k.reach>>(simMix(w.picked%(1<<simChanceBits))%8)
	k.until = b.now + d
	k.times++
	if k.times > simUnrested {
		k.rest = k.until + 3*d + d*d/1e6 // long delays are rarer
	}
	k.late.set(gp)
	gp.sim.late = true
	return true
}

// A simWaking is a group that goes on after a long pause. All its threads want a processor at once,
// so one of its goroutines is late. Otherwise a goroutine that has to wait for a disk first would
// hardly ever win a race then.
type simWaking struct {
	num   uint64 // of the goroutine
	turns uint32 // of that goroutine, until the one that is late
	until int64  // when it is back
}

// A pause is long from simLongPause on. Whoever is late after it is back within simOversleep.
const (
	simLongPause = 1e9
	simOversleep = 10e6
)

// wake draws which goroutine of the group is late. One that has had many turns, such as a main
// loop, is more likely.
func (grp *simGroup) wake(rand uint64, now int64) simWaking {
	waking := simWaking{turns: 1 + uint32(simMix(rand)%2), until: now + simOversleep}
	least := ^uint64(0)
	for gp := grp.first.ptr(); gp != nil; gp = gp.sim.next.ptr() {
		if lot := simMix(gp.sim.key^rand) / (1 + uint64(gp.sim.epoch)); lot < least {
			least, waking.num = lot, gp.sim.num
		}
	}
	return waking
}

// oversleeps is like delay, for a group that is waking.
func (k *simWork) oversleeps(b *synctestBubble, gp *g) bool {
	if k.exact || b.now >= k.waking.until {
		k.waking.turns = 0
		return false
	}
	if gp.sim.num != k.waking.num {
		return false
	}
	if k.waking.turns--; k.waking.turns > 0 || k.late != 0 || gp.sim.prompt {
		return false
	}
	k.until = k.waking.until
	k.late.set(gp)
	gp.sim.late = true
	return true
}

// awaitLate is called when nothing happens until the goroutine that is late comes back. Then pass
// puts it into the queue.
func (k *simWork) awaitLate(b *synctestBubble) {
	k.lost += max(k.until-b.now, 0)
	if k.brief.left > 0 {
		k.brief.unseen = max(k.brief.unseen, k.until-b.now)
		k.until = b.now
	}
	b.now = max(b.now, k.until)
}

// simReading is what a test takes at least from one look at the clock to the next. Many compare the
// two times.
const simReading = 40

// read is called when the clock is read. A loop that does nothing else would never see it move.
func (w *simWorld) read(b *synctestBubble) {
	if w.bubble.on {
		return
	}
	if w.work.brief.left > 0 {
		w.readBriefly(getg())
	}
	if getg().simTests != 0 {
		b.now += simReading
		w.work.owed++ // a timer may be due
	}
	if w.work.exact {
		return
	}
	if w.work.reads++; w.work.reads > 1000 {
		b.now += 1000
	}
}

// simMeasured is called when time.Since is about to say that no time has passed, which it never does on a
// real machine. It reports whether it has let some pass. Short programs keep their exact times.
//
//go:linkname simMeasured
func simMeasured() bool {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || w.work.exact || w.work.turns < simShort || w.bubble.on {
		return false
	}
	if s := &gp.sim; s.worldTime || s.hold > 0 || w.groups[s.group].hidden || simCaller(simThroughStd) != simProgram {
		return false
	}
	gp.bubble.now += simReading
	w.work.owed++ // a timer may be due
	return true
}

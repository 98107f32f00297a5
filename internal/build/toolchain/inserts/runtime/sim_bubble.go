//go:build ignore

package runtime

import _ "unsafe" // for linkname

// A simBubble is a test that uses testing/synctest in a world, which does what a bubble of its own
// would do: time begins at midnight of 2000-01-01, and moves when no goroutine can run, not while
// one works.
type simBubble struct {
	on      bool
	shift   int64   // from the time of day of the world to that of the bubble
	from    uint64  // goroutines with higher numbers are in it
	began   int64   // in the world's time
	work    simWork // what it was before
	maxTime int64   // likewise
}

// synctest_simBubble begins a bubble, or ends it once its other goroutines wait, and returns how
// many there are.
//
//go:linkname synctest_simBubble testing/synctest.runtime_simBubble
func synctest_simBubble(begin bool) (left int) {
	gp := getg()
	b := gp.bubble
	w := &b.sim
	k := &w.work
	if begin {
		for w.bubble.on { // a world has one clock
			gp.schedlink = w.bubblers
			w.bubblers.set(gp)
			gopark(nil, nil, waitReasonSyncCondWait, traceBlockCondWait, 0)
		}
		if late := k.late.ptr(); late != nil {
			k.late = 0
			w.push(late)
		}
		sec, nsec, _ := simNow(gp)
		const start = 946684800 // midnight UTC 2000-01-01
		w.bubble = simBubble{on: true, shift: (start-sec)*1e9 - int64(nsec), from: w.created, began: b.now, work: *k, maxTime: w.maxTime}
		k.exact, k.seldom, k.owed, k.brief = true, 0, 0, simBrief{}
		w.maxTime = maxWhen - 1
		return 0
	}
	simWaitBubble()
	for other := w.groups[gp.sim.group].first.ptr(); other != nil; other = other.sim.next.ptr() {
		if other.sim.num > w.bubble.from {
			left++
		}
	}
	old := &w.bubble
	k.exact, k.seldom = old.work.exact, old.work.seldom
	w.maxTime = old.maxTime + b.now - old.began
	w.bubble = simBubble{}
	if next := w.bubblers.ptr(); next != nil {
		w.bubblers = next.schedlink
		next.schedlink = 0
		goready(next, 0)
	}
	return left
}

// simWaitBubble is synctest.Wait in a world: it returns when no other goroutine can run, and time
// has not moved since.
func simWaitBubble() {
	w := simWorldOf(getg())
	if !w.bubble.on {
		panic("goroutine is not in a bubble")
	}
	if !w.idled {
		simWaitIdle()
	}
}

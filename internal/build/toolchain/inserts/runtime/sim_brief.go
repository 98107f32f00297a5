//go:build ignore

package runtime

// A simBrief keeps the time of a few turns off the clock while it can change no order of events.
// So a goroutine that sleeps for a minute, with nothing else going on, sees exactly a minute pass.
//
// The time shows when a timer falls into it, when a second goroutine reads the clock, or when the
// work goes on for more than simBriefTurns. It is forgotten when the world comes to rest before that.
type simBrief struct {
	left   int32  // turns until the work is no longer brief; 0 if time shows
	unseen int64  // nanoseconds that were taken and are not on the clock
	next   int64  // when the next timer was due as the turn began; 0 if there was none
	reader uint64 // number of the goroutine that has read the clock; 0 if none has
}

const simBriefTurns = 32

// rest is called when the world begins, and when all goroutines have waited for a timer.
func (w *simWorld) rest() {
	w.rested = w.order
	k := &w.work
	k.brief = simBrief{}
	if k.turns < simShort && !k.exact {
		k.brief.left = simBriefTurns
	}
}

// withhold is called between two turns of brief work. Of the time that is owed, it leaves what the
// next timer needs to fire in the middle of the work.
func (w *simWorld) withhold(b *synctestBubble) {
	k := &w.work
	k.brief.unseen += k.owed
	k.owed = 0
	if w.empty() && k.late == 0 {
		k.brief.unseen = 0 // the work is over
	}
	k.brief.next = simNextTimer(&b.timers)
	if d := k.brief.beforeTimer(b); d < k.brief.unseen {
		k.brief.unseen -= d
		k.owed = d
	}
}

// beforeTimer returns how much of the unseen time can pass until the next timer is due.
func (f *simBrief) beforeTimer(b *synctestBubble) int64 {
	if f.unseen == 0 {
		return 0
	}
	if next := simNextTimer(&b.timers); next != 0 {
		return max(0, min(f.unseen, next-b.now))
	}
	return f.unseen
}

// show ends brief work, and puts its time on the clock.
func (k *simWork) show(b *synctestBubble) {
	if d := k.brief.beforeTimer(b); d > 0 {
		b.now += d
		k.owed++ // a timer may be due
	}
	k.brief = simBrief{}
}

// readBriefly is called when gp reads the clock during brief work. The simulator's own readings
// don't count. Existing tests always see time pass: one that expects exact times is flaky on a real
// machine.
func (w *simWorld) readBriefly(gp *g) {
	f, s := &w.work.brief, &gp.sim
	switch {
	case gp == gp.m.g0 || s.worldTime || s.hold > 0 || w.groups[s.group].hidden:
	case gp.simTests == 0 && (f.reader == 0 || f.reader == s.num):
		f.reader = s.num
	default:
		w.work.show(gp.bubble)
	}
}

// simPolled returns the time at which a goroutine looks at the channel of t. Such a timer is not in
// the heap while nobody waits for it, so withhold does not know it.
func simPolled(t *timer, b *synctestBubble) int64 {
	simRefresh(t, b)
	f := &b.sim.work.brief
	if d := t.when - b.now; d > 0 && d <= f.unseen && (f.next == 0 || t.when < f.next) {
		f.unseen -= d
		b.now = t.when
	}
	return b.now
}

//go:build ignore

package runtime

import (
	"internal/goarch"
	"internal/runtime/atomic"
	"unsafe"
)

// A simJournal is where a recorded world notes what its goroutines do, step by step. All room is
// allocated before the world begins, and no note leaves a mark in the run. Keep its types in sync
// with internal/world/kernel.
type simJournal struct {
	events *uint64 // how many events the world has recorded
	count  uint64  // of the notes so far

	// The ring named recent has all kinds of notes. After the focus it takes only three quarters
	// of its room. The other ring reaches further back, since it leaves out the frequent kinds.
	recent, signals simRing
	focus           uint64 // the number of a note; 0 while it is not known

	stacks []simNotedStack // a hash table, whose length is a power of two
	known  int             // its entries that are in use
	pcs    []uintptr
}

type simRing struct {
	notes   []simNoted // its length is a power of two
	written uint64
}

type simNoted struct {
	number, event uint64
	now           int64
	object        uint64 // see simObjectID, or the number of another goroutine
	goroutine     uint32
	group         uint32
	stack         uint32 // index in simJournal.stacks plus 1; 0 if there is none
	kind, state   uint8
}

type simNotedStack struct {
	hash          uint64
	first, frames uint32 // in simJournal.pcs
}

// The kinds of notes. Those from simNoteSend on are signals.
const (
	simNoteBranch = iota
	simNoteRead
	simNoteWrite
	simNoteLock
	simNoteUnlock
	simNoteYield
	simNoteFocus
	simNoteSend
	simNoteReceive
	simNoteClose
	simNoteCount
	simNoteAwait
	simNoteSignal
	simNoteStart
	simNoteBlock
	simNoteExit
)

// The bits of simNoted.state.
const (
	simNotReady = 1 << iota // nobody is at the other end, and no buffer helps
	simNoWait               // the goroutine goes on in that case
	simClosed
	simOfTimer
	simCandidate // one of several cases of a select statement that are ready
)

// add notes something that gp does. It never moves the stack, since simBranch must not.
//
//go:nosplit
func (j *simJournal) add(gp *g, kind, state uint8, object uint64, stack uint32) {
	j.count++
	n := simNoted{j.count, *j.events, gp.bubble.now, object, uint32(gp.sim.num), gp.sim.group, stack, kind, state}
	if j.focus == 0 || j.count < j.focus+uint64(len(j.recent.notes))/4*3 {
		*j.recent.next() = n
	}
	if kind >= simNoteSend {
		*j.signals.next() = n
	}
}

//go:nosplit
func (r *simRing) next() *simNoted {
	r.written++
	return &r.notes[(r.written-1)&uint64(len(r.notes)-1)]
}

// stackOf stores the stack of gp from a frame on, which is given by its distance from the stack's end.
//
//go:nosplit
func (j *simJournal) stackOf(gp *g, depth uintptr) uint32 {
	first := len(j.pcs)
	if first+simPathDepth > cap(j.pcs) {
		return 0
	}
	room, frames, hash := j.pcs[first:first+simPathDepth], 0, uint64(0)
	for ; frames < len(room) && depth > goarch.PtrSize && depth < gp.stack.hi-gp.stack.lo; frames++ {
		frame := (*[2]uintptr)(unsafe.Pointer(gp.stack.hi - depth))
		room[frames], depth = frame[1], gp.stack.hi-frame[0]
		hash = (hash ^ uint64(frame[1])) * simGolden
		hash ^= hash >> 32
	}
	mask := uint64(len(j.stacks) - 1)
	at := hash & mask
	for j.stacks[at].frames != 0 && j.stacks[at].hash != hash {
		at = (at + 1) & mask
	}
	if j.stacks[at].frames == 0 {
		if frames == 0 || 2*j.known >= len(j.stacks) {
			return 0
		}
		j.stacks[at] = simNotedStack{hash, uint32(first), uint32(frames)}
		j.pcs = j.pcs[:first+frames]
		j.known++
	}
	return uint32(at) + 1
}

// focusOn notes that the next turn of gp is the one that a report is about.
func (j *simJournal) focusOn(gp *g) {
	if j.focus == 0 {
		j.focus = j.count + 1
		j.add(gp, simNoteFocus, 0, 0, 0)
	}
}

// noteStop notes where gp, which is not running, has given up its turn.
func (w *simWorld) noteStop(gp *g, kind uint8) {
	if j := w.journal; !w.groups[gp.sim.group].hidden {
		j.add(gp, kind, 0, 0, j.stackOf(gp, gp.stack.hi-gp.sched.bp))
	}
}

// simNoteUse notes that the current goroutine uses an object, if the program has asked for that.
//
//go:noinline
func simNoteUse(kind, state uint8, object uintptr) {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || w.journal == nil || gp != gp.m.curg || gp.sim.hold > 0 || gp.sim.initializes {
		return
	}
	if simCaller(simThroughStd) == simProgram {
		id := simObjectID(object)
		w.journal.add(gp, kind, state, id, w.journal.stackOf(gp, gp.stack.hi-getfp()))
	}
}

// simNotePoint notes the operation that follows a scheduling point.
func simNotePoint(what uintptr, how uint32) {
	switch how {
	case simRead:
		simNoteUse(simNoteRead, 0, what)
	case simChange, simStore:
		simNoteUse(simNoteWrite, 0, what)
	case simTake:
		simNoteUse(simNoteLock, 0, what)
	case simCount:
		simNoteUse(simNoteCount, 0, what)
	case simAwait:
		simNoteUse(simNoteAwait, 0, what)
	}
}

// simNoteChannel notes an operation that is about to begin, and what it will find.
func simNoteChannel(c *hchan, kind uint8, blocks bool) {
	if w := simWorldOf(getg()); w == nil || w.journal == nil {
		return
	}
	state := simChannelState(c)
	switch {
	case state&simClosed != 0, kind == simNoteClose:
	case c == nil, kind == simNoteSend && full(c), kind == simNoteReceive && c.qcount == 0 && c.sendq.first == nil:
		state |= simNotReady
	}
	if !blocks {
		state |= simNoWait
	}
	simNoteUse(kind, state, uintptr(unsafe.Pointer(c)))
}

func simChannelState(c *hchan) (state uint8) {
	if c != nil && c.closed != 0 {
		state |= simClosed
	}
	if c != nil && c.timer != nil {
		state |= simOfTimer
	}
	return state
}

// simNoteSelect notes the cases of a select statement if none of them is ready, or several are.
func simNoteSelect(cases []scase, sends int, blocks bool) {
	if w := simWorldOf(getg()); w == nil || w.journal == nil {
		return
	}
	switch {
	case simReadyCase(cases, sends, 0) < 0:
		for i := range cases {
			simNoteChannel(cases[i].c, simCaseKind(i, sends), blocks)
		}
	case simReadyCase(cases, sends, 1) >= 0:
		for n := 0; simReadyCase(cases, sends, n) >= 0; n++ {
			simNoteCase(cases, simReadyCase(cases, sends, n), sends, simCandidate)
		}
	}
}

// simNoteCase notes one case, unless it is the default.
func simNoteCase(cases []scase, i, sends int, state uint8) {
	if w := simWorldOf(getg()); w != nil && w.journal != nil && i >= 0 {
		c := cases[i].c
		simNoteUse(simCaseKind(i, sends), state|simChannelState(c), uintptr(unsafe.Pointer(c)))
	}
}

func simCaseKind(i, sends int) uint8 {
	if i < sends {
		return simNoteSend
	}
	return simNoteReceive
}

// simNoteCond notes a Signal or a Broadcast.
func simNoteCond(l *notifyList) {
	var state uint8
	if l.wait.Load() == atomic.Load(&l.notify) {
		state = simNotReady | simNoWait
	}
	simNoteUse(simNoteSignal, state, uintptr(unsafe.Pointer(l)))
}

// simObjects counts the objects that have got an id.
var simObjects atomic.Uint64

// simObjectID tells a variable from all others. Its address would not, because the garbage collector
// gives that to another one. It returns 0 for a variable on the stack, which no other goroutine sees.
func simObjectID(p uintptr) uint64 {
	const offsetBits = 28
	s := spanOfHeap(p)
	switch {
	case p <= simAnyDevice, s == nil && spanOf(p) != nil:
		return 0
	case s == nil:
		return 1<<63 | uint64(p)
	}
	t, i, offset := simTableOf(s, &s.simIDs, p)
	if *t.at(i) == 0 {
		*t.at(i) = simObjects.Add(1)
	}
	return *t.at(i)<<offsetBits ^ uint64(offset)
}

//go:build ignore

package runtime

import (
	"internal/goarch"
	"internal/runtime/atomic"
	"internal/stringslite"
	"unsafe"
)

// A simHeld is a lock that a goroutine holds, or waits for: a sync.Mutex or a sync.RWMutex. What is
// known of locks tells who waits for whom in a deadlock, and what a goroutine that is killed has to
// let go of.
type simHeld struct {
	lock uintptr // address, with the way in which it is held in the lowest bits
	pc   uintptr // where it was locked: a return address; 0 if unknown
}

// The ways in which a lock is held. Keep in sync with package sync's simUnlock and with internal/world/kernel.
const (
	simMutex   = 0 // a Mutex
	simReader  = 1 // an RWMutex, by RLock
	simWriter  = 2 // an RWMutex, by Lock
	simPending = 3 // an RWMutex whose Lock still waits for readers

	simHeldWay = 3
	simGone    = 4 // an RWMutex whose RLock still waits for the writer; for simUnlock alone
)

// simHeldMax is how many locks a goroutine keeps note of itself; the world notes those beyond.
const simHeldMax = 4

// A simOrphan is a lock whose holder is not there to keep note of it: it has exited, or holds many.
type simOrphan struct {
	simHeld
	num   uint64
	group uint32
	waits bool           // the goroutine does not have it yet
	root  unsafe.Pointer // the lock, for the collector
}

// simLocking notes that gp is about to lock, or has locked, a lock. The entry is made before
// the goroutine waits; while it waits, await takes it out.
//
// A program may lock what it then forgets. The collector must leave such a lock alone: otherwise,
// other data could lie at its address when it is unlocked. So there is a pointer to each lock
// besides the entry. Entries have none, for some are moved where there may be no write barrier.
//
//go:nosplit
func simLocking(gp *g, lock uintptr, fp uintptr) {
	b := gp.bubble
	if b == nil || !b.sim.on {
		return
	}
	h := simHeld{lock: lock}
	if fp != 0 {
		// fp is the frame of the runtime's function; the frame above is that of sync's, whose
		// return address is in the program.
		up := *(*uintptr)(unsafe.Pointer(fp))
		h.pc = *(*uintptr)(unsafe.Pointer(up + goarch.PtrSize))
	}
	s := &gp.sim
	n := s.nheld
	if s.overflows = n == simHeldMax; s.overflows {
		b.sim.addOrphan(s, h)
		return
	}
	s.held[n] = h
	s.nheld = n + 1
	s.keep(lock)
}

// sync_simLockedFor notes that package sync has taken the latest lock for its caller, as a Once does.
//
//go:linkname sync_simLockedFor sync.runtime_simLockedFor
func sync_simLockedFor() {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || gp.sim.nheld == 0 {
		return
	}
	h := &gp.sim.held[gp.sim.nheld-1]
	if o := w.spilled(gp); o != nil {
		h = &o.simHeld
	}
	// Package sync calls itself at most three times.
	for fp, depth := getfp(), 0; fp != 0 && depth < 4; depth++ {
		fp = *(*uintptr)(unsafe.Pointer(fp))
		if pc := *(*uintptr)(unsafe.Pointer(fp + goarch.PtrSize)); simCallOfSync(pc) != 0 {
			h.pc = pc
			return
		}
	}
}

//go:nosplit
func (s *simG) keep(lock uintptr) {
	for i := range s.lockRoots {
		if s.lockRoots[i] == nil {
			s.lockRoots[i] = unsafe.Pointer(lock &^ simHeldWay)
			return
		}
	}
}

//go:nosplit
func (s *simG) forget(lock uintptr) {
	for i := range s.lockRoots {
		if uintptr(s.lockRoots[i]) == lock {
			s.lockRoots[i] = nil
			return
		}
	}
}

// spilled returns the latest entry of gp, if the world keeps note of that.
func (w *simWorld) spilled(gp *g) *simOrphan {
	for i := len(w.orphans) - 1; gp.sim.overflows && i >= 0; i-- {
		if w.orphans[i].num == gp.sim.num {
			return &w.orphans[i]
		}
	}
	return nil
}

// noteOf returns the entry of gp for a lock that it has, or takes, for itself alone; nil if there is none.
func (w *simWorld) noteOf(gp *g, lock uintptr) *simHeld {
	if o := w.spilled(gp); o != nil && o.is(lock, false) {
		return &o.simHeld
	}
	for i := gp.sim.nheld - 1; i >= 0; i-- {
		if h := &gp.sim.held[i]; h.is(lock, false) {
			return h
		}
	}
	return nil
}

// simUnlocked notes that a lock was let go of. Whoever does it, it is the latest entry that goes.
//
//go:nosplit
func simUnlocked(gp *g, lock uintptr, reader bool) {
	b := gp.bubble
	if b == nil || !b.sim.on || b.sim.releasing {
		return // what release unlocks is on no list any more
	}
	if !gp.sim.drop(lock, reader) {
		b.sim.dropOther(lock, reader)
	}
}

//go:nosplit
func (s *simG) drop(lock uintptr, reader bool) bool {
	for i := s.owned() - 1; i >= 0; i-- {
		if s.held[i].is(lock, reader) {
			for ; i < s.nheld-1; i++ {
				s.held[i] = s.held[i+1]
			}
			s.nheld--
			s.forget(lock)
			s.tells() // it may have left a note under that lock
			return true
		}
	}
	return false
}

// owned returns how many of the entries are locks that the goroutine has. One that was woken for a
// mutex has yet to take it, and somebody else may be quicker.
//
//go:nosplit
func (s *simG) owned() int32 {
	if s.roused && !s.overflows && s.nheld > 0 && s.held[s.nheld-1].lock&simHeldWay == simMutex {
		return s.nheld - 1
	}
	return s.nheld
}

//go:nosplit
func (h simHeld) is(lock uintptr, reader bool) bool {
	return h.lock&^simHeldWay == lock && (h.lock&simHeldWay == simReader) == reader
}

// dropOther takes out a lock of which the current goroutine has no note itself: the world has one,
// or it lets go for another goroutine. Readers share a lock, so its own note goes first.
func (w *simWorld) dropOther(lock uintptr, reader bool) {
	for i, num := len(w.orphans)-1, getg().sim.num; reader && i >= 0; i-- {
		if o := &w.orphans[i]; o.num == num && o.is(lock, reader) {
			w.dropOrphan(i)
			return
		}
	}
	for i := len(w.orphans) - 1; i >= 0; i-- {
		if o := &w.orphans[i]; !o.waits && o.is(lock, reader) && !w.wokenFor(o) {
			w.circle.handsOver = w.circle.handsOver || o.num != getg().sim.num
			w.dropOrphan(i)
			return
		}
	}
	for gp := w.holders.ptr(); gp != nil; gp = gp.sim.nextHolder.ptr() {
		if gp.sim.drop(lock, reader) {
			w.circle.handsOver = true
			return
		}
	}
}

// dropOrphan takes out an entry. The race detector would see a call of copy or append.
func (w *simWorld) dropOrphan(i int) {
	last := len(w.orphans) - 1
	for ; i < last; i++ {
		w.orphans[i] = w.orphans[i+1]
	}
	w.orphans[last] = simOrphan{}
	w.orphans = w.orphans[:last]
}

// addOrphan adds an entry, also unseen by the race detector.
func (w *simWorld) addOrphan(s *simG, h simHeld) {
	n := len(w.orphans)
	if n == cap(w.orphans) {
		more := make([]simOrphan, n, 2*n+4)
		for i := range more {
			more[i] = w.orphans[i]
		}
		w.orphans = more
	}
	w.orphans = w.orphans[:n+1]
	w.orphans[n] = simOrphan{h, s.num, s.group, false, unsafe.Pointer(h.lock &^ simHeldWay)}
}

// wokenFor reports whether a goroutine was woken for a mutex that it has yet to take; see owned.
func (w *simWorld) wokenFor(o *simOrphan) bool {
	for gp := w.holders.ptr(); gp != nil; gp = gp.sim.nextHolder.ptr() {
		if gp.sim.num == o.num {
			return gp.sim.roused && o.lock&simHeldWay == simMutex && w.spilled(gp) == o
		}
	}
	return false
}

// orphan leaves the locks of gp, which exits, to the world.
func (w *simWorld) orphan(gp *g) {
	s := &gp.sim
	for _, h := range s.held[:s.nheld] {
		w.addOrphan(s, h)
	}
	s.nheld = 0
	s.lockRoots = [simHeldMax]unsafe.Pointer{}
}

// list enters gp, which holds locks and gives up its turn, among those to be asked when
// another goroutine waits for a lock.
func (w *simWorld) list(gp *g) {
	s := &gp.sim
	if s.listed {
		return
	}
	s.listed = true
	s.prevHolder = 0
	s.nextHolder = w.holders
	if next := w.holders.ptr(); next != nil {
		next.sim.prevHolder.set(gp)
	}
	w.holders.set(gp)
}

func (w *simWorld) unlist(gp *g) {
	s := &gp.sim
	if !s.listed {
		return
	}
	s.listed = false
	prev, next := s.prevHolder.ptr(), s.nextHolder.ptr()
	if prev != nil {
		prev.sim.nextHolder = s.nextHolder
	} else {
		w.holders = s.nextHolder
	}
	if next != nil {
		next.sim.prevHolder = s.prevHolder
	}
}

// simAwaitsLock tells for a reason for waiting whether it is a lock that is waited for.
func simAwaitsLock(r waitReason) bool {
	return r == waitReasonSyncMutexLock || r == waitReasonSyncRWMutexLock || r == waitReasonSyncRWMutexRLock
}

// await is called when gp is about to wait for a lock. It reports whether a goroutine of this world
// has it. If not, it is held outside of the world, and to wait for that is nothing that a world may
// notice: gp keeps its turn. If gp closes a circle of goroutines that wait for each other, this is
// remembered.
func (w *simWorld) await(gp *g) bool {
	s := &gp.sim
	writer := gp.waitreason == waitReasonSyncRWMutexLock
	if o := w.spilled(gp); o != nil {
		s.waits, o.waits = o.simHeld, !writer
	} else if s.nheld == 0 {
		return true // nothing is known
	} else if s.waits = s.held[s.nheld-1]; !writer {
		s.nheld--
	}
	if !w.has(gp, s.waits) {
		w.resume(gp)
		return false
	}
	if !w.stillCircled() {
		w.noteCircle(gp)
	}
	return true
}

// has reports whether gp or a goroutine without the turn holds what one that waits for h waits for.
func (w *simWorld) has(gp *g, h simHeld) bool {
	if gp.sim.blocks(h) {
		return true
	}
	for o := w.holders.ptr(); o != nil; o = o.sim.nextHolder.ptr() {
		if o.sim.blocks(h) {
			return true
		}
	}
	reader := h.lock&simHeldWay == simPending
	for i := range w.orphans {
		if !w.orphans[i].waits && w.orphans[i].is(h.lock&^simHeldWay, reader) {
			return true
		}
	}
	return false
}

// resume puts back what await has taken out.
func (w *simWorld) resume(gp *g) {
	s := &gp.sim
	if o := w.spilled(gp); o != nil {
		o.waits = false
	} else if s.waits.lock&simHeldWay != simPending {
		s.held[s.nheld] = s.waits
		s.nheld++
	}
	s.waits = simHeld{}
}

// blocks reports whether gp holds what a goroutine that waits for h waits for.
func (s *simG) blocks(h simHeld) bool {
	reader := h.lock&simHeldWay == simPending // a writer waits for readers
	for _, own := range s.held[:s.nheld] {
		if own.is(h.lock&^simHeldWay, reader) {
			return true
		}
	}
	return false
}

// letGo takes the locks of gp, which is killed; release unlocks them. What a dead goroutine has
// locked, nobody else could ever lock again, on another node or in a later world.
func (w *simWorld) letGo(gp *g) {
	s := &gp.sim
	if o := w.spilled(gp); s.roused && o != nil {
		o.simHeld.untoken()
	} else if s.roused && s.nheld > 0 {
		s.held[s.nheld-1].untoken()
	}
	if o := w.spilled(gp); o != nil {
		o.waits = o.waits || s.roused && o.lock&simHeldWay == simMutex && !simTakeOver(o.lock)
	} else if n := s.nheld; s.roused && n > 0 && s.held[n-1].lock&simHeldWay == simMutex && !simTakeOver(s.held[n-1].lock) {
		s.nheld--
	}
	w.released = append(w.released, s.held[:s.nheld]...)
	w.lockRoots = append(w.lockRoots, s.lockRoots[:]...)
	s.lockRoots = [simHeldMax]unsafe.Pointer{}
	for _, lock := range s.inTurn.of[:s.inTurn.n] {
		w.released = append(w.released, simHeld{lock: lock})
		w.lockRoots = append(w.lockRoots, unsafe.Pointer(lock))
	}
	s.inTurn.n = 0
	if s.waits.lock&simHeldWay == simReader {
		w.gone = append(w.gone, s.waits.lock&^simHeldWay)
	}
	s.nheld = 0
	s.waits = simHeld{}
	w.unlist(gp)
	if w.circle.by.ptr() == gp {
		w.circle.num = 0 // stillCircled looks for another one
	}
}

// untoken takes back what a goroutine was woken with to take a lock. If it is killed before it
// could, the next that waits would find it and believe to have the lock. The places are those of
// the semaphores in a Mutex and an RWMutex.
func (h simHeld) untoken() {
	at := [...]uintptr{simMutex: 4, simPending: 8, simReader: 12}[h.lock&simHeldWay]
	if at != 0 {
		cansemacquire((*uint32)(unsafe.Pointer(h.lock&^simHeldWay + at)))
	}
}

// simTakeOver takes a mutex for a goroutine that was woken to do so, and is killed before it could.
// It reports whether the mutex is to be unlocked then, which wakes the next in line. If somebody
// else was quicker, all that is left to do is that he be told to wake the next. The bits of state
// are those of package internal/sync.
func simTakeOver(mutex uintptr) bool {
	const locked, woken, starving, waiter = 1, 2, 4, 8
	state := (*uint32)(unsafe.Pointer(mutex))
	switch v := atomic.Load(state); {
	case v&locked != 0:
		atomic.Store(state, v&^woken)
		return false
	case v&starving != 0: // it was handed over
		atomic.Store(state, v+locked-waiter)
	default:
		atomic.Store(state, (v|locked)&^woken)
	}
	return true
}

// release unlocks what killed goroutines held. It keeps the turn.
func (w *simWorld) release(group uint32) {
	rest := w.orphans[:0]
	for _, o := range w.orphans {
		if o.group == group {
			if !o.waits {
				w.released = append(w.released, o.simHeld)
				w.lockRoots = append(w.lockRoots, o.root)
			}
		} else {
			rest = append(rest, o)
		}
	}
	w.orphans = rest
	locks, gone := w.released, w.gone
	w.released, w.gone = nil, nil
	if len(locks)+len(gone) == 0 || simUnlock == nil {
		w.lockRoots = nil
		return
	}
	mp := acquirem() // so that nobody is handed a lock with the turn
	simHold()
	w.releasing = true
	// Who only waited is forgotten first, so that nobody who unlocks wakes it.
	for _, lock := range gone {
		simUnlock(unsafe.Pointer(lock), simGone)
	}
	for _, pending := range [...]bool{true, false} {
		for _, h := range locks {
			if way := h.lock & simHeldWay; (way == simPending) == pending {
				simUnlock(unsafe.Pointer(h.lock&^simHeldWay), way)
			}
		}
	}
	w.releasing = false
	w.lockRoots = nil
	simRelease()
	releasem(mp)
}

// simUnlock unlocks a lock of package sync; that package sets it.
var simUnlock func(lock unsafe.Pointer, way uintptr)

//go:linkname sync_simSetUnlock sync.runtime_simSetUnlock
func sync_simSetUnlock(f func(lock unsafe.Pointer, way uintptr)) { simUnlock = f }

// A simLockInfo tells of one lock that a goroutine holds or waits for. Keep in sync with internal/world/kernel.
type simLockInfo struct {
	num   uint64 // goroutine
	lock  uintptr
	pc    uintptr
	way   uint32
	waits bool
}

// simCallOfSync returns the return address, in the program's own function, of a call into package
// sync, one that was inlined perhaps. It is 0 if sync was called through an interface.
func simCallOfSync(pc uintptr) uintptr {
	f := findfunc(pc)
	if !f.valid() {
		return 0
	}
	for u, uf := newInlineUnwinder(f, pc-1); uf.valid(); uf = u.next(uf) {
		if name := u.srcFunc(uf).name(); !stringslite.HasPrefix(name, "sync.") && !stringslite.HasPrefix(name, "internal/sync.") {
			return uf.pc + 1
		}
	}
	return 0
}

// simLocks lists what the goroutines of a world hold and wait for.
func simLocks(p unsafe.Pointer) []simLockInfo {
	w := &(*synctestBubble)(p).sim
	var out []simLockInfo
	add := func(num uint64, h simHeld, waits bool) {
		out = append(out, simLockInfo{num, h.lock &^ simHeldWay, simCallOfSync(h.pc), uint32(h.lock & simHeldWay), waits})
	}
	for i := range w.groups {
		for gp := w.groups[i].first.ptr(); gp != nil; gp = gp.sim.next.ptr() {
			s := &gp.sim
			for i, h := range s.held[:s.nheld] {
				add(s.num, h, int32(i) >= s.owned())
			}
			if s.waits.lock != 0 {
				add(s.num, s.waits, true)
			}
		}
	}
	for _, o := range w.orphans {
		if !o.waits {
			add(o.num, o.simHeld, false)
		}
	}
	return out
}

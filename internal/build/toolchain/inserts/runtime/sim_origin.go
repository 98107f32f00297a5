//go:build ignore

package runtime

import (
	"internal/goarch"
	"internal/stringslite"
	"unsafe"
)

// Libraries such as net/http send a request from a goroutine of their own, whose stack does not
// show who has asked for it. So each goroutine of a process has an origin, which is the call of the
// user's code that it is working for. A go statement, a message on a channel and the signal of a
// condition variable pass the origin on. No decision of a world depends on it.

// A simPath is the address of a simStoredPath, or 0. Equal stacks have one address.
type simPath = uintptr

// A simStoredPath is a stack. It is followed by its return addresses, and is never freed.
type simStoredPath struct {
	next   simPath // in its bucket
	hash   uint64
	frames int
	own    bool // one of them is in the user's code
}

// A simOrigin is a stack, with that of the go statement which has started its goroutine.
type simOrigin struct{ call, start simPath }

// simOrigins is what a goroutine keeps.
type simOrigins struct {
	start   simPath   // of its go statement
	taken   simOrigin // that it is working for
	takenAt int64     // when that work was handed over
	offered simOrigin // goes with its next message, signal or go statement
}

// A simHandover goes with a message. A channel keeps one for all the messages in its buffer.
type simHandover struct {
	origin simOrigin // empty unless all of them have the same
	at     int64
	group  uint32
}

const (
	simPathDepth = 128
	simMostPaths = 1 << 16 // a recursion can have any number of stacks
)

// simPaths follows from the binary alone, so all worlds share it.
var simPaths struct {
	own     []string // see simSetOwnCode
	buckets [1 << 12]simPath
	count   int
}

// simSetOwnCode says how the names of the user's functions begin, before any world runs.
func simSetOwnCode(prefixes []string) { simPaths.own = prefixes }

func simStored(p simPath) *simStoredPath { return (*simStoredPath)(unsafe.Pointer(p)) }

// simPathPCs returns the return addresses of a path, the innermost first.
func simPathPCs(p simPath) []uintptr {
	return unsafe.Slice((*uintptr)(unsafe.Pointer(p+unsafe.Sizeof(simStoredPath{}))), simStored(p).frames)
}

// simWalk follows the frame pointers of gp, and stores the return addresses if there is room. The
// current stack may move meanwhile, so a frame is known by its distance from the stack's end.
func simWalk(gp *g, depth uintptr, pcs []uintptr) (hash uint64, frames int) {
	for ; frames < simPathDepth && depth > goarch.PtrSize && depth < gp.stack.hi-gp.stack.lo; frames++ {
		frame := (*[2]uintptr)(unsafe.Pointer(gp.stack.hi - depth))
		if frames < len(pcs) {
			pcs[frames] = frame[1]
		}
		hash = (hash ^ uint64(frame[1])) * simGolden
		hash ^= hash >> 32
		depth = gp.stack.hi - frame[0]
	}
	return hash, frames
}

// simOwnPath returns the stack of gp from a frame on, or 0 if the user's code is not on it.
func simOwnPath(gp *g, depth uintptr) simPath {
	hash, frames := simWalk(gp, depth, nil)
	bucket := &simPaths.buckets[hash%uint64(len(simPaths.buckets))]
	p := *bucket
	for p != 0 && simStored(p).hash != hash {
		p = simStored(p).next
	}
	if p == 0 && simPaths.count < simMostPaths {
		size := unsafe.Sizeof(simStoredPath{}) + uintptr(frames)*goarch.PtrSize
		p = uintptr(persistentalloc(size, 8, &memstats.other_sys))
		*simStored(p) = simStoredPath{next: *bucket, hash: hash, frames: frames}
		simWalk(gp, depth, simPathPCs(p))
		simStored(p).own = simHasOwnCode(simPathPCs(p))
		*bucket = p
		simPaths.count++
	}
	if p == 0 || !simStored(p).own {
		return 0
	}
	return p
}

func simHasOwnCode(pcs []uintptr) bool {
	for _, pc := range pcs {
		f := findfunc(pc)
		if !f.valid() {
			continue
		}
		for u, frame := newInlineUnwinder(f, pc-1); frame.valid(); frame = u.next(frame) {
			for _, prefix := range simPaths.own {
				if stringslite.HasPrefix(u.srcFunc(frame).name(), prefix) {
					return true
				}
			}
		}
	}
	return false
}

// simRunsProcess reports whether gp is running the code of a process, and not the simulator's.
func simRunsProcess(gp *g) bool {
	s := &gp.sim
	return s.group != 0 && s.num != 0 && s.hold == 0 && s.apart == 0 && !s.answering && gp.bubble != nil
}

// simOfferOrigin is called before the current goroutine may hand work to another one.
//
//go:noinline
func simOfferOrigin() {
	gp := getg()
	o := &gp.sim.origins
	if !simRunsProcess(gp) {
		return
	}
	o.offered = o.taken
	if fp := getfp(); fp != 0 {
		if p := simOwnPath(gp, gp.stack.hi-fp); p != 0 {
			o.offered = simOrigin{p, o.start}
		}
	}
}

// simOfferOf returns what goes with a message of gp, which may be a g0 that runs a timer.
func simOfferOf(gp *g) simHandover {
	if !simRunsProcess(gp) {
		return simHandover{}
	}
	return simHandover{gp.sim.origins.offered, gp.bubble.now, gp.sim.group}
}

// simTakeOrigin is called when gp gets a message.
func simTakeOrigin(gp *g, q simHandover) {
	if !simRunsProcess(gp) {
		return
	}
	if q.group != gp.sim.group {
		q = simHandover{at: gp.bubble.now}
	}
	gp.sim.origins.taken, gp.sim.origins.takenAt = q.origin, q.at
}

// simStartOrigin is called for each new goroutine of a world.
func simStartOrigin(newg, creator *g) {
	q := simOfferOf(creator)
	newg.sim.origins = simOrigins{taken: q.origin, takenAt: newg.bubble.now}
	if q.origin != creator.sim.origins.taken { // the creator is in the user's code itself
		newg.sim.origins.start = q.origin.call
	}
}

// simEnqueued is called when a message of gp has entered the buffer of a channel.
func simEnqueued(c *hchan, gp *g) {
	q := simOfferOf(gp)
	if c.qcount == 1 {
		c.simHandover = q
	} else if q.origin != c.simHandover.origin || q.group != c.simHandover.group {
		c.simHandover.origin = simOrigin{}
	}
}

// simReceivesFrom is called when the current goroutine receives while a sender is waiting. If the
// channel has a buffer, the sender's message takes the place of the oldest one.
func simReceivesFrom(c *hchan, sender *g) {
	if c.dataqsiz == 0 {
		simTakeOrigin(getg(), simOfferOf(sender))
		return
	}
	simTakeOrigin(getg(), c.simHandover)
	simEnqueued(c, sender)
}

// simSignals is called when the current goroutine wakes gp, which may wait for a sync.Cond.
func simSignals(gp *g) {
	if gp.waitreason == waitReasonSyncCondWait {
		simOfferOrigin()
		simTakeOrigin(gp, simOfferOf(getg()))
	}
}

// simStartedAt returns the stack of the current goroutine's go statement.
func simStartedAt() simPath { return getg().sim.origins.start }

// simWorksFor returns the origin of the current goroutine.
func simWorksFor() (call, start simPath) {
	o := getg().sim.origins.taken
	return o.call, o.start
}

// simForgetOrigin is called when the current goroutine has got work from outside of its process.
func simForgetOrigin() {
	if gp := getg(); gp.bubble != nil {
		gp.sim.origins.taken, gp.sim.origins.takenAt = simOrigin{}, gp.bubble.now
	}
}

// simRecentCalls visits the other goroutines of the process that have run since the current one
// got its work, if they have the user's code on their stacks. It says when each of them last ran.
func simRecentCalls(visit func(call, start simPath, ran int64)) {
	self := getg()
	w := simWorldOf(self)
	if w == nil || !framepointer_enabled {
		return
	}
	for gp := w.groups[self.sim.group].first.ptr(); gp != nil; gp = gp.sim.next.ptr() {
		if gp == self || gp.sim.epoch == 0 || gp.sim.since < self.sim.origins.takenAt {
			continue
		}
		var call simPath
		systemstack(func() { call = simPathOfOther(gp) })
		if call != 0 {
			visit(call, gp.sim.origins.start, gp.sim.since)
		}
	}
}

// simPathOfOther is simOwnPath for a goroutine that is not running. It takes the scan bit, so that
// the garbage collector can't move that stack.
func simPathOfOther(gp *g) simPath {
	for {
		status := readgstatus(gp) &^ _Gscan
		if status != _Gwaiting && status != _Grunnable {
			return 0
		}
		if castogscanstatus(gp, status, status|_Gscan) {
			p := simOwnPath(gp, gp.stack.hi-gp.sched.bp)
			casfrom_Gscanstatus(gp, status|_Gscan, status)
			return p
		}
		osyield()
	}
}

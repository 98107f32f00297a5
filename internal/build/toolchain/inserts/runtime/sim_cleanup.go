//go:build ignore

package runtime

import (
	"internal/abi"
	"internal/runtime/atomic"
	"unsafe"
)

// A process in a world sees a collection only when it calls GC. Then its finalizers and cleanups
// are started, in the order in which they were set, and its weak pointers lose their values.
//
// The real collector may find an object unreachable earlier. That changes nothing: the object stays
// unreachable, and its finalizer is held back.

// A simCleanup is a finalizer or a cleanup that a process has set.
type simCleanup struct {
	funcval // the runtime takes a simCleanup for the finalizer's function; fn is simHeldBack

	addr uintptr // of the object; no pointer, for that would keep it

	// Of a finalizer. All but the first are set when the object is found unreachable.
	finalizer *funcval
	object    unsafe.Pointer
	results   uintptr // size
	param     *_type
	typ       *ptrtype

	// Of a cleanup.
	cleanup func() // nil once it is stopped
	id      uint64
}

// simHeldBack is the address of no function.
const simHeldBack = 1

// A simCleanups is what a process has set.
type simCleanups struct {
	set     []*simCleanup
	tidyAt  int // length of set at which the finalizers that were cleared are taken out
	due     []*simCleanup
	running bool // a goroutine works through due
	noticed bool // the program itself has set one, or has made a weak pointer
}

// A simWeak keeps what a weak pointer points to.
type simWeak struct {
	object unsafe.Pointer
	handle *atomic.Uintptr
	of     uint32 // group
}

// process returns the group that stands for gp's process.
func (w *simWorld) process(gp *g) uint32 {
	if gp.sim.group == w.inits {
		return 0
	}
	return gp.sim.group
}

// What becomes of a finalizer or cleanup.
const (
	simAsEver  = iota // the real collector runs it
	simDropped        // it never runs
	simTakenUp        // the world runs it
)

// simFate decides about a finalizer or cleanup that is set now.
func simFate() int {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil {
		return simAsEver
	}
	switch code := simCaller(simThroughSync); {
	case code == simProgram, code == simHarness, code == simStdOwn && gp.sim.hosted:
		return simTakenUp
	case gp.sim.hosted, w.beginning:
		return simDropped // the real collector would close the real machine's files, or the standard streams
	}
	return simAsEver // caches, and files of the real machine
}

// simFinalizer returns what the runtime is to keep as the finalizer of an object.
func simFinalizer(object, finalizer unsafe.Pointer) unsafe.Pointer {
	if simFate() != simTakenUp {
		return finalizer
	}
	c := &simCleanup{funcval: funcval{simHeldBack}, addr: uintptr(object), finalizer: (*funcval)(finalizer)}
	c.add()
	return unsafe.Pointer(c)
}

// simHoldBack is called when the collector has found an object with a finalizer unreachable. It
// reports whether the finalizer is one of a world.
func simHoldBack(object unsafe.Pointer, fn *funcval, results uintptr, param *_type, typ *ptrtype) bool {
	if fn.fn != simHeldBack {
		return false
	}
	c := (*simCleanup)(unsafe.Pointer(fn))
	c.results, c.param, c.typ, c.object = results, param, typ, object
	return true
}

// simBind returns a cleanup that calls f(arg), and a function that does nothing in place of f.
func simBind[S any](f func(S), arg S) (*simCleanup, func(S)) {
	return &simCleanup{cleanup: func() { f(arg) }}, func(S) {}
}

// added notes the real cleanup that stands for c. While that exists, the object is not collected.
func (c *simCleanup) added(addr uintptr, id uint64) {
	c.addr, c.id = addr, id
	c.add()
}

func (c *simCleanup) add() {
	gp := getg()
	w := simWorldOf(gp)
	all := &w.groups[w.process(gp)].cleanups
	if len(all.set) >= all.tidyAt {
		rest := all.set[:0]
		for _, c := range all.set {
			if c.cleanup != nil || c.finalizer != nil && (c.attached() || c.object != nil) {
				rest = append(rest, c)
			}
		}
		clear(all.set[len(rest):])
		all.set, all.tidyAt = rest, 2*len(rest)+64
	}
	all.set = append(all.set, c)
	all.noticed = all.noticed || simCaller(simThroughSync) == simProgram
}

// simNoticesCollections reports whether the program of a group can tell that a collection has happened.
func simNoticesCollections(group uint32) bool {
	return simMustWorld("NoticesCollections").groups[group].cleanups.noticed
}

// simStopCleanup is called when a cleanup is stopped. It is most often a recent one.
func simStopCleanup(id uint64) {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || id == 0 {
		return
	}
	set := w.groups[w.process(gp)].cleanups.set
	for i := len(set) - 1; i >= 0 && (set[i].id == 0 || set[i].id >= id); i-- {
		if set[i].id == id {
			set[i].cleanup = nil
		}
	}
}

// attached reports whether the runtime still has c, or the cleanup that stands for it, at its object.
func (c *simCleanup) attached() (found bool) {
	span := spanOfHeap(c.addr)
	if span == nil {
		return false
	}
	mp := acquirem()
	span.ensureSwept()
	lock(&span.speciallock)
	for s := span.specials; s != nil && !found; s = s.next {
		switch s.kind {
		case _KindSpecialFinalizer:
			found = (*specialfinalizer)(unsafe.Pointer(s)).fn == &c.funcval
		case _KindSpecialCleanup:
			found = (*specialCleanup)(unsafe.Pointer(s)).id == c.id
		}
	}
	unlock(&span.speciallock)
	releasem(mp)
	return found
}

// drop takes back all that a process has set, when it ends. The collector takes what a finalizer's
// object points to for reachable, and that may be the whole world.
func (all *simCleanups) drop() {
	for _, c := range all.set {
		if c.id != 0 {
			Cleanup{id: c.id, ptr: c.addr}.Stop()
		} else if c.attached() {
			systemstack(func() { removefinalizer(unsafe.Pointer(c.addr)) })
		}
	}
	*all = simCleanups{}
}

// simPin keeps what a weak pointer is made for: until the process calls GC, or until the end of
// the world if a cache has made it.
func simPin(p unsafe.Pointer) {
	gp := getg()
	w := simWorldOf(gp)
	switch {
	case w == nil || spanOfHeap(uintptr(p)) == nil:
	case simCaller(simThroughSync) == simProgram:
		w.weak = append(w.weak, simWeak{p, getOrAddWeakHandle(p), w.process(gp)})
		w.groups[w.process(gp)].cleanups.noticed = true
	default:
		w.pinned = append(w.pinned, p)
	}
}

// simCollecting is called before the program's call of GC collects. It returns the current world.
func simCollecting() *simWorld {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil {
		return nil
	}
	w.touch(gp, simChange, simAnywhere)
	for i := range w.weak {
		if w.weak[i].of == w.process(gp) {
			w.weak[i].object = nil
		}
	}
	w.groups[gp.sim.group].pools = nil
	return w
}

// simCollected is called after that. It starts the finalizers and cleanups that are due.
func simCollected(w *simWorld) {
	if w == nil {
		return
	}
	weak := w.weak[:0]
	for _, p := range w.weak {
		if p.object = internal_weak_runtime_makeStrongFromWeak(unsafe.Pointer(p.handle)); p.object != nil {
			weak = append(weak, p)
		}
	}
	clear(w.weak[len(weak):])
	w.weak = weak

	all := &w.groups[w.process(getg())].cleanups
	rest := all.set[:0]
	for _, c := range all.set {
		if c.attached() {
			rest = append(rest, c)
		} else if c.object != nil || c.cleanup != nil {
			all.due = append(all.due, c)
		}
	}
	clear(all.set[len(rest):])
	all.set = rest
	if len(all.due) > 0 && !all.running {
		all.running = true
		go simRunCleanups()
	}
}

// simCleanupsEntry is the address of simRunCleanups. Such a goroutine belongs to the program, unlike
// others that the runtime starts.
var simCleanupsEntry uintptr

func init() { simCleanupsEntry = abi.FuncPCABIInternal(simRunCleanups) }

// simRunCleanups runs those of its process that are due, one after the other.
func simRunCleanups() {
	gp := getg()
	w := simWorldOf(gp)
	for {
		all := &w.groups[w.process(gp)].cleanups
		if len(all.due) == 0 {
			all.running = false
			return
		}
		c := all.due[0]
		all.due[0], all.due = nil, all.due[1:]
		if raceenabled {
			racefingo()
		}
		if c.cleanup != nil {
			c.cleanup()
		} else {
			c.finalize()
		}
		simPoint()
	}
}

// finalize calls a finalizer. Its parameter is a pointer or an interface, and its results are ignored.
func (c *simCleanup) finalize() {
	arg := [2]unsafe.Pointer{c.object}
	if c.param.Kind() == abi.Interface {
		arg = [2]unsafe.Pointer{unsafe.Pointer(c.typ), c.object}
		if methods := (*interfacetype)(unsafe.Pointer(c.param)); len(methods.Methods) > 0 {
			arg[0] = unsafe.Pointer(assertE2I(methods, &c.typ.Type))
		}
	}
	size := uint32(unsafe.Sizeof(arg) + c.results)
	frame := mallocgc(uintptr(size), nil, true)
	var regs abi.RegArgs
	to := frame
	if intArgRegs > 0 {
		to = unsafe.Pointer(&regs.Ints)
	}
	*(*[2]uintptr)(to) = [2]uintptr{uintptr(arg[0]), uintptr(arg[1])}
	reflectcall(nil, unsafe.Pointer(c.finalizer), frame, size, size, size, &regs)
	KeepAlive(c)
}

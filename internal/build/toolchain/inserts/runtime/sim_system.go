//go:build ignore

package runtime

import "unsafe"

// A group can have a process: what package machine keeps for one life of a node's program. System
// calls of the group's goroutines are answered by that node's simulated machine, not by the real
// one. Such a goroutine is called hosted.

// A simCall is a system call of a hosted goroutine. Keep in sync with package machine.
type simCall struct {
	trap uintptr
	args [6]uintptr
	// stack has those arguments that are addresses on the goroutine's stack, which may move while
	// the call is answered; the others are nil.
	stack [6]unsafe.Pointer
}

// simAnswer answers the system calls of hosted goroutines. Package machine sets it.
var simAnswer func(c *simCall) (r1, r2, errno uintptr)

// simHosted reports whether the current goroutine's system calls are answered by a simulated
// machine.
//
//go:linkname simHosted
//go:nosplit
func simHosted() bool { return getg().sim.hosted }

// simTestFiles are the upper bits of the descriptors that the test's own function has on its simulated
// machine. Keep in sync with firstDescriptor of package machine.
const simTestFiles = 127<<8 + 1

// simHas reports whether a descriptor belongs to the current goroutine's simulated machine. The test's
// function has the real machine's files, and a simulated network.
//
//go:linkname simHas
//go:nosplit
func simHas(fd uintptr) bool {
	gp := getg()
	return gp.sim.hosted || fd>>16 == simTestFiles && gp.sim.group == 0 && simWorldOf(gp) != nil
}

// simNetwork reports whether the current goroutine's network is simulated.
//
//go:nosplit
func simNetwork() bool { return simHas(simTestFiles << 16) }

// simSystemCall has a system call answered. Arguments that are addresses are known as such only to
// the caller of package syscall, so the stack must not move before it is known where it was.
//
//go:linkname simSystemCall syscall.runtime_simSystemCall
//go:nosplit
func simSystemCall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2, errno uintptr) {
	s := &getg().stack
	return simHandOn(s.lo, s.hi, trap, a1, a2, a3, a4, a5, a6)
}

func simHandOn(lo, hi, trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2, errno uintptr) {
	gp := getg()
	c := simCall{trap: trap, args: [6]uintptr{a1, a2, a3, a4, a5, a6}}
	for i, a := range c.args {
		if lo <= a && a < hi {
			c.stack[i] = unsafe.Pointer(gp.stack.hi - (hi - a))
		}
	}
	simPointOfCall()
	hosted, answering := gp.sim.hosted, gp.sim.answering
	gp.sim.hosted, gp.sim.answering = false, true // what answers may use the real machine
	ordered := raceenabled && !answering
	if ordered {
		simRaceEnterCall(gp)
	}
	r1, r2, errno = simAnswer((*simCall)(noescape(unsafe.Pointer(&c))))
	if ordered {
		simRaceLeaveCall(gp)
	}
	gp.sim.hosted, gp.sim.answering = hosted, answering
	return r1, r2, errno
}

// simAsThread calls f as a system call is answered, for a thread of a real program or for nil. The
// goroutine notes the thread as two numbers, so that it keeps no memory alive once it is dead.
func simAsThread(thread any, f func()) {
	gp := getg()
	s := &gp.sim
	hosted, answering, outer := s.hosted, s.answering, s.thread
	s.hosted, s.answering, s.thread = false, true, *(*[2]uintptr)(unsafe.Pointer(&thread))
	ordered := raceenabled && !answering
	if ordered {
		simRaceEnterCall(gp)
	}
	f()
	if ordered {
		simRaceLeaveCall(gp)
	}
	s.hosted, s.answering, s.thread = hosted, answering, outer
	KeepAlive(thread)
}

// simThread returns the thread for which the current goroutine acts, or else its process.
func simThread() any {
	if s := &getg().sim; s.thread[0] != 0 {
		return *(*any)(unsafe.Pointer(&s.thread))
	}
	return simProcess()
}

// simRaceEnterCall tells the race detector that the system calls of a process are answered one at a
// time, also where one waits in the middle. Package machine is not instrumented, but the runtime
// reports what it does to maps and slices. This order hides no more of a program's races than the
// simulator's locks, which most calls take.
func simRaceEnterCall(gp *g) {
	process := simProcess()
	if p := efaceOf(&process).data; p != nil {
		gp.sim.caller = uintptr(p)
		simRaceAcquire(gp, p)
	}
}

func simRaceLeaveCall(gp *g) {
	if gp.sim.caller != 0 {
		simRaceRelease(gp, unsafe.Pointer(gp.sim.caller))
		gp.sim.caller = 0
	}
}

// simSetProcess gives a group a process. The goroutines that the group will have are hosted, or not.
func simSetProcess(group uint32, process any, hosted bool) {
	w := simMustWorld("SetProcess")
	w.groups[group].process, w.groups[group].hosted = process, hosted
}

// simProcess returns the process of the current goroutine's group; nil if there is none.
func simProcess() any {
	gp := getg()
	if w := simWorldOf(gp); w != nil {
		return w.groups[gp.sim.group].process
	}
	return nil
}

// simReal has the current goroutine use the real machine, or again what it used before. It returns
// what is to be given back.
func simReal(hosted bool) (before bool) {
	s := &getg().sim
	before = s.hosted
	s.hosted = hosted
	return before
}

// simSemaReason is why a goroutine waits for its turn at a descriptor. In a world others run
// meanwhile. The reason has to be one that stands for a semaphore, as simUnwait goes by it.
func simSemaReason() waitReason {
	if simWorldOf(getg()) != nil {
		return waitReasonSynctestWaitGroupWait
	}
	return waitReasonSemacquire
}

// simEndProcess ends a simulated process. The emulator knows it by a number that no system call has.
//
//go:nosplit
func simEndProcess(code int) { simSystemCall(simExitCall, uintptr(code), 0, 0, 0, 0, 0) }

// Numbers that no system call has. Keep in sync with package machine.
const (
	simExitCall = 1<<20 + iota // the end of a process
	simCCall                   // a call of a C function
	simPipeCall                // a write to standard output or error has met a broken pipe
)

// os_simBrokenPipe sends SIGPIPE to the current goroutine's simulated process.
//
//go:linkname os_simBrokenPipe os.runtime_simBrokenPipe
func os_simBrokenPipe() { simSystemCall(simPipeCall, 0, 0, 0, 0, 0, 0) }

// simAddress returns what a program in a world is shown as the address of an object: it follows from
// the object's number, for real addresses depend on the collector.
//
//go:linkname simAddress
func simAddress(p uintptr) uintptr {
	if simWorldOf(getg()) == nil || spanOfHeap(p) == nil {
		return p
	}
	n := uintptr(maps_simNumber(unsafe.Pointer(p))) // its low 16 bits are the offset in the object
	return 0xc000000000 + n>>16&(1<<28-1)<<8 + n&0xff
}

// simRefuseC ends a call of a C function by a hosted goroutine.
func simRefuseC() {
	if simAnswer != nil {
		simSystemCall(simCCall, 0, 0, 0, 0, 0, 0) // the program may recover
	}
	panic("terrella: a program on a node called a function written in C, which could reach the real machine; use a library written in Go, or build with CGO_ENABLED=0 where it can do without")
}

// simEntries returns where the functions of a name begin: one for each way to call it.
func simEntries(name string) (entries []uintptr) {
	for _, m := range activeModules() {
		for i := range len(m.ftab) - 1 { // the last marks the end
			f := funcInfo{(*_func)(unsafe.Pointer(&m.pclntable[m.ftab[i].funcoff])), m}
			at := int(f.nameOff)
			if end := at + len(name); end < len(m.funcnametab) && m.funcnametab[end] == 0 && string(m.funcnametab[at:end]) == name {
				entries = append(entries, f.entry())
			}
		}
	}
	return entries
}

// simOwn returns what the current goroutine's process has for a package-level variable. Package
// machine sets it.
var simOwn func(variable unsafe.Pointer, make func() any) any

// simOwned is simOwn for packages that package machine does not import.
//
//go:linkname simOwned
func simOwned(variable unsafe.Pointer, make func() any) any {
	if simOwn == nil || simWorldOf(getg()) == nil {
		return nil
	}
	return simOwn(variable, make)
}

// simIsStatic reports whether p is a package-level variable, or what one was initialised with at link
// time.
//
//go:linkname simIsStatic
func simIsStatic(p unsafe.Pointer) bool { return spanOf(uintptr(p)) == nil }

// simInWorld reports whether the current goroutine is in a world.
//
//go:linkname simInWorld
func simInWorld() bool { return simWorldOf(getg()) != nil }

// What packages of the standard library call.

//go:linkname syscall_simHosted syscall.runtime_simHosted
//go:nosplit
func syscall_simHosted() bool { return getg().sim.hosted }

//go:linkname syscall_simHas syscall.runtime_simHas
//go:nosplit
func syscall_simHas(fd uintptr) bool { return simHas(fd) }

//go:linkname syscall_simNetwork syscall.runtime_simNetwork
//go:nosplit
func syscall_simNetwork() bool { return simNetwork() }

//go:linkname poll_simHas internal/poll.runtime_simHas
//go:nosplit
func poll_simHas(fd uintptr) bool { return simHas(fd) }

//go:linkname poll_simHosted internal/poll.runtime_simHosted
//go:nosplit
func poll_simHosted() bool { return getg().sim.hosted }

//go:linkname net_simHosted net.runtime_simHosted
//go:nosplit
func net_simHosted() bool { return simNetwork() }

//go:linkname os_simHosted os.runtime_simHosted
//go:nosplit
func os_simHosted() bool { return getg().sim.hosted }

//go:linkname testlog_simHosted internal/testlog.runtime_simHosted
//go:nosplit
func testlog_simHosted() bool { return getg().sim.hosted }

// simOfTest reports whether the current goroutine belongs to the test's function of a world.
//
//go:linkname simOfTest
//go:nosplit
func simOfTest() bool {
	gp := getg()
	w := simWorldOf(gp)
	return w != nil && !gp.sim.answering && (gp.sim.group == 0 || gp.sim.group == w.inits) && w.groups[0].process != nil
}

// simHidesProcess reports whether the current goroutine is to be told nothing of the real process, because
// the test's function asks, and not the simulator on its behalf.
//
//go:linkname simHidesProcess
func simHidesProcess() bool { return simOfTest() && simCaller(simThroughStd) == simProgram }

// simAsksOfProcess is called when a goroutine asks the real machine for something that differs from process
// to process.
//
//go:linkname simAsksOfProcess
//go:nosplit
func simAsksOfProcess() {
	if gp := getg(); simOfTest() && gp.sim.group == 0 && gp.sim.hold == 0 {
		gp.bubble.sim.asked = true
	}
}

// simWritesReal is called before a goroutine changes a file or starts a program. It notes whether the test's
// function does that to the real machine, where other worlds may notice.
//
//go:linkname simWritesReal
func simWritesReal() {
	if simHidesProcess() {
		getg().bubble.sim.wrote = true
	}
}

// simLeaveWorld has the runtime treat the current goroutine as one outside of worlds, until simReturn.
// It keeps its turn meanwhile, and its world takes no note of its locks.
//
//go:linkname simLeaveWorld
func simLeaveWorld() (world unsafe.Pointer) {
	gp := getg()
	if simWorldOf(gp) != nil {
		simHold()
		world, gp.bubble = unsafe.Pointer(gp.bubble), nil
	}
	return world
}

//go:linkname simReturn
func simReturn(world unsafe.Pointer) {
	if world != nil {
		getg().bubble = (*synctestBubble)(world)
		simRelease()
	}
}

// simBeforeC is called when a goroutine of a world is about to call C. No signal handler gets here, but since Go 1.28
// the compiler can't see that.
//
//go:yeswritebarrierrec
func simBeforeC() {
	if getg().sim.hosted {
		simRefuseC()
	}
	if GOOS == "linux" {
		simPointOfMachine()
	}
}

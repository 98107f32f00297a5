//go:build ignore

package runtime

import "unsafe"

// Goroutines share descriptors, files and the network. So each operation on them is a scheduling
// point. An operation may pass three layers: package poll, a system call, and a simulated disk or
// network. The first of them has the point. Package poll has it before it locks the descriptor,
// since that lock decides who writes first.

// Values of simG.inFile.
const (
	simInFile     = 1 + iota // package poll has had the point
	simInFileCall            // and a system call has been made since
)

// poll_simEnter is called before package poll uses a descriptor, and poll_simLeave after that.
//
//go:linkname poll_simEnter internal/poll.runtime_simEnter
func poll_simEnter(file unsafe.Pointer, fd uintptr, locks bool) {
	gp := getg()
	if simWorldOf(gp) == nil || gp.sim.answering || !simHas(fd) && (fd <= 2 || !simSharesMachine(gp)) {
		return
	}
	how := uint32(simRead)
	if locks {
		how = simChange
	}
	simPointAt(file, how)
	gp.sim.inFile = simInFile
	simBeginCall(gp)
}

//go:linkname poll_simLeave internal/poll.runtime_simLeave
func poll_simLeave() { getg().sim.inFile = 0 }

// simPointOfCall is the scheduling point of a system call.
func simPointOfCall() {
	if s := &getg().sim; s.inFile == simInFile {
		s.inFile = simInFileCall
	} else if !s.answering {
		simPoint()
	}
}

// simPointOfDevice is the scheduling point of an operation on a simulated disk or network.
func simPointOfDevice() {
	if s := &getg().sim; s.inFile == 0 && !s.answering && s.apart == 0 {
		simPoint()
	}
}

// simSharesMachine reports whether gp's calls of the real machine are scheduling points. How many
// calls it makes may depend on what earlier worlds have left there. So they are points only where
// another goroutine could see them.
func simSharesMachine(gp *g) bool {
	w, s := simWorldOf(gp), &gp.sim
	if w == nil || s.group != 0 || s.hosted || s.answering || gp != gp.m.curg {
		return false
	}
	return s.hold == 0 && (w.groups[0].count > 1 || s.steered) && simCaller(simThroughStd) == simProgram
}

// simPointOfMachine is the scheduling point of a call that reaches the real machine.
func simPointOfMachine() {
	if gp := getg(); simSharesMachine(gp) {
		simPointOfCall()
		gp.bubble.sim.touch(gp, simChange, simRealMachine)
	}
}

// syscall_simRealCall is that of a system call. It returns the arguments, of which some may be
// addresses on the stack: that may have moved meanwhile.
//
//go:linkname syscall_simRealCall syscall.runtime_simRealCall
//go:nosplit
func syscall_simRealCall(args *[6]uintptr) {
	gp := getg()
	lo, hi := gp.stack.lo, gp.stack.hi
	simPointOfMachine()
	for i, a := range args {
		if lo <= a && a < hi {
			args[i] = gp.stack.hi - (hi - a)
		}
	}
}

// syscall_simAsks is called when a goroutine asks the real machine. What init functions have
// started for the test's function may measure how busy that is. How many atomic operations it makes
// may depend on the answer, so they are no scheduling points from here on.
//
//go:linkname syscall_simAsks syscall.runtime_simAsks
//go:nosplit
func syscall_simAsks() {
	gp := getg()
	if w := simWorldOf(gp); w != nil && gp.sim.group != 0 && gp.sim.group == w.inits {
		gp.sim.measures = true
	}
}

// simBeginCall notes where the touches of an operation begin, for simOnlyFile.
func simBeginCall(gp *g) {
	if w := &gp.bubble.sim; w.steer != nil {
		gp.sim.callFrom = int32(len(w.steer.did))
	}
}

// simUses notes that the current goroutine uses a part of the simulator, which has this lock.
func simUses(gp *g, lock uintptr) {
	if w := &gp.bubble.sim; gp.sim.apart == 0 {
		w.touchAs(gp, simChange, lock, simOfDevice)
		w.touchAs(gp, simCount, simAnyDevice, simOfDevice)
	}
}

// simOnlyFile says that the operation of package poll which has just succeeded has read or changed
// one file and nothing else. It commutes with such operations on other files, although they take the
// same locks.
func simOnlyFile(inode uint64, changes bool) {
	gp := getg()
	if !gp.sim.steered || gp.sim.inFile == 0 || gp.sim.hold > 0 {
		return
	}
	w := &gp.bubble.sim
	s := w.steer
	step := uint32(len(s.ran)) - 1
	kept := s.did[:gp.sim.callFrom]
	for _, t := range s.did[len(kept):] {
		if t.step != step || t.origin != simOfDevice {
			kept = append(kept, t)
		}
	}
	s.did = kept
	how := uint32(simRead)
	if changes {
		how = simChange
	}
	w.touch(gp, simRead, simAnyDevice)
	w.touch(gp, how, ^uintptr(inode))
}

// simSteers reports whether the current goroutine's world goes through all schedules.
func simSteers() bool { return getg().sim.steered }

//go:build ignore && linux

package syscall

import "unsafe"

//go:linkname runtime_simSystemCall
//go:nosplit
func runtime_simSystemCall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2, errno uintptr)

//go:linkname runtime_simNetwork
//go:nosplit
func runtime_simNetwork() bool

//go:linkname runtime_simOn runtime.simOn
var runtime_simOn uint32

//go:linkname runtime_simRealCall
//go:noescape
func runtime_simRealCall(args *[6]uintptr)

//go:linkname runtime_simAsks
//go:nosplit
func runtime_simAsks()

// simSeen reports whether another goroutine of a world may see a call of the real machine.
//
//go:nosplit
func simSeen(trap, a1 uintptr) bool { return runtime_simOn != 0 && (trap != SYS_WRITE || a1 > 2) }

// simAnswers reports whether a simulated machine answers a system call, whose first argument may be a
// descriptor.
//
//go:nosplit
func simAnswers(trap, a1 uintptr) bool {
	return runtime_simHas(a1) || trap == SYS_SOCKET && runtime_simNetwork()
}

// simNumber asks for a number that can't fail: an identity of the process.
func simNumber(trap, arg uintptr) int {
	r, _, _ := runtime_simSystemCall(trap, arg, 0, 0, 0, 0, 0)
	return int(r)
}

// simGettimeofday asks the machine, not the process's own copy of the real clock.
func simGettimeofday(tv *Timeval) error {
	if _, _, e := RawSyscall(SYS_GETTIMEOFDAY, uintptr(unsafe.Pointer(tv)), 0, 0); e != 0 {
		return e
	}
	return nil
}

// simPipe2 is Pipe2 for package os. The test's function gets a pipe of its simulated machine:
// goroutines of the world wait for each other there. Pipe2 itself serves to start programs, too.
//
//go:linkname simPipe2
func simPipe2(p []int, flags int) error {
	if runtime_simHosted() || !runtime_simNetwork() {
		return Pipe2(p, flags)
	}
	var ends [2]int32
	if _, _, e := runtime_simSystemCall(SYS_PIPE2, uintptr(unsafe.Pointer(&ends)), uintptr(flags), 0, 0, 0, 0); e != 0 {
		return Errno(e)
	}
	p[0], p[1] = int(ends[0]), int(ends[1])
	return nil
}

func simTime(t *Time_t) (Time_t, error) {
	var tv Timeval
	err := simGettimeofday(&tv)
	if t != nil && err == nil {
		*t = Time_t(tv.Sec)
	}
	return Time_t(tv.Sec), err
}

//go:build ignore && linux

package syscall

import (
	"internal/stringslite"
	_ "unsafe" // for linkname
)

// The test's function runs in the real process, whose id differs from run to run. Clients send that id to
// their servers, so the function is told these instead. They are above the largest id that Linux gives
// out, and never name another process.
const (
	simTestPid    = 1<<22 + 1
	simTestParent = 1<<22 + 2
	simTestProc   = "/proc/4194305"
)

//go:linkname runtime_simOfTest runtime.simOfTest
//go:nosplit
func runtime_simOfTest() bool

//go:linkname runtime_simHidesProcess runtime.simHidesProcess
func runtime_simHidesProcess() bool

//go:linkname runtime_simAsksOfProcess runtime.simAsksOfProcess
//go:nosplit
func runtime_simAsksOfProcess()

// simVaries reports whether the answer to a system call differs from one real process to the next.
//
//go:nosplit
func simVaries(trap uintptr) bool {
	return trap == SYS_GETRUSAGE || trap == SYS_TIMES || trap == SYS_SYSINFO || trap == SYS_CLOCK_GETTIME ||
		trap == SYS_GETTIMEOFDAY || trap == SYS_GETPGID || trap == SYS_GETSID
}

// simTestID returns the id that a system call returns to the test's function, or 0 if it returns none.
//
//go:nosplit
func simTestID(trap uintptr) uintptr {
	switch trap {
	case SYS_GETPID, SYS_GETTID:
		return simTestPid
	case SYS_GETPPID:
		return simTestParent
	}
	return 0
}

// simTakesID reports whether the first argument of a system call is one of the two ids.
//
//go:nosplit
func simTakesID(trap, a1 uintptr) bool {
	const pidfdOpen = 434
	return (a1 == simTestPid || a1 == simTestParent) && (trap == SYS_KILL || trap == pidfdOpen || trap == SYS_PRLIMIT64 ||
		trap == SYS_GETPGID || trap == SYS_GETSID || trap == SYS_SCHED_GETAFFINITY)
}

// simRealID returns the id for which one of the two stands.
//
//go:nosplit
func simRealID(id uintptr) uintptr {
	trap := uintptr(SYS_GETPID)
	if id == simTestParent {
		trap = SYS_GETPPID
	}
	id, _ = rawSyscallNoError(trap, 0, 0, 0)
	return id
}

// simRealPath returns the path of the real machine that the test's function means.
func simRealPath(path string) string {
	varies := stringslite.HasPrefix(path, "/proc/") || stringslite.HasPrefix(path, "/dev/") && stringslite.HasSuffix(path, "random")
	if varies && runtime_simHidesProcess() {
		runtime_simAsksOfProcess()
	}
	if rest, ok := stringslite.CutPrefix(path, simTestProc); ok && !runtime_simHosted() && (rest == "" || rest[0] == '/') {
		return "/proc/self" + rest
	}
	return path
}

package toolchain

import "fmt"

// A library can bypass the exported functions of the standard library, which the edits put into worlds. It
// does that by go:linkname or from assembly, usually for speed. The runtime itself needs the real clock and
// the real processors, so these functions can't be edited. Instead the linker looks at who refers to them.
//
// testdata/reachable.txt says why all other functions that can be reached in this way are harmless.

// redirected maps functions to those that a program gets in their place. Outside of worlds, each
// replacement does what the original does. They are in the inserts called sim_bypass.go.
var redirected = map[string]string{
	"runtime.nanotime":                      "runtime.simBypassNanotime",
	"runtime.nanotime1":                     "runtime.simBypassNanotime",
	"runtime.walltime":                      "runtime.simBypassWalltime",
	"time.now":                              "runtime.simBypassNow",
	"runtime.cputicks":                      "runtime.simBypassCputicks",
	"runtime.traceClockNow":                 "runtime.simBypassTraceClock",
	"runtime/pprof.runtime_cyclesPerSecond": "runtime.simBypassCyclesPerSecond",
	"runtime.usleep":                        "runtime.simBypassUsleep",
	"runtime.osyield":                       "runtime.simBypassOsyield",

	"crypto/internal/fips140deps/time.monoTime": "runtime.simBypassNanotime",

	"runtime.cheaprand":   "runtime.simBypassCheaprand",
	"runtime.cheaprand64": "runtime.simBypassCheaprand64",
	"runtime.cheaprandn":  "runtime.simBypassCheaprandn",
	"runtime.vgetrandom":  "runtime.simBypassVgetrandom",

	"runtime.procPin":             "runtime.simBypassProcPin",
	"sync.runtime_procPin":        "runtime.simBypassProcPin",
	"sync/atomic.runtime_procPin": "runtime.simBypassProcPin",
	"runtime.getAuxv":             "runtime.simBypassAuxv",

	"syscall.runtime_envs":                    "syscall.simBypassEnvs",
	"syscall.gettimeofday":                    "syscall.simBypassGettimeofday",
	"syscall.rawSyscallNoError":               "syscall.simBypassRawSyscall",
	"golang.org/x/sys/unix.RawSyscallNoError": "syscall.simBypassRawSyscall",
	"golang.org/x/sys/unix.SyscallNoError":    "syscall.simBypassSyscall",
}

// unsimulated has the functions and variables that stay those of the real process: its threads, signals,
// memory and descriptors. A program that relies on them would break the runtime, too, so few do. The linker
// notes which packages refer to them, and a report names those if two runs differ.
var unsimulated = []string{
	"internal/poll.runtime_pollClose", "internal/poll.runtime_pollOpen", "internal/poll.runtime_pollReset",
	"internal/poll.runtime_pollSetDeadline", "internal/poll.runtime_pollUnblock", "internal/poll.runtime_pollWait",
	"internal/poll.runtime_pollWaitCanceled", "internal/runtime/syscall.Syscall6",
	"internal/runtime/syscall/linux.Syscall6", "os.checkClonePidfd", "os.sigpipe", "os/signal.signal_disable",
	"os/signal.signal_enable", "os/signal.signal_ignore", "os/signal.signal_ignored", "os/signal.signal_recv",
	"runtime.access", "runtime.asmcgocall", "runtime.asmcgocall_no_g", "runtime.clone", "runtime.closefd",
	"runtime.connect", "runtime.exit", "runtime.exitThread", "runtime.extraMInUse", "runtime.fcntl",
	"runtime.futex", "runtime.getm", "runtime.getpid", "runtime.gettid", "runtime.madvise", "runtime.mincore",
	"runtime.netpollWaiters", "runtime.open", "runtime.pipe2", "runtime.raise", "runtime.raiseproc", "runtime.read",
	"runtime.rt_sigaction", "runtime.rtsigprocmask", "runtime.sbrk0", "runtime.sched", "runtime.sched_getaffinity",
	"runtime.setitimer", "runtime.sigaltstack", "runtime.socket", "runtime.sysMmap", "runtime.sysMunmap",
	"runtime.tgkill", "runtime.timer_create", "runtime.timer_delete", "runtime.timer_settime",
	"runtime.vdsoClockgettimeSym", "runtime.vdsoGettimeofdaySym", "runtime.vgetrandom1", "runtime.write",
	"runtime.write1", "syscall.rawVforkSyscall", "syscall.runtimeClearenv", "syscall.runtimeSetenv",
	"syscall.runtimeUnsetenv", "syscall.runtime_AfterExec", "syscall.runtime_AfterFork",
	"syscall.runtime_AfterForkInChild", "syscall.runtime_BeforeExec", "syscall.runtime_BeforeFork",
	"syscall.runtime_doAllThreadsSyscall",
}

// bypassesForLinker returns the file that gives the linker both tables, and the packages of the standard library.
func bypassesForLinker(std []string) []byte {
	return fmt.Appendf(nil, "package loader\n\nvar simStd = %#v\n\nvar simRedirected = %#v\n\nvar simUnsimulated = %#v\n",
		setOf(std), redirected, setOf(unsimulated))
}

func setOf(names []string) map[string]bool {
	set := make(map[string]bool)
	for _, name := range names {
		set[name] = true
	}
	return set
}

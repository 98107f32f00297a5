//go:build linux && amd64

package native

import "syscall"

// arguments are those of a system call.
type arguments [6]uintptr

func (a arguments) int(i int) int     { return int(int32(a[i])) }
func (a arguments) word(i int) uint64 { return uint64(a[i]) }

type handler func(t *Thread, a arguments) (uintptr, error)

// The numbers that package syscall lacks.
const (
	sysPrlimit     = 302
	sysExecveat    = 322
	sysPkeyAlloc   = 330
	sysRseq        = 334
	sysIOUring     = 425
	sysClone3      = 435
	sysOpenat2     = 437
	sysEpollPwait2 = 441
)

// table has the calls that package syscalls can't answer alone.
var table [512]handler

func init() {
	table = [...]handler{
		syscall.SYS_CLONE: clone, syscall.SYS_FORK: fork(0),
		syscall.SYS_VFORK:  fork(syscall.CLONE_VM | syscall.CLONE_VFORK),
		syscall.SYS_EXECVE: execve, sysExecveat: execveat,
		syscall.SYS_EXIT: exitThread, syscall.SYS_EXIT_GROUP: exitProcess,
		syscall.SYS_GETTID: threadID, syscall.SYS_SET_TID_ADDRESS: setIDAddress, syscall.SYS_ARCH_PRCTL: threadRegister,
		syscall.SYS_PERSONALITY: personality,

		syscall.SYS_FUTEX: futex, syscall.SYS_SET_ROBUST_LIST: setRobustList,

		syscall.SYS_MMAP: mapMemory, syscall.SYS_BRK: moveBreak, syscall.SYS_MADVISE: adviseMemory,
		syscall.SYS_SHMGET: getSegment, syscall.SYS_SHMAT: attachSegment, syscall.SYS_SHMDT: detachSegment,
		syscall.SYS_SHMCTL: controlSegment,

		syscall.SYS_SEMGET: getSemaphores, syscall.SYS_SEMCTL: onSemaphores(controlSemaphores),
		syscall.SYS_SEMOP: onSemaphores(operate), syscall.SYS_SEMTIMEDOP: onSemaphores(operate),

		syscall.SYS_PRCTL: controlThread, syscall.SYS_SETRLIMIT: setLimit, sysPrlimit: setLimit,
		syscall.SYS_SCHED_GETAFFINITY: affinity,

		syscall.SYS_GETXATTR: noAttributes, syscall.SYS_LGETXATTR: noAttributes, syscall.SYS_FGETXATTR: noAttributes,
		syscall.SYS_LISTXATTR: noAttributes, syscall.SYS_LLISTXATTR: noAttributes, syscall.SYS_FLISTXATTR: noAttributes,
		syscall.SYS_SETXATTR: setAttribute, syscall.SYS_LSETXATTR: setAttribute, syscall.SYS_FSETXATTR: setAttribute,
		syscall.SYS_REMOVEXATTR: noAttributes, syscall.SYS_LREMOVEXATTR: noAttributes,
		syscall.SYS_FREMOVEXATTR: noAttributes,

		syscall.SYS_RT_SIGACTION: setAction, syscall.SYS_RT_SIGPROCMASK: block, syscall.SYS_RT_SIGPENDING: showPending,
		syscall.SYS_SIGALTSTACK: setAltStack, syscall.SYS_RT_SIGRETURN: leaveHandler,
		syscall.SYS_RT_SIGSUSPEND: suspend, syscall.SYS_PAUSE: pause, syscall.SYS_RT_SIGTIMEDWAIT: awaitSignal,
		syscall.SYS_TKILL: killThread(0), syscall.SYS_TGKILL: killThread(1),
		syscall.SYS_RT_SIGQUEUEINFO: queueSignal, syscall.SYS_RT_TGSIGQUEUEINFO: queueForThread,
		syscall.SYS_SIGNALFD: signalFile, syscall.SYS_SIGNALFD4: signalFile,
		syscall.SYS_PPOLL: masked(3), syscall.SYS_EPOLL_PWAIT: masked(4), sysEpollPwait2: masked(4),
		syscall.SYS_PSELECT6: selectMasked,

		syscall.SYS_ALARM: alarm, syscall.SYS_SETITIMER: intervalTimer, syscall.SYS_GETITIMER: intervalTimer,
		syscall.SYS_TIMER_CREATE: createTimer, syscall.SYS_TIMER_SETTIME: onTimer(setTimer),
		syscall.SYS_TIMER_GETTIME: onTimer(readTimer), syscall.SYS_TIMER_GETOVERRUN: onTimer(overruns),
		syscall.SYS_TIMER_DELETE:  onTimer(deleteTimer),
		syscall.SYS_CLOCK_GETTIME: readClock, syscall.SYS_GETRUSAGE: readUsage, syscall.SYS_CLOCK_GETRES: anyClock,

		// Libraries try these, and do without them on many real machines too.
		sysClone3: absent, sysRseq: absent, sysIOUring: absent, syscall.SYS_IO_SETUP: absent, sysPkeyAlloc: absent,
		syscall.SYS_GET_MEMPOLICY: absent, syscall.SYS_SET_MEMPOLICY: absent, syscall.SYS_MBIND: absent,
		sysOpenat2: absent,

		len(table) - 1: nil,
	}
}

func absent(*Thread, arguments) (uintptr, error) { return 0, syscall.ENOSYS }

// shared has package syscalls answer the present call.
func (t *Thread) shared() (uintptr, error) {
	result, errno := t.Answer(&t.call)
	if errno != 0 {
		return 0, errno
	}
	return result, nil
}

// refuse names what is not simulated, and returns the error of the call.
func (t *Thread) refuse(errno syscall.Errno, what string) (uintptr, error) {
	t.Machine.Refuse(what)
	return 0, errno
}

//go:build linux

package native

import "syscall"

// arguments are those of a system call.
type arguments [6]uintptr

func (a arguments) int(i int) int     { return int(int32(a[i])) }
func (a arguments) word(i int) uint64 { return uint64(a[i]) }

type handler func(t *Thread, a arguments) (uintptr, error)

// table has the calls that package syscalls can't answer alone. A handler has the name of its call, and
// variants of a call, such as semtimedop, share the handler of the plain one.
var table [512]handler

func init() {
	table = [...]handler{
		syscall.SYS_CLONE:           clone,
		syscall.SYS_EXECVE:          execve,
		_SYS_EXECVEAT:               execveat,
		syscall.SYS_EXIT:            exit,
		syscall.SYS_EXIT_GROUP:      exitGroup,
		syscall.SYS_GETTID:          gettid,
		syscall.SYS_SET_TID_ADDRESS: setTidAddress,
		syscall.SYS_PERSONALITY:     personality,

		syscall.SYS_FUTEX:           futex,
		syscall.SYS_SET_ROBUST_LIST: setRobustList,

		syscall.SYS_MMAP:    mmap,
		syscall.SYS_BRK:     brk,
		syscall.SYS_MADVISE: madvise,
		syscall.SYS_SHMGET:  shmget,
		syscall.SYS_SHMAT:   shmat,
		syscall.SYS_SHMDT:   shmdt,
		syscall.SYS_SHMCTL:  shmctl,

		syscall.SYS_SEMGET:     semget,
		syscall.SYS_SEMCTL:     onSemaphores(semctl),
		syscall.SYS_SEMOP:      onSemaphores(semop),
		syscall.SYS_SEMTIMEDOP: onSemaphores(semop),

		syscall.SYS_IOPRIO_SET:        ioprioSet,
		syscall.SYS_IOPRIO_GET:        ioprioGet,
		syscall.SYS_PRCTL:             prctl,
		syscall.SYS_SETRLIMIT:         setrlimit,
		syscall.SYS_PRLIMIT64:         setrlimit,
		syscall.SYS_SCHED_GETAFFINITY: schedGetaffinity, syscall.SYS_SCHED_SETAFFINITY: schedSetaffinity, _SYS_GETCPU: getcpu,
		syscall.SYS_SCHED_GETSCHEDULER: aboutThread, syscall.SYS_SCHED_SETSCHEDULER: aboutThread,
		syscall.SYS_SCHED_GETPARAM: aboutThread, syscall.SYS_SCHED_SETPARAM: aboutThread,

		syscall.SYS_RT_SIGACTION:      rtSigaction,
		syscall.SYS_RT_SIGPROCMASK:    rtSigprocmask,
		syscall.SYS_RT_SIGPENDING:     rtSigpending,
		syscall.SYS_SIGALTSTACK:       sigaltstack,
		syscall.SYS_RT_SIGRETURN:      rtSigreturn,
		syscall.SYS_RT_SIGSUSPEND:     rtSigsuspend,
		syscall.SYS_RT_SIGTIMEDWAIT:   rtSigtimedwait,
		syscall.SYS_TKILL:             tkill,
		syscall.SYS_TGKILL:            tgkill,
		syscall.SYS_RT_SIGQUEUEINFO:   rtSigqueueinfo,
		syscall.SYS_RT_TGSIGQUEUEINFO: rtTgsigqueueinfo,
		syscall.SYS_SIGNALFD4:         signalfd,
		syscall.SYS_PPOLL:             ppoll,
		syscall.SYS_EPOLL_PWAIT:       epollPwait,
		_SYS_EPOLL_PWAIT2:             epollPwait,
		syscall.SYS_PSELECT6:          pselect6,

		syscall.SYS_SETITIMER:        setitimer,
		syscall.SYS_GETITIMER:        setitimer,
		syscall.SYS_TIMER_CREATE:     timerCreate,
		syscall.SYS_TIMER_SETTIME:    onTimer(timerSettime),
		syscall.SYS_TIMER_GETTIME:    onTimer(timerGettime),
		syscall.SYS_TIMER_GETOVERRUN: onTimer(timerGetoverrun),
		syscall.SYS_TIMER_DELETE:     onTimer(timerDelete),
		syscall.SYS_CLOCK_GETTIME:    clockGettime,
		syscall.SYS_CLOCK_GETRES:     clockGetres,
		syscall.SYS_GETRUSAGE:        getrusage,

		// Libraries try these, and do without them on many real machines too.
		_SYS_CLONE3:               absent,
		_SYS_RSEQ:                 absent,
		_SYS_IO_URING_SETUP:       absent,
		syscall.SYS_IO_SETUP:      absent,
		_SYS_PKEY_ALLOC:           absent,
		syscall.SYS_GET_MEMPOLICY: absent,
		syscall.SYS_SET_MEMPOLICY: absent,
		syscall.SYS_MBIND:         absent,
		_SYS_OPENAT2:              absent,

		len(table) - 1: nil,
	}
	for _, trap := range privileged {
		table[trap] = forbidden
	}
	for trap, c := range olderCalls() {
		table[trap] = c
	}
}

func absent(*Thread, arguments) (uintptr, error) { return 0, syscall.ENOSYS }

// privileged are the calls that need a capability which Docker does not grant by default.
var privileged = []uintptr{
	syscall.SYS_MOUNT, syscall.SYS_UMOUNT2, syscall.SYS_PIVOT_ROOT, syscall.SYS_UNSHARE, _SYS_SETNS,
	syscall.SYS_SETHOSTNAME, syscall.SYS_SETDOMAINNAME, syscall.SYS_SETTIMEOFDAY, syscall.SYS_CLOCK_SETTIME,
	syscall.SYS_SWAPON, syscall.SYS_SWAPOFF, syscall.SYS_REBOOT, syscall.SYS_SYSLOG, syscall.SYS_ACCT,
}

// forbidden fails as such a call does in a container, since scripts are ready for that error.
func forbidden(t *Thread, _ arguments) (uintptr, error) {
	t.Answer(&t.call) // which names the call
	return 0, syscall.EPERM
}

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

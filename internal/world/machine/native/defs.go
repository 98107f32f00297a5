//go:build linux

package native

// This file has the constants of Linux that package syscall lacks. Each has the name that the kernel's
// headers give it, after an underscore, as in Go's runtime.

// The system calls that have one number on all architectures.
const (
	_SYS_IO_URING_SETUP = 425
	_SYS_CLONE3         = 435
	_SYS_OPENAT2        = 437
	_SYS_EPOLL_PWAIT2   = 441
)

// Processes and threads; see clone(2), personality(2), getrlimit(2) and execve(2).
const (
	_CSIGNAL           = 0xff
	_RLIMIT_NPROC      = 6
	_RLIMIT_MSGQUEUE   = 12
	_RLIMIT_NICE       = 13
	_RLIMIT_RTPRIO     = 14
	_ADDR_NO_RANDOMIZE = 0x40000
	_BINPRM_BUF_SIZE   = 256
	_MAX_ARG_STRLEN    = 32 * pageSize
)

// The keys of the auxiliary vector; see getauxval(3).
const (
	_AT_PHDR         = 3
	_AT_PHENT        = 4
	_AT_PHNUM        = 5
	_AT_PAGESZ       = 6
	_AT_BASE         = 7
	_AT_ENTRY        = 9
	_AT_UID          = 11
	_AT_EUID         = 12
	_AT_GID          = 13
	_AT_EGID         = 14
	_AT_PLATFORM     = 15
	_AT_HWCAP        = 16
	_AT_CLKTCK       = 17
	_AT_SECURE       = 23
	_AT_RANDOM       = 25
	_AT_EXECFN       = 31
	_AT_SYSINFO_EHDR = 33
	_AT_MINSIGSTKSZ  = 51
)

// Signals; see sigaction(2), sigprocmask(2) and sigaltstack(2).
const (
	// C libraries keep the first real-time signals for themselves, so their SIGRTMIN is higher.
	_SIGRTMIN = 32
	_SIGRTMAX = 64

	_SIG_DFL = 0
	_SIG_IGN = 1

	_SA_NOCLDSTOP = 1
	_SA_NOCLDWAIT = 2
	_SA_ONSTACK   = 0x08000000
	_SA_RESTART   = 0x10000000
	_SA_NODEFER   = 0x40000000
	_SA_RESETHAND = 0x80000000

	_SIG_BLOCK   = 0
	_SIG_UNBLOCK = 1
	_SIG_SETMASK = 2

	_SI_TIMER    = -2
	_SI_TKILL    = -6
	_SEGV_MAPERR = 1

	_SS_ONSTACK = 1
	_SS_DISABLE = 2
)

// Futexes; see futex(2) and set_robust_list(2).
const (
	_FUTEX_WAIT        = 0
	_FUTEX_WAKE        = 1
	_FUTEX_REQUEUE     = 3
	_FUTEX_CMP_REQUEUE = 4
	_FUTEX_WAKE_OP     = 5
	_FUTEX_LOCK_PI     = 6
	_FUTEX_UNLOCK_PI   = 7
	_FUTEX_TRYLOCK_PI  = 8
	_FUTEX_WAIT_BITSET = 9
	_FUTEX_WAKE_BITSET = 10
	_FUTEX_LOCK_PI2    = 13

	_FUTEX_PRIVATE_FLAG   = 128
	_FUTEX_CLOCK_REALTIME = 256

	// These are the parts of a futex that has an owner.
	_FUTEX_WAITERS    = 0x80000000
	_FUTEX_OWNER_DIED = 0x40000000
	_FUTEX_TID_MASK   = 0x3fffffff

	_FUTEX_BITSET_MATCH_ANY = 0xffffffff
	_FUTEX_OP_OPARG_SHIFT   = 8
	_ROBUST_LIST_LIMIT      = 2048
)

// Memory; see mmap(2), mremap(2), madvise(2) and membarrier(2).
const (
	_MAP_FIXED_NOREPLACE = 0x100000

	_MREMAP_MAYMOVE   = 1
	_MREMAP_FIXED     = 2
	_MREMAP_DONTUNMAP = 4

	_MADV_FREE          = 8
	_MADV_WIPEONFORK    = 18
	_MADV_KEEPONFORK    = 19
	_MADV_COLLAPSE      = 25
	_MADV_GUARD_INSTALL = 102

	_MEMBARRIER_CMD_QUERY = 0
)

// The semaphores and shared memory of System V; see sysvipc(7).
const (
	_IPC_PRIVATE = 0
	_IPC_CREAT   = 0o1000
	_IPC_EXCL    = 0o2000
	_IPC_NOWAIT  = 0o4000

	_IPC_RMID = 0
	_IPC_SET  = 1
	_IPC_STAT = 2
	_IPC_64   = 0x100

	_GETPID   = 11
	_GETVAL   = 12
	_GETALL   = 13
	_GETNCNT  = 14
	_GETZCNT  = 15
	_SETVAL   = 16
	_SETALL   = 17
	_SEM_UNDO = 0x1000

	// These limit the semaphores of a set, the operations of a call, and the value of a semaphore.
	_SEMMSL = 32000
	_SEMOPM = 500
	_SEMVMX = 32767

	_SHM_HUGETLB = 0o4000
	_SHM_RDONLY  = 0o10000
	_SHM_RND     = 0o20000
	_SHM_LOCK    = 11
	_SHM_UNLOCK  = 12
)

// Clocks and timers; see clock_gettime(2) and timer_create(2).
const (
	_CLOCK_REALTIME         = 0
	_CLOCK_MONOTONIC        = 1
	_CLOCK_MONOTONIC_RAW    = 4
	_CLOCK_REALTIME_COARSE  = 5
	_CLOCK_MONOTONIC_COARSE = 6
	_CLOCK_BOOTTIME         = 7
	_CLOCK_REALTIME_ALARM   = 8
	_CLOCK_BOOTTIME_ALARM   = 9
	_CLOCK_TAI              = 11

	// The low bits of an id below 0 say whether the clock is that of a process, a thread or a descriptor.
	_CPUCLOCK_CLOCK_MASK     = 3
	_CPUCLOCK_PERTHREAD_MASK = 4
	_CLOCKFD                 = 3

	_SIGEV_SIGNAL    = 0
	_SIGEV_NONE      = 1
	_SIGEV_THREAD_ID = 4
	_TIMER_ABSTIME   = 1
)

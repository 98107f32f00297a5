//go:build linux

package syscalls

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/socket"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

type handler func(p *Task, c *Call) (uintptr, error)

// onFile returns the handler of a call whose first argument is a descriptor.
func onFile(f func(p *Task, c *Call, o *vfs.Open) (uintptr, error)) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		o, err := p.Files.Get(c.int(0))
		if err != nil {
			return 0, err
		}
		if p.Program != nil { // the call goes on if another thread closes the descriptor
			o.Hold()
			defer o.Leave()
		}
		return f(p, c, o)
	}
}

// onAny is onFile for the calls that take a descriptor of O_PATH too.
func onAny(f func(p *Task, c *Call, o *vfs.Open) (uintptr, error)) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		o, err := p.Files.GetAny(c.int(0))
		if err != nil {
			return 0, err
		}
		return f(p, c, o)
	}
}

// on is onFile for descriptors that lead to a T. For others the call fails with an error.
func on[T any](otherwise syscall.Errno, f func(p *Task, c *Call, t T) (uintptr, error)) handler {
	return onFile(func(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
		if t, ok := o.File.(T); ok {
			return f(p, c, t)
		}
		return 0, otherwise
	})
}

func onSocket(f func(p *Task, c *Call, s *socket.Socket, o *vfs.Open) (uintptr, error)) handler {
	return onFile(func(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
		if s, ok := o.File.(*socket.Socket); ok {
			return f(p, c, s, o)
		}
		if _, ok := o.File.(*socket.Netlink); ok {
			p.Machine.Refuse("system call " + callName(c.Trap) + " on a netlink socket")
			return 0, syscall.EOPNOTSUPP
		}
		return 0, syscall.ENOTSOCK
	})
}

// table has the handlers of all system calls that are simulated, by their numbers. Calls that only
// some processors have are added by the file of that processor, and xattrs.go adds its own.
var table = [512]handler{
	syscall.SYS_READ: onFile(read), syscall.SYS_WRITE: onFile(write),
	syscall.SYS_PREAD64: readAt, syscall.SYS_PWRITE64: writeAt,
	syscall.SYS_READV: readVector, syscall.SYS_PREADV: readVector, sysPreadv2: readVector,
	syscall.SYS_WRITEV: writeVector, syscall.SYS_PWRITEV: writeVector, sysPwritev2: writeVector,
	syscall.SYS_LSEEK: on(syscall.ESPIPE, seek), syscall.SYS_CLOSE: closeFile, sysCloseRange: closeRange,
	syscall.SYS_DUP: onAny(duplicate), syscall.SYS_DUP3: duplicateTo, syscall.SYS_FCNTL: onAny(control),
	syscall.SYS_IOCTL: onFile(controlDevice),
	syscall.SYS_PIPE2: pipe,

	syscall.SYS_OPENAT:     openAt,
	syscall.SYS_FSTAT:      onAny(statFile),
	sysFstatat:             nameCall{at: true, flags: 3, known: atRemote}.then((*Task).statInto),
	sysStatx:               nameCall{at: true, flags: 2, known: atRemote}.then(statExtended),
	syscall.SYS_STATFS:     nameCall{}.then(statSystem),
	syscall.SYS_FSTATFS:    onAny(statOpenSystem),
	syscall.SYS_GETDENTS64: onFile(readDir),
	syscall.SYS_MKDIRAT:    creating(true, true, makeDir),
	syscall.SYS_MKNODAT:    creating(true, false, makeNode),
	syscall.SYS_UNLINKAT:   unlink(true, 0),
	syscall.SYS_RENAMEAT:   twoNames(true, false, rename),
	sysRenameat2:           twoNames(true, true, rename),
	syscall.SYS_LINKAT:     twoNames(true, true, link),
	syscall.SYS_SYMLINKAT:  symlink(true),
	syscall.SYS_READLINKAT: readlink(true),
	syscall.SYS_TRUNCATE:   truncate,
	syscall.SYS_FCHMODAT:   nameCall{at: true}.then(chmod),
	sysFchmodat2:           nameCall{at: true, flags: 3}.then(chmod),
	syscall.SYS_FCHOWNAT:   nameCall{at: true, flags: 4}.then(chown),
	syscall.SYS_FACCESSAT:  asRealUser(0, nameCall{at: true}.then(access)),
	sysFaccessat2:          asRealUser(3, nameCall{at: true, flags: 3, known: process.AtEffective}.then(access)),
	syscall.SYS_UTIMENSAT:  setTimes,
	syscall.SYS_GETCWD:     workingDir,
	syscall.SYS_CHDIR:      nameCall{}.then(changeDir),
	syscall.SYS_CHROOT:     nameCall{}.then(changeRoot),
	syscall.SYS_FCHDIR:     onAny(changeToOpenDir),
	sysMemfdCreate:         makeMemoryFile,
	sysCopyFileRange:       onFile(copyFileRange),
	syscall.SYS_SENDFILE:   sendFile,
	syscall.SYS_SPLICE:     splice,

	syscall.SYS_FSYNC: on(syscall.EINVAL, syncFile), syscall.SYS_FDATASYNC: on(syscall.EINVAL, syncData),
	syscall.SYS_SYNC: syncAll, sysSyncfs: onFile(syncFileSystem), syscall.SYS_SYNC_FILE_RANGE: onFile(startWriteback),
	syscall.SYS_FADVISE64: onFile(adviseFile), syscall.SYS_READAHEAD: on(syscall.EINVAL, readAhead),
	syscall.SYS_FTRUNCATE: truncateFile, syscall.SYS_FALLOCATE: onFile(allocate),
	syscall.SYS_FLOCK:  onFile(lock),
	syscall.SYS_FCHMOD: onFile(chmodFile), syscall.SYS_FCHOWN: onFile(chownFile),

	syscall.SYS_SOCKET: makeSocket, syscall.SYS_SOCKETPAIR: socketPair,
	syscall.SYS_BIND: orNetlink(bindNetlink, onSocket(bind)), syscall.SYS_LISTEN: onSocket(listen),
	syscall.SYS_ACCEPT: onSocket(accept), syscall.SYS_ACCEPT4: onSocket(accept),
	syscall.SYS_CONNECT: onSocket(connect), syscall.SYS_SHUTDOWN: onSocket(shutdown),
	syscall.SYS_GETSOCKNAME: orNetlink(nameNetlink, onSocket(localName)),
	syscall.SYS_GETPEERNAME: onSocket(peerName),
	syscall.SYS_SETSOCKOPT:  orNetlink(setNetlinkOption, onSocket(setOption)),
	syscall.SYS_GETSOCKOPT:  orNetlink(getNetlinkOption, onSocket(getOption)),
	syscall.SYS_SENDTO:      orNetlink(sendNetlink, onSocket(sendTo)),
	syscall.SYS_RECVFROM:    orNetlink(receiveNetlink, onSocket(receiveFrom)),
	syscall.SYS_SENDMSG:     orNetlink(sendNetlinkMessage, onSocket(sendMessage)),
	syscall.SYS_RECVMSG:     orNetlink(receiveNetlinkMessage, onSocket(receiveMessage)),
	sysSendmmsg:             onSocket(sendMessages), sysRecvmmsg: onSocket(receiveMessages),

	sysPpoll: poll, syscall.SYS_PSELECT6: selectFiles,
	syscall.SYS_EPOLL_CREATE1: makeEpoll, syscall.SYS_EPOLL_CTL: on(syscall.EINVAL, changeEpoll),
	syscall.SYS_EPOLL_PWAIT:   on(syscall.EINVAL, waitEpoll),
	sysEpollPwait2:            on(syscall.EINVAL, waitEpoll),
	syscall.SYS_INOTIFY_INIT1: makeWatcher, syscall.SYS_INOTIFY_ADD_WATCH: on(syscall.EINVAL, addWatch),
	syscall.SYS_INOTIFY_RM_WATCH: on(syscall.EINVAL, removeWatch),
	sysEventfd2:                  makeCounter, sysTimerfdCreate: makeAlarm, sysTimerfdSettime: on(syscall.EINVAL, setAlarm),
	sysTimerfdGettime: on(syscall.EINVAL, setAlarm),

	syscall.SYS_MMAP: mapMemory, syscall.SYS_MUNMAP: unmapMemory, syscall.SYS_MSYNC: syncMemory,
	syscall.SYS_MADVISE: adviseMemory, syscall.SYS_MPROTECT: protectMemory, syscall.SYS_MREMAP: remapMemory, syscall.SYS_MINCORE: real,
	syscall.SYS_MLOCK: number(0), syscall.SYS_MUNLOCK: number(0), syscall.SYS_MLOCKALL: number(0), syscall.SYS_MUNLOCKALL: number(0),
	syscall.SYS_FUTEX: futex, sysMembarrier: real,

	syscall.SYS_GETPID: processID, syscall.SYS_GETTID: processID, syscall.SYS_GETPPID: parentID,
	syscall.SYS_GETPGID: groupID, syscall.SYS_GETSID: groupID, syscall.SYS_SETPGID: setGroup,
	syscall.SYS_SETSID: setSession, syscall.SYS_TIMES: times,
	syscall.SYS_GETUID: ofUser.real, syscall.SYS_GETEUID: ofUser.effective, syscall.SYS_GETRESUID: ofUser.three,
	syscall.SYS_GETGID: ofGroup.real, syscall.SYS_GETEGID: ofGroup.effective, syscall.SYS_GETRESGID: ofGroup.three,
	syscall.SYS_SETUID: ofUser.setOne, syscall.SYS_SETREUID: ofUser.setTwo, syscall.SYS_SETRESUID: ofUser.setThree,
	syscall.SYS_SETGID: ofGroup.setOne, syscall.SYS_SETREGID: ofGroup.setTwo, syscall.SYS_SETRESGID: ofGroup.setThree,
	syscall.SYS_SETFSUID: ofUser.setForFiles, syscall.SYS_SETFSGID: ofGroup.setForFiles,
	syscall.SYS_GETGROUPS: groups, syscall.SYS_SETGROUPS: setGroups,
	syscall.SYS_CAPGET: capabilities, syscall.SYS_CAPSET: setCapabilities,
	syscall.SYS_UMASK: setUmask, syscall.SYS_UNAME: systemName, syscall.SYS_SYSINFO: systemInfo,
	syscall.SYS_GETRLIMIT: limits, syscall.SYS_SETRLIMIT: limits, sysPrlimit: limits, syscall.SYS_GETRUSAGE: usage,
	syscall.SYS_SCHED_GETAFFINITY: affinity, syscall.SYS_SCHED_YIELD: number(0), syscall.SYS_GETPRIORITY: number(20), syscall.SYS_PRCTL: controlProcess,
	sysGetrandom: fillRandom,

	syscall.SYS_SETPRIORITY: number(0), syscall.SYS_SCHED_SETAFFINITY: number(0), sysGetcpu: currentCPU,
	syscall.SYS_SCHED_GETSCHEDULER: number(0), syscall.SYS_SCHED_SETSCHEDULER: setPolicy,
	syscall.SYS_SCHED_GETPARAM: priority, syscall.SYS_SCHED_SETPARAM: number(0),
	syscall.SYS_SCHED_GET_PRIORITY_MIN: priorityRange, syscall.SYS_SCHED_GET_PRIORITY_MAX: priorityRange,

	syscall.SYS_GETTIMEOFDAY: timeOfDay, syscall.SYS_CLOCK_GETTIME: clockTime, syscall.SYS_CLOCK_GETRES: clockResolution,
	syscall.SYS_NANOSLEEP: sleep(0), syscall.SYS_CLOCK_NANOSLEEP: sleep(2),

	syscall.SYS_KILL: kill, syscall.SYS_TGKILL: kill, syscall.SYS_TKILL: kill, syscall.SYS_RT_SIGACTION: sigaction,
	syscall.SYS_EXIT: exit, syscall.SYS_EXIT_GROUP: exit,
	sysPidfdOpen: fails(syscall.ENOSYS), syscall.SYS_WAIT4: waitForChild, syscall.SYS_WAITID: waitForID,
}

// These numbers are the same on all processors.
const (
	sysPidfdOpen  = 434
	sysCloseRange = 436
	sysFaccessat2 = 439
	sysFchmodat2  = 452
)

// number returns a handler of a call that always has the same answer.
func number(n uintptr) handler { return func(*Task, *Call) (uintptr, error) { return n, nil } }

// fails returns a handler of a call that programs try, and do without.
func fails(err syscall.Errno) handler {
	return func(*Task, *Call) (uintptr, error) { return 0, err }
}

// refused returns a handler of a call that is not simulated, and has an error of its own for that.
func refused(err syscall.Errno) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		return 0, p.refuseWith(err, "system call "+callName(c.Trap))
	}
}

// refuseWith is refuse for a system call, which fails with errno.
func (p *Task) refuseWith(errno syscall.Errno, what string) error {
	p.Machine.Refuse(what)
	return errno
}

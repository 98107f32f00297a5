//go:build linux && (amd64 || arm64)

package stub

import (
	"errors"
	"fmt"
	"strconv"
	"syscall"
	"unsafe"
)

// Start starts a keeper. Its error says why this system can't run real programs in a world.
func Start() (_ *Keeper, err error) {
	k := new(Keeper)
	defer func() {
		if err != nil {
			k.Close()
		}
	}()
	if size := syscall.Getpagesize(); size != pageSize {
		return nil, fmt.Errorf("its kernel has pages of %d KiB, and they need 4 KiB", size>>10)
	}
	file, err := makeFile()
	if err != nil {
		return nil, fmt.Errorf("it allows no program in memory (%w); see the setting vm.memfd_noexec", err)
	}
	defer syscall.Close(file)
	at, _, errno := syscall.RawSyscall6(syscall.SYS_MMAP, 0, sharedSize, syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_SHARED, uintptr(file), sharedAt-Base)
	if errno != 0 {
		return nil, fmt.Errorf("mmap: %w", errno)
	}
	k.shared = *(**shared)(unsafe.Pointer(&at))
	k.shared.prepare()
	if err := k.boot(file); err != nil {
		return nil, err
	}
	if err := k.setUp(); err != nil {
		return nil, fmt.Errorf("a helper process failed: %w", err)
	}
	if err := k.chooseWayToMemory(); err != nil {
		return nil, err
	}
	k.shared.signals = 1 << (syscall.SIGCHLD - 1)
	k.reap()
	k.register()
	return k, nil
}

// makeFile returns the stub's file.
func makeFile() (int, error) {
	name := []byte("terrella-stub\x00")
	fd, _, errno := syscall.RawSyscall(_SYS_MEMFD_CREATE, uintptr(unsafe.Pointer(&name[0])), _MFD_CLOEXEC|_MFD_EXEC, 0)
	if errno == syscall.EINVAL { // Linux before 6.3 lacks MFD_EXEC
		fd, _, errno = syscall.RawSyscall(_SYS_MEMFD_CREATE, uintptr(unsafe.Pointer(&name[0])), _MFD_CLOEXEC, 0)
	}
	if errno != 0 {
		return 0, errno
	}
	_, err := syscall.Write(int(fd), program())
	if err = errors.Join(err, syscall.Ftruncate(int(fd), sharedAt-Base+sharedSize)); err != nil {
		syscall.Close(int(fd))
	}
	return int(fd), err
}

// prepare writes what the stub needs.
func (s *shared) prepare() {
	at := func(address uintptr) uint64 { return uint64(address) }
	s.program.size, s.program.filter = uint64(copy(s.filter[:], filter())), at(remote(s, &s.filter))
	s.rights = rights{size: uint64(syscall.CmsgLen(4)), level: syscall.SOL_SOCKET, kind: syscall.SCM_RIGHTS}
	s.vector = [2]uint64{sharedAt, 1}
	s.message = [7]uint64{2: at(remote(s, &s.vector)), 3: 1, 4: at(remote(s, &s.rights)), 5: s.rights.size}
	s.action = [4]uint64{agentAt, _SA_SIGINFO | _SA_RESTORER | _SA_ONSTACK | _SA_RESTART, agentAt, ^uint64(0)}
	s.tick = syscall.NsecToTimespec(int64(Tick))
	s.exit.trap = syscall.SYS_EXIT
}

// boot runs the stub, and takes the listener from it.
func (k *Keeper) boot(file int) error {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("socketpair: %w", err)
	}
	defer syscall.Close(pair[0])
	const closed = ^uintptr(0)
	pid, err := syscall.ForkExec("/proc/self/fd/"+strconv.Itoa(fileFD), []string{"terrella-node"}, &syscall.ProcAttr{
		Files: []uintptr{0: closed, 1: closed, 2: closed, fileFD: uintptr(file), socketFD: uintptr(pair[1])},
		Sys:   &syscall.SysProcAttr{Setsid: true},
	})
	syscall.Close(pair[1])
	if err != nil {
		return fmt.Errorf("it can't start a program from /proc/self/fd: %w", err)
	}
	k.self = k.newThread(&process{pid: pid}, pid)
	if waitsForTheDead {
		if fd, _, errno := syscall.RawSyscall(_SYS_PIDFD_OPEN, uintptr(pid), 0, 0); errno == 0 {
			k.pidfd = int(fd) // a container that forbids this can still run programs
		}
	}
	control, size := make([]byte, syscall.CmsgSpace(4)), 0
	for err = syscall.EINTR; err == syscall.EINTR; {
		_, size, _, _, err = syscall.Recvmsg(pair[0], make([]byte, 1), control, syscall.MSG_CMSG_CLOEXEC)
	}
	switch why := syscall.Errno(-k.shared.failed); {
	case size > 0:
		k.listener = listener((*rights)(unsafe.Pointer(&control[0])).fd)
		k.listener.stayOnOneCore()
		return nil
	case why == syscall.EINVAL:
		return errors.New("its seccomp lacks notifications that wait; they need Linux 5.19, and no emulator or gVisor")
	case why == syscall.EBUSY:
		return errors.New("somebody else has the notifications of seccomp, as WSL 2 does with mirrored networking")
	case why == syscall.ENOSYS:
		return fmt.Errorf("it has no seccomp filters: %w", why)
	case why != 0:
		return fmt.Errorf("it forbids a seccomp filter (%w); "+
			"a container's profile has to allow the calls seccomp and prctl", why)
	}
	return errors.New("a helper process ended at once; emulators of other processors can't run it")
}

// setUp has the keeper prepare what all its children inherit.
func (k *Keeper) setUp() error {
	const maskSize = 8
	s, t := k.shared, k.self
	k.await(t, giveUp)
	s.signals = ^uint64(0)
	_, err := t.Call(syscall.SYS_RT_SIGPROCMASK, _SIG_SETMASK, remote(s, &s.signals), 0, maskSize)
	for _, sig := range []syscall.Signal{
		syscall.SIGSYS, syscall.SIGSEGV, syscall.SIGBUS, syscall.SIGILL, syscall.SIGFPE, syscall.SIGTRAP, poke,
	} {
		if err == nil {
			_, err = t.Call(syscall.SYS_RT_SIGACTION, uintptr(sig), remote(s, &s.action), 0, maskSize)
		}
	}
	if err != nil {
		return err
	}
	t.forgetKeys()
	// These make the process smaller and quieter. It works without them.
	t.Call(syscall.SYS_SETRLIMIT, syscall.RLIMIT_CORE, remote(s, &s.limit))
	t.Call(_SYS_CLOSE_RANGE, 0, 1<<32-1, 0)
	t.Call(syscall.SYS_MUNMAP, 0, Base)
	t.Call(syscall.SYS_MUNMAP, sharedAt+sharedSize, highest-sharedAt-sharedSize)
	return nil
}

// Probe returns why this system can't run real programs in a world, nil if it can.
func Probe() error {
	k, err := Start()
	if err != nil {
		return err
	}
	defer k.Close()
	_, err = k.Spawn()
	return err
}

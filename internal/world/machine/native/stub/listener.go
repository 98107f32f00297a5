//go:build linux && (amd64 || arm64)

package stub

import (
	"fmt"
	"syscall"
	"unsafe"
)

// A listener is the descriptor of a filter's notifications; see seccomp_unotify(2).
type listener uintptr

// A notification is a struct seccomp_notif.
type notification struct {
	id         uint64
	tid, flags uint32
	trap       int32
	arch       uint32
	ip         uint64
	args       [6]uintptr
}

// receive waits for a notification, and the goroutine keeps its turn. It fails if the keeper has died. On a kernel that
// would not end the wait then, keeper is a pidfd of that process, and otherwise it is 0.
//
// Go's runtime is told only of a wait that may be long, so that the collector can run meanwhile. If it knew of all
// waits, its monitor would keep taking the processor away, and then wake up every 20 µs to do so again. A wait that a
// signal interrupts goes on as a long one, because the runtime may be trying to stop all goroutines.
func (l listener) receive(n *notification, keeper int, long bool) error {
	const trap, request = syscall.SYS_IOCTL, _SECCOMP_IOCTL_NOTIF_RECV
	for {
		if keeper != 0 && !l.notifiesBefore(keeper, long) {
			return syscall.ENOENT
		}
		*n = notification{}
		var errno syscall.Errno
		if long {
			_, _, errno = syscall.Syscall(trap, uintptr(l), request, uintptr(unsafe.Pointer(n)))
		} else {
			_, _, errno = syscall.RawSyscall(trap, uintptr(l), request, uintptr(unsafe.Pointer(n)))
		}
		switch {
		case errno == 0:
			return nil
		case errno == syscall.ENOENT && l.deserted(), errno != syscall.ENOENT && errno != syscall.EINTR:
			return errno
		case errno == syscall.EINTR:
			long = true
		}
	}
}

// A pollfd is the struct of that name; see poll(2).
type pollfd struct {
	fd              int32
	events, revents int16
}

// notifiesBefore waits for a notification, and reports false if the process of a pidfd ends first.
func (l listener) notifiesBefore(pidfd int, long bool) bool {
	const trap, count = syscall.SYS_PPOLL, 2
	polls := [count]pollfd{{fd: int32(l), events: _POLLIN}, {fd: int32(pidfd), events: _POLLIN}}
	for errno := syscall.EINTR; errno == syscall.EINTR; long = true {
		if long {
			_, _, errno = syscall.Syscall6(trap, uintptr(unsafe.Pointer(&polls)), count, 0, 0, 0, 0)
		} else {
			_, _, errno = syscall.RawSyscall6(trap, uintptr(unsafe.Pointer(&polls)), count, 0, 0, 0, 0)
		}
	}
	return polls[1].revents == 0
}

// waitsForTheDead says whether receiving goes on when all processes of the filter have ended, as before Linux 6.11.
var waitsForTheDead = func() bool {
	var name syscall.Utsname
	_ = syscall.Uname(&name) // an unknown release counts as old
	var major, minor int
	_, _ = fmt.Sscanf(unsafe.String((*byte)(unsafe.Pointer(&name.Release)), len(name.Release)), "%d.%d", &major, &minor)
	return major < 6 || major == 6 && minor < 11
}()

// deserted reports whether all processes of the filter are gone.
func (l listener) deserted() bool {
	poll := pollfd{fd: int32(l)}
	var now syscall.Timespec
	syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&poll)), 1, uintptr(unsafe.Pointer(&now)), 0, 0, 0)
	return poll.revents&_POLLHUP != 0
}

func (l listener) control(request uintptr, argument unsafe.Pointer) error {
	for {
		switch _, _, errno := syscall.RawSyscall(syscall.SYS_IOCTL, uintptr(l), request, uintptr(argument)); errno {
		case 0:
			return nil
		case syscall.EINTR:
		default:
			return errno
		}
	}
}

// answer gives a call its result. It fails only if the thread has died, which the keeper will tell.
func (l listener) answer(id uint64, result uintptr) {
	response := [3]uint64{id, uint64(result)}
	_ = l.control(_SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&response))
}

// lend gives the process of a thread that waits a descriptor of ours, as lentFD.
func (l listener) lend(id uint64, fd int) error {
	request := struct {
		id                 uint64
		flags, from, to, _ uint32
	}{id: id, flags: _SECCOMP_ADDFD_FLAG_SETFD, from: uint32(fd), to: lentFD}
	return l.control(_SECCOMP_IOCTL_NOTIF_ADDFD, unsafe.Pointer(&request))
}

// stayOnOneCore has Linux switch directly between the supervisor and the thread that it answers. Linux
// before 6.6 can't, and is only slower.
func (l listener) stayOnOneCore() {
	syscall.RawSyscall(syscall.SYS_IOCTL, uintptr(l),
		_SECCOMP_IOCTL_NOTIF_SET_FLAGS, _SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP)
}

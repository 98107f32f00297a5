//go:build linux && (amd64 || arm64)

package stub

// This file has the constants of Linux that package syscall lacks. Each has the name that the kernel's
// headers give it, and begins with an underscore, as in Go's runtime.

// The calls that have one number on all architectures, and the highest error that a call returns.
const (
	_SYS_PIDFD_OPEN  = 434
	_SYS_CLOSE_RANGE = 436
	_MAX_ERRNO       = 4095
)

// Filters and their notifications; see seccomp(2) and seccomp_unotify(2).
const (
	_SECCOMP_FILTER_FLAG_SPEC_ALLOW         = 1 << 2
	_SECCOMP_FILTER_FLAG_NEW_LISTENER       = 1 << 3
	_SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV = 1 << 5

	_SECCOMP_RET_TRAP       = 0x00030000
	_SECCOMP_RET_USER_NOTIF = 0x7fc00000
	_SECCOMP_RET_ALLOW      = 0x7fff0000

	_SECCOMP_IOCTL_NOTIF_RECV      = 0xc0502100
	_SECCOMP_IOCTL_NOTIF_SEND      = 0xc0182101
	_SECCOMP_IOCTL_NOTIF_ADDFD     = 0x40182103
	_SECCOMP_IOCTL_NOTIF_SET_FLAGS = 0x40082104

	_SECCOMP_ADDFD_FLAG_SETFD           = 1
	_SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP = 1
)

// Signals; see sigaction(2) and sigprocmask(2).
const (
	_SA_SIGINFO  = 4
	_SA_RESTORER = 0x04000000
	_SA_ONSTACK  = 0x08000000
	_SA_RESTART  = 0x10000000

	_SIG_SETMASK = 2

	// This is the code of a SIGSYS that a filter has raised, and not the number of a call.
	_SYS_SECCOMP = 1
)

// Files; see memfd_create(2), poll(2) and elf(5).
const (
	_MFD_CLOEXEC  = 1
	_MFD_EXEC     = 0x10
	_POLLIN       = 0x1
	_POLLHUP      = 0x10
	_VER_FLG_BASE = 1
)

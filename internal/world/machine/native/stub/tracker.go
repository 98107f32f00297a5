//go:build linux && (amd64 || arm64)

package stub

import "syscall"

// Take has the thread make a system call that opens a descriptor, and moves that to the supervisor. It also returns
// the id of the real process.
func (t *Thread) Take(trap uintptr, args ...uintptr) (fd, pid int, err error) {
	const pidfdOpen, pidfdGetfd = 434, 438
	theirs, err := t.Call(trap, args...)
	if err != nil {
		return 0, 0, err
	}
	defer t.Call(syscall.SYS_CLOSE, theirs)
	process, _, errno := syscall.RawSyscall(pidfdOpen, uintptr(t.process.pid), 0, 0)
	if errno != 0 {
		return 0, 0, errno
	}
	defer syscall.Close(int(process))
	ours, _, errno := syscall.RawSyscall(pidfdGetfd, process, theirs, 0)
	if errno != 0 {
		return 0, 0, errno
	}
	return int(ours), t.process.pid, nil
}

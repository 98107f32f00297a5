package kernel

import (
	"errors"
	"os"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

var simFork = patched.Func("runtime.simFork", func(alone bool, fork func() int) (pid int, ok bool) {
	return noWorld[int](), false
})

// Fork copies the process with all of its goroutines, and returns the id of the child, or 0 in the child. It is
// called within [Pause], in a descendant of [ForkAlone].
func Fork() (pid int, err error) { return fork(false) }

// ForkAlone is like [Fork], but only the current goroutine goes on in the child. It waits until all others are
// blocked, so that they are unlikely to hold a lock. A child may be killed before ForkAlone has returned in the
// parent, so it must wait to hear from the parent before it changes anything that they share.
func ForkAlone() (pid int, err error) { return fork(true) }

var simOthersWoke = patched.Func("runtime.simOthersWoke", func() bool { return false })

// OthersWoke reports whether a goroutine has been woken that was blocked when [ForkAlone] made this process or its
// ancestor. A world does that if it sends to a channel from which such a goroutine receives.
func OthersWoke() bool { return simOthersWoke() }

var errBusy = errors.New("other goroutines of the process keep running")

func fork(alone bool) (int, error) {
	const maxPause = 200 * time.Millisecond // all pauses add up to about a second
	for pause := 50 * time.Microsecond; pause < maxPause; pause += pause / 4 {
		pid, ok := simFork(alone, rawFork)
		switch {
		case pid < 0:
			return 0, os.NewSyscallError("fork", syscall.Errno(-pid))
		case ok:
			return pid, nil
		case pid > 0:
			syscall.Kill(pid, syscall.SIGKILL)
			syscall.Wait4(pid, nil, 0, nil)
			if !alone { // that child may have begun its work
				return 0, errBusy
			}
		}
		time.Sleep(pause)
	}
	return 0, errBusy
}

// rawFork returns an error as a negative number.
func rawFork() int {
	pid, _, errno := syscall.RawSyscall6(syscall.SYS_CLONE, uintptr(syscall.SIGCHLD), 0, 0, 0, 0, 0)
	if errno != 0 {
		return -int(errno)
	}
	return int(pid)
}

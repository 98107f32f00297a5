//go:build amd64 || arm64

package snapshot

import (
	"syscall"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/internal/base/processes"
)

// supervise returns when a branch has cleaned up and ended. If anything else happens, it ends this process.
func supervise(pid, lifeline int) {
	if !awaitEnd(pid, lifeline) {
		syscall.Kill(pid, syscall.SIGKILL)
	}
	if status, err := wait(pid); err == nil && status.ExitStatus() == cleanExit {
		return
	}
	if self.isBase {
		// A keeper kills its real programs once no copy has its listener any more.
		syscall.Kill(-pid, syscall.SIGKILL)
		for err := error(nil); err == nil; {
			_, err = wait(-1)
		}
	}
	abort()
}

// awaitEnd waits until a branch ends. It reports false if the test hangs up, or the branch has too much memory.
func awaitEnd(pid, lifeline int) bool {
	const interval = 100 * time.Millisecond
	type pollfd struct {
		fd      int32
		_       int16 // the events; POLLHUP is reported without being asked for
		revents int16
	}
	for {
		polls := [...]pollfd{{fd: int32(lifeline)}, {fd: int32(self.socket.Fd())}}
		timeout := syscall.NsecToTimespec(int64(interval))
		syscall.Syscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&polls)), uintptr(len(polls)),
			uintptr(unsafe.Pointer(&timeout)), 0, 0, 0)
		switch {
		case polls[1].revents != 0:
			return false
		case polls[0].revents != 0:
			return true
		case self.maxMemory > 0 && processes.Resident(pid) > self.maxMemory:
			return false
		}
	}
}

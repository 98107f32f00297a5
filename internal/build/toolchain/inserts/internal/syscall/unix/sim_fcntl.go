//go:build ignore && unix

package unix

import (
	"syscall"
	_ "unsafe" // for linkname
)

//go:linkname simHas runtime.simHas
func simHas(fd uintptr) bool

// simFcntl goes through package syscall, which Fcntl passes by.
func simFcntl(fd, cmd, arg int) (int, error) {
	r, _, e := syscall.RawSyscall(syscall.SYS_FCNTL, uintptr(fd), uintptr(cmd), uintptr(arg))
	if e != 0 {
		return -1, e
	}
	return int(r), nil
}

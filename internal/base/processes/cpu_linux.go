package processes

import (
	"syscall"
	"time"
	"unsafe"
)

// OwnCPU returns for how long this process has run. It is cheap enough to be asked for each world.
func OwnCPU() time.Duration {
	const _CLOCK_PROCESS_CPUTIME_ID = 2
	var t syscall.Timespec
	syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, _CLOCK_PROCESS_CPUTIME_ID, uintptr(unsafe.Pointer(&t)), 0)
	return time.Duration(t.Nano())
}

//go:build linux

package native

import (
	"syscall"
	"time"
)

// The constants of Linux that differ between architectures; see defs.go.
const (
	_SYS_SETNS      = 308
	_SYS_GETCPU     = 309
	_SYS_EXECVEAT   = 322
	_SYS_MEMBARRIER = 324
	_SYS_PKEY_ALLOC = 330
	_SYS_RSEQ       = 334

	_MAP_32BIT   = syscall.MAP_32BIT
	_MINSIGSTKSZ = 2048
)

// The requests of arch_prctl(2).
const (
	_ARCH_SET_GS    = 0x1001
	_ARCH_GET_GS    = 0x1004
	_ARCH_GET_CPUID = 0x1011
	_ARCH_SET_CPUID = 0x1012
)

// freesLazily says whether madvise takes MADV_FREE.
const freesLazily = true

// The order of the last two arguments of clone.
const childIDArgument, tlsArgument = 3, 4

// semaphoreTimes are those in a struct semid_ds, where each has a word of padding.
type semaphoreTimes [4]int64

// olderCalls returns the handlers of the calls that later architectures do without.
func olderCalls() map[uintptr]handler {
	return map[uintptr]handler{
		syscall.SYS_FORK: fork, syscall.SYS_VFORK: vfork, syscall.SYS_ARCH_PRCTL: archPrctl,
		syscall.SYS_PAUSE: pause, syscall.SYS_SIGNALFD: signalfd, syscall.SYS_ALARM: alarm,
	}
}

// successor returns the call that later architectures use in the place of an older one, and any other as it is.
func successor(trap uintptr) uintptr {
	switch trap {
	case syscall.SYS_POLL:
		return syscall.SYS_PPOLL
	case syscall.SYS_SELECT:
		return syscall.SYS_PSELECT6
	case syscall.SYS_EPOLL_WAIT:
		return syscall.SYS_EPOLL_PWAIT
	case syscall.SYS_PAUSE:
		return syscall.SYS_RT_SIGSUSPEND
	case syscall.SYS_ALARM:
		return syscall.SYS_SETITIMER
	case syscall.SYS_TIME:
		return syscall.SYS_GETTIMEOFDAY
	}
	return trap
}

func fork(t *Thread, _ arguments) (uintptr, error) { return clone(t, arguments{}) }

func vfork(t *Thread, _ arguments) (uintptr, error) {
	return clone(t, arguments{syscall.CLONE_VM | syscall.CLONE_VFORK})
}

// archPrctl sets and reads the bases of FS and GS. The processor has none of the features that the other requests
// concern.
func archPrctl(t *Thread, a arguments) (uintptr, error) {
	if a[0] < _ARCH_SET_GS || a[0] > _ARCH_GET_GS { // the two requests for FS lie between these
		return 0, syscall.EINVAL
	}
	return t.thread.Call(syscall.SYS_ARCH_PRCTL, a[0], a[1])
}

func alarm(t *Thread, a arguments) (uintptr, error) {
	m := t.timer(alarmID)
	left := m.left()
	t.set(m, m.after(time.Duration(uint32(a[0]))*time.Second), 0)
	if left > 0 {
		left = max(left.Round(time.Second), time.Second)
	}
	return uintptr(left / time.Second), nil
}

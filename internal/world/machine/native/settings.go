//go:build linux

package native

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/memory"
)

// prctl gives each thread a name of its own, and leaves the other options to package syscalls.
func prctl(t *Thread, a arguments) (uintptr, error) {
	switch a.int(0) {
	case syscall.PR_SET_NAME:
		name, err := t.memory.Text(memory.Addr{Offset: a[1]})
		if err == nil {
			t.SetThreadName(t.id, name)
		}
		return 0, err
	case syscall.PR_GET_NAME:
		var name [16]byte
		copy(name[:], t.ThreadName(t.id))
		put(t, a.word(1), name)
		return 0, nil
	}
	return t.shared()
}

// setrlimit answers setrlimit and prlimit64. Compilers raise the limit of their stack while they run.
func setrlimit(t *Thread, _ arguments) (uintptr, error) {
	if _, err := t.shared(); err != nil {
		return 0, err
	}
	return 0, t.growStack()
}

// growStack maps as much of the main thread's stack as its limit allows.
func (t *Thread) growStack() error {
	s := t.space
	size := pages(min(max(t.Limit(syscall.RLIMIT_STACK).Cur, 2*mostArguments), mostStack))
	if size <= s.stack || !s.free(stackEnd-size, size-s.stack) {
		return nil
	}
	more := arguments{uintptr(stackEnd - size), uintptr(size - s.stack), readWrite, anonymous | syscall.MAP_NORESERVE}
	if _, err := t.mapAnonymous(more); err != nil {
		return err
	}
	s.stack = size
	whole := area{start: stackEnd - size, end: stackEnd, protection: readWrite, name: "[stack]"}
	s.replace(whole.start, whole.end, whole)
	return nil
}

// ioPriority is the option under which a process keeps what ionice has set. That has no effect on a disk.
const ioPriority = -100

func ioprioSet(t *Thread, a arguments) (uintptr, error) {
	const classShift, realTime = 13, 1
	if a[2]>>classShift == realTime {
		return 0, syscall.EPERM
	}
	t.SetOption(ioPriority, a[2])
	return 0, nil
}

func ioprioGet(t *Thread, _ arguments) (uintptr, error) {
	value, _ := t.Option(ioPriority)
	return value, nil
}

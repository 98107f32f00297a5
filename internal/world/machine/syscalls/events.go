//go:build linux

package syscalls

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func makeCounter(p *Task, c *Call) (uintptr, error) {
	const semaphore = 1
	flags := 0
	if c.Trap == sysEventfd2 {
		flags = c.int(1)
	}
	if flags&^(semaphore|syscall.O_NONBLOCK|syscall.O_CLOEXEC) != 0 {
		return 0, syscall.EINVAL
	}
	e := vfs.NewCounter(uint64(uint32(c.Args[0])), flags&semaphore != 0)
	return p.Files.Open(e, flags&^semaphore|syscall.O_RDWR, "anon_inode:[eventfd]")
}

func makeAlarm(p *Task, c *Call) (uintptr, error) {
	const realTime, monotonic, bootTime, realTimeAlarm, bootTimeAlarm = 0, 1, 7, 8, 9
	clock, flags := c.int(0), c.int(1)
	switch {
	case flags&^(syscall.O_NONBLOCK|syscall.O_CLOEXEC) != 0:
		return 0, syscall.EINVAL
	case clock == realTimeAlarm, clock == bootTimeAlarm:
		return 0, syscall.EPERM
	case clock != realTime && clock != monotonic && clock != bootTime:
		return 0, syscall.EINVAL
	}
	return p.Files.Open(vfs.NewAlarm(clock), flags|syscall.O_RDWR, "anon_inode:[timerfd]")
}

func setAlarm(p *Task, c *Call, a *vfs.Alarm) (uintptr, error) {
	if c.Trap == sysTimerfdGettime {
		store(c, 1, a.Left())
		return 0, nil
	}
	const absolute, cancelOnSet, monotonic = 1, 2, 1
	flags, want := c.int(1), load[vfs.Itimerspec](c, 2)
	first, valid := vfs.Span(want.Value)
	period, validToo := vfs.Span(want.Interval)
	switch {
	case !valid || !validToo || flags&^(absolute|cancelOnSet) != 0:
		return 0, syscall.EINVAL
	case flags == absolute|cancelOnSet && a.Clock == 0:
		p.Machine.Refuse("TFD_TIMER_CANCEL_ON_SET")
		return 0, syscall.EINVAL
	}
	var next time.Time
	var until func() time.Duration
	if first != 0 {
		if at := first; flags&absolute != 0 {
			if a.Clock != monotonic {
				until = func() time.Duration { return p.Until(a.Clock, at) }
			}
			first = p.Until(a.Clock, first)
		}
		next = time.Now().Add(first)
	}
	if c.Args[3] != 0 {
		store(c, 3, a.Left())
	}
	a.Set(next, period, until)
	return 0, nil
}

func makeWatcher(p *Task, c *Call) (uintptr, error) {
	flags := 0
	if c.Trap == syscall.SYS_INOTIFY_INIT1 {
		flags = c.int(0)
	}
	if flags&^(syscall.O_NONBLOCK|syscall.O_CLOEXEC) != 0 {
		return 0, syscall.EINVAL
	}
	return p.Files.Open(p.FS.NewWatcher(), flags, "anon_inode:inotify")
}

func addWatch(p *Task, c *Call, w *vfs.Watcher) (uintptr, error) {
	mask := uint32(c.Args[2])
	if mask&syscall.IN_ALL_EVENTS == 0 {
		return 0, syscall.EINVAL
	}
	name, err := p.Where(process.AtWorkingDir, c.text(1))
	if err != nil {
		return 0, err
	}
	info, err := p.FS.LookUp(name, mask&syscall.IN_DONT_FOLLOW == 0)
	if err != nil {
		return 0, err
	}
	return w.AddWatch(info, mask)
}

func removeWatch(p *Task, c *Call, w *vfs.Watcher) (uintptr, error) {
	return 0, w.RemoveWatch(int32(c.int(1)))
}

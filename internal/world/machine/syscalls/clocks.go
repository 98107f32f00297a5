//go:build linux

package syscalls

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func timeOfDay(p *Task, c *Call) (uintptr, error) {
	if c.Args[0] != 0 {
		store(c, 0, syscall.NsecToTimeval(time.Now().UnixNano()))
	}
	storeOptional(c, 1, new([2]int32)) // the time zone
	return 0, nil
}

func clockTime(p *Task, c *Call) (uintptr, error) {
	if !process.IsClock(c.int(0)) {
		return 0, syscall.EINVAL
	}
	store(c, 1, syscall.NsecToTimespec(int64(p.Now(c.int(0)))))
	return 0, nil
}

func clockResolution(p *Task, c *Call) (uintptr, error) {
	if !process.IsClock(c.int(0)) {
		return 0, syscall.EINVAL
	}
	storeOptional(c, 1, &syscall.Timespec{Nsec: 1})
	return 0, nil
}

// sleep answers nanosleep and, where at is 2, clock_nanosleep.
func sleep(at int) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		t := load[syscall.Timespec](c, at)
		if t.Sec < 0 || t.Nsec < 0 || t.Nsec >= 1e9 || at == 2 && !process.IsClock(c.int(0)) {
			return 0, syscall.EINVAL
		}
		const longest = 200 * 365 * 24 * 3600 // seconds; a duration holds little more
		d, clock := time.Duration(min(t.Sec, longest)*1e9+t.Nsec), c.int(0)
		switch {
		case at == 2 && c.int(1)&1 != 0: // TIMER_ABSTIME
			return 0, p.SleepUntil(clock, d)
		case at == 2 && (clock == process.ClockBoot || clock == process.ClockBootAlarm):
			return 0, p.SleepUntil(clock, p.Now(clock)+d)
		case p.Program == nil:
			return 0, vfs.Sleep(d)
		}
		end := time.Now().Add(d)
		err := vfs.Sleep(d)
		if err != nil {
			left := syscall.NsecToTimespec(int64(max(time.Until(end), 0)))
			storeOptional(c, at+1, &left)
		}
		return 0, err
	}
}

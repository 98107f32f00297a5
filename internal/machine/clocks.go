//go:build linux

package machine

import (
	"syscall"
	"time"
)

// The clocks of clock_gettime(2) that don't follow CLOCK_MONOTONIC.
const (
	clockRealtime       = 0
	clockProcess        = 2
	clockThread         = 3
	clockRealtimeCoarse = 5
	clockBoot           = 7
	clockRealtimeAlarm  = 8
	clockBootAlarm      = 9
	clockAtomic         = 11 // CLOCK_TAI
)

func isClock(id int) bool { return id >= 0 && id <= clockAtomic && id != 10 }

// now returns what a clock shows. The clocks of CPU time show how long the process has run.
func (p *Process) now(clock int) time.Duration {
	wall := time.Now()
	monotonic, suspended := p.machine.uptime()
	switch clock {
	case clockRealtime, clockRealtimeCoarse, clockRealtimeAlarm, clockAtomic:
		return time.Duration(wall.UnixNano())
	case clockBoot, clockBootAlarm:
		return monotonic + suspended
	case clockProcess, clockThread:
		return monotonic - p.began + 1
	}
	return monotonic
}

// until returns how long it is until a clock shows a time.
func (p *Process) until(clock int, t time.Duration) time.Duration { return t - p.now(clock) }

func timeOfDay(p *Process, c *call) (uintptr, error) {
	if to := as[syscall.Timeval](c, 0); to != nil {
		*to = syscall.NsecToTimeval(time.Now().UnixNano())
	}
	if zone := as[[2]int32](c, 1); zone != nil {
		*zone = [2]int32{}
	}
	return 0, nil
}

func clockTime(p *Process, c *call) (uintptr, error) {
	if !isClock(c.int(0)) {
		return 0, syscall.EINVAL
	}
	t := syscall.NsecToTimespec(int64(p.now(c.int(0))))
	*as[syscall.Timespec](c, 1) = t
	return 0, nil
}

func clockResolution(p *Process, c *call) (uintptr, error) {
	if !isClock(c.int(0)) {
		return 0, syscall.EINVAL
	}
	if t := as[syscall.Timespec](c, 1); t != nil {
		*t = syscall.Timespec{Nsec: 1}
	}
	return 0, nil
}

// sleep answers nanosleep and, where at is 2, clock_nanosleep.
func sleep(at int) handler {
	return func(p *Process, c *call) (uintptr, error) {
		t := as[syscall.Timespec](c, at)
		if t.Sec < 0 || t.Nsec < 0 || t.Nsec >= 1e9 || at == 2 && !isClock(c.int(0)) {
			return 0, syscall.EINVAL
		}
		const longest = 200 * 365 * 24 * 3600 // seconds; a duration holds little more
		d, clock := time.Duration(min(t.Sec, longest)*1e9+t.Nsec), c.int(0)
		switch {
		case at == 2 && c.int(1)&1 != 0: // TIMER_ABSTIME
			p.sleepUntil(clock, d)
		case at == 2 && (clock == clockBoot || clock == clockBootAlarm):
			p.sleepUntil(clock, p.now(clock)+d)
		default:
			time.Sleep(d)
		}
		return 0, nil
	}
}

// sleepUntil returns when a clock shows a time. Timers go by monotonic time, so it looks at the
// clock every second: that may jump, or count a suspension.
func (p *Process) sleepUntil(clock int, t time.Duration) {
	for d := p.until(clock, t); d > 0; d = p.until(clock, t) {
		time.Sleep(min(d, time.Second))
	}
}

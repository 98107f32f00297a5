//go:build linux

package process

import "time"

// The clocks of clock_gettime(2) that don't follow CLOCK_MONOTONIC.
const (
	clockRealtime       = 0
	clockProcess        = 2
	clockThread         = 3
	clockRealtimeCoarse = 5
	ClockBoot           = 7
	clockRealtimeAlarm  = 8
	ClockBootAlarm      = 9
	clockAtomic         = 11 // CLOCK_TAI
)

func IsClock(id int) bool { return id >= 0 && id <= clockAtomic && id != 10 }

// Now returns what a clock shows. The clocks of CPU time show how long the process has run.
func (p *Process) Now(clock int) time.Duration {
	wall := time.Now()
	monotonic, suspended := p.Uptime()
	switch clock {
	case clockRealtime, clockRealtimeCoarse, clockRealtimeAlarm, clockAtomic:
		return time.Duration(wall.UnixNano())
	case ClockBoot, ClockBootAlarm:
		return monotonic + suspended
	case clockProcess, clockThread:
		return monotonic - p.Began + 1
	}
	return monotonic
}

// Until returns how long it is until a clock shows a time.
func (p *Process) Until(clock int, t time.Duration) time.Duration { return t - p.Now(clock) }

// SleepUntil returns when a clock shows a time. Timers go by monotonic time, so it looks at the
// clock every second: that may jump, or count a suspension.
func (p *Process) SleepUntil(clock int, t time.Duration) {
	for d := p.Until(clock, t); d > 0; d = p.Until(clock, t) {
		time.Sleep(min(d, time.Second))
	}
}

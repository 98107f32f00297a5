//go:build linux

package process

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// The clocks of clock_gettime(2). Those without a name follow CLOCK_MONOTONIC.
const (
	ClockRealtime       = 0
	ClockMonotonic      = 1
	ClockProcess        = 2
	ClockThread         = 3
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
	case ClockRealtime, clockRealtimeCoarse, clockRealtimeAlarm, clockAtomic:
		return time.Duration(wall.UnixNano())
	case ClockBoot, ClockBootAlarm:
		return monotonic + suspended
	case ClockProcess, ClockThread:
		return monotonic - p.Began + 1
	}
	return monotonic
}

// Until returns how long it is until a clock shows a time.
func (p *Process) Until(clock int, t time.Duration) time.Duration { return t - p.Now(clock) }

// SleepUntil returns when a clock shows a time. Timers go by monotonic time, so it looks at the
// clock every second: that may jump, or count a suspension.
func (p *Process) SleepUntil(clock int, t time.Duration) error {
	for d := p.Until(clock, t); d > 0; d = p.Until(clock, t) {
		if err := vfs.Sleep(min(d, time.Second)); err != nil {
			return err
		}
	}
	return nil
}

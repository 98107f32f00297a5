//go:build linux

package vfs

import (
	"encoding/binary"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// An Alarm is what timerfd_create makes. As on Linux, its timer fires once, and a read counts the
// periods that have passed since. So an alarm that nobody reads costs nothing.
type Alarm struct {
	gate
	Clock int

	state  turn.Lock
	timer  *time.Timer
	next   time.Time // the first expiry that was not read; zero: never
	period time.Duration
	// until, unless it is nil, returns the time to the very first expiry by a clock that can jump. Next is ahead of that
	// by passed.
	until  func() time.Duration
	passed time.Duration
}

// NewAlarm returns an alarm that is not set.
func NewAlarm(clock int) *Alarm {
	a := &Alarm{Clock: clock}
	a.ready = func(write bool) bool {
		a.state.Lock()
		defer a.state.Unlock()
		rings, _ := a.count()
		return !write && rings > 0
	}
	return a
}

// count returns the number of expiries that were not read, and the time of the next.
func (a *Alarm) count() (rings uint64, next time.Time) {
	if a.next.IsZero() {
		return 0, a.next
	}
	if a.until != nil {
		a.next = time.Now().Add(a.until() + a.passed)
	}
	switch late := time.Since(a.next); {
	case late < 0:
		return 0, a.next
	case a.period == 0:
		return 1, time.Time{}
	default:
		n := late/a.period + 1
		return uint64(n), a.next.Add(n * a.period)
	}
}

// arm sets the next expiry, and forgets earlier ones.
func (a *Alarm) arm(next time.Time) {
	if a.timer != nil {
		a.timer.Stop()
	}
	switch a.next = next; {
	case next.IsZero():
	case a.until == nil:
		a.timer = time.AfterFunc(time.Until(next), func() { a.announce(hooks.Readable) })
	default: // timers go by monotonic time, so it looks at the clock every second
		a.timer = time.AfterFunc(min(time.Until(next), time.Second), a.look)
	}
}

// look announces an expiry, or goes on waiting for it.
func (a *Alarm) look() {
	a.state.Lock()
	rings, next := a.count()
	if rings == 0 {
		a.arm(next)
	}
	a.state.Unlock()
	if rings > 0 {
		a.announce(hooks.Readable)
	}
}

func (a *Alarm) Release() {
	a.state.Lock()
	defer a.state.Unlock()
	a.arm(time.Time{})
}

func (a *Alarm) TryWrite([]byte) (int, error) { return 0, syscall.EINVAL }

func (a *Alarm) TryRead(b []byte) (int, error) {
	if len(b) < 8 {
		return 0, syscall.EINVAL
	}
	a.state.Lock()
	defer a.state.Unlock()
	rings, next := a.count()
	if rings == 0 {
		return 0, syscall.EAGAIN
	}
	a.passed += time.Duration(rings) * a.period
	a.arm(next)
	binary.NativeEndian.PutUint64(b, rings)
	return 8, nil
}

// Itimerspec is the structure of that name in time.h.
type Itimerspec struct{ Interval, Value syscall.Timespec }

// Left returns the period, and the time until the next expiry.
func (a *Alarm) Left() Itimerspec {
	a.state.Lock()
	defer a.state.Unlock()
	s := Itimerspec{Interval: syscall.NsecToTimespec(int64(a.period))}
	if _, next := a.count(); !next.IsZero() {
		s.Value = syscall.NsecToTimespec(int64(time.Until(next)))
	}
	return s
}

// Set sets the next expiry and the period. The zero time is never. If the expiry is a time of day, until returns how
// far away it is. Otherwise until is nil.
func (a *Alarm) Set(next time.Time, period time.Duration, until func() time.Duration) {
	a.state.Lock()
	defer a.state.Unlock()
	a.period, a.until, a.passed = period, until, 0
	a.arm(next)
}

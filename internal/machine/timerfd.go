//go:build linux

package machine

import (
	"encoding/binary"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/turn"
)

// An alarm is what timerfd_create makes. As on Linux, its timer fires once, and a read counts the
// periods that have passed since. So an alarm that nobody reads costs nothing.
type alarm struct {
	gate
	clock int

	state  turn.Lock
	timer  *time.Timer
	next   time.Time // the first expiry that was not read; zero: never
	period time.Duration
}

func makeAlarm(p *Process, c *call) (uintptr, error) {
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
	a := &alarm{clock: clock}
	a.ready = func(write bool) bool {
		a.state.Lock()
		defer a.state.Unlock()
		rings, _ := a.count()
		return !write && rings > 0
	}
	return p.open(a, flags|syscall.O_RDWR, "anon_inode:[timerfd]")
}

// count returns the number of expiries that were not read, and the time of the next.
func (a *alarm) count() (rings uint64, next time.Time) {
	if a.next.IsZero() {
		return 0, a.next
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
func (a *alarm) arm(next time.Time) {
	if a.timer != nil {
		a.timer.Stop()
	}
	if a.next = next; !next.IsZero() {
		a.timer = time.AfterFunc(time.Until(next), func() { a.announce(hooks.Readable) })
	}
}

func (a *alarm) close() {
	a.state.Lock()
	defer a.state.Unlock()
	a.arm(time.Time{})
}

func (a *alarm) write([]byte) (int, error) { return 0, syscall.EINVAL }

func (a *alarm) read(b []byte) (int, error) {
	if len(b) < 8 {
		return 0, syscall.EINVAL
	}
	a.state.Lock()
	defer a.state.Unlock()
	rings, next := a.count()
	if rings == 0 {
		return 0, syscall.EAGAIN
	}
	a.arm(next)
	binary.NativeEndian.PutUint64(b, rings)
	return 8, nil
}

// itimerspec is the structure of that name in time.h.
type itimerspec struct{ interval, value syscall.Timespec }

func (a *alarm) left() itimerspec {
	s := itimerspec{interval: syscall.NsecToTimespec(int64(a.period))}
	if _, next := a.count(); !next.IsZero() {
		s.value = syscall.NsecToTimespec(int64(time.Until(next)))
	}
	return s
}

// spanOf returns a time that a program has given, and whether it is valid. It is at most 200 years.
func spanOf(t syscall.Timespec) (time.Duration, bool) {
	const most = 200 * 365 * 24 * 60 * 60
	return time.Duration(min(t.Sec, most))*time.Second + time.Duration(t.Nsec), t.Sec >= 0 && t.Nsec >= 0 && t.Nsec < 1e9
}

func setAlarm(p *Process, c *call, a *alarm) (uintptr, error) {
	if c.trap == sysTimerfdGettime {
		a.state.Lock()
		defer a.state.Unlock()
		*as[itimerspec](c, 1) = a.left()
		return 0, nil
	}
	const absolute, cancelOnSet = 1, 2
	flags, want := c.int(1), as[itimerspec](c, 2)
	if want == nil {
		return 0, syscall.EFAULT
	}
	first, valid := spanOf(want.value)
	period, validToo := spanOf(want.interval)
	switch {
	case !valid || !validToo || flags&^(absolute|cancelOnSet) != 0:
		return 0, syscall.EINVAL
	case flags == absolute|cancelOnSet && a.clock == 0:
		p.refuse("TFD_TIMER_CANCEL_ON_SET")
		return 0, syscall.EINVAL
	}
	var next time.Time
	if first != 0 {
		if flags&absolute != 0 {
			first = p.until(a.clock, first)
		}
		next = time.Now().Add(first)
	}
	a.state.Lock()
	defer a.state.Unlock()
	if before := as[itimerspec](c, 3); before != nil {
		*before = a.left()
	}
	a.period = period
	a.arm(next)
	return 0, nil
}

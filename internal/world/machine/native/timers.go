//go:build linux

package native

import (
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A timer sends a process signals.
type timer struct {
	id, clock int
	signal    process.Signal       // its number is 0 for none
	thread    int                  // that gets it; 0 for any
	cpu       func() time.Duration // nil unless its clock is one of CPU time

	next         time.Time     // zero if it is not set
	absolute     time.Duration // what its clock shows at next, if that clock can jump; else 0
	period       time.Duration
	missed, told int // periods, since the last signal was taken and before that
	pending      *time.Timer
	sets         int // tells a call of fire that comes too late
}

// The timers of setitimer have the ids from alarmID down. These are their signals.
const alarmID = -1

var intervalSignals = [...]syscall.Signal{syscall.SIGALRM, syscall.SIGVTALRM, syscall.SIGPROF}

func (p *program) timer(id int) *timer {
	if i := slices.IndexFunc(p.timers, func(m *timer) bool { return m.id == id }); i >= 0 {
		return p.timers[i]
	}
	if id > alarmID || alarmID-id >= len(intervalSignals) {
		return nil
	}
	m := &timer{id: id, signal: process.Signal{Number: intervalSignals[alarmID-id], Code: process.FromKernel}}
	if id != alarmID {
		m.cpu = func() time.Duration { return p.usage.threads[allThreads] }
	}
	p.timers = append(p.timers, m)
	return m
}

// now returns the time by which the timer goes.
func (m *timer) now() time.Time {
	if m.cpu != nil {
		return time.Unix(0, int64(m.cpu()))
	}
	return time.Now()
}

// left returns the time until the next signal, 0 if there is none.
func (m *timer) left() time.Duration {
	if m.next.IsZero() {
		return 0
	}
	return max(m.next.Sub(m.now()), time.Microsecond)
}

// set has a timer fire at a time, unless that is zero, and then once in each period.
func (p *program) set(m *timer, next time.Time, period time.Duration) {
	m.next, m.period = next, period
	m.sets++
	sets := m.sets
	p.system.running.Lock() // to stop or start a timer is no scheduling point here
	defer p.system.running.Unlock()
	if m.pending != nil {
		m.pending.Stop()
	}
	if m.pending = nil; !next.IsZero() && m.cpu == nil {
		wait := time.Until(next)
		if m.absolute != 0 {
			wait = min(wait, time.Second) // as in SleepUntil
		}
		m.pending = time.AfterFunc(wait, func() {
			kernel.AsThread(nil, func() {
				if m.sets != sets {
					return
				}
				if p.followClock(m); m.absolute != 0 && time.Until(m.next) > 0 {
					p.set(m, m.next, m.period)
				} else {
					p.fire(m)
				}
			})
		})
	}
}

// followClock moves a timer that is set for a time of day, if the clock has jumped.
func (p *program) followClock(m *timer) {
	if m.absolute != 0 && !m.next.IsZero() {
		m.next = time.Now().Add(p.Until(m.clock, m.absolute))
	}
}

func (p *program) fire(m *timer) {
	var next time.Time
	if m.period > 0 {
		late := max(m.now().Sub(m.next), 0) / m.period
		m.missed, next = m.missed+int(late), m.next.Add((late+1)*m.period)
		if m.absolute != 0 {
			m.absolute += (late + 1) * m.period
		}
	}
	p.set(m, next, m.period)
	to, q := p.find(m.thread), &p.pending
	if to != nil {
		q = &to.own
	}
	if slices.Contains(q.signals, m.signal) { // a timer has one signal pending at most
		m.missed++
	} else if to != nil || m.thread == 0 {
		p.post(m.signal, to)
	}
}

// deleteTimers deletes those of timer_create, and with all those of setitimer too.
func (p *program) deleteTimers(all bool) {
	p.timers = slices.DeleteFunc(p.timers, func(m *timer) bool {
		if m.id <= alarmID && !all {
			return false
		}
		p.set(m, time.Time{}, 0)
		return true
	})
}

// after returns when a span ends. The span 0 stands for never.
func (m *timer) after(d time.Duration) time.Time {
	if d == 0 {
		return time.Time{}
	}
	return m.now().Add(d)
}

// setitimer answers setitimer and getitimer.
func setitimer(t *Thread, a arguments) (uintptr, error) {
	var want, old struct{ period, first syscall.Timeval }
	sets, oldAt := t.call.Trap == syscall.SYS_SETITIMER, a.word(1)
	if sets {
		if oldAt = a.word(2); a[1] != 0 {
			want = get[struct{ period, first syscall.Timeval }](t, a.word(1))
		}
	}
	first, valid := vfs.Span(syscall.Timespec{Sec: want.first.Sec, Nsec: 1e3 * want.first.Usec})
	period, validToo := vfs.Span(syscall.Timespec{Sec: want.period.Sec, Nsec: 1e3 * want.period.Usec})
	m := t.timer(alarmID - a.int(0))
	if !valid || !validToo || a.int(0) < 0 || m == nil {
		return 0, syscall.EINVAL
	}
	old.period, old.first = syscall.NsecToTimeval(int64(m.period)), syscall.NsecToTimeval(int64(m.left()))
	if sets {
		t.set(m, m.after(first), period)
	}
	put(t, oldAt, old)
	return 0, nil
}

func timerCreate(t *Thread, a arguments) (uintptr, error) {
	type event struct { // struct sigevent
		value               uint64
		signal, how, thread int32
	}
	m := &timer{clock: a.int(0), cpu: t.cpuClock(a.int(0))}
	for t.timer(m.id) != nil {
		m.id++
	}
	e := event{value: uint64(m.id), signal: int32(syscall.SIGALRM)}
	if a[1] != 0 {
		e = get[event](t, a.word(1))
	}
	m.signal = process.Signal{Number: syscall.Signal(e.signal), Code: _SI_TIMER, Pid: m.id, Value: e.value}
	switch {
	case m.cpu == nil && !process.IsClock(m.clock):
		return 0, syscall.EINVAL
	case e.how == _SIGEV_NONE:
		m.signal.Number = 0
	case e.signal < 1 || e.signal > _SIGRTMAX:
		return 0, syscall.EINVAL
	case e.how == _SIGEV_THREAD_ID && t.find(int(e.thread)) != nil:
		m.thread = int(e.thread)
	case e.how != _SIGEV_SIGNAL:
		return 0, syscall.EINVAL
	}
	put(t, a.word(2), int32(m.id))
	t.timers = append(t.timers, m)
	return 0, nil
}

// onTimer returns the handler of a call whose first argument is the id of a timer.
func onTimer(f func(t *Thread, a arguments, m *timer) (uintptr, error)) handler {
	return func(t *Thread, a arguments) (uintptr, error) {
		if id := a.int(0); id > alarmID && t.timer(id) != nil {
			return f(t, a, t.timer(id))
		}
		return 0, syscall.EINVAL
	}
}

func (m *timer) describe() vfs.Itimerspec {
	return vfs.Itimerspec{
		Interval: syscall.NsecToTimespec(int64(m.period)), Value: syscall.NsecToTimespec(int64(m.left())),
	}
}

func timerSettime(t *Thread, a arguments, m *timer) (uintptr, error) {
	want := get[vfs.Itimerspec](t, a.word(2))
	first, valid := vfs.Span(want.Value)
	period, validToo := vfs.Span(want.Interval)
	if !valid || !validToo {
		return 0, syscall.EINVAL
	}
	t.followClock(m)
	put(t, a.word(3), m.describe())
	m.absolute = 0
	switch {
	case a[1]&_TIMER_ABSTIME == 0 || first == 0:
	case m.cpu != nil:
		first = max(first-m.cpu(), 1)
	default:
		if !slices.Contains(steadyClocks, m.clock) {
			m.absolute = first
		}
		first = max(t.Until(m.clock, first), 1)
	}
	m.missed, m.told = 0, 0
	t.set(m, m.after(first), period)
	return 0, nil
}

func timerGettime(t *Thread, a arguments, m *timer) (uintptr, error) {
	t.followClock(m)
	put(t, a.word(1), m.describe())
	return 0, nil
}

func timerGetoverrun(_ *Thread, _ arguments, m *timer) (uintptr, error) { return uintptr(m.told), nil }

func timerDelete(t *Thread, _ arguments, m *timer) (uintptr, error) {
	t.set(m, time.Time{}, 0)
	t.timers = slices.DeleteFunc(t.timers, func(o *timer) bool { return o == m })
	return 0, nil
}

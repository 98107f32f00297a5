//go:build linux

package native

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// Computing takes no virtual time, but system calls and readings of the clock do. A timer for each would
// be slow. So the clock that programs see runs a little ahead of the machine's, and a thread sleeps when
// that lead is large, or before a call that deals with time.
const (
	callTakes    = time.Microsecond
	mostLead     = 20 * time.Microsecond
	readings     = 200 // of the clock, after which a thread yields
	patientPolls = 64  // after which it begins to sleep
)

// The clocks that the vDSO shows, by what they follow.
var (
	wallClocks   = []int{_CLOCK_REALTIME, _CLOCK_REALTIME_COARSE, _CLOCK_REALTIME_ALARM, _CLOCK_TAI}
	steadyClocks = []int{_CLOCK_MONOTONIC, _CLOCK_MONOTONIC_RAW, _CLOCK_MONOTONIC_COARSE}
	bootClocks   = []int{_CLOCK_BOOTTIME, _CLOCK_BOOTTIME_ALARM}
)

// resume lets the real thread run until it stops. It also returns the lead of the programs' clock.
func (t *Thread) resume() (stub.Stop, time.Duration) {
	s, wall := t.system, time.Now()
	running, suspended := t.Uptime()
	s.running.Lock()
	defer s.running.Unlock()
	if t.thread.Gone() {
		return t.thread.Run(0, nil), 0
	}
	t.trapInstructions()
	t.tellOfGeneratedCode()
	t.guardGenerated()
	s.shown = max(s.shown, running)
	c := s.keeper.Clock()
	c.Now, c.Step, c.Left = int64(s.shown), stub.Step, readings
	show := func(clocks []int, offset int64) {
		for _, id := range clocks {
			c.Shown, c.Offsets[id] = c.Shown|1<<id, offset
		}
	}
	show(wallClocks, wall.UnixNano()-int64(running))
	show(steadyClocks, 0)
	show(bootClocks, int64(suspended))
	patience := 0
	if limit := t.Machine.Supervisor.Watchdog; limit > 0 {
		patience = int(limit/stub.Tick) + 1
	}
	run := func() stub.Stop { return t.thread.Run(patience, t.writable) }
	stop := t.tellWorkFromWaiting(run(), run)
	t.noteActivity(stop)
	read := min(max(time.Duration(c.Now)-s.shown, 0), (readings+1)*stub.Step) // a program can overwrite anything
	s.shown += read + callTakes
	return stop, s.shown - running
}

// pace is the scheduling point before a thread's call. A thread that only polls sleeps longer and longer:
// what it waits for may need a timer.
func (t *Thread) pace(stop stub.Stop, lead time.Duration) {
	const longest = 10 // the longest sleep is about a millisecond
	switch {
	case t.polls >= patientPolls && t.readings == 0:
		time.Sleep(lead + time.Microsecond<<min(t.polls/patientPolls, longest))
	case lead >= mostLead, stop.Why == stub.Called && timed(stop.Trap):
		time.Sleep(lead)
	default:
		kernel.Point()
	}
}

func (t *Thread) notePolling(polled bool) {
	if t.polls, t.readings = t.polls+1, 0; !polled {
		t.polls, t.counter.count, t.counter.waits = 0, 0, false
	}
}

// noteReading is called when the thread has read a clock. It may be waiting for some time, but it may also be timing
// its work. So, as in the vDSO, it takes many readings to count as polling once.
func (t *Thread) noteReading() {
	if t.readings++; t.readings == readings {
		t.notePolling(true)
	}
}

// timed reports whether a call reads a clock, sets a timer, or lets others run.
func timed(trap uintptr) bool {
	switch successor(trap) {
	case syscall.SYS_FUTEX, syscall.SYS_NANOSLEEP, syscall.SYS_CLOCK_NANOSLEEP, syscall.SYS_RT_SIGTIMEDWAIT,
		syscall.SYS_SETITIMER, syscall.SYS_TIMER_SETTIME, syscall.SYS_TIMERFD_SETTIME:
		return true
	}
	return trap == syscall.SYS_SCHED_YIELD || readsClock(trap) || waitsForFiles(trap)
}

func readsClock(trap uintptr) bool {
	switch successor(trap) {
	case syscall.SYS_CLOCK_GETTIME, syscall.SYS_GETTIMEOFDAY, syscall.SYS_TIMES:
		return true
	}
	return false
}

func waitsForFiles(trap uintptr) bool {
	switch successor(trap) {
	case syscall.SYS_EPOLL_PWAIT, _SYS_EPOLL_PWAIT2, syscall.SYS_PPOLL, syscall.SYS_PSELECT6:
		return true
	}
	return false
}

// polled reports whether a call has found that there is nothing to do yet.
func polled(trap, result uintptr) bool {
	return trap == syscall.SYS_SCHED_YIELD || result == failure(syscall.EAGAIN) || result == failure(syscall.ETIMEDOUT) ||
		result == 0 && (waitsForFiles(trap) || trap == syscall.SYS_WAIT4)
}

// clockGetres gives all clocks of CPU time the same resolution. Those of other processes and threads have ids below 0.
func clockGetres(t *Thread, a arguments) (uintptr, error) {
	if id := a.int(0); id < 0 && id&_CPUCLOCK_CLOCK_MASK != _CLOCKFD {
		t.call.Args[0] = process.ClockProcess
	}
	return t.shared()
}

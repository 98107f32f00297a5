//go:build linux

package native

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// A thread uses the CPU for as long as its calls take, and while it polls. Watchdogs tell a thread that is
// stuck from a machine that was paused by that.

// account adds what the thread has used since it last stopped, and fires the timers of CPU time.
func (t *Thread) account() {
	const spinning, longestPoll = 64, time.Millisecond
	used, shown := callTakes, t.system.shown
	if t.polls >= spinning {
		used = min(max(shown-t.usage.seen, used), longestPoll)
	}
	if t.usage.threads == nil {
		t.usage.threads = make(map[int]time.Duration)
	}
	t.usage.seen = shown
	t.usage.threads[t.id] += used
	t.usage.threads[allThreads] += used
	for _, m := range t.timers {
		if m.cpu != nil && !m.next.IsZero() && !m.now().Before(m.next) {
			t.fire(m)
		}
	}
}

// usage is the CPU time of a process.
type usage struct {
	threads map[int]time.Duration // by their ids
	seen    time.Duration         // when it last grew, by System.shown
}

// allThreads is the id of their sum.
const allThreads = 0

// cpuClock returns what reads a clock of CPU time, nil for other clocks and for those of nobody.
func (t *Thread) cpuClock(clock int) func() time.Duration {
	p, id := t.program, allThreads
	switch whose := ^(clock >> 3); { // the id of the process or thread is above the three bits of the kind
	case clock == process.ClockProcess:
	case clock == process.ClockThread:
		id = t.id
	case clock >= 0 || clock&_CPUCLOCK_CLOCK_MASK == _CLOCKFD:
		return nil
	case clock&_CPUCLOCK_PERTHREAD_MASK != 0 && whose == 0:
		id = t.id
	case clock&_CPUCLOCK_PERTHREAD_MASK != 0:
		if id = whose; t.find(id) == nil {
			return nil
		}
	case whose != 0:
		if other := t.Family.Find(whose); other == nil {
			return nil
		} else if p, _ = other.Program.(*program); p == nil {
			return nil
		}
	}
	return func() time.Duration { return p.usage.threads[id] }
}

func clockGettime(t *Thread, a arguments) (uintptr, error) {
	cpu := t.cpuClock(a.int(0))
	if cpu == nil {
		return t.shared()
	}
	put(t, a.word(1), syscall.NsecToTimespec(int64(cpu())))
	return 0, nil
}

// getrusage counts children as having used nothing.
func getrusage(t *Thread, a arguments) (uintptr, error) {
	if _, err := t.shared(); err != nil || a.int(0) == syscall.RUSAGE_CHILDREN {
		return 0, err
	}
	cpu := t.cpuClock(process.ClockProcess + a.int(0)) // RUSAGE_THREAD is 1
	put(t, a.word(1), syscall.NsecToTimeval(int64(cpu())))
	return 0, nil
}

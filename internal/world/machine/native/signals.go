//go:build linux

package native

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"os"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// Signals are simulated. The real process has its own handlers, and gets none of them.

// A signalSet has a bit for each signal.
type signalSet uint64

func setOf(signals ...syscall.Signal) (s signalSet) {
	for _, sig := range signals {
		s |= 1 << (sig - 1)
	}
	return s
}

func (s signalSet) has(sig syscall.Signal) bool { return s&setOf(sig) != 0 }

// What signals do by default. The others end the process silently.
var (
	harmless = setOf(syscall.SIGCHLD, syscall.SIGCONT, syscall.SIGURG, syscall.SIGWINCH)
	stopping = setOf(syscall.SIGSTOP, syscall.SIGTSTP, syscall.SIGTTIN, syscall.SIGTTOU)
	faults   = setOf(syscall.SIGSEGV, syscall.SIGBUS, syscall.SIGILL, syscall.SIGFPE, syscall.SIGTRAP)
	crashing = faults | setOf(syscall.SIGABRT, syscall.SIGSYS, syscall.SIGXCPU, syscall.SIGXFSZ)

	unblockable = setOf(syscall.SIGKILL, syscall.SIGSTOP)
)

// isFault reports whether an instruction has caused a signal. Its value is an address then.
func isFault(s process.Signal) bool { return faults.has(s.Number) && s.Code > 0 }

// An action is a struct sigaction.
type action struct {
	handler, flags, restorer uint64
	mask                     signalSet
}

// A queue has signals that are pending.
type queue struct {
	set     signalSet
	signals []process.Signal
}

func (q *queue) add(s process.Signal) {
	const most = 1 << 16
	if !q.set.has(s.Number) || s.Number >= _SIGRTMIN && len(q.signals) < most {
		q.set, q.signals = q.set|setOf(s.Number), append(q.signals, s)
	}
}

// take removes the lowest signal of a set, faults first.
func (q *queue) take(among signalSet) (process.Signal, bool) {
	if among &= q.set; among == 0 {
		return process.Signal{}, false
	} else if among&faults != 0 {
		among &= faults
	}
	number := syscall.Signal(bits.TrailingZeros64(uint64(among)) + 1)
	is := func(s process.Signal) bool { return s.Number == number }
	i := slices.IndexFunc(q.signals, is)
	s := q.signals[i]
	if q.signals = slices.Delete(q.signals, i, i+1); !slices.ContainsFunc(q.signals, is) {
		q.set &^= setOf(number)
	}
	return s, true
}

func (q *queue) drop(set signalSet) {
	q.set &^= set
	q.signals = slices.DeleteFunc(q.signals, func(s process.Signal) bool { return set.has(s.Number) })
}

// drop forgets signals that are pending for the process or a thread.
func (p *program) drop(set signalSet) {
	p.pending.drop(set)
	for _, t := range p.threads {
		t.own.drop(set)
	}
}

func (p *program) ignores(sig syscall.Signal) bool {
	handler := p.actions[sig].handler
	return handler == _SIG_IGN || handler == _SIG_DFL && harmless.has(sig)
}

// ForgetsChildren implements process.Program.
func (p *program) ForgetsChildren() bool {
	a := p.actions[syscall.SIGCHLD]
	return a.handler == _SIG_IGN || a.flags&_SA_NOCLDWAIT != 0
}

// Receive implements process.Program.
func (p *program) Receive(s process.Signal) { p.post(s, nil) }

// Signal implements vfs.Caller.
func (t *Thread) Signal(sig os.Signal) bool {
	t.post(process.Signal{Number: sig.(syscall.Signal), Pid: t.Pid}, t)
	return true
}

// post makes a signal pending for a thread, or for any if to is nil.
func (p *program) post(s process.Signal, to *Thread) {
	sig, q := s.Number, &p.pending
	if to != nil {
		q = &to.own
	}
	switch {
	case p.ending != nil || sig < 1 || sig > _SIGRTMAX:
		return
	case p.guest != nil:
		p.guest.receive(sig)
		return
	case p.first && p.actions[sig].handler == _SIG_DFL &&
		!(faults | harmless | unblockable | p.threads[0].blocked).has(sig):
		return // process 1 gets only the signals that it handles, or blocks in order to wait for them
	case sig == syscall.SIGKILL:
		p.kill(sig, "")
		return
	case sig == syscall.SIGCHLD && s.Code >= process.Stopped && p.actions[sig].flags&_SA_NOCLDSTOP != 0:
		return
	case sig == syscall.SIGCONT:
		p.goOn()
	case stopping.has(sig):
		p.drop(setOf(syscall.SIGCONT))
	}
	// A signal that is blocked may get a handler later, or be read.
	if p.ignores(sig) && !cmp.Or(to, p.threads[0]).blocked.has(sig) {
		return
	}
	q.add(s)
	p.ring()
	for _, f := range p.signalFiles {
		if signalSet(f.Mask).has(sig) && !f.Closed {
			f.Arrived()
		}
	}
}

// goOn ends a stop.
func (p *program) goOn() {
	if p.drop(stopping); p.stopped {
		p.stopped = false
		for _, t := range p.threads {
			t.interrupt.Ring()
		}
		p.Report(process.Change{How: process.Continued, Status: int(syscall.SIGCONT)})
	}
}

// ring wakes the threads that have a signal to take.
func (p *program) ring() {
	for _, t := range p.threads {
		if t.deliverable()|t.awaited&(t.own.set|p.pending.set) != 0 {
			t.interrupt.Ring()
		}
	}
}

// deliverable returns the signals that the thread is to take. One for the process goes to the oldest thread
// that does not block it. Linux prefers the main thread too, and programs rely on that.
func (t *Thread) deliverable() signalSet {
	shared := t.pending.set
	for _, older := range t.threads {
		if older == t || shared == 0 {
			break
		}
		shared &= older.blocked
	}
	return (t.own.set | shared) &^ t.blocked
}

// take removes a pending signal of a set.
func (t *Thread) take(among signalSet) (process.Signal, bool) {
	s, ok := t.own.take(among)
	if !ok {
		s, ok = t.pending.take(among)
	}
	if ok && s.Code == _SI_TIMER {
		if m := t.timer(s.Pid); m != nil {
			s.Missed, m.told, m.missed = m.missed, m.missed, 0
		}
	}
	return s, ok
}

func (t *Thread) setBlocked(set signalSet) {
	if t.blocked = set &^ unblockable; t.pending.set != 0 {
		t.ring()
	}
}

// describe returns the siginfo_t of a signal.
func (p *program) describe(s process.Signal) stub.Info {
	info := stub.Info{Signal: int32(s.Number), Code: s.Code}
	switch {
	case isFault(s):
		info.Fields[0] = s.Value
	case s.Code == _SI_TIMER:
		info.Fields[0], info.Fields[1] = uint64(s.Pid)|uint64(s.Missed)<<32, s.Value
	case s.Pid != 0:
		info.Fields[0], info.Fields[1] = uint64(s.Pid)|uint64(p.Is().User.Real)<<32, s.Value
	}
	return info
}

// HasSignal implements vfs.SignalSource.
func (t *Thread) HasSignal(mask uint64) bool { return uint64(t.own.set|t.pending.set)&mask != 0 }

// TakeSignal implements vfs.SignalSource.
func (t *Thread) TakeSignal(mask uint64) []byte {
	s, ok := t.take(signalSet(mask))
	if !ok {
		return nil
	}
	b, le := make([]byte, 128), binary.LittleEndian
	// The offsets in struct signalfd_siginfo.
	const ssiSigno, ssiCode, ssiPid, ssiUID, ssiOverrun, ssiStatus, ssiInt, ssiPtr = 0, 8, 12, 16, 32, 40, 44, 48
	for _, field := range [][2]int{
		{ssiSigno, int(s.Number)}, {ssiCode, int(s.Code)}, {ssiPid, s.Pid}, {ssiUID, int(t.Is().User.Real)},
		{ssiOverrun, s.Missed}, {ssiStatus, int(s.Value)}, {ssiInt, int(s.Value)},
	} {
		le.PutUint32(b[field[0]:], uint32(field[1]))
	}
	le.PutUint64(b[ssiPtr:], s.Value)
	return b
}

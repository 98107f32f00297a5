//go:build linux

package native

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// takeSignals does what signals ask for before the thread runs again. It reports false if it has ended.
func (t *Thread) takeSignals() bool {
	t.account()
	for !t.ended() {
		if t.stopped {
			t.awaitDeaf(func() bool { return !t.stopped })
			continue
		}
		s, ok := t.take(t.deliverable())
		switch sig := s.Number; {
		case !ok && t.restore != nil:
			t.setBlocked(*t.restore)
			t.restore = nil
		case !ok:
			t.interrupt.Resume(t.unfinished)
			t.finishCall(true) // no handler has run, so the program must not notice
			return true
		case t.ignores(sig):
		case t.actions[sig].handler != _SIG_DFL:
			t.enterHandler(s)
		case stopping.has(sig):
			t.stopped = true
			t.Report(process.Change{How: process.Stopped, Status: int(sig)})
		case crashing.has(sig):
			t.crash(s)
		default:
			t.kill(sig, "")
		}
	}
	return false
}

// redZone is how many bytes below its stack pointer a function may use.
const redZone = 128

// finishCall decides whether a call that a signal has interrupted is made again. Otherwise it has failed.
func (t *Thread) finishCall(again bool) {
	if t.unfinished && again {
		t.thread.Registers().Repeat(t.call.Trap, t.call.Args)
	}
	t.unfinished = false
}

// restartable reports whether the present call is made again after a handler; see signal(7).
func (t *Thread) restartable(a action) bool {
	switch successor(t.call.Trap) {
	case syscall.SYS_RT_SIGSUSPEND, syscall.SYS_RT_SIGTIMEDWAIT, syscall.SYS_SEMOP, syscall.SYS_SEMTIMEDOP:
		return false
	case syscall.SYS_FUTEX:
		op := t.call.Args[1] &^ (_FUTEX_PRIVATE_FLAG | _FUTEX_CLOCK_REALTIME)
		if op == _FUTEX_LOCK_PI || op == _FUTEX_LOCK_PI2 {
			return true
		}
	}
	return a.flags&_SA_RESTART != 0 && !t.interrupt.Timed() && !waitsForFiles(t.call.Trap)
}

// enterHandler puts a frame on the program's stack, and has the thread go on in the handler of a signal.
func (t *Thread) enterHandler(s process.Signal) {
	a := t.actions[s.Number]
	t.finishCall(t.restartable(a))
	sp := t.thread.Registers().SP
	frame := stub.Frame{Stack: t.altStackAt(sp), Mask: uint64(t.blocked), Info: t.describe(s)}
	if t.restore != nil {
		frame.Mask, t.restore = uint64(*t.restore), nil
	}
	end := sp - redZone
	if a.flags&_SA_ONSTACK != 0 && frame.Stack.Flags == 0 {
		end = t.altStack.Base + t.altStack.Size
	}
	if at, ok := t.pushFrame(&frame, end, a, isFault(s)); !ok {
		if !t.thread.Gone() {
			t.crash(process.Signal{Number: syscall.SIGSEGV, Code: _SEGV_MAPERR, Value: at})
		}
		return
	}
	if a.flags&_SA_NODEFER == 0 {
		a.mask |= setOf(s.Number)
	}
	if t.setBlocked(t.blocked | a.mask); a.flags&_SA_RESETHAND != 0 {
		t.actions[s.Number].handler = _SIG_DFL
	}
}

// rtSigreturn takes the registers and the blocked signals from the frame, which the handler may have changed.
func rtSigreturn(t *Thread, _ arguments) (uintptr, error) {
	frame := get[stub.Frame](t, t.thread.Registers().SP-stub.ReturnOffset)
	t.popFrame(&frame)
	t.setBlocked(signalSet(frame.Mask))
	return 0, errNoResult
}

// altStackAt describes the stack for handlers to a thread whose stack pointer is sp.
func (t *Thread) altStackAt(sp uint64) stub.Stack {
	s := t.altStack
	switch {
	case s.Size == 0:
		s.Flags = _SS_DISABLE
	case sp > s.Base && sp-s.Base <= s.Size:
		s.Flags = _SS_ONSTACK
	}
	return s
}

func sigaltstack(t *Thread, a arguments) (uintptr, error) {
	old := t.altStackAt(t.thread.Registers().SP)
	if a[0] != 0 {
		switch s := get[stub.Stack](t, a.word(0)); {
		case old.Flags == _SS_ONSTACK:
			return 0, syscall.EPERM
		case uint32(s.Flags) == _SS_DISABLE:
			t.altStack = stub.Stack{}
		case uint32(s.Flags) > _SS_ONSTACK:
			return t.refuse(syscall.EINVAL, "sigaltstack with SS_AUTODISARM")
		case s.Size < _MINSIGSTKSZ:
			return 0, syscall.ENOMEM
		default:
			t.altStack = stub.Stack{Base: s.Base, Size: s.Size}
		}
	}
	put(t, a.word(1), old)
	return 0, nil
}

//go:build linux && amd64

package native

import (
	"encoding/binary"
	"slices"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/machine/native/stub"
	"github.com/terrella-go/terrella/internal/machine/process"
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

// finishCall decides whether a call that a signal has interrupted is made again. Otherwise it has failed.
func (t *Thread) finishCall(again bool) {
	const instruction = 2 // the size of SYSCALL
	if t.unfinished && again {
		r := t.thread.Registers()
		r.AX, r.IP = uint64(t.call.Trap), r.IP-instruction
	}
	t.unfinished = false
}

// restartable reports whether the present call is made again after a handler; see signal(7).
func (t *Thread) restartable(a action) bool {
	switch t.call.Trap {
	case syscall.SYS_PAUSE, syscall.SYS_RT_SIGSUSPEND, syscall.SYS_RT_SIGTIMEDWAIT, syscall.SYS_SEMOP,
		syscall.SYS_SEMTIMEDOP:
		return false
	case syscall.SYS_FUTEX:
		op := t.call.Args[1] &^ (_FUTEX_PRIVATE_FLAG | _FUTEX_CLOCK_REALTIME)
		if op == _FUTEX_LOCK_PI || op == _FUTEX_LOCK_PI2 {
			return true
		}
	}
	return a.flags&_SA_RESTART != 0 && !t.interrupt.Timed() && !waitsForFiles(t.call.Trap)
}

// A frame has only the registers of x87 and SSE, as FXSAVE stores them. The size of the rest differs
// between processors, so the supervisor keeps it.
type legacyVectors [512]byte

// The parts of legacyVectors that hold a program's state. The others tell of the real processor.
var vectorParts = [][2]int{{0, 6}, {24, 28}, {32, 416}}

func copyVectors(to, from []byte) {
	if min(len(to), len(from)) >= len(legacyVectors{}) {
		for _, p := range vectorParts {
			copy(to[p[0]:p[1]], from[p[0]:])
		}
	}
}

// enterHandler puts a frame on the program's stack, and has the thread go on in the handler of a signal.
func (t *Thread) enterHandler(s process.Signal) {
	const redZone = 128
	a := t.actions[s.Number]
	t.finishCall(t.restartable(a))
	r := t.thread.Registers()
	frame := stub.Frame{
		Return: a.restorer, Stack: t.altStackAt(r.SP), Registers: *r, Mask: uint64(t.blocked), Info: t.describe(s),
	}
	if t.restore != nil {
		frame.Mask, t.restore = uint64(*t.restore), nil
	}
	if frame.OldMask = frame.Mask; !isFault(s) {
		frame.Error, frame.Trap, frame.Fault = 0, 0, 0
	}
	end := r.SP - redZone
	if a.flags&_SA_ONSTACK != 0 && frame.Stack.Flags == 0 {
		end = t.altStack.Base + t.altStack.Size
	}
	var legacy legacyVectors
	binary.LittleEndian.PutUint16(legacy[0:], 0x37f)   // the first values of the control word of x87,
	binary.LittleEndian.PutUint32(legacy[24:], 0x1f80) // and of MXCSR
	copyVectors(legacy[:], t.thread.Vectors())
	frame.Vectors = (end - uint64(len(legacy))) &^ 63
	at := (frame.Vectors-uint64(unsafe.Sizeof(frame)))&^15 - 8
	if t.thread.Write(frame.Vectors, legacy[:]) != nil || t.thread.Write(at, bytesOf(&frame)) != nil {
		if !t.thread.Gone() {
			t.crash(process.Signal{Number: syscall.SIGSEGV, Code: _SEGV_MAPERR, Value: at})
		}
		return
	}
	t.space.vectors[frame.Vectors] = slices.Clone(t.thread.Vectors())
	r.IP, r.SP, r.Flags, r.Vectors = a.handler, at, r.Flags&^(_X86_EFLAGS_DF|_X86_EFLAGS_TF), 0
	r.AX, r.DI, r.SI, r.DX = 0, uint64(s.Number), at+stub.InfoOffset, at+stub.ContextOffset
	if a.flags&_SA_NODEFER == 0 {
		a.mask |= setOf(s.Number)
	}
	if t.setBlocked(t.blocked | a.mask); a.flags&_SA_RESETHAND != 0 {
		t.actions[s.Number].handler = _SIG_DFL
	}
}

// rtSigreturn takes the registers and the blocked signals from the frame, which the handler may have changed.
func rtSigreturn(t *Thread, _ arguments) (uintptr, error) {
	r := t.thread.Registers()
	frame := get[stub.Frame](t, r.SP-stub.ContextOffset)
	saved, known := t.space.vectors[frame.Vectors]
	delete(t.space.vectors, frame.Vectors)
	if known && len(saved) == 0 || frame.Vectors == 0 {
		r.Vectors = 0
	} else {
		legacy := get[legacyVectors](t, frame.Vectors)
		copy(t.thread.Vectors(), saved)
		copyVectors(t.thread.Vectors(), legacy[:])
	}
	frame.Segments, frame.Vectors = r.Segments, r.Vectors
	*r = frame.Registers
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

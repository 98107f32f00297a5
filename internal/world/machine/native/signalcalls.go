//go:build linux

package native

import (
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func rtSigaction(t *Thread, a arguments) (uintptr, error) {
	sig := syscall.Signal(a.int(0))
	if sig < 1 || sig > _SIGRTMAX || a[1] != 0 && unblockable.has(sig) {
		return 0, syscall.EINVAL
	}
	old := t.actions[sig]
	if a[1] != 0 {
		if t.actions[sig] = get[action](t, a.word(1)); t.ignores(sig) {
			t.drop(setOf(sig))
		}
	}
	put(t, a.word(2), old)
	return 0, nil
}

func rtSigprocmask(t *Thread, a arguments) (uintptr, error) {
	old := t.blocked
	if a[1] != 0 {
		set := get[signalSet](t, a.word(1))
		ways := [...]signalSet{_SIG_BLOCK: old | set, _SIG_UNBLOCK: old &^ set, _SIG_SETMASK: set}
		if uint32(a[0]) >= uint32(len(ways)) {
			return 0, syscall.EINVAL
		}
		t.setBlocked(ways[a.int(0)])
	}
	put(t, a.word(2), old)
	return 0, nil
}

func rtSigpending(t *Thread, a arguments) (uintptr, error) {
	put(t, a.word(0), (t.own.set|t.pending.set)&t.blocked)
	return 0, nil
}

// blockDuringCall blocks the set at an address, unless that is 0, in place of the usual one.
func (t *Thread) blockDuringCall(at uint64) {
	if at != 0 {
		usual, set := t.blocked, get[signalSet](t, at)
		t.restore = &usual
		t.setBlocked(set)
	}
}

func ppoll(t *Thread, a arguments) (uintptr, error) {
	t.blockDuringCall(a.word(3))
	return t.shared()
}

// epollPwait answers epoll_pwait and epoll_pwait2.
func epollPwait(t *Thread, a arguments) (uintptr, error) {
	t.blockDuringCall(a.word(4))
	return t.shared()
}

func pselect6(t *Thread, a arguments) (uintptr, error) {
	if a[5] != 0 {
		t.blockDuringCall(get[uint64](t, a.word(5)))
	}
	return t.shared()
}

func pause(t *Thread, _ arguments) (uintptr, error) { return 0, t.interrupt.Await(nil, time.Time{}) }

func rtSigsuspend(t *Thread, a arguments) (uintptr, error) {
	t.blockDuringCall(a.word(0))
	return pause(t, a)
}

func rtSigtimedwait(t *Thread, a arguments) (uintptr, error) {
	var until time.Time
	if a[2] != 0 {
		d, valid := vfs.Span(get[syscall.Timespec](t, a.word(2)))
		if !valid {
			return 0, syscall.EINVAL
		}
		until = time.Now().Add(d)
	}
	var s process.Signal
	t.awaited = get[signalSet](t, a.word(0)) &^ unblockable
	err := t.interrupt.Await(func() (ok bool) { s, ok = t.take(t.awaited); return ok }, until)
	if t.awaited = 0; err == syscall.ETIMEDOUT {
		return 0, syscall.EAGAIN
	} else if err != nil {
		return 0, err
	}
	put(t, a.word(1), t.describe(s))
	return uintptr(s.Number), nil
}

// sendToThread sends a signal to a thread of a process, or of any if pid is 0.
func (t *Thread) sendToThread(pid, id int, s process.Signal) (uintptr, error) {
	if s.Number < 0 || s.Number > _SIGRTMAX || id <= 0 {
		return 0, syscall.EINVAL
	}
	for _, p := range t.system.programs() {
		if to := p.find(id); to != nil && (pid == 0 || pid == p.Pid) {
			p.post(s, to)
			return 0, nil
		}
	}
	return 0, syscall.ESRCH
}

func tkill(t *Thread, a arguments) (uintptr, error) { return tgkill(t, arguments{0, a[0], a[1]}) }

func tgkill(t *Thread, a arguments) (uintptr, error) {
	s := process.Signal{Number: syscall.Signal(a.int(2)), Code: _SI_TKILL, Pid: t.Pid}
	return t.sendToThread(a.int(0), a.int(1), s)
}

// queued returns the signal that two arguments of sigqueue describe.
func (t *Thread) queued(number int, at uint64) process.Signal {
	info := get[stub.Info](t, at)
	return process.Signal{Number: syscall.Signal(number), Code: min(info.Code, 0), Pid: t.Pid, Value: info.Fields[1]}
}

func rtSigqueueinfo(t *Thread, a arguments) (uintptr, error) {
	to, s := t.Family.Find(a.int(0)), t.queued(a.int(1), a.word(2))
	switch {
	case s.Number < 0 || s.Number > _SIGRTMAX:
		return 0, syscall.EINVAL
	case to == nil:
		return 0, syscall.ESRCH
	case !t.MaySignal(to, s.Number):
		return 0, syscall.EPERM
	}
	to.Send(s)
	return 0, nil
}

func rtTgsigqueueinfo(t *Thread, a arguments) (uintptr, error) {
	return t.sendToThread(a.int(0), a.int(1), t.queued(a.int(2), a.word(3)))
}

// signalfd answers signalfd and signalfd4.
func signalfd(t *Thread, a arguments) (uintptr, error) {
	mask, flags := uint64(get[signalSet](t, a.word(1))&^unblockable), 0
	if t.call.Trap == syscall.SYS_SIGNALFD4 {
		flags = a.int(3)
	}
	if flags&^(syscall.O_NONBLOCK|syscall.O_CLOEXEC) != 0 {
		return 0, syscall.EINVAL
	}
	if a.int(0) == -1 {
		f := vfs.NewSignalFile(mask)
		t.signalFiles = append(slices.DeleteFunc(t.signalFiles, func(f *vfs.SignalFile) bool { return f.Closed }), f)
		return t.Files.Open(f, flags|syscall.O_RDWR, "anon_inode:[signalfd]")
	}
	o, err := t.Files.Get(a.int(0))
	if err != nil {
		return 0, err
	}
	f, ok := o.File.(*vfs.SignalFile)
	if !ok {
		return 0, syscall.EINVAL
	}
	f.Mask = mask
	f.Arrived()
	return uintptr(a.int(0)), nil
}

//go:build linux

package native

import (
	"fmt"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/native/x86"
	"github.com/terrella-go/terrella/internal/world/machine/syscalls"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A Thread is one of a real program. It implements vfs.Caller and machine.Thread.
type Thread struct {
	*program
	id        int
	thread    *stub.Thread
	memory    callMemory
	call      syscalls.Call // the latest
	interrupt *vfs.Interrupt
	gone      bool // it has ended, and its process has not
	deaf      bool // only its end interrupts its wait
	polls     int  // see pace
	readings  int  // of clocks, since it has last polled or worked

	yields   int // in the vDSO, in a row
	activity activity
	counter  counter
	looped   time.Duration // for how long it has waited in its present loop
	trapping x86.Traps     // what the processor traps in the real thread
	affinity uint8         // a bit for each CPU that it may run on

	blocked    signalSet
	restore    *signalSet // what it blocks after the present call
	awaited    signalSet  // in sigtimedwait
	own        queue
	altStack   stub.Stack
	unfinished bool // a signal has interrupted its call

	clearID, robustList uint64 // addresses, for its end
}

func (p *program) newThread(id int) *Thread {
	t := &Thread{program: p, id: id, affinity: allCPUs}
	t.memory.t = t
	t.interrupt = vfs.NewInterrupt(func() bool { return t.ended() || !t.deaf && t.deliverable() != 0 })
	p.threads = append(p.threads, t)
	return t
}

// Interrupt implements vfs.Caller.
func (t *Thread) Interrupt() *vfs.Interrupt { return t.interrupt }

func (t *Thread) ended() bool { return t.gone || t.ending != nil }

// awaitDeaf waits until done is true, or the thread has ended.
func (t *Thread) awaitDeaf(done func() bool) {
	t.deaf = true
	_ = t.interrupt.Await(done, time.Time{}) // the caller looks whether it has ended
	t.deaf = false
}

// run is the goroutine of a thread. Others may run before each call, and after it.
func (t *Thread) run() {
	kernel.AsThread(t, func() {
		for t.guest == nil {
			if t.awaitOthers(); !t.takeSignals() {
				break
			}
			stop, lead := t.resume()
			t.pace(stop, lead)
			if t.ended() {
				break
			}
			if !t.activity.enters {
				t.activity.stops++
				t.answer(stop)
			}
			kernel.Point()
		}
		if t.guest == nil || t.gone {
			t.leave()
		}
	})
	if t.guest != nil && !t.gone {
		t.awaitGuest()
	}
}

// answer does what a thread has stopped for.
func (t *Thread) answer(stop stub.Stop) {
	if t.thread.Gone() {
		stop.Why = stub.Died
	}
	switch watch := &t.Machine.Supervisor; stop.Why {
	case stub.Called:
		t.answerCall(stop)
	case stub.Foreign:
		t.Machine.Refuse("a system call of 32 bits")
		t.thread.SetResult(failure(syscall.ENOSYS))
	case stub.Faulted:
		t.answerFault(stop)
	case stub.Waits, stub.StillWaits:
		t.giveWay(stop.Why == stub.StillWaits)
	case stub.Spins:
		t.spins()
	case stub.Died:
		watch.Fail("lost process", fmt.Sprintf("something outside of the world has killed the real process of %s%s. "+
			"The machine may be short of memory", t.name, bySignal(stop.Signal)), "")
	}
}

func bySignal(sig syscall.Signal) string {
	if sig <= 0 {
		return ""
	}
	return fmt.Sprintf(", by the signal %q", sig)
}

// failure is what a call returns that fails.
func failure(errno syscall.Errno) uintptr { return -uintptr(errno) }

// errNoResult is the error of a handler that has set all registers.
const errNoResult = syscall.Errno(1 << 16)

// badAddress is the panic of get and put.
type badAddress struct{}

func (t *Thread) answerCall(stop stub.Stop) {
	t.call = syscalls.Call{Trap: stop.Trap, Args: stop.Args, Memory: &t.memory}
	t.memory.begin()
	began := kernel.WorldTime()
	result, errno := t.dispatch()
	if errno != 0 {
		result = failure(errno)
	}
	if t.ended() {
		return
	}
	if errno != errNoResult {
		t.thread.SetResult(result)
	}
	if t.unfinished = errno == syscall.EINTR; !t.unfinished && t.restore != nil {
		t.setBlocked(*t.restore)
		t.restore = nil
	}
	if waitsForFiles(stop.Trap) && kernel.Since(began) >= mostLead {
		t.activity.stops = 0
	}
	if readsClock(stop.Trap) {
		t.noteReading()
	} else {
		t.notePolling(polled(stop.Trap, result) && kernel.Since(began) < mostLead)
	}
	if called := t.Machine.Supervisor.Called; called != nil {
		called(machine.RealCall{
			Program: t.name, Name: syscalls.Name(stop.Trap), Result: int64(result),
			Hash: uint64(t.id)<<48 ^ uint64(stop.Trap)<<32 ^ uint64(t.memory.sum) ^ uint64(result)*0x9e3779b97f4a7c15,
		})
	}
}

// dispatch calls the handler of the present call.
func (t *Thread) dispatch() (result uintptr, errno syscall.Errno) {
	trap := t.call.Trap
	if trap >= uintptr(len(table)) || table[trap] == nil {
		return t.Answer(&t.call)
	}
	defer func() {
		if r := recover(); r == (badAddress{}) {
			result, errno = 0, syscall.EFAULT
		} else if r != nil {
			panic(r)
		}
	}()
	result, err := table[trap](t, arguments(t.call.Args))
	if err != nil {
		return 0, vfs.Errno(err)
	}
	return result, 0
}

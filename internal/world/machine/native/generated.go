//go:build linux

package native

// A thread may spin in generated code that counts its rounds, as Java's interpreter does until a compiler's
// thread has replaced the loop. No place in such a loop is the same in every run, so the thread can't be stopped
// there. But on a real machine the compiler works meanwhile, and computing takes no virtual time. So a thread
// enters generated code only when the other threads of its process wait, or are about to enter it too. The seed
// chooses among those. Compilers call small pieces of generated code themselves, so threads that call it go
// before those that return to it.
//
// To notice that a thread enters, the simulator hides the code by taking the right to execute it away.

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// An activity says what a thread does, for those that want to enter generated code.
type activity struct {
	enters        bool // its next instruction is generated
	calls         bool // it enters by a call or a jump, and not because it was there before
	enteredBefore bool
	loops         bool // it waits in a loop without a system call
	stops         int  // since it has last waited
}

// isGenerated reports whether an area has code that can change while it runs.
func (a *area) isGenerated() bool {
	const both = syscall.PROT_WRITE | syscall.PROT_EXEC
	return a != nil && a.protection&both == both
}

// A thread that makes so many calls without waiting is no compiler, and would starve the rest.
const mostStops = 2000

// othersWork reports whether another thread of the process gets on with work outside of generated code.
func (t *Thread) othersWork() bool {
	const fewPolls = 4
	for _, o := range t.threads {
		a := o.activity
		waits := o.interrupt.Asleep() || a.loops || a.enters && (!a.calls || t.activity.calls)
		if o != t && !waits && a.stops < mostStops && o.polls < fewPolls {
			return true
		}
	}
	return false
}

// awaitOthers is called before the thread goes on. It gives up on one that hangs at a slow disk, for example.
func (t *Thread) awaitOthers() {
	const patience = 20 * time.Millisecond
	if !t.space.generates {
		return
	}
	t.activity.enters = t.activity.enters || t.space.at(t.thread.IP()).isGenerated()
	for waited := time.Duration(0); t.activity.enters && t.othersWork() && !t.ended(); {
		if waited >= patience {
			for _, o := range t.threads {
				o.activity.stops = mostStops
			}
			return
		}
		pause := callTakes + waited/2
		time.Sleep(pause)
		waited += pause
	}
}

// guardGenerated hides generated code or shows it, just before the thread runs. Either takes calls in the real process,
// so code stays hidden from threads that have never used it.
func (t *Thread) guardGenerated() {
	s, a := t.space, &t.activity
	if !s.generates {
		return
	}
	hide := !a.enters && (t.othersWork() || s.hidden && !a.enteredBefore)
	a.enters, a.calls, a.enteredBefore = false, false, a.enteredBefore || a.enters
	if hide == s.hidden && !(hide && s.exposed) {
		return
	}
	s.hidden, s.exposed = hide, false
	for _, r := range t.ranges((*area).isGenerated) {
		if _, err := t.thread.Call(syscall.SYS_MPROTECT, r.Start, r.Size, r.Protection); err != nil {
			t.thread.Kill() // it would crash later
		}
	}
}

// noteActivity is called when the thread has stopped, which may be because it has tried to run hidden code.
func (t *Thread) noteActivity(stop stub.Stop) {
	const forbidden = 2 // SEGV_ACCERR
	a := &t.activity
	a.loops = stop.Why == stub.Waits || stop.Why == stub.StillWaits
	a.enters = t.space.hidden && stop.Why == stub.Faulted && stop.Signal == syscall.SIGSEGV && stop.Code == forbidden &&
		t.space.at(stop.Fault).isGenerated()
	if a.enters {
		a.calls = !t.hasReturned()
	}
}

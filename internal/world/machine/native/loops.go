//go:build linux

package native

import (
	"fmt"
	"runtime"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// giveWay lets others run while the thread waits in a loop without a system call. Each look at the loop is costly, so
// the pauses grow with the time that it has waited.
func (t *Thread) giveWay(still bool) {
	const shortest, longest = 50 * time.Microsecond, machine.LoopPause
	if !still {
		t.looped = 0
	}
	t.notePolling(false)
	if watch := &t.Machine.Supervisor; watch.Watchdog > 0 && !watch.Preempt && t.looped >= longest {
		if watch.Loops != nil {
			watch.Loops()
		}
		if t.looped >= machine.LoopLimit {
			watch.Fail("no yield", fmt.Sprintf("a thread of %s has waited for %v in a loop without a system call, and "+
				"nothing has ended that loop (with Config.Preempt it may go on)", t.name, machine.LoopLimit),
				"the thread was stopped at "+t.Place()+"\n")
		}
	}
	pause := min(max(t.looped/2, shortest), longest)
	t.looped += pause
	time.Sleep(pause)
}

// spins ends the world for a thread that has computed for too long, unless it may be preempted. If another thread can
// write its memory, it may be waiting for that one in a loop that counts its rounds. The program would then be right, so
// the world refuses it and does not blame it.
func (t *Thread) spins() {
	watch := &t.Machine.Supervisor
	if watch.Preempt {
		time.Sleep(watch.Watchdog)
		return
	}
	message := fmt.Sprintf("a thread of %s ran for %v of real time without a system call "+
		"(Config.Watchdog; set Config.Preempt to preempt it instead)", t.name, watch.Watchdog)
	isShared := func(a *area) bool { return a.shared != nil && a.protection&syscall.PROT_WRITE != 0 }
	if !stub.CanStep {
		message += "\nterrella: on " + runtime.GOARCH + ", a world can't interrupt a loop that waits for a " +
			"thread or a signal without a system call. If this is such a loop, the program may be right, " +
			"and may run on amd64"
	} else if len(t.threads) > 1 || len(t.ranges(isShared)) > 0 {
		message += "\nterrella: a loop that counts its rounds while it waits for another thread is not possible in a world. " +
			"If this is such a loop, the program may be right"
	}
	watch.Fail("no yield", message, "the thread was stopped at "+t.Place()+"\n")
}

// writable returns the memory that the thread may change.
func (t *Thread) writable() []stub.Range {
	return t.ranges(func(a *area) bool { return a.protection&syscall.PROT_WRITE != 0 })
}

// ranges returns some areas with the protection that they really have, in as few ranges as it can.
func (t *Thread) ranges(wanted func(*area) bool) (all []stub.Range) {
	for _, a := range t.space.areas {
		r, last := stub.Range{Start: uintptr(a.start), Size: uintptr(a.end - a.start), Protection: a.protection}, len(all)-1
		if t.space.hidden && a.isGenerated() {
			r.Protection &^= syscall.PROT_EXEC
		}
		switch {
		case !wanted(&a):
		case last >= 0 && all[last].Start+all[last].Size == r.Start && all[last].Protection == r.Protection:
			all[last].Size += r.Size
		default:
			all = append(all, r)
		}
	}
	return all
}

package kernel

import (
	"sync/atomic"
	"syscall"
	"time"
)

// Outside calls f in no world, while the current goroutine's world stands still. So f may run a world
// of its own. The call leaves no mark in the schedule, and the watchdog waits for it.
func Outside(f func()) {
	if !InWorld() {
		f()
		return
	}
	Unmarked(0, func() {
		OnRealMachine(func() {
			var done atomic.Bool
			simGoOutside(func() {
				defer done.Store(true)
				f()
			})
			for pause := 50 * time.Microsecond; !done.Load(); pause = min(pause+pause/2, 2*time.Millisecond) {
				wait := syscall.NsecToTimespec(int64(pause))
				syscall.Nanosleep(&wait, nil) // a real call keeps the turn
				Working()
			}
		})
	})
}

package kernel

import "github.com/terrella-go/terrella/internal/world/kernel/patched"

// A goroutine that waits for one of the runtime's own semaphores keeps its turn.
var (
	semacquire = patched.Func("runtime.semacquire", func(*uint32) {})
	semrelease = patched.Func("runtime.semrelease", func(*uint32) {})
)

// Pause calls f in no world, while the current goroutine's world and the watchdog stand still. The world needs no
// thread meanwhile, so f may fork the process, but it can't run another world. The call leaves no mark in the
// schedule.
func Pause(f func()) {
	Aside(func() {
		done := new(uint32)
		simGoOutside(func() {
			watchdog.mu.Lock()
			f()
			Working()
			watchdog.mu.Unlock()
			semrelease(done)
		})
		semacquire(done)
	})
}

// awaitResume returns when no world is in [Pause].
func awaitResume() {
	watchdog.mu.Lock()
	watchdog.mu.Unlock() //lint:ignore SA2001 It only waits for the holder.
}

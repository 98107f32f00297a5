package turn

import (
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// The functions of the patched package runtime are in internal/build/toolchain/inserts/runtime.
var (
	lock     = patched.Func("runtime.simLockInTurn", (*sync.Mutex).Lock)
	unlock   = patched.Func("runtime.simUnlockInTurn", (*sync.Mutex).Unlock)
	point    = patched.Func("runtime.simPointOfDevice", func() {})
	apart    = patched.Func("runtime.simApart", func() (group uint32) { return 0 })
	together = patched.Func("runtime.simTogether", func(group uint32) {})
)

// soonest keeps clear of a fault of Go 1.25, which the patched runtime has mended: in a bubble of
// testing/synctest the Reset of a stopped timer that somebody waits for never returns if the timer
// is due at once.
var soonest = func() time.Duration {
	if patched.Version() != "" {
		return 0
	}
	return 1
}()

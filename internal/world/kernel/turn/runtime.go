package turn

import (
	"sync"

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

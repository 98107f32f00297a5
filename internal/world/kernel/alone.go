package kernel

import (
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

var (
	leaveGroup = patched.Func("runtime.simApart", noWorld[uint32])
	enterGroup = patched.Func("runtime.simTogether", func(group uint32) {})
)

// Alone freezes all goroutines of the current world, and starts f in a new group. The caller finishes its turn and
// is then frozen too, so it may hold a Lock. The world's function never runs again: f has to end the world with Stop.
func Alone(key prng.Key, f func()) {
	Unmarked(0, func() {
		own := NewGroup()
		// No goroutine can freeze its own group, so the caller joins the new one for a moment.
		callers := leaveGroup()
		enterGroup(uint32(own))
		own.freezeOthers()
		leaveGroup()
		enterGroup(callers)
		own.Go(key, func() {
			Unmarked(0, own.freezeOthers) // the rest of the caller's turn may have started or thawed some
			f()
		})
	})
}

func (g Group) freezeOthers() {
	for other := range NewGroup() {
		if other != g {
			other.Freeze()
		}
	}
}

//go:build ignore

package runtime

import "internal/runtime/atomic"

// Servers start a goroutine for each request, whose stack is then copied two or three times as it
// grows. So a goroutine of a world starts with the stack that the last one of its kind has ended with.
// No decision of a world depends on the size of a stack.

// simStackSizes holds such sizes, in KiB, each below the address of the goroutine's function.
var simStackSizes [256]atomic.Uint64

// simLargestStart is the largest stack to start with. A larger one would not come from the processor's cache.
const simLargestStart = 16 << 10

func simStackSizeOf(fn uintptr) *atomic.Uint64 {
	return &simStackSizes[uint64(fn)*simGolden>>56]
}

// simNoteStack is called when gp exits.
func simNoteStack(gp *g) {
	size := min(gp.stack.hi-gp.stack.lo, simLargestStart)
	if at, note := simStackSizeOf(gp.startpc), uint64(gp.startpc)<<8|uint64(size>>10); at.Load() != note {
		at.Store(note)
	}
}

// simFitStack is called on the system stack, before newg has a frame. It is to run the function at fn.
func simFitStack(newg *g, fn uintptr) {
	note := simStackSizeOf(fn).Load()
	size := uintptr(note&0xff) << 10
	if note>>8 != uint64(fn) || size <= newg.stack.hi-newg.stack.lo || valgrindenabled {
		return
	}
	stackfree(newg.stack)
	newg.stack = stackalloc(uint32(size))
	newg.stackguard0 = newg.stack.lo + stackGuard
}

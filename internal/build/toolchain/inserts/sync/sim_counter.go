//go:build ignore && go1.28

package sync

import (
	"sync/atomic"
	"unsafe"
)

// A simCounter holds the bits of what worlds have added to a Counter. The Counter's own cells belong to the real
// processors, so their number and the rounding of their sum would differ from run to run.
//
// Its methods are not inlined, because an atomic operation in the user's package would be one more scheduling point.
type simCounter struct{ bits atomic.Uint64 }

// point is a scheduling point. It reports whether the caller is in a world.
//
//go:noinline
func (s *simCounter) point(reads bool) bool {
	if runtime_simOn == 0 || runtime_simPools() == nil {
		return false
	}
	runtime_simPointOfMap(unsafe.Pointer(s), reads)
	return true
}

//go:noinline
func (s *simCounter) load() uint64 { return s.bits.Load() }

//go:noinline
func (s *simCounter) replace(old, bits uint64) bool { return s.bits.CompareAndSwap(old, bits) }

// simAdd reports whether it has added delta, as it does in a world.
func (c *Counter[T]) simAdd(delta T) bool {
	if !c.sim.point(false) {
		return false
	}
	for {
		old := c.sim.load()
		sum := *(*T)(unsafe.Pointer(&old)) + delta
		if c.sim.replace(old, *(*uint64)(unsafe.Pointer(&sum))) {
			return true
		}
	}
}

func (c *Counter[T]) simValue() T {
	c.sim.point(true)
	bits := c.sim.load()
	return *(*T)(unsafe.Pointer(&bits))
}

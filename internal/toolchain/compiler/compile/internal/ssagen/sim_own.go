//go:build ignore

package ssagen

import (
	"cmd/compile/internal/ir"
	"cmd/compile/internal/ssa"
	"cmd/compile/internal/types"
)

// Here runtime.g has the distance from a program's variables to those of a process, and from those
// of its tests. Keep in sync with edits of the runtime.
const (
	simDelta = 56
	simTests = 64
)

// simWorked is where runtime.g has the byte that says that the goroutine has made progress.
const simWorked = 72

// simOwn returns the address that a package-level variable has in the process of the current goroutine.
func (s *state) simOwn(addr *ssa.Value, owner ir.SimOwner) *ssa.Value {
	at := int64(simDelta)
	switch owner {
	case ir.SimShared:
		return addr
	case ir.SimTests:
		at = simTests
	}
	g := s.newValue1(ssa.OpGetG, types.Types[types.TUNSAFEPTR], s.mem())
	delta := s.load(types.Types[types.TUINTPTR], s.newValue1I(ssa.OpOffPtr, types.NewPtr(types.Types[types.TUINTPTR]), at, g))
	return s.newValue2(ssa.OpAddPtr, addr.Type, addr, delta)
}

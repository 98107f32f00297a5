//go:build ignore

package ssagen

import (
	"cmd/compile/internal/ir"
	"cmd/compile/internal/ssa"
	"cmd/compile/internal/typecheck"
	"cmd/compile/internal/types"
)

// Here runtime.g has the distance from a program's variables to those of a process, and from those
// of its tests. Keep in sync with edits of the runtime.
const (
	simDelta = simID + 8
	simTests = simID + 16
)

// simWorked is where runtime.g has the byte that says that the goroutine has made progress.
const simWorked = simID + 24

// simOwn returns the address that a package-level variable has in the process of the current goroutine.
// The variable is nil if addr is the address of something else.
func (s *state) simOwn(addr *ssa.Value, variable *ir.Name) *ssa.Value {
	at := int64(simDelta)
	switch ir.SimOwnerOf(variable) {
	case ir.SimShared:
		return addr
	case ir.SimTests:
		at = simTests
	}
	word := types.Types[types.TUINTPTR]
	if watch := ir.SimWatchOf(s.curfn, variable); watch.Record != nil {
		record := s.newValue1A(simOpAddr, types.NewPtr(word), watch.Record, s.sb)
		how := s.constInt8(types.Types[types.TUINT8], int8(watch.How))
		s.rtcall(typecheck.LookupRuntimeFunc("simUsed"), true, nil, record, how)
	}
	g := s.newValue1(simOpGetG, types.Types[types.TUNSAFEPTR], s.mem())
	delta := s.load(word, s.newValue1I(simOpOffPtr, types.NewPtr(word), at, g))
	pkg, _ := ir.SimHome(variable)
	if sharing := ir.SimSharing(pkg); sharing != nil { // all its bits are set while the package is shared
		shared := s.rawLoad(word, s.newValue1A(simOpAddr, types.NewPtr(word), sharing, s.sb))
		delta = s.newValue2(s.ssaOp(ir.OAND, word), word, delta, s.newValue1(s.ssaOp(ir.OBITNOT, word), word, shared))
	}
	return s.newValue2(simOpAddPtr, addr.Type, addr, delta)
}

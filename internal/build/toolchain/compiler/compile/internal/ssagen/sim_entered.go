//go:build ignore

package ssagen

import (
	"cmd/compile/internal/base"
	"cmd/compile/internal/ir"
	"cmd/compile/internal/objw"
	"cmd/compile/internal/types"
	"cmd/internal/obj"
	"cmd/internal/objabi"
)

// Each function of the program sets a byte of its own when it is entered. A world that has not entered a function
// does not depend on its body; see the linker's sim_code.go.

// simEntered has the bytes of the package that is compiled.
var simEntered struct {
	array   *obj.LSym
	indexes map[*ir.Func]int64
}

// SimNumberFunc gives a function its byte. It is called for one function after the other, before any is compiled.
func SimNumberFunc(fn *ir.Func) {
	if base.Flag.Std || fn.Wrapper() || ir.SimKindOf(simPackage(fn.LSym.Name)) != ir.SimProgram {
		return
	}
	e := &simEntered
	if e.array == nil {
		e.array = base.PkgLinksym(types.LocalPkg.Path, ".simentered", obj.ABI0)
		e.indexes = make(map[*ir.Func]int64)
	}
	index := int64(len(e.indexes))
	e.indexes[fn] = index
	fn.LSym.AddRel(base.Ctxt, obj.Reloc{Type: objabi.R_KEEP, Sym: e.array, Add: index}) // this tells the linker
}

// SimDefineEntered defines the bytes of all functions.
func SimDefineEntered() {
	if e := &simEntered; e.array != nil {
		objw.Global(e.array, int32(len(e.indexes)), obj.NOPTR)
	}
}

// simNoteEntry is called at the start of a function.
func (s *state) simNoteEntry() {
	index, ok := simEntered.indexes[s.curfn]
	if !ok || s.curBlock == nil {
		return
	}
	s.pushLine(s.peekPos().WithNotStmt())
	defer s.popLine()
	flag := types.Types[types.TUINT8]
	array := s.entryNewValue1A(simOpAddr, types.NewPtr(flag), simEntered.array, s.sb)
	s.store(flag, s.newValue1I(simOpOffPtr, types.NewPtr(flag), index, array), s.constInt8(flag, 1))
}

//go:build ignore

package gc

import (
	"cmd/compile/internal/ir"
	"cmd/compile/internal/objw"
	"cmd/compile/internal/pkginit"
	"cmd/compile/internal/staticdata"
	"cmd/compile/internal/typecheck"
	"cmd/compile/internal/types"
	"cmd/internal/obj"
	"cmd/internal/src"
)

// simTable writes the package's kind and path, and then the list of variables that each process has
// for itself: address, size and tuning of each, and zeros. A variable that the program does not use
// has no address. What tests assign something to follows, each with its name and the length of that.
// Keep in sync with the runtime's simPackage.
func simTable() {
	if !pkginit.SimListed() {
		return
	}
	pkg, s := types.LocalPkg, ir.SimTable()
	at := objw.SymPtr(s, 0, staticdata.StringSym(src.NoXPos, pkg.Prefix), 0)
	at = objw.Uintptr(s, at, uint64(len(pkg.Prefix)))
	at = objw.Uintptr(s, at, uint64(ir.SimKindOf(pkg.Path)))
	for _, x := range typecheck.Target.Externs {
		if n, ok := ir.Node(x).(*ir.Name); ok && n.Op() == ir.ONAME && n.Sym().Pkg == types.LocalPkg && ir.SimOwn(n) {
			at = objw.SymPtrWeak(s, at, n.Linksym(), 0)
			is := uint64(n.Type().Size())<<2 | ir.SimTuning(n)
			if ir.SimErrors[n] {
				is |= 1 << (types.PtrSize*8 - 2)
			}
			at = objw.Uintptr(s, at, is)
		}
	}
	at = objw.Uintptr(s, at, 0)
	at = objw.Uintptr(s, at, 0)
	for _, n := range ir.SimSet {
		name := n.Sym().Pkg.Name + "." + n.Sym().Name
		at = objw.SymPtrWeak(s, at, n.Linksym(), 0)
		at = objw.SymPtr(s, at, staticdata.StringSym(src.NoXPos, name), 0)
		at = objw.Uintptr(s, at, uint64(len(name)))
	}
	at = objw.Uintptr(s, at, 0)
	at = objw.Uintptr(s, at, 0)
	at = objw.Uintptr(s, at, 0)
	objw.Global(s, int32(at), obj.NOPTR)
}

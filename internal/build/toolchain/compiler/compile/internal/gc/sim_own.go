//go:build ignore

package gc

import (
	"slices"
	"strings"

	"cmd/compile/internal/ir"
	"cmd/compile/internal/objw"
	"cmd/compile/internal/pkginit"
	"cmd/compile/internal/ssagen"
	"cmd/compile/internal/staticdata"
	"cmd/compile/internal/typecheck"
	"cmd/compile/internal/types"
	"cmd/internal/obj"
	"cmd/internal/src"
)

// simTable writes what the runtime knows of the package, and then three lists that end with zeros. The
// first has the variables that each process has for itself: address, size and tuning of each. A
// variable that the program does not use has no address. The second has what tests assign something to,
// each with its name, and the third has the records of watched variables. Keep in sync with the
// runtime's simPackage.
func simTable() {
	defer simDefineSharings()
	ssagen.SimDefineEntered()
	if !pkginit.SimListed() {
		return
	}
	pkg, s := types.LocalPkg, ir.SimTable()
	at := simString(s, 0, pkg.Prefix)
	at = objw.Uintptr(s, at, uint64(ir.SimKindOf(pkg.Path)))
	at = simHelperFields(s, at)
	at = simString(s, at, string(ir.SimKeptLocks))
	for _, x := range typecheck.Target.Externs {
		if n, ok := ir.Node(x).(*ir.Name); ok && n.Op() == ir.ONAME && n.Sym().Pkg == types.LocalPkg && ir.SimOwn(n) {
			at = objw.SymPtrWeak(s, at, n.Linksym(), 0)
			is := uint64(n.Type().Size())<<2 | ir.SimTuning(n)
			if ir.SimErrors[n] {
				is |= 1 << (types.PtrSize*8 - 2)
			}
			if home, _ := ir.SimHome(n); home != pkg.Path {
				is |= 1 << (types.PtrSize*8 - 3)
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
	for _, watch := range pkginit.SimWatches {
		at = objw.SymPtrWeak(s, at, watch.Record, 0)
		at = objw.Uintptr(s, at, uint64(watch.How))
	}
	at = objw.Uintptr(s, at, 0)
	at = objw.Uintptr(s, at, 0)
	objw.Global(s, int32(at), obj.NOPTR)
}

// simHelperFields writes the fields by which the runtime finds out whether the package is a helper of
// tests, and by which it has processes share the package's variables.
func simHelperFields(s *obj.LSym, at int) int {
	path := types.LocalPkg.Path
	if sharing := ir.SimSharing(path); sharing != nil {
		at = objw.SymPtr(s, at, sharing, 0)
	} else {
		at = objw.Uintptr(s, at, 0)
	}
	helper := ir.SimHelperName(path)
	switch {
	case helper != ir.SimMaybeHelper:
	case slices.Contains(ir.SimImports, ir.SimTesting):
		helper = ir.SimHelper
	case ir.SimHasTests: // it is what the tests are about
		helper = ir.SimPartOfProgram
	}
	at = objw.Uintptr(s, at, uint64(helper))
	var imported strings.Builder
	for _, path := range ir.SimImports {
		if ir.SimHelperName(path) != ir.SimNoHelper {
			imported.WriteString("\n" + types.NewPkg(path, "").Prefix)
		}
	}
	return simString(s, at, imported.String()+"\n")
}

func simString(s *obj.LSym, at int, text string) int {
	at = objw.SymPtr(s, at, staticdata.StringSym(src.NoXPos, text), 0)
	return objw.Uintptr(s, at, uint64(len(text)))
}

// simDefineSharings defines the words that ir.SimSharing has named.
func simDefineSharings() {
	var all []*obj.LSym
	for _, s := range ir.SimSharings.Range {
		all = append(all, s.(*obj.LSym))
	}
	slices.SortFunc(all, func(a, b *obj.LSym) int { return strings.Compare(a.Name, b.Name) })
	for _, s := range all {
		objw.Global(s, int32(types.PtrSize), obj.DUPOK|obj.NOPTR)
	}
}

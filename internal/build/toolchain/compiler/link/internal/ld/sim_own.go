//go:build ignore

package ld

import (
	"strings"

	"cmd/link/internal/loader"
	"cmd/link/internal/sym"
)

// The variables that each process of a simulated node has for itself lie side by side: those with a
// value at the end of the data section, the others at the beginning of the next. So a process's
// image is as large as they are, not as the program's data.

// simOwn has these variables, and whether they lack pointers.
var simOwn map[loader.Sym]bool

// simFindOwn fills simOwn with what the lists say that the compiler has written.
func (ctxt *Link) simFindOwn() {
	simOwn = make(map[loader.Sym]bool)
	ldr := ctxt.loader
	if ctxt.mainInittasks == 0 {
		return
	}
	tasks := ldr.Relocs(ctxt.mainInittasks)
	for i := range tasks.Count() {
		parts := ldr.Relocs(tasks.At(i).Sym())
		for j := range parts.Count() {
			list := parts.At(j).Sym()
			if !strings.HasSuffix(ldr.SymName(list), "..simvars") {
				continue
			}
			variables := ldr.Relocs(list)
			for k := range variables.Count() {
				if s := variables.At(k).Sym(); ldr.AttrReachable(s) && !strings.HasPrefix(ldr.SymName(s), "go:") {
					simOwn[s] = false
				}
			}
		}
	}
}

// simKind returns the kind of section for a symbol that would lie in one of another kind.
func (state *dodataState) simKind(s loader.Sym, kind sym.SymKind) sym.SymKind {
	if _, ok := simOwn[s]; !ok {
		return kind
	}
	with := kind
	switch kind {
	case sym.SNOPTRDATA:
		with = sym.SDATA
	case sym.SNOPTRBSS:
		with = sym.SBSS
	default:
		return kind
	}
	simOwn[s] = true
	state.setSymType(s, with)
	return with
}

// simOrder compares two symbols of a section by whether they are in simOwn. It returns 0 if both
// are, or neither.
func simOrder(kind sym.SymKind, a, b loader.Sym) int {
	_, isA := simOwn[a]
	_, isB := simOwn[b]
	switch {
	case isA == isB:
		return 0
	case isA == (kind == sym.SBSS):
		return -1
	}
	return 1
}

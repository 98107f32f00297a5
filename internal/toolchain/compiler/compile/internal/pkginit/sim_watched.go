//go:build ignore

package pkginit

import (
	"slices"

	"cmd/compile/internal/base"
	"cmd/compile/internal/ir"
	"cmd/compile/internal/objw"
	"cmd/compile/internal/reflectdata"
	"cmd/compile/internal/staticdata"
	"cmd/compile/internal/types"
	"cmd/internal/obj"
	"cmd/internal/src"
)

// SimWatches has the records that simWatch has written.
var SimWatches []*obj.LSym

// simWatch writes the runtime's record of a variable, unless that is done. Each package that needs the
// record writes it, and the linker keeps one. Keep in sync with the runtime's simWatch.
func simWatch(n *ir.Name) *obj.LSym {
	pkg, name := ir.SimHome(n)
	name = pkg + "." + name
	s := base.Linkname("go:sim.watch."+name, obj.ABI0)
	if slices.Contains(SimWatches, s) {
		return s
	}
	SimWatches = append(SimWatches, s)
	at := objw.SymPtr(s, 0, n.Linksym(), 0)
	at = objw.SymPtr(s, at, reflectdata.TypeLinksym(n.Type()), 0)
	at = objw.SymPtr(s, at, staticdata.StringSym(src.NoXPos, name), 0)
	at = objw.Uintptr(s, at, uint64(len(name)))
	at = objw.SymPtr(s, at, ir.SimSharing(pkg), 0)
	objw.Global(s, int32(at+types.PtrSize), obj.DUPOK|obj.NOPTR) // the runtime fills in the last word
	return s
}

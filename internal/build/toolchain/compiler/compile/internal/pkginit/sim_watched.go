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

// SimWatches has the records that simWatch has written, each with all that the package does to its variable.
var SimWatches []ir.SimWatch

// simWatch writes the runtime's record of a variable, unless that is done. Each package that needs the
// record writes it, and the linker keeps one. Keep in sync with the runtime's simWatch.
func simWatch(n *ir.Name, how uint8) *obj.LSym {
	pkg, name := ir.SimHome(n)
	name = pkg + "." + name
	s := base.Linkname("go:sim.watch."+name, obj.ABI0)
	if i := slices.IndexFunc(SimWatches, func(w ir.SimWatch) bool { return w.Record == s }); i >= 0 {
		SimWatches[i].How |= how
		return s
	}
	SimWatches = append(SimWatches, ir.SimWatch{Record: s, How: how})
	at := objw.SymPtr(s, 0, n.Linksym(), 0)
	at = objw.SymPtr(s, at, reflectdata.TypeLinksym(n.Type()), 0)
	at = objw.SymPtr(s, at, staticdata.StringSym(src.NoXPos, name), 0)
	at = objw.Uintptr(s, at, uint64(len(name)))
	at = objw.SymPtr(s, at, ir.SimSharing(pkg), 0)
	objw.Global(s, int32(at+types.PtrSize), obj.DUPOK|obj.NOPTR) // the runtime fills in the last word
	return s
}

//go:build ignore

package loader

import (
	"cmd/internal/objabi"
	"flag"
	"strings"
	"sync"
)

var simRaceFlag = sync.OnceValue(func() bool {
	f := flag.Lookup("race")
	return f != nil && f.Value.String() == "true"
})

// simPrefers reports whether a further copy of a symbol replaces the one that the linker has. Go takes the larger one.
// But each package that uses a generic function has a copy of it, and the race detector sees nothing in those of the
// simulated machine. With such a copy, a sync.Map would no longer order the accesses of a program.
func (l *Loader) simPrefers(r *oReader, li uint32, old Sym, larger bool) bool {
	if !simRaceFlag() || !objabi.SymKind(r.Sym(li).Type()).IsText() {
		return larger
	}
	oldr, _ := l.toLocal(old)
	if was, is := oldr.simUnwatched(), r.simUnwatched(); was != is {
		return was
	}
	return larger
}

// simUnwatched reports whether Terrella has the race detector look away from a package.
func (r *oReader) simUnwatched() bool {
	return r.unit != nil && strings.Contains(r.unit.Lib.Pkg, ".") &&
		objabi.LookupPkgSpecial(r.unit.Lib.Pkg).NoInstrument
}

//go:build ignore

package staticdata

import (
	"strings"

	"cmd/compile/internal/base"
	"cmd/compile/internal/types"
	"cmd/internal/obj"
)

// SimAtomic reports whether a symbol is one of the exported functions of sync/atomic.
func SimAtomic(s *types.Sym) bool {
	return s != nil && s.Pkg != nil && s.Pkg.Path == "sync/atomic" && types.IsExported(s.Name) && !strings.ContainsAny(s.Name, ".-[")
}

// simTarget returns what a function value calls. The functions of sync/atomic are written in
// assembly, so values of them call Go functions that have a scheduling point.
func simTarget(s *types.Sym, target *obj.LSym) *obj.LSym {
	if !SimAtomic(s) {
		return target
	}
	return base.PkgLinksym(s.Pkg.Prefix, "sim"+s.Name, obj.ABIInternal)
}

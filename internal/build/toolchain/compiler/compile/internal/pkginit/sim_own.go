//go:build ignore

package pkginit

import (
	"cmd/compile/internal/ir"
	"cmd/compile/internal/typecheck"
	"cmd/compile/internal/types"
	"cmd/internal/src"
	"slices"
	"strings"
)

// simState is the first state of a package's initialization. It tells the runtime that a list of
// variables follows the functions, or that the program has worlds.
func simState() uint32 {
	switch {
	case SimListed():
		return 16
	case strings.TrimPrefix(types.LocalPkg.Path, "vendor/") == "github.com/terrella-go/terrella/internal/world/kernel":
		return 17
	}
	return 0
}

// SimListed reports whether processes have variables of their own of the package that is compiled.
func SimListed() bool {
	return ir.SimOwnPackage(types.LocalPkg.Path) || slices.ContainsFunc(typecheck.Target.Externs, func(n *ir.Name) bool {
		return n.Op() == ir.ONAME && n.Sym().Pkg == types.LocalPkg && ir.SimOwn(n)
	})
}

// simPrepare finds out what the package does with its variables.
func simPrepare() {
	if !ir.SimOwnPackage(types.LocalPkg.Path) {
		return
	}
	ir.SimFindChanged(typecheck.Target.Funcs)
	for _, n := range typecheck.Target.Externs {
		if n.Op() != ir.ONAME || n.Sym().Pkg != types.LocalPkg || ir.SimOwnerOf(n) != ir.SimProcess {
			continue
		}
		if t := n.Type(); (t.IsPtr() || t.IsInterface()) && typecheck.Implements(t, types.ErrorType) && ir.SimConstant(n) {
			ir.SimErrors[n] = true
		}
	}
	if ir.SimKindOf(types.LocalPkg.Path) == ir.SimProgram {
		ir.SimFindWatched(typecheck.Target.Funcs, simWatch)
	}
}

// simGuard prepares an init function to run again for each process. What the toolchain adds to the
// standard library runs once. What makes the variables of tests runs again only in processes that
// run tests. An error that never changes is replaced with the one that was made first, so that
// processes can compare it.
func simGuard(fn *ir.Func) {
	if !ir.SimOwnPackage(types.LocalPkg.Path) || len(fn.Body) == 0 {
		return
	}
	tests := types.LocalPkg.Path == ir.SimTesting
	if fn.Sym().Name != "init" {
		switch {
		case ir.SimOfToolchain(fn.Pos()):
			fn.Body = []ir.Node{simOnce("simFirst", fn, fn.Pos(), fn.Body)}
			return
		case tests || ir.SimOfTest(fn.Pos()):
			fn.Body = []ir.Node{simOnce("simFirstInit", fn, fn.Pos(), fn.Body)}
			return
		}
	}
	var body []ir.Node
	for _, n := range fn.Body {
		if tests || ir.SimOfTest(n.Pos()) {
			n = simOnce("simFirstOfTests", fn, n.Pos(), []ir.Node{n})
		}
		body = append(body, n)
		if as, ok := n.(*ir.AssignStmt); ok {
			if x, ok := as.X.(*ir.Name); ok && ir.SimErrors[x] {
				body = append(body, simSameError(fn, n.Pos(), x))
			}
		}
	}
	fn.Body = body
}

// simSameError returns: runtime.simSameError(&x, x is an interface).
func simSameError(fn *ir.Func, pos src.XPos, x *ir.Name) ir.Node {
	pointer := types.Types[types.TUNSAFEPTR]
	f := simRuntimeFunc("simSameError", simFields(pointer, types.Types[types.TBOOL]), nil)
	address := ir.NewConvExpr(pos, ir.OCONV, pointer, ir.NewAddrExpr(pos, x))
	args := []ir.Node{address, ir.NewBool(pos, x.Type().IsInterface())}
	return simCheck(fn, ir.NewCallExpr(pos, ir.OCALL, f, args))
}

// simOnce returns: if runtime.first() { body }.
func simOnce(first string, fn *ir.Func, pos src.XPos, body []ir.Node) ir.Node {
	f := simRuntimeFunc(first, nil, simFields(types.Types[types.TBOOL]))
	return simCheck(fn, ir.NewIfStmt(pos, ir.NewCallExpr(pos, ir.OCALL, f, nil), body, nil))
}

// simRuntimeFunc declares a function of the runtime.
func simRuntimeFunc(name string, params, results []*types.Field) *ir.Name {
	sym := ir.Pkgs.Runtime.Lookup(name)
	if sym.Def == nil {
		sym.Def = ir.NewFunc(src.NoXPos, src.NoXPos, sym, types.NewSignature(nil, params, results)).Nname
	}
	return sym.Def.(*ir.Name)
}

func simFields(of ...*types.Type) (fields []*types.Field) {
	for _, t := range of {
		fields = append(fields, types.NewField(src.NoXPos, nil, t))
	}
	return fields
}

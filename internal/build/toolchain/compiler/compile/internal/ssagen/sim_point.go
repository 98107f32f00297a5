//go:build ignore

package ssagen

import (
	"cmd/compile/internal/base"
	"cmd/compile/internal/ir"
	"cmd/compile/internal/ssa"
	"cmd/compile/internal/staticdata"
	"cmd/compile/internal/typecheck"
	"cmd/compile/internal/types"
	"cmd/internal/src"
	"strings"
)

// simPoint makes a call of a function of sync/atomic a scheduling point, if a process's own code has
// asked for it. Those of shared packages are none: how many there are depends on caches that outlive
// worlds. Where a method of sync/atomic is not inlined, the runtime finds out who has called it.
//
// The runtime is told what the function works on: of is the address, or nil for the first argument
// of a call that is to come.
func (s *state) simPoint(n *ir.CallExpr, of *ssa.Value) {
	f, ok := n.Fun.(*ir.Name)
	if !ok || f.Class != ir.PFUNC || !staticdata.SimAtomic(f.Sym()) || len(n.Args) == 0 || s.curfn.ABIWrapper() {
		return
	}
	point := "simPointStore"
	if strings.HasPrefix(f.Sym().Name, "Load") {
		point = "simPointLoad"
	}
	switch path := simPackageAt(s.curfn, n.Pos()); {
	case ir.Any(n.Args[0], simCounter):
		return
	case simForCaller(path):
		point += "For"
	case ir.SimKindOf(path) == ir.SimStdOwn:
		point += "Std"
	case ir.SimKindOf(path) != ir.SimProgram:
		return
	}
	switch {
	case of != nil:
	case !ir.Any(n.Args[0], simHasEffect):
		of = s.expr(n.Args[0])
	default:
		of = s.constNil(types.Types[types.TUNSAFEPTR])
	}
	s.simInWorlds(func() { s.rtcall(typecheck.LookupRuntimeFunc(point), true, nil, of) })
}

func simCounter(n ir.Node) bool {
	x, ok := n.(*ir.Name)
	return ok && ir.SimCounter(x)
}

// simHasEffect reports whether a part of an expression may not be evaluated twice.
func simHasEffect(n ir.Node) bool {
	switch n.Op() {
	case ir.ONAME, ir.OADDR, ir.ODOT, ir.ODOTPTR, ir.ODEREF, ir.OINDEX, ir.OCONVNOP, ir.OCONV, ir.OLITERAL, ir.OLINKSYMOFFSET:
		return len(n.Init()) > 0
	}
	return true
}

// simInWorlds has the program do something only while its process runs worlds.
func (s *state) simInWorlds(do func()) { s.simWhile("simOn", do) }

// simWhile has the program do something only while a counter of the runtime is not 0.
func (s *state) simWhile(counter string, do func()) {
	number := types.Types[types.TUINT32]
	on := s.rawLoad(number, s.newValue1A(simOpAddr, types.NewPtr(number), typecheck.LookupRuntimeVar(counter), s.sb))
	counts := s.newValue2(s.ssaOp(ir.ONE, number), types.Types[types.TBOOL], on, s.constInt32(number, 0))
	b := s.endBlock()
	b.Kind = simBlockIf
	b.Likely = ssa.BranchUnlikely
	b.SetControl(counts)
	in, after := s.f.NewBlock(simBlockPlain), s.f.NewBlock(simBlockPlain)
	b.AddEdgeTo(in)
	b.AddEdgeTo(after)
	s.startBlock(in)
	do()
	s.endBlock().AddEdgeTo(after)
	s.startBlock(after)
}

func (s *state) simAtomic(n *ir.CallExpr, args []*ssa.Value) {
	if len(args) > 0 {
		s.simPoint(n, args[0])
	}
}

// simPackageAt returns the package whose code stands at a place of fn. Inlined code that acts for its
// caller counts for that.
func simPackageAt(fn *ir.Func, pos src.XPos) string {
	if b := base.Ctxt.PosTable.Pos(pos).Base(); b != nil {
		for i := b.InliningIndex(); i >= 0; i = base.Ctxt.InlTree.Parent(i) {
			if path := simPackage(base.Ctxt.InlTree.InlinedFunction(i).Name); !simForCaller(path) {
				return path
			}
		}
	}
	return simPackage(fn.LSym.Name) // not always the package that is compiled: that may have made a copy of a generic function
}

// simForCaller reports whether the code of a package acts for its caller: that of sync/atomic, and
// the methods that the compiler makes for types without a name.
func simForCaller(path string) bool { return path == "sync/atomic" || strings.HasPrefix(path, "go:") }

// simPackage returns the package of a symbol, such as example.com/store.(*Log).Append.
func simPackage(symbol string) string {
	symbol, _, _ = strings.Cut(symbol, "[")
	slash := strings.LastIndexByte(symbol, '/') + 1
	name, _, _ := strings.Cut(symbol[slash:], ".")
	return symbol[:slash] + strings.ReplaceAll(name, "%2e", ".")
}

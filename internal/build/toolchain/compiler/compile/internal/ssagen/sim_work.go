//go:build ignore

package ssagen

import (
	"slices"
	"strings"

	"cmd/compile/internal/base"
	"cmd/compile/internal/ir"
	"cmd/compile/internal/types"
)

// simWork has a goroutine note that it makes progress, where an assignment computes a variable from
// its own value: i++, list = append(list, x), node = node.next, and the hidden counter of a range
// loop. A loop without such an assignment only waits for somebody else.
func (s *state) simWork(n *ir.AssignStmt) {
	if n.X == nil || n.Y == nil || n.X.Op() == ir.OINDEX || simCounter(n.X) || !simFromItself(n) {
		return
	}
	if x, ok := n.X.(*ir.Name); ok && x.OnStack() && !s.simCalls() {
		return // its caller may wait in a loop all the same
	}
	s.simProgress(n)
}

// simFromItself reports whether an assignment computes a variable from its own value. For the race
// detector, the compiler has made x += y an assignment of a copy of x, plus y.
func simFromItself(n *ir.AssignStmt) bool {
	if op, ok := n.Y.(*ir.BinaryExpr); ok && base.Flag.Cfg.Instrumenting && ir.IsAutoTmp(op.X) {
		return true
	}
	return ir.Any(n.Y, func(y ir.Node) bool { return ir.SameSafeExpr(y, n.X) })
}

// simWorkOnMap does the same where a loop walks a map, or changes one.
func (s *state) simWorkOnMap(n *ir.CallExpr) {
	name := simRuntimeFunc(n)
	if name == "mapIterNext" || strings.HasPrefix(name, "mapassign") || strings.HasPrefix(name, "mapdelete") {
		s.simProgress(n)
	}
}

// simRuntimeFunc returns the name of the called function if that is the runtime's, or else "".
func simRuntimeFunc(n *ir.CallExpr) string {
	f, ok := n.Fun.(*ir.Name)
	if !ok || f.Sym() == nil || f.Sym().Pkg != ir.Pkgs.Runtime {
		return ""
	}
	return f.Sym().Name
}

// simProgress sets g.simWorked, if n stands in the program's code or in a container that it uses.
func (s *state) simProgress(n ir.Node) {
	if path := simPackageAt(s.curfn, n.Pos()); ir.SimKindOf(path) != ir.SimProgram && !slices.Contains(simContainers, path) {
		return
	}
	g := s.newValue1(simOpGetG, types.Types[types.TUNSAFEPTR], s.mem())
	flag := types.Types[types.TUINT8]
	s.store(flag, s.newValue1I(simOpOffPtr, types.NewPtr(flag), simWorked, g), s.constInt8(flag, 1))
}

// simContainers are the packages of the standard library that hold the data which loops work through.
var simContainers = []string{"bufio", "bytes", "container/heap", "container/list", "container/ring", "maps", "slices", "strings"}

// simCalls reports whether the function calls another one. If not, it has no scheduling point.
func (s *state) simCalls() bool {
	if s.simCalling == nil {
		calls := simHasCalls(s.curfn)
		s.simCalling = &calls
	}
	return *s.simCalling
}

func simHasCalls(n ir.Node) bool {
	return ir.Any(n, func(n ir.Node) bool { return n.Op() == ir.OCALLFUNC || n.Op() == ir.OCALLINTER })
}

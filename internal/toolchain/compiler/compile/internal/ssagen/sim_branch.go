//go:build ignore

package ssagen

import (
	"slices"
	"strings"

	"cmd/compile/internal/base"
	"cmd/compile/internal/ir"
	"cmd/compile/internal/typecheck"
)

// A recorded run notes which branches of the program it takes, so that a report can show the code that handled
// a fault. A branch is the body of a function, of an if or else, or of a case, or what follows an early return.
// Other runs pay one comparison for each.

// simBranches is what the compiler keeps about the branches of one function.
type simBranches struct {
	begun  bool
	starts []ir.Node // the first statements of branches that are still to be compiled
	due    bool      // a branch has begun, and has no call of the runtime yet
}

// simStmt compiles a statement. If it is the first of a branch, a call of the runtime comes before it.
func (s *state) simStmt(n ir.Node) {
	fn, b := s.curfn, &s.simBranches
	if base.Flag.Std || fn.Pragma&ir.Nosplit != 0 || fn.Wrapper() || !s.simCalls() { // a leaf would need a frame for the call
		s.stmt(n)
		return
	}
	if !b.begun {
		b.begun, b.due = true, true
	}
	if i := slices.Index(b.starts, n); i >= 0 {
		b.starts, b.due = slices.Delete(b.starts, i, i+1), true
	}
	if b.due && s.curBlock != nil && simWritten(n) {
		if b.due = false; ir.SimKindOf(simPackageAt(fn, n.Pos())) == ir.SimProgram {
			s.pushLine(n.Pos())
			s.simWhile("simNoting", func() { s.rtcall(typecheck.LookupRuntimeFunc("simBranch"), true, nil) })
			s.popLine()
		}
	}
	after := false
	switch n := n.(type) {
	case *ir.IfStmt:
		for _, body := range []ir.Nodes{n.Body, n.Else} {
			if simBelow(body, n) {
				b.starts = append(b.starts, body[0])
			}
		}
		after = simBelow(n.Body, n) && simLeaves(n.Body)
	case *ir.LabelStmt:
		after = strings.HasPrefix(n.Label.Name, ".s") // a case of a switch
	}
	s.stmt(n)
	b.due = b.due || after
}

// simWritten reports whether a statement stands for a line of the source, and is no mere glue of the compiler's.
func simWritten(n ir.Node) bool {
	switch n.Op() {
	case ir.ODCL, ir.OLABEL, ir.OBLOCK, ir.OINLMARK, ir.OFALL, ir.OTAILCALL:
		return false
	}
	return n.Pos().IsKnown()
}

// simBelow reports whether a body stands on other lines than its if. Those that the compiler makes up do not.
func simBelow(body ir.Nodes, head *ir.IfStmt) bool {
	return slices.ContainsFunc(body, func(n ir.Node) bool { return n.Pos().IsKnown() && n.Pos().Line() > head.Pos().Line() })
}

// simLeaves reports whether a body never comes to its end.
func simLeaves(body ir.Nodes) bool {
	if len(body) == 0 {
		return false
	}
	last := body[len(body)-1]
	if block, ok := last.(*ir.BlockStmt); ok {
		return simLeaves(block.List)
	}
	return slices.Contains([]ir.Op{ir.ORETURN, ir.OCONTINUE, ir.OBREAK, ir.OGOTO}, last.Op())
}

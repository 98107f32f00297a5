//go:build ignore

package ssagen

import (
	"slices"

	"cmd/compile/internal/base"
	"cmd/compile/internal/ir"
	"cmd/compile/internal/typecheck"
	"cmd/internal/src"
)

// A recorded run notes which branches of the program it takes, so that a report can show the code that handled
// a fault. A branch is the body of a function, of an if or else, or of a case, or what follows an early return.
// Other runs pay one comparison for each.

// simBranchLabel is the name of the labels that stand at the beginnings of branches.
const simBranchLabel = ".branch"

// SimLabelBranches labels the branches of a function. It comes before the compiler lowers switches and selects,
// after which the program's branches can't be told from the compiler's.
func SimLabelBranches(fn *ir.Func) {
	if base.Flag.Std || fn.Pragma&ir.Nosplit != 0 || fn.Wrapper() {
		return
	}
	// begin labels a branch at its first statement, or else at the given place.
	begin := func(list ir.Nodes, empty src.XPos) ir.Nodes {
		pos := simFirstPos(list, empty)
		if !pos.IsKnown() || ir.SimKindOf(simPackageAt(fn, pos)) != ir.SimProgram {
			return list
		}
		return append(ir.Nodes{ir.NewLabelStmt(pos, typecheck.Lookup(simBranchLabel))}, list...)
	}
	afterReturns := func(list *ir.Nodes) {
		for i := len(*list) - 2; i >= 0; i-- {
			if n, ok := (*list)[i].(*ir.IfStmt); ok && simBelow(n.Body, n) && simLeaves(n.Body) {
				*list = append((*list)[:i+1:i+1], begin((*list)[i+1:], src.NoXPos)...)
			}
		}
	}
	branch := func(list *ir.Nodes, empty src.XPos) {
		afterReturns(list)
		*list = begin(*list, empty)
	}
	branch(&fn.Body, src.NoXPos)
	ir.VisitList(fn.Body, func(n ir.Node) {
		switch n := n.(type) {
		case *ir.IfStmt:
			if simBelow(n.Body, n) {
				branch(&n.Body, src.NoXPos)
			}
			if elseIf := len(n.Else) == 1 && n.Else[0].Op() == ir.OIF; !elseIf && simBelow(n.Else, n) {
				branch(&n.Else, src.NoXPos)
			}
		case *ir.CaseClause:
			branch(&n.Body, n.Pos())
		case *ir.CommClause:
			branch(&n.Body, n.Pos())
		case *ir.BlockStmt:
			afterReturns(&n.List)
		case *ir.ForStmt:
			afterReturns(&n.Body)
		case *ir.RangeStmt:
			afterReturns(&n.Body)
		case *ir.InlinedCallExpr:
			afterReturns(&n.Body)
		}
	})
}

// simStmt compiles a statement. The label of a branch becomes a call of the runtime.
func (s *state) simStmt(n ir.Node) {
	if label, ok := n.(*ir.LabelStmt); !ok || label.Label.Name != simBranchLabel {
		s.stmt(n)
	} else if s.curBlock != nil && s.simNotesBranches() {
		s.pushLine(n.Pos())
		s.simWhile("simNoting", func() { s.rtcall(typecheck.LookupRuntimeFunc("simBranch"), true, nil) })
		s.popLine()
	}
}

// simNotesBranches is false for a leaf function, which would need a frame for the call. A function literal is worth
// that frame: a callback that runs under a lock often has the only use of the data that a race is about.
func (s *state) simNotesBranches() bool { return s.simCalls() || s.curfn.OClosure != nil }

// simFirstPos returns the place of the first statement that stands for a line of the source, and is no mere glue of
// the compiler's.
func simFirstPos(list ir.Nodes, otherwise src.XPos) src.XPos {
	for _, n := range list {
		pos := n.Pos()
		switch n.Op() {
		case ir.ODCL, ir.OLABEL, ir.OINLMARK, ir.OFALL, ir.OTAILCALL:
			continue
		case ir.OBLOCK:
			// An inlined return is a block that ends in a goto. Its statements have the place of the call.
			if inner := n.(*ir.BlockStmt).List; len(inner) == 0 || inner[len(inner)-1].Op() != ir.OGOTO {
				pos = simFirstPos(inner, src.NoXPos)
			}
		}
		if pos.IsKnown() {
			return pos
		}
	}
	return otherwise
}

// simBelow reports whether a body stands on other lines than its if. Those that the compiler makes up do not.
func simBelow(body ir.Nodes, head *ir.IfStmt) bool {
	return slices.ContainsFunc(body, func(n ir.Node) bool {
		return n.Pos().IsKnown() && n.Pos().Line() > head.Pos().Line()
	})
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

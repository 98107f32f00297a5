//go:build ignore

package ssagen

import (
	"slices"
	"strings"

	"cmd/compile/internal/ir"
	"cmd/compile/internal/ssa"
	"cmd/compile/internal/types"
)

// Each goroutine counts the operations in the functions and loops that it runs. That says roughly how long a world
// computes, and says the same on a slow and a fast machine.

// simComputed is where runtime.g has the count.
const simComputed = simWorked + 8

// simCallOperations stands for a call itself, and for the code around it that is not counted.
const simCallOperations = 40

// simRuntimeOperations stands for a call of the runtime, which allocates or uses a map, say.
const simRuntimeOperations = 400

// simComputingStd has the trees of the standard library in which programs compute much. Others are left out, since
// what they do depends on the garbage collector, or is mostly done for the simulator.
var simComputingStd = []string{"compress", "crypto", "encoding", "hash", "html", "image", "math", "regexp", "text"}

// simCountCall is called at the start of a function.
func (s *state) simCountCall() {
	if s.curBlock != nil && simIsCounted(s.curfn) {
		s.simCount(s.simConst(simCallOperations + simOperations(s.curfn.Body)))
	}
}

// simBeginLoop returns the variable in which a loop without calls keeps its count, or else nil. A store in each of
// its rounds could take longer than the round.
func (s *state) simBeginLoop(loop *ir.ForStmt) *ir.Name {
	if !simIsCounted(s.curfn) || simHasCalls(loop) {
		return nil
	}
	sum := ssaMarker("operations")
	s.vars[sum] = s.simConst(0)
	return sum
}

// simCountRound is called at the start of a loop's body.
func (s *state) simCountRound(loop *ir.ForStmt, sum *ir.Name) {
	const testAndJump = 8
	if !simIsCounted(s.curfn) {
		return
	}
	more := s.simConst(testAndJump + simOperations(loop.Body))
	if sum == nil {
		s.simCount(more)
		return
	}
	s.vars[sum] = s.simAdd(s.variable(sum, more.Type), more)
}

func (s *state) simEndLoop(sum *ir.Name) {
	if sum != nil {
		s.simCount(s.variable(sum, types.Types[types.TUINT64]))
	}
}

// simCount adds to the count of the goroutine.
func (s *state) simCount(more *ssa.Value) {
	s.pushLine(s.peekPos().WithNotStmt())
	defer s.popLine()
	g := s.newValue1(simOpGetG, types.Types[types.TUNSAFEPTR], s.mem())
	count := s.newValue1I(simOpOffPtr, types.NewPtr(more.Type), simComputed, g)
	s.store(more.Type, count, s.simAdd(s.rawLoad(more.Type, count), more))
}

func (s *state) simConst(n int64) *ssa.Value { return s.constInt64(types.Types[types.TUINT64], n) }

// simAdd returns a sum at which a debugger does not stop.
func (s *state) simAdd(a, b *ssa.Value) *ssa.Value {
	return s.curBlock.NewValue2(s.peekPos().WithNotStmt(), s.ssaOp(ir.OADD, a.Type), a.Type, a, b)
}

func simIsCounted(fn *ir.Func) bool {
	if fn.Pragma&ir.Nosplit != 0 || fn.Wrapper() {
		return false
	}
	path := simPackage(fn.LSym.Name)
	tree, _, _ := strings.Cut(path, "/")
	return ir.SimKindOf(path) == ir.SimProgram || slices.Contains(simComputingStd, tree)
}

// simOperations returns the number of syntax nodes that each run of a body goes through. It leaves out branches and
// inner loops, and ends at the first label that the code may jump to, as in a switch.
func simOperations(body ir.Nodes) (count int64) {
	var visit func(ir.Node) (ends bool)
	visit = func(n ir.Node) bool {
		count++
		switch n := n.(type) {
		case *ir.IfStmt:
			return visit(n.Cond)
		case *ir.ForStmt:
			return false
		case *ir.CallExpr:
			if simRuntimeFunc(n) != "" {
				count += simRuntimeOperations
			}
		case *ir.LabelStmt:
			const afterInlinedCall = ".i"
			return n.Label.Name != simBranchLabel && !strings.HasPrefix(n.Label.Name, afterInlinedCall)
		}
		return ir.DoChildren(n, visit)
	}
	_ = slices.ContainsFunc(body, visit)
	return count
}

package quote

// This file finds the statements that a function has run between two of its lines. A recorded run notes each branch
// that is taken, so only one way leads from one note to the next.

import (
	"go/ast"
	"go/token"
	"strings"
)

// A Statement is a simple one, the head of a compound one, or a case.
type Statement struct {
	Line int

	file     *file
	node     ast.Stmt
	function ast.Node
	last     int          // line of its head
	parent   *Statement   // nil at the top of a function
	next     *Statement   // in its block
	blocks   []*Statement // the first statement of each; nil for an empty block
	block    int          // which of its parent's blocks it is in
}

// Statement returns the one at a line, or nil. A line may have those of several functions, so it is also told where
// its function begins. The line of a case stands for its whole switch or select statement, unless the case is taken.
func (all Files) Statement(path string, line, function int, taken bool) (found *Statement) {
	f := all.read(path)
	if f.statements == nil && f.tree != nil {
		f.addFunctions()
	}
	for _, s := range f.statements[line] {
		if found == nil || f.line(s.function.Pos()) == function && (taken || found.function != s.function) {
			found = s
		}
	}
	if found != nil && found.isCase() && !taken {
		return found.parent
	}
	return found
}

func (f *file) addFunctions() {
	f.statements = make(map[int][]*Statement)
	for n := range ast.Preorder(f.tree) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Body != nil {
				f.addBlock(n.Body.List, n, nil, 0)
			}
		case *ast.FuncLit:
			f.addBlock(n.Body.List, n, nil, 0)
		}
	}
}

// addBlock adds some statements and those inside of them, and returns the first.
func (f *file) addBlock(list []ast.Stmt, function ast.Node, parent *Statement, block int) (first *Statement) {
	link := &first
	for _, n := range list {
		if labeled, ok := n.(*ast.LabeledStmt); ok {
			n = labeled.Stmt
		}
		end, blocks := parts(n)
		s := &Statement{Line: f.line(n.Pos()), file: f, node: n, function: function, parent: parent, block: block}
		s.last = min(f.line(end), f.lastOfHead(n))
		for line := s.Line; line <= s.last; line++ {
			f.statements[line] = append(f.statements[line], s)
		}
		for i, inner := range blocks {
			s.blocks = append(s.blocks, f.addBlock(inner, function, s, i))
		}
		*link = s
		link = &s.next
	}
	return first
}

// parts returns where the head of a statement ends, and its blocks. Each case is a block of its own.
func parts(n ast.Stmt) (end token.Pos, blocks [][]ast.Stmt) {
	var cases *ast.BlockStmt
	switch n := n.(type) {
	case *ast.BlockStmt:
		return n.Lbrace, [][]ast.Stmt{n.List}
	case *ast.IfStmt:
		if n.Else != nil {
			return n.Body.Lbrace, [][]ast.Stmt{n.Body.List, {n.Else}}
		}
		return parts(n.Body)
	case *ast.ForStmt:
		return parts(n.Body)
	case *ast.RangeStmt:
		return parts(n.Body)
	case *ast.CaseClause:
		return n.Colon, [][]ast.Stmt{n.Body}
	case *ast.CommClause:
		return n.Colon, [][]ast.Stmt{n.Body}
	case *ast.SwitchStmt:
		cases = n.Body
	case *ast.TypeSwitchStmt:
		cases = n.Body
	case *ast.SelectStmt:
		cases = n.Body
	default:
		return n.End(), nil
	}
	for _, c := range cases.List {
		blocks = append(blocks, []ast.Stmt{c})
	}
	return cases.Lbrace, blocks
}

func (s *Statement) isCase() bool {
	switch s.node.(type) {
	case *ast.CaseClause, *ast.CommClause:
		return true
	}
	return false
}

func (s *Statement) isLoop() bool {
	switch s.node.(type) {
	case *ast.ForStmt, *ast.RangeStmt:
		return true
	}
	return false
}

// Returns reports whether it is a return statement, at whose line the deferred calls run too.
func (s *Statement) Returns() bool {
	_, ok := s.node.(*ast.ReturnStmt)
	return ok
}

// Text returns the statement in one line. A select statement has its cases.
func (s *Statement) Text() string {
	if _, ok := s.node.(*ast.SelectStmt); ok {
		var cases []string
		for _, c := range s.blocks {
			cases = append(cases, strings.TrimPrefix(c.Text(), "case "))
		}
		return "select { " + strings.Join(cases, "; ") + " }"
	}
	end, _ := parts(s.node)
	return s.file.show(s.node.Pos(), end, s.node, maxStatementLen)
}

// blockWith returns which of its blocks has another statement, or -1.
func (s *Statement) blockWith(inner *Statement) int {
	for ; inner != nil; inner = inner.parent {
		if inner.parent == s {
			return inner.block
		}
	}
	return -1
}

// An Executed statement has an outcome if it is a decision; see trace.Step.
type Executed struct {
	*Statement
	Outcome string
}

// Until returns the statements from s up to another, or with nil up to the end of the function, if no branch was
// noted between them. It leaves out the bodies of loops that may not have run, and ends at a jump.
func (s *Statement) Until(goal *Statement) (all []Executed) {
	for s != nil && s != goal {
		block := s.blockWith(goal)
		if _, isBlock := s.node.(*ast.BlockStmt); !isBlock && !s.isCase() {
			all = append(all, Executed{s, s.outcome(block)})
		}
		switch {
		case block >= 0:
			s = s.blocks[block]
		case s.mayLeaveUnnoted(goal):
			return all
		default:
			s = s.successor(goal)
		}
	}
	return all
}

// mayLeaveUnnoted reports whether a statement may end its block without a note. A function that goes on after an
// early return has a note there.
func (s *Statement) mayLeaveUnnoted(goal *Statement) bool {
	if s.blocks == nil {
		return leaves([]ast.Stmt{s.node})
	}
	return (goal == nil || goal.Line < s.Line) && mayLeave([]ast.Stmt{s.node})
}

// successor returns what comes after a statement, which is the head of a loop if the goal is inside of that.
func (s *Statement) successor(goal *Statement) *Statement {
	for s.next == nil && s.parent != nil {
		s = s.parent
		if s.isLoop() && (s == goal || s.blockWith(goal) >= 0) {
			return s
		}
	}
	return s.next
}

// outcome returns what a statement has decided if it enters one of its blocks, or with -1 none.
func (s *Statement) outcome(block int) string {
	n, isIf := s.node.(*ast.IfStmt)
	switch {
	case isIf && s.file.line(n.Body.Rbrace) == s.last: // a body on the same line has no note
	case isIf && block == 0:
		return "true"
	case isIf:
		return "false"
	case block >= 0 && s.blocks[block].isCase():
		return s.blocks[block].Text()
	}
	return ""
}

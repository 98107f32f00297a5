package quote

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// These are the lengths from which code loses the arguments of its calls. A condition needs them most.
const longestInit, maxStatementLen, maxConditionLen = 44, 72, 100

// summary returns the first of some statements. If the whole is wanted, it adds the one that leaves them.
func (f *file) summary(list []ast.Stmt, whole bool) string {
	if len(list) == 0 {
		return ""
	}
	text, last := f.show(list[0].Pos(), list[0].End(), list[0], maxStatementLen), list[len(list)-1]
	switch {
	case len(list) == 1 || !whole:
		return text
	case mayLeave(list[:len(list)-1]):
		return text + "; …"
	case len(list) > 2:
		text += "; …"
	}
	if len(list) == 2 || leaves(list) {
		text += "; " + f.show(last.Pos(), last.End(), last, longestInit)
	}
	return text
}

// mayLeave reports whether some statements have a return or a jump, so that those after them need not run.
func mayLeave(list []ast.Stmt) (may bool) {
	for _, s := range list {
		ast.Inspect(s, func(n ast.Node) bool {
			_, isLiteral := n.(*ast.FuncLit)
			if s, ok := n.(ast.Stmt); ok {
				may = may || leaves([]ast.Stmt{s})
			}
			return !isLiteral
		})
	}
	return may
}

// condition returns the head of an if. "if err != nil" alone tells nothing, so it takes in the assignment before it.
func (f *file) condition(s *ast.IfStmt, before ast.Stmt) string {
	init := s.Init
	if a, ok := before.(*ast.AssignStmt); ok && init == nil {
		for n := range ast.Preorder(s.Cond) {
			if id, ok := n.(*ast.Ident); ok && slices.ContainsFunc(a.Lhs, func(e ast.Expr) bool { return isName(e, id.Name) }) {
				init = a
			}
		}
	}
	text := f.show(s.Cond.Pos(), s.Cond.End(), s.Cond, maxConditionLen)
	if init != nil {
		text = f.show(init.Pos(), init.End(), init, longestInit) + "; " + text
	}
	return "if " + text
}

// show returns a part of a node in one line, without the contents of its blocks.
func (f *file) show(from, to token.Pos, n ast.Node, longest int) string {
	text := f.without(from, to, n, false)
	if len(text) > longest {
		text = f.without(from, to, n, true)
	}
	return text
}

// without leaves out the contents of blocks. If it is to be brief, it also leaves out long lists of arguments.
func (f *file) without(from, to token.Pos, root ast.Node, brief bool) string {
	var b strings.Builder
	ast.Inspect(root, func(n ast.Node) bool {
		var opens, closes token.Pos
		switch n := n.(type) {
		case *ast.BlockStmt:
			opens, closes = n.Lbrace, n.Rbrace
		case *ast.CallExpr:
			if _, chained := n.Fun.(*ast.FuncLit); brief && !chained && !holdsCall(n.Fun) && n.Rparen-n.Lparen > longestInit/3 {
				opens, closes = n.Lparen, n.Rparen
			}
		case *ast.CompositeLit:
			if brief && len(n.Elts) > 0 {
				opens, closes = n.Lbrace, n.Rbrace
			}
		}
		if opens < from || closes >= to {
			return true
		}
		b.WriteString(f.text[f.lines.Offset(from):f.lines.Offset(opens)+1] + "…")
		from = closes
		return false
	})
	b.WriteString(f.text[f.lines.Offset(from):f.lines.Offset(to)])
	return strings.Join(strings.Fields(b.String()), " ")
}

func holdsCall(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		if _, ok := n.(*ast.CallExpr); ok {
			return true
		}
	}
	return false
}

package quote

// This file finds what a branch does with an error. Without types, it knows an error by the name of its variable.

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"
)

// caughtError returns the variable that a condition finds to be an error, as in "err != nil && !retry", or "".
func caughtError(condition ast.Expr) string {
	b, ok := ast.Unparen(condition).(*ast.BinaryExpr)
	if !ok {
		return ""
	}
	if b.Op == token.LAND {
		return cmp.Or(caughtError(b.X), caughtError(b.Y))
	}
	id, ok := b.X.(*ast.Ident)
	if !ok || b.Op != token.NEQ || !isName(b.Y, "nil") || !isError(id) {
		return ""
	}
	return id.Name
}

// passesOn reports whether some statements end by handing on an error: they return one, or return or send the
// variable that has it.
func passesOn(function *ast.FuncType, list []ast.Stmt, name string) bool {
	if returnsError(function, list) {
		return true
	}
	if mayLeave(list[:len(list)-1]) {
		return leaves(list) && onlyReturnsErrors(function, list)
	}
	return slices.ContainsFunc(list, func(s ast.Stmt) bool {
		switch s := s.(type) {
		case *ast.ReturnStmt:
			return mentions(s, name) || s.Results == nil && function.Results != nil && mentions(function.Results, name)
		case *ast.AssignStmt:
			return isName(s.Lhs[0], errorResult(function)) && mentions(s.Rhs[0], name) && leaves(list)
		case *ast.SendStmt:
			return mentions(s.Value, name)
		}
		return false
	})
}

// onlyReturnsErrors reports whether each way out of some statements returns an error.
func onlyReturnsErrors(function *ast.FuncType, list []ast.Stmt) bool {
	for n := range ast.Preorder(&ast.BlockStmt{List: list}) {
		if s, ok := n.(ast.Stmt); ok && leaves([]ast.Stmt{s}) && !returnsError(function, []ast.Stmt{s}) {
			return false
		}
	}
	return true
}

// errorResult returns the name of a function's last result if that is an error, or else "".
func errorResult(function *ast.FuncType) string {
	if !hasResult(function, "error") {
		return ""
	}
	if names := function.Results.List[len(function.Results.List)-1].Names; names != nil {
		return names[len(names)-1].Name
	}
	return ""
}

func mentions(root ast.Node, name string) bool {
	for n := range ast.Preorder(root) {
		if id, ok := n.(*ast.Ident); ok && id.Name == name {
			return true
		}
	}
	return false
}

// failedCall returns the call whose error the first of some statements assigns to a variable, or "". They may be nil.
func (f *file) failedCall(name string, statements ...ast.Stmt) string {
	for _, s := range statements {
		a, ok := s.(*ast.AssignStmt)
		if !ok || mentions(a.Rhs[0], "errors") { // errors.Unwrap returns an error without failing
			continue
		}
		if holdsCall(a.Rhs[0]) && slices.ContainsFunc(a.Lhs, func(e ast.Expr) bool { return isName(e, name) }) {
			return f.show(a.Rhs[0].Pos(), a.Rhs[0].End(), a.Rhs[0], longestInit)
		}
	}
	return ""
}

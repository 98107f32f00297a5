package quote

// This file finds the fields that a branch tests and changes. It goes by their names alone, without types.

import (
	"go/ast"
	"slices"
)

// An Assignment is a statement that changes a field.
type Assignment struct {
	Field, Text string
	Line        int
}

// testedByCase returns the fields that have decided for a case. In a select these are the channels of all cases.
func testedByCase(clause ast.Node, stack []ast.Node) []string {
	var parts []ast.Node
	switch s := stack[len(stack)-2].(type) {
	case *ast.SwitchStmt:
		parts = append(parts, s.Tag)
		for _, e := range clause.(*ast.CaseClause).List {
			parts = append(parts, e)
		}
	case *ast.SelectStmt:
		for _, c := range s.Body.List {
			parts = append(parts, c.(*ast.CommClause).Comm)
		}
	}
	return fieldsIn(parts...)
}

// fieldsIn returns the names that are selected in some nodes, which may be nil.
func fieldsIn(parts ...ast.Node) (fields []string) {
	for _, p := range slices.DeleteFunc(parts, func(p ast.Node) bool { return p == nil }) {
		for n := range ast.Preorder(p) {
			if s, ok := n.(*ast.SelectorExpr); ok && !slices.Contains(fields, s.Sel.Name) {
				fields = append(fields, s.Sel.Name)
			}
		}
	}
	return fields
}

// assignments returns those among some statements, up to the first statement that may leave them.
func (f *file) assignments(list []ast.Stmt) (all []Assignment) {
	for i, s := range list {
		for _, field := range changedBy(s) {
			if field != "" {
				all = append(all, Assignment{field, f.show(s.Pos(), s.End(), s, maxStatementLen), f.line(s.Pos())})
			}
		}
		if mayLeave(list[i : i+1]) {
			break
		}
	}
	return all
}

// changedBy returns the fields that a statement changes, and "" for anything else that it changes. A map changes with
// its elements, and a channel with each send, receive and close.
func changedBy(s ast.Stmt) (fields []string) {
	switch s := s.(type) {
	case *ast.AssignStmt:
		for _, e := range s.Lhs {
			fields = append(fields, fieldOf(e))
		}
		for _, e := range s.Rhs {
			fields = append(fields, keysOf(e)...)
		}
	case *ast.IncDecStmt:
		fields = append(fields, fieldOf(s.X))
	case *ast.SendStmt:
		fields = append(fields, fieldOf(s.Chan))
	case *ast.ExprStmt:
		fields = append(fields, fieldOf(targetOf(s.X)))
	}
	return fields
}

// keysOf returns the fields that an expression names, if it is the literal of a struct.
func keysOf(e ast.Expr) (fields []string) {
	if literal, ok := e.(*ast.CompositeLit); ok {
		for _, element := range literal.Elts {
			if pair, ok := element.(*ast.KeyValueExpr); ok {
				if key, ok := pair.Key.(*ast.Ident); ok {
					fields = append(fields, key.Name)
				}
			}
		}
	}
	return fields
}

// targetOf returns what a receive, a call of close or delete, or an atomic operation changes. Otherwise it returns nil.
func targetOf(e ast.Expr) ast.Expr {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return e
	}
	selector, selects := call.Fun.(*ast.SelectorExpr)
	switch {
	case len(call.Args) == 0:
	case isName(call.Fun, "close"), isName(call.Fun, "delete"), selects && isName(selector.X, "atomic"):
		return call.Args[0]
	case isMethod(call.Fun, "Store"), isMethod(call.Fun, "Add"):
		return selector.X
	}
	return nil
}

// fieldOf returns the field in x.field, x.field[i], &x.field or <-x.field, and else "".
func fieldOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.IndexExpr:
		return fieldOf(e.X)
	case *ast.UnaryExpr:
		return fieldOf(e.X)
	}
	return ""
}

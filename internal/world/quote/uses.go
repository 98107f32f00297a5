package quote

// This file finds the state that a statement may share with other goroutines. It goes by names alone, without types.

import (
	"go/ast"
	"go/token"
	"slices"
)

// Uses are the names in a statement, as trace.Site has them.
type Uses struct{ Reads, Writes, Locals, Assigns []string }

// Uses returns those of a statement's head. A call such as q.items.Push(x) counts as a write if its result is not
// used, since it is made for its effect.
func (s *Statement) Uses() (u Uses) {
	local := declaredIn(s.function)
	add := func(shared, own *[]string, e ast.Expr) {
		name, to := sharedName(e, local), shared
		if id, ok := e.(*ast.Ident); ok && name == "" {
			name, to = id.Name, own
		}
		if name != "" && name != "_" && !slices.Contains(*to, name) {
			*to = append(*to, name)
		}
	}
	end, _ := parts(s.node)
	var visit func(n ast.Node) bool
	visit = func(n ast.Node) bool {
		if n == nil || n.Pos() >= end {
			return false
		}
		for _, e := range written(n) {
			add(&u.Writes, &u.Assigns, e)
		}
		switch n := n.(type) {
		case *ast.FuncLit, *ast.DeferStmt:
			return false
		case *ast.KeyValueExpr:
			ast.Inspect(n.Value, visit)
			return false
		case *ast.SelectorExpr:
			add(&u.Reads, &u.Locals, n)
			ast.Inspect(n.X, visit)
			return false
		case *ast.Ident:
			add(&u.Reads, &u.Locals, n)
		}
		return true
	}
	ast.Inspect(s.node, visit)
	return u
}

// IsBlind reports whether a statement is a call whose result is not used.
func (s *Statement) IsBlind() bool { return blindCall(s.node) != nil }

func blindCall(n ast.Node) *ast.CallExpr {
	s, ok := n.(*ast.ExprStmt)
	if !ok {
		return nil
	}
	call, _ := s.X.(*ast.CallExpr)
	return call
}

// written returns what a node itself may change.
func written(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.CallExpr:
		return lent(n)
	}
	call := blindCall(n)
	if call == nil {
		return nil
	}
	if isName(call.Fun, "delete") || isName(call.Fun, "clear") || isName(call.Fun, "copy") {
		return call.Args[:min(len(call.Args), 1)]
	}
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && fieldOf(method.X) != "" {
		return []ast.Expr{method.X}
	}
	return nil
}

// lent returns the variables whose addresses a call gets. The runtime knows better what package atomic does with them.
func lent(call *ast.CallExpr) (all []ast.Expr) {
	if function, ok := call.Fun.(*ast.SelectorExpr); ok && isName(function.X, "atomic") {
		return nil
	}
	for _, argument := range call.Args {
		if address, ok := argument.(*ast.UnaryExpr); ok && address.Op == token.AND {
			all = append(all, address.X)
		}
	}
	return all
}

// sharedName returns ".name" for a field or a part of one, "name" for a variable that is not local, and else "".
func sharedName(e ast.Expr, local map[string]bool) string {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return "." + e.Sel.Name
	case *ast.IndexExpr:
		return sharedName(e.X, local)
	case *ast.SliceExpr:
		return sharedName(e.X, local)
	case *ast.StarExpr:
		return sharedName(e.X, local)
	case *ast.Ident:
		if !local[e.Name] {
			return e.Name
		}
	}
	return ""
}

// declaredIn returns the names that only one call of a function can see. Those that one of its function literals
// changes may be shared.
func declaredIn(function ast.Node) map[string]bool {
	names := map[string]bool{"_": true}
	var literals []ast.Node
	ast.Inspect(function, func(n ast.Node) bool {
		if _, ok := n.(*ast.FuncLit); ok && n != function {
			literals = append(literals, n)
			return false
		}
		for _, id := range declaredBy(n) {
			names[id.Name] = true
		}
		return true
	})
	for _, literal := range literals {
		own := declaredIn(literal)
		for n := range ast.Preorder(literal) {
			for _, e := range written(n) {
				if name := sharedName(e, own); name != "err" { // deferred calls change that, and it is everywhere
					delete(names, name)
				}
			}
		}
	}
	return names
}

func declaredBy(n ast.Node) (names []*ast.Ident) {
	var left []ast.Expr
	switch n := n.(type) {
	case *ast.Field:
		return n.Names
	case *ast.ValueSpec:
		return n.Names
	case *ast.RangeStmt:
		left = []ast.Expr{n.Key, n.Value}
	case *ast.AssignStmt:
		if n.Tok == token.DEFINE {
			left = n.Lhs
		}
	}
	for _, e := range left {
		if id, ok := e.(*ast.Ident); ok {
			names = append(names, id)
		}
	}
	return names
}

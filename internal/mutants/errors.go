package mutants

import (
	"fmt"
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// This file knows what statements do with errors. It has the mutant that returns one which the program drops.

// heed lets a statement return the error of its call, if the statements after it never look at that.
func (w *writer) heed(s ast.Stmt, at uint32, after []ast.Stmt) {
	a, ok := s.(*ast.AssignStmt)
	if !ok || !w.mutate || len(a.Rhs) != 1 {
		return
	}
	_, call := a.Rhs[0].(*ast.CallExpr)
	last, ok := a.Lhs[len(a.Lhs)-1].(*ast.Ident)
	zeros, returns := zerosBeforeError(w.results)
	if !call || !ok || !returns {
		return
	}
	name := last.Name
	switch {
	case name == "_" && a.Tok == token.DEFINE:
		name = fmt.Sprintf("simDropped%d_", at) // it ends with the underscore that is there
		w.insert(last.Pos(), "%s", strings.TrimSuffix(name, "_"))
	case !namesError(last) || !overwritten(name, after):
		return
	}
	w.mutant(at, Heed)
	w.insert(s.End(), "; if simErr := simHeed(%d, %s); simErr != nil { return %ssimErr }", at, name, zeros)
}

// overwritten reports whether some statements set a variable before they read it.
func overwritten(name string, list []ast.Stmt) bool {
	is := func(e ast.Expr) bool {
		id, ok := e.(*ast.Ident)
		return ok && id.Name == name
	}
	mentions := func(n ast.Node) (found bool) {
		ast.Inspect(n, func(n ast.Node) bool {
			e, ok := n.(ast.Expr)
			found = found || ok && is(e)
			return !found
		})
		return found
	}
	for _, s := range list {
		if i, ok := s.(*ast.IfStmt); ok && i.Init != nil && mentions(i.Init) {
			s = i.Init
		}
		if mentions(s) {
			a, ok := s.(*ast.AssignStmt)
			return ok && slices.ContainsFunc(a.Lhs, is) && !slices.ContainsFunc(a.Rhs, func(e ast.Expr) bool {
				return mentions(e)
			})
		}
	}
	return false
}

// zerosBeforeError returns the zero values of a function's results before the last, each with a comma. It reports
// whether the last is an error, and the others can be written without knowing their types.
func zerosBeforeError(results *ast.FieldList) (zeros string, ok bool) {
	if results.NumFields() == 0 {
		return "", false
	}
	var all []string
	for _, f := range results.List {
		all = append(all, slices.Repeat([]string{zeroOf(f.Type)}, max(len(f.Names), 1))...)
	}
	last, named := results.List[len(results.List)-1].Type.(*ast.Ident)
	if !named || last.Name != "error" || slices.Contains(all, "") {
		return "", false
	}
	all[len(all)-1] = ""
	return strings.Join(all, ", "), true
}

// zeroOf returns the zero value of a type, or "" if its text does not tell.
func zeroOf(t ast.Expr) string {
	switch t := t.(type) {
	case *ast.StarExpr, *ast.MapType, *ast.ChanType, *ast.FuncType, *ast.InterfaceType:
		return "nil"
	case *ast.ArrayType:
		if t.Len == nil {
			return "nil"
		}
	case *ast.Ident:
		switch strings.TrimRight(t.Name, "0123456789") {
		case "int", "uint", "float", "byte", "rune":
			return "0"
		}
		return map[string]string{"error": "nil", "any": "nil", "bool": "false", "string": `""`}[t.Name]
	}
	return ""
}

package catalogue

import (
	"go/ast"
	"maps"
	"slices"
)

// A closure is a function literal, or the name of a function, with the nodes around it.
type closure struct {
	code  ast.Expr
	outer []ast.Node
}

// closuresIn returns all functions that a local variable may hold, or nil if they are not known. It may be
// declared with one, or be the parameter through which a helper gets the body of a test.
func (f *testFiles) closuresIn(v *variable, name string) []closure {
	if v.stack == nil {
		return nil
	}
	scope := v.stack[len(v.stack)-1]
	if _, others := callsOf(name, scope); others > 1 { // one is its declaration
		return nil
	}
	if literal, ok := v.value.(*ast.FuncLit); ok {
		return []closure{{literal, slices.Clone(v.stack)}}
	}
	helper, ok := scope.(*ast.FuncDecl)
	if _, isFunc := v.typ.(*ast.FuncType); !ok || !isFunc || helper.Recv != nil {
		return nil
	}
	var parameters []string
	for _, field := range helper.Type.Params.List {
		for _, id := range field.Names {
			parameters = append(parameters, id.Name)
		}
	}
	return f.argumentsOf(helper.Name.Name, slices.Index(parameters, name))
}

// argumentsOf returns the i-th argument of each call of a function, or nil if any of them is not known.
func (f *testFiles) argumentsOf(function string, i int) (list []closure) {
	mentions := 0
	for _, file := range slices.Sorted(maps.Keys(f.byName)) {
		calls, others := callsOf(function, f.byName[file])
		mentions += others
		for _, stack := range calls {
			arguments := stack[len(stack)-1].(*ast.CallExpr).Args
			if i < 0 || i >= len(arguments) {
				return nil
			}
			switch arguments[i].(type) {
			case *ast.FuncLit, *ast.Ident:
				list = append(list, closure{arguments[i], stack})
			default:
				return nil
			}
		}
	}
	if mentions > 1 { // one is its declaration
		return nil
	}
	return list
}

// callsOf returns the calls of a name within some code, each after the nodes around it, and how often the
// name occurs otherwise.
func callsOf(name string, code ast.Node) (calls [][]ast.Node, others int) {
	ast.PreorderStack(code, nil, func(n ast.Node, stack []ast.Node) bool {
		if id, ok := n.(*ast.Ident); !ok || id.Name != name {
			return true
		}
		if call, ok := stack[len(stack)-1].(*ast.CallExpr); ok && call.Fun == n {
			calls = append(calls, slices.Clone(stack))
		} else {
			others++
		}
		return true
	})
	return calls, others
}

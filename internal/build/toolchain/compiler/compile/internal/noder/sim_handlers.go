//go:build ignore

package noder

import (
	"cmd/compile/internal/base"
	"cmd/compile/internal/ir"
	"cmd/compile/internal/syntax"
)

// Many tests call an HTTP handler without any socket. So that a world can notice such requests too, each function or
// method of the program with the signature of a handler begins with this statement:
//
//	if http.SimWatches(r) { http.SimServe(thisFunction, w, r); return }

// simHTTP is the name under which that statement finds net/http. No source can declare it.
const simHTTP = "·http"

// simWatchHandlers adds the statement to the handlers of some files, before their types are checked.
func simWatchHandlers(noders []*noder) {
	if ir.SimKindOf(base.Ctxt.Pkgpath) != ir.SimProgram {
		return
	}
	for _, p := range noders {
		imported, name := simImportOfHTTP(p.file)
		if imported == nil {
			continue
		}
		isChanged := simWatchRouter(p.file)
		for _, decl := range p.file.DeclList {
			if f, ok := decl.(*syntax.FuncDecl); ok && simIsHandler(f, name) {
				isChanged = true
				simWatchHandler(f)
			}
		}
		if isChanged {
			again := &syntax.ImportDecl{LocalPkgName: syntax.NewName(imported.Pos(), simHTTP), Path: imported.Path}
			again.SetPos(imported.Pos())
			p.file.DeclList = append([]syntax.Decl{again}, p.file.DeclList...)
		}
	}
}

// simImportOfHTTP returns the declaration by which a file imports net/http, or nil, and its name there.
func simImportOfHTTP(file *syntax.File) (*syntax.ImportDecl, string) {
	for _, decl := range file.DeclList {
		d, ok := decl.(*syntax.ImportDecl)
		switch {
		case !ok || d.Path == nil || d.Path.Value != `"net/http"`:
		case d.LocalPkgName == nil:
			return d, "http"
		default:
			return d, d.LocalPkgName.Value
		}
	}
	return nil, ""
}

func simIsHandler(f *syntax.FuncDecl, http string) bool {
	params := f.Type.ParamList
	if f.Body == nil || f.Name.Value == "_" || f.TParamList != nil || len(params) != 2 || f.Type.ResultList != nil {
		return false
	}
	isType := func(x syntax.Expr, name string) bool {
		selector, ok := x.(*syntax.SelectorExpr)
		if !ok {
			return false
		}
		pkg, ok := selector.X.(*syntax.Name)
		return ok && pkg.Value == http && selector.Sel.Value == name
	}
	for _, param := range params {
		if param.Name != nil && param.Name.Value == f.Name.Value { // the function could not name itself
			return false
		}
	}
	pointer, ok := params[1].Type.(*syntax.Operation)
	return ok && pointer.Op == syntax.Mul && pointer.Y == nil && isType(pointer.X, "Request") &&
		isType(params[0].Type, "ResponseWriter")
}

// simWatchHandler gives the statement the position of the function's first one, so that no line is new.
func simWatchHandler(f *syntax.FuncDecl) {
	pos := f.Body.Rbrace
	if len(f.Body.List) > 0 {
		pos = syntax.StartPos(f.Body.List[0])
	}
	use := func(field *syntax.Field, otherwise string) syntax.Expr {
		if field.Name == nil || field.Name.Value == "_" {
			field.Name = syntax.NewName(field.Pos(), otherwise)
		}
		return syntax.NewName(pos, field.Name.Value)
	}
	var handler syntax.Expr = syntax.NewName(pos, f.Name.Value)
	if f.Recv != nil {
		handler = simSelector(pos, use(f.Recv, "·receiver"), f.Name.Value)
	}
	w, r := f.Type.ParamList[0], f.Type.ParamList[1]
	serve := simAt(pos, &syntax.ExprStmt{X: simCallOfHTTP(pos, "SimServe", handler, use(w, "·w"), use(r, "·r"))})
	then := simAt(pos, &syntax.BlockStmt{List: []syntax.Stmt{serve, simAt(pos, new(syntax.ReturnStmt))}, Rbrace: pos})
	watch := simAt(pos, &syntax.IfStmt{Cond: simCallOfHTTP(pos, "SimWatches", use(r, "·r")), Then: then})
	f.Body.List = append([]syntax.Stmt{watch}, f.Body.List...)
}

func simSelector(pos syntax.Pos, x syntax.Expr, name string) syntax.Expr {
	return simAt(pos, &syntax.SelectorExpr{X: x, Sel: syntax.NewName(pos, name)})
}

func simCallOfHTTP(pos syntax.Pos, name string, args ...syntax.Expr) syntax.Expr {
	return simAt(pos, &syntax.CallExpr{Fun: simSelector(pos, syntax.NewName(pos, simHTTP), name), ArgList: args})
}

func simAt[N syntax.Node](pos syntax.Pos, n N) N {
	n.SetPos(pos)
	return n
}

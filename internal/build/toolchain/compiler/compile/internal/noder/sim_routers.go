//go:build ignore

package noder

import (
	"cmd/compile/internal/base"
	"cmd/compile/internal/syntax"
	"slices"
)

// Gin and version 4 of echo keep the pattern of a route in a context of their own, which no HTTP
// handler gets. So the method of that context which they call after routing begins with a statement
// like this:
//
//	http.SimRouted(c.Request, c.FullPath())

// A simRouter has the names that the statement needs. Apart from the receiver, all are public API.
type simRouter struct {
	receiver, method string
	// request and pattern are selected from the receiver. Each is a method, or else a field.
	request, pattern string
}

var simRouters = map[string]simRouter{
	"github.com/gin-gonic/gin":    {receiver: "Context", method: "Next", request: "Request", pattern: "FullPath"},
	"github.com/labstack/echo/v4": {receiver: "context", method: "Handler", request: "Request", pattern: "Path"},
}

// simWatchRouter adds the statement if a file declares the context of a router, and reports whether
// it has.
func simWatchRouter(file *syntax.File) bool {
	router, ok := simRouters[base.Ctxt.Pkgpath]
	if !ok {
		return false
	}
	f := simMethodIn(file, router.receiver, router.method)
	if f == nil || simMethodIn(file, router.receiver, router.pattern) == nil { // as in gin before 1.5
		return false
	}
	pos := syntax.StartPos(f.Body.List[0])
	member := func(name string) syntax.Expr {
		x := simSelector(pos, syntax.NewName(pos, f.Recv.Name.Value), name)
		if simMethodIn(file, router.receiver, name) == nil {
			return x
		}
		return simAt(pos, &syntax.CallExpr{Fun: x})
	}
	call := simCallOfHTTP(pos, "SimRouted", member(router.request), member(router.pattern))
	f.Body.List = slices.Insert(f.Body.List, 0, syntax.Stmt(simAt(pos, &syntax.ExprStmt{X: call})))
	return true
}

// simMethodIn returns a method that has statements and a named pointer as its receiver, or nil.
func simMethodIn(file *syntax.File, receiver, name string) *syntax.FuncDecl {
	for _, decl := range file.DeclList {
		f, ok := decl.(*syntax.FuncDecl)
		switch {
		case !ok || f.Name.Value != name:
		case f.Recv == nil || f.Recv.Name == nil:
		case f.Body == nil || len(f.Body.List) == 0:
		case syntax.String(f.Recv.Type) == "*"+receiver:
			return f
		}
	}
	return nil
}

package quote

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// A Handler is a branch that runs after an error. Its line is that of its if, else or case.
type Handler struct {
	Line int
	// Body has the first and the last line of its body, and Func those of the function around it.
	Body, Func [2]int
}

// Handlers returns those of a source file. It returns none if the file is generated or can't be read.
func Handlers(path string) []Handler {
	return handlersIn(strings.Join(outside.SourceLines(path), "\n"))
}

func handlersIn(text string) (all []Handler) {
	set := token.NewFileSet()
	tree, err := parser.ParseFile(set, "", text, parser.SkipObjectResolution|parser.ParseComments)
	if err != nil || ast.IsGenerated(tree) {
		return nil
	}
	line := func(p token.Pos) int { return set.PositionFor(p, false).Line }
	ast.PreorderStack(tree, nil, func(n ast.Node, stack []ast.Node) bool {
		begin, body := handled(n)
		// The compiler marks no body that is empty, or that stands on the line of its condition.
		i := slices.IndexFunc(body, doesSomething)
		if i < 0 || line(body[i].Pos()) == line(begin) {
			return true
		}
		h := Handler{Line: line(begin), Body: [2]int{line(begin) + 1, line(body[len(body)-1].End())}}
		for _, outer := range stack {
			switch outer.(type) {
			case *ast.FuncDecl, *ast.FuncLit:
				h.Func = [2]int{line(outer.Pos()), line(outer.End())}
			}
		}
		all = append(all, h)
		return true
	})
	return all
}

// handled returns the statements that a node runs after an error, and where their block begins.
func handled(n ast.Node) (token.Pos, []ast.Stmt) {
	switch n := n.(type) {
	case *ast.CaseClause:
		if slices.ContainsFunc(n.List, findsError) {
			return n.Colon, n.Body
		}
	case *ast.IfStmt:
		if findsError(n.Cond) {
			return n.Body.Lbrace, n.Body.List
		}
		other, ok := n.Else.(*ast.BlockStmt)
		if c, _ := n.Cond.(*ast.BinaryExpr); ok && c != nil && c.Op == token.EQL && isError(c.X) && isName(c.Y, "nil") {
			return other.Lbrace, other.List
		}
	}
	return token.NoPos, nil
}

// findsError reports whether a condition asks for an error, as "err != nil" and "errors.Is(err, x)"
// do. The source is read without types, so it goes by Go's custom of naming errors.
func findsError(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.BinaryExpr:
		switch e.Op {
		case token.LAND, token.LOR:
			return findsError(e.X) || findsError(e.Y)
		case token.NEQ:
			return isError(e.X) && isName(e.Y, "nil")
		case token.EQL:
			return isError(e.X) && !isName(e.Y, "nil")
		}
	case *ast.CallExpr:
		return slices.ContainsFunc(e.Args, isError)
	}
	return false
}

func isError(e ast.Expr) bool {
	if field, ok := e.(*ast.SelectorExpr); ok {
		e = field.Sel
	}
	id, ok := e.(*ast.Ident)
	return ok && (strings.HasPrefix(id.Name, "err") || strings.HasSuffix(strings.ToLower(id.Name), "err"))
}

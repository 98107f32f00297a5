package mutants

import (
	"bytes"
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// This file has the mutants that add what a program may lack: a signal, a wait, an order among channels, another value.

// before adds what runs before a statement.
func (w *writer) before(s ast.Stmt, at uint32) {
	if !w.mutate {
		return
	}
	if x := w.receiver(s, "Wait"); x != nil {
		w.insert(s.Pos(), "simWaits(&%s); ", w.source(x))
	}
	switch s := s.(type) {
	case *ast.SelectStmt:
		w.yields(s, at)
	case *ast.GoStmt:
		if _, literal := s.Call.Fun.(*ast.FuncLit); !literal && w.oneLine(s) {
			w.mutant(at, Await)
			w.insert(s.Pos(), "if simIs(%d, %d) { %s } else { ", at, Await, w.source(s.Call))
			w.insert(s.End(), " }")
		}
	case *ast.ReturnStmt:
		for _, v := range w.variants(s) {
			w.insert(s.Pos(), "if simLess(%d) { %s }; ", v.point, v.text)
		}
	case *ast.AssignStmt:
		if s.Tok != token.DEFINE {
			for _, v := range w.variants(s) {
				w.insert(s.Pos(), "if simLess(%d) { %s } else { ", v.point, v.text)
				w.insert(s.End(), " }")
			}
		} else if plain(s) {
			for _, v := range w.variants(s) {
				w.insert(s.End(), "; if simLess(%d) { %s }", v.point, strings.Replace(v.text, ":=", "=", 1))
			}
		}
	}
}

// after adds what runs after a statement that can be left out.
func (w *writer) after(s ast.Stmt, at uint32) {
	if cond := w.receiver(s, "Signal"); cond != nil {
		w.mutant(at, Wake)
		w.insert(s.End(), "; simWake(%d, %s)", at, w.source(cond))
	}
	if lock := w.receiver(s, "Unlock"); lock != nil && bytes.Contains(w.text, []byte(".Wait()")) {
		w.mutant(at, Rouse)
		w.insert(s.End(), "; simRouse(%d, &%s)", at, w.source(lock))
	}
}

// receiver returns the variable or field whose method a statement calls without arguments, or nil.
func (w *writer) receiver(s ast.Stmt, method string) ast.Expr {
	e, ok := s.(*ast.ExprStmt)
	if !ok {
		return nil
	}
	call, ok := e.X.(*ast.CallExpr)
	if !ok || len(call.Args) > 0 {
		return nil
	}
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || f.Sel.Name != method || !w.variable(f.X) {
		return nil
	}
	return f.X
}

// variable reports whether an expression is a variable or a field of one, and stands on one line.
func (w *writer) variable(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return w.oneLine(e) && w.variable(e.X)
	case *ast.Ident:
		return !slices.ContainsFunc(w.imports, func(i *ast.ImportSpec) bool {
			return i.Name != nil && i.Name.Name == e.Name || strings.HasSuffix(i.Path.Value, "/"+e.Name+`"`)
		})
	}
	return false
}

func (w *writer) oneLine(n ast.Node) bool { return w.file.Line(n.Pos()) == w.file.Line(n.End()) }

// yields lets each case that only waits for a signal, such as that of an end, give way to the other channels.
func (w *writer) yields(s *ast.SelectStmt, at uint32) {
	labelled := false
	for _, c := range s.Body.List {
		c := c.(*ast.CommClause)
		if _, signal := c.Comm.(*ast.ExprStmt); !signal {
			continue
		}
		var values []string
		for _, other := range s.Body.List {
			if ch := received(other.(*ast.CommClause).Comm); other != c && w.variable(ch) {
				values = append(values, "len("+string(w.source(ch))+")")
			}
		}
		if len(values) == 0 {
			continue
		}
		if !labelled {
			w.insert(s.Pos(), "simAgain%d: ", at)
			labelled = true
		}
		n := w.point(c.Pos(), false)
		w.mutant(n, Yield)
		w.insert(c.Colon+1, " if simYield(%d, %s) { goto simAgain%d }; ", n, strings.Join(values, "+"), at)
	}
}

// received returns the channel from which a case of a select statement receives, or nil.
func received(comm ast.Stmt) ast.Expr {
	var e ast.Expr
	switch s := comm.(type) {
	case *ast.ExprStmt:
		e = s.X
	case *ast.AssignStmt:
		e = s.Rhs[0]
	}
	if u, ok := e.(*ast.UnaryExpr); ok {
		return u.X
	}
	return nil
}

// A variant is a statement that lacks one operand.
type variant struct {
	point uint32
	text  string
}

// variants returns a statement without each "+ 1", "- 1" and "| flag" in turn, if it can be written twice.
func (w *writer) variants(s ast.Stmt) (all []variant) {
	var sums []*ast.BinaryExpr
	twice := w.oneLine(s)
	ast.Inspect(s, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit, *ast.ArrayType:
			twice = false
		case *ast.IndexExpr:
			last, ok := n.Index.(*ast.BinaryExpr)
			return !ok || last.Op != token.SUB // behind the last element is a panic, or an error of the compiler
		case *ast.BinaryExpr:
			one, ok := n.Y.(*ast.BasicLit)
			if n.Op == token.OR || ok && one.Value == "1" && (n.Op == token.ADD || n.Op == token.SUB) && !shifts(n.X) {
				sums = append(sums, n)
			}
		}
		return twice
	})
	if !twice {
		return nil
	}
	text := string(w.source(s))
	for _, sum := range sums {
		from, to := sum.X.End()-s.Pos(), sum.End()-s.Pos()
		n := w.point(s.Pos(), false)
		w.Points[n].Part = strings.TrimSpace(text[from:to])
		w.mutant(n, Less)
		all = append(all, variant{n, text[:from] + text[to:]})
	}
	return all
}

// shifts reports whether an expression is like 1<<32, which may fit its type only when 1 is subtracted.
func shifts(e ast.Expr) bool {
	b, ok := ast.Unparen(e).(*ast.BinaryExpr)
	return ok && b.Op == token.SHL
}

package quote

// This file finds what a caller does with the error of a call. No branch marks the place at which an error is dropped,
// so only the source can show it.

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// A Position is a line of a source file.
type Position struct {
	Path string
	Line int
}

// A Treatment is what a caller does with an error.
type Treatment int

// The treatments.
const (
	Examined  Treatment = iota // the caller looks at the error, or the source does not tell
	Returned                   // it returns the error without a look
	Discarded                  // it does not keep the error, or overwrites it
	Bypassed                   // it goes on with the other results or without them, and has no code for an error
	Unasked                    // the callee keeps the error for its method Err, as sql.Rows does
)

// A Call is a statement that calls a function in which an error arises.
type Call struct {
	Treatment Treatment
	Text      string
	// Check is the call that would return an Unasked error, such as "rows.Err()".
	Check string
}

// Call returns the statement at one position, which has called the function around another.
func (all Files) Call(at, inCallee Position) Call {
	callee, s := all.read(inCallee.Path).declaration(inCallee.Line), all.Statement(at.Path, at.Line, 0, false)
	if s == nil || callee == nil {
		return Call{}
	}
	c := Call{Text: s.Text()}
	switch call := s.callOf(callee.Name.Name); {
	case call == nil, all.isFlushedLater(at, call):
	case hasResult(callee.Type, "error"):
		c.Treatment = s.treatment(call)
	case hasResult(callee.Type, "bool") && all.read(inCallee.Path).hasErrMethod(callee):
		if method, ok := call.Fun.(*ast.SelectorExpr); ok {
			c.Treatment, c.Text, c.Check = Unasked, s.file.source(call), s.file.source(method.X)+".Err()"
		}
	}
	return c
}

// isFlushedLater reports whether a call writes to a buffer that is flushed later, which then returns the error again.
func (all Files) isFlushedLater(at Position, call *ast.CallExpr) bool {
	writers := slices.Clone(call.Args[:min(len(call.Args), 1)]) // as in fmt.Fprintln
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && method.Sel.Name != "Flush" {
		writers = append(writers, method.X)
	}
	return slices.ContainsFunc(writers, func(w ast.Expr) bool {
		return all.HasLater(at, all.read(at.Path).source(w)+".Flush()")
	})
}

// HasLater reports whether the function around a position has some code on a later line.
func (all Files) HasLater(at Position, code string) bool {
	f := all.read(at.Path)
	function := f.declaration(at.Line)
	if function == nil {
		return false
	}
	return strings.Contains(f.text[f.lines.Offset(f.lines.LineStart(at.Line)):f.lines.Offset(function.End())], code)
}

// declaration returns the function around a line, or nil.
func (f *file) declaration(line int) *ast.FuncDecl {
	if f.tree == nil {
		return nil
	}
	for _, d := range f.tree.Decls {
		if function, ok := d.(*ast.FuncDecl); ok && f.line(d.Pos()) <= line && line <= f.line(d.End()) {
			return function
		}
	}
	return nil
}

func (f *file) source(n ast.Node) string { return f.show(n.Pos(), n.End(), n, maxStatementLen) }

// hasResult reports whether the last result of a function has some type.
func hasResult(function *ast.FuncType, name string) bool {
	return function.Results.NumFields() > 0 && isName(function.Results.List[len(function.Results.List)-1].Type, name)
}

// hasErrMethod reports whether the receiver of a method has a method Err too.
func (f *file) hasErrMethod(method *ast.FuncDecl) bool {
	return method.Recv.NumFields() == 1 && slices.ContainsFunc(f.tree.Decls, func(d ast.Decl) bool {
		other, ok := d.(*ast.FuncDecl)
		return ok && other.Name.Name == "Err" && other.Recv.NumFields() == 1 &&
			f.source(other.Recv.List[0].Type) == f.source(method.Recv.List[0].Type)
	})
}

// callOf returns the call of a function in the head of a statement, or nil.
func (s *Statement) callOf(name string) *ast.CallExpr {
	end, _ := parts(s.node)
	for n := range ast.Preorder(s.node) {
		if call, ok := n.(*ast.CallExpr); ok && n.Pos() < end && (isName(call.Fun, name) || isMethod(call.Fun, name)) {
			return call
		}
	}
	return nil
}

func (s *Statement) treatment(call *ast.CallExpr) Treatment {
	switch n := s.node.(type) {
	case *ast.ExprStmt:
		if n.X == call {
			return Discarded
		}
	case *ast.ReturnStmt:
		if n.Results[len(n.Results)-1] == call {
			return Returned
		}
	case *ast.IfStmt:
		init, ok := n.Init.(*ast.AssignStmt)
		goesOn := n.Else == nil && !mayLeave(n.Body.List)
		if ok && init.Tok == token.DEFINE && goesOn && s.file.source(n.Cond) == errorOf(init, call)+" == nil" {
			return Bypassed
		}
	case *ast.AssignStmt:
		switch name := errorOf(n, call); {
		case name == "_" && !isName(n.Lhs[0], "_"):
			return Bypassed
		case name != "":
			return s.nextUse(name)
		}
	}
	return Examined
}

// errorOf returns the variable to which a statement assigns the last result of a call, or "".
func errorOf(a *ast.AssignStmt, call *ast.CallExpr) string {
	if variable, ok := a.Lhs[len(a.Lhs)-1].(*ast.Ident); ok && a.Rhs[len(a.Rhs)-1] == call {
		return variable.Name
	}
	return ""
}

// nextUse returns what the rest of a block does first with the error that a statement has assigned to a variable.
func (s *Statement) nextUse(name string) Treatment {
	if name == "_" {
		return Discarded
	}
	isVariable := func(e ast.Expr) bool { return isName(e, name) }
	readsVariable := func(e ast.Expr) bool { return mentions(e, name) }
	for next := s.next; next != nil; next = next.next {
		switch n := next.node.(type) {
		case *ast.ReturnStmt:
			if slices.ContainsFunc(n.Results, isVariable) {
				return Returned
			}
		case *ast.AssignStmt:
			if slices.ContainsFunc(n.Lhs, isVariable) && !slices.ContainsFunc(n.Rhs, readsVariable) {
				return Discarded
			}
		}
		if mentions(next.node, name) || mayLeave([]ast.Stmt{next.node}) {
			break
		}
	}
	return Examined
}

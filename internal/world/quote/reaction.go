package quote

// This file judges the statements that a function has run since one of its calls has returned an error.

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// A Reaction is the statements that a function runs after an error. The first one has the call that has failed.
type Reaction []Executed

// variable returns the one that has the error, or "".
func (r Reaction) variable() string {
	first := r[0].node
	if s, ok := first.(*ast.IfStmt); ok {
		first = s.Init
	}
	if a, ok := first.(*ast.AssignStmt); ok {
		if id, ok := a.Lhs[len(a.Lhs)-1].(*ast.Ident); ok && id.Name != "_" {
			return id.Name
		}
	}
	return ""
}

// HasReturned reports whether the function has come to a return statement.
func (r Reaction) HasReturned() bool { return len(r) > 0 && r[len(r)-1].Returns() }

// Finished adds the statements from one on to the end of the function. If no note follows a jump, its loop is over.
func (r Reaction) Finished(from *Statement) Reaction {
	for from != nil {
		ran := from.Until(nil)
		if ran == nil {
			break
		}
		r, from = append(r, ran...), ran[len(ran)-1].afterJump()
	}
	return r
}

// afterJump returns what follows the statement that a plain break or continue leaves, and else nil.
func (s *Statement) afterJump() *Statement {
	jump, ok := s.node.(*ast.BranchStmt)
	if !ok || jump.Label != nil || jump.Tok == token.FALLTHROUGH {
		return nil
	}
	for outer := s.parent; outer != nil; outer = outer.parent {
		if outer.isLoop() || outer.isCase() && jump.Tok == token.BREAK {
			return outer.successor(nil)
		}
	}
	return nil
}

// FindsNoError reports whether the function checks for an error at once, and there is none. The error has then been
// lost further down, perhaps to a retry in the standard library.
func (r Reaction) FindsNoError() bool {
	return r[:min(len(r), 2)].checks("false") || len(r) > 1 && r[1].Outcome == "case nil"
}

// Catches reports whether the function checks for an error, and finds it.
func (r Reaction) Catches() bool { return r.checks("true") }

func (r Reaction) checks(outcome string) bool {
	return slices.ContainsFunc(r, func(s Executed) bool {
		n, ok := s.node.(*ast.IfStmt)
		return ok && s.Outcome == outcome && s.file.source(n.Cond) == r.variable()+" != nil"
	})
}

// MayReturnError reports whether a function that has ended may have given the error to its caller.
func (r Reaction) MayReturnError() bool {
	if len(r) == 0 {
		return true
	}
	last := r[len(r)-1]
	function, _ := enclosing([]ast.Node{last.function})
	s, ok := last.node.(*ast.ReturnStmt)
	switch {
	case r.overwrites(), r.callsAgain():
		return false
	case errorResult(function) != "" && defersClosure(last.function), last.setsOuterResult(r.variable()):
		return true
	case !ok || s.Results == nil:
		return function.Results.NumFields() > 0
	case hasResult(function, "error"):
		result := s.Results[len(s.Results)-1]
		return !isName(result, "nil") && !r.isOtherCall(last, result)
	}
	// The call may have stored the error in an argument, as in "_ = process(cmd); return cmd".
	result, isVariable := s.Results[0].(*ast.Ident)
	isArgument := isVariable && r.variable() == "" && mentions(r[0].node, result.Name)
	return len(r) == 1 || mentions(s, r.variable()) || isArgument
}

// defersClosure reports whether a function defers one that could set its results.
func defersClosure(function ast.Node) bool {
	for n := range ast.Preorder(function) {
		if d, ok := n.(*ast.DeferStmt); ok {
			if _, ok := d.Call.Fun.(*ast.FuncLit); ok {
				return true
			}
		}
	}
	return false
}

// setsOuterResult reports whether a statement is in a closure, and a variable is the result of the function around it.
func (s *Statement) setsOuterResult(name string) bool {
	outer := s.file.declaration(s.Line)
	return outer != nil && outer != s.function && name != "" && errorResult(outer.Type) == name
}

// HandsOn reports whether the function sends the error or stores it, so that others may still see it.
func (r Reaction) HandsOn() bool {
	return slices.ContainsFunc(r, func(s Executed) bool {
		isCall := s.Statement == r[0].Statement
		switch n := s.node.(type) {
		case *ast.SendStmt:
			return isCall || mentions(n.Value, r.variable())
		case *ast.AssignStmt:
			_, toVariable := n.Lhs[len(n.Lhs)-1].(*ast.Ident)
			keeps := n.Tok == token.ASSIGN && mentions(n.Rhs[len(n.Rhs)-1], r.variable()) // as in errors.Join
			return keeps || isCall && !toVariable
		}
		return false
	})
}

// callsAgain reports whether a loop has come back to the call, so that any error which is returned is a later one.
func (r Reaction) callsAgain() bool {
	return slices.ContainsFunc(r[1:], func(s Executed) bool { return s.Statement == r[0].Statement })
}

// overwrites reports whether the variable of the error gets the result of another call.
func (r Reaction) overwrites() bool {
	return slices.ContainsFunc(r[1:], func(s Executed) bool {
		a, ok := s.node.(*ast.AssignStmt)
		return ok && a.Tok == token.ASSIGN && (Reaction{s}).variable() == r.variable() && r.isOtherCall(s, a.Rhs[0])
	})
}

// isOtherCall reports whether an expression in a statement is a call that has nothing to do with the error.
func (r Reaction) isOtherCall(s Executed, e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok || r.variable() == "" || mentions(call, r.variable()) {
		return false
	}
	return !strings.Contains(strings.ToLower(s.file.source(call.Fun)), "err") // as in fmt.Errorf
}

// Summary quotes a few of the statements: the call, those that name its error, the first in the branch of such a
// statement, and the jump or return that ends the matter.
func (r Reaction) Summary() (quoted []string) {
	const most = 4
	entered := false
	for i, s := range r {
		if i > 0 && s.Statement == r[0].Statement { // a loop has come round
			break
		}
		uses := s.Uses()
		names := slices.Contains(slices.Concat(uses.Locals, uses.Reads), r.variable())
		ends := leaves([]ast.Stmt{s.node})
		if ends || len(quoted) < most && (i == 0 || names || entered) {
			quoted = append(quoted, s.quoted())
		}
		if ends {
			break
		}
		entered = names && s.Outcome != "" && s.Outcome != "false"
	}
	return quoted
}

func (s Executed) quoted() string {
	if s.Outcome == "" {
		return "`" + s.Text() + "`"
	}
	return "`" + s.Text() + "` (" + s.Outcome + ")"
}

// Package quote says in one line what a branch of a Go program does, so that a report can show it beside its place.
package quote

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// A Branch is the body of a function, of an if or else, or of a case, or what follows an early return.
type Branch struct {
	// Lead is the condition. If that tests what the statement before has assigned, it begins with that statement.
	// Text is the first statement that does something, and then the one that leaves the branch.
	Lead, Text string
	// Past says that the condition was false. Entry says that it is the body of a function.
	Past, Entry bool
	// Fails says that it returns an error.
	Fails bool
	// Catches says that its condition has found an error, and Call is the one that has returned it, if that is known.
	// Passes says that it hands that error on, by returning it or by sending it.
	Catches, Passes bool
	Call            string
	// Returns says that it does so by returning it, perhaps inside another value.
	Returns bool
	// Tests are the names of the fields that the condition reads. Sets are the statements that change a field, as far as
	// they are sure to run.
	Tests []string
	Sets  []Assignment
}

// Files has the source files that were read, by their paths.
type Files map[string]*file

type file struct {
	text   string
	lines  *token.File
	starts []start // of its branches, outer ones before inner ones

	tree *ast.File // nil if it can't be parsed
	// statements has those whose heads are on each line, and is nil until one is asked for. A generated file, such as
	// that of SQLite, may have hundreds of thousands.
	statements map[int][]*Statement
}

// A start is where a branch begins. The compiler may place it on any line from first to last.
type start struct {
	first, last int
	inLiteral   bool
	describe    func() Branch
}

// literal matches the end of the name that the compiler gives to a function literal.
var literal = regexp.MustCompile(`\.(func)?\d+(-range\d+)*$`)

// Branch returns the one that begins at a line of a function. It is empty if the file can't be read.
func (all Files) Branch(path string, line int, function string) (b Branch) {
	f, found := all.read(path), -1
	inLiteral := literal.MatchString(function)
	for i, s := range f.starts {
		fits := s.inLiteral == inLiteral // both may begin on one line
		if s.first <= line && line <= s.last && (found < 0 || fits) {
			if found = i; fits {
				break
			}
		}
	}
	if found < 0 {
		return b
	}
	return f.starts[found].describe()
}

func isName(e ast.Expr, name string) bool {
	id, ok := e.(*ast.Ident)
	return ok && id.Name == name
}

func isMethod(e ast.Expr, name string) bool {
	s, ok := e.(*ast.SelectorExpr)
	return ok && s.Sel.Name == name
}

func (all Files) read(path string) *file {
	if all[path] == nil {
		all[path] = parse(strings.Join(outside.SourceLines(path), "\n"))
	}
	return all[path]
}

func parse(text string) *file {
	f, set := &file{text: text}, token.NewFileSet()
	tree, err := parser.ParseFile(set, "", text, parser.SkipObjectResolution)
	if err != nil {
		return f
	}
	f.tree, f.lines = tree, set.File(tree.Pos())
	before := make(map[ast.Stmt]ast.Stmt)
	ast.PreorderStack(tree, nil, func(n ast.Node, stack []ast.Node) bool {
		var list []ast.Stmt
		switch n := n.(type) {
		case *ast.BlockStmt:
			list = n.List
		case *ast.CaseClause:
			list = n.Body
		case *ast.CommClause:
			list = n.Body
		}
		for i := 1; i < len(list); i++ {
			before[list[i]] = list[i-1]
		}
		f.addStarts(n, list, stack, before)
		return true
	})
	return f
}

// addStarts adds the branches that begin in the statements of a node.
func (f *file) addStarts(n ast.Node, list []ast.Stmt, stack []ast.Node, before map[ast.Stmt]ast.Stmt) {
	function, inLiteral := enclosing(stack)
	add := func(from ast.Node, rest []ast.Stmt, b Branch, lead func() string) {
		s := start{first: f.line(from.Pos()), last: f.line(from.End()), inLiteral: inLiteral}
		if i := slices.IndexFunc(rest, doesSomething); i >= 0 {
			s.last, rest = f.lastOfHead(rest[i]), rest[i:]
		}
		s.describe = func() Branch {
			whole := !b.Past && !b.Entry // else the rest may be long, and have many ways out
			b.Lead, b.Text, b.Fails = lead(), f.summary(rest, whole), (whole || len(rest) == 1) && returnsError(function, rest)
			b.Sets = f.assignments(rest)
			return b
		}
		f.starts = append(f.starts, s)
	}
	condition := func(s *ast.IfStmt) func() string { return func() string { return f.condition(s, before[s]) } }
	addCase := func(colon token.Pos) {
		lead := func() string { return f.show(n.Pos(), colon, n, maxConditionLen) }
		add(n, list, Branch{Tests: testedByCase(n, stack)}, lead)
	}
	switch n := n.(type) {
	case *ast.CaseClause:
		addCase(n.Colon)
	case *ast.CommClause:
		addCase(n.Colon)
	case *ast.BlockStmt:
		if len(list) == 0 {
			return
		}
		switch parent := stack[len(stack)-1].(type) {
		case *ast.FuncDecl, *ast.FuncLit:
			add(list[0], list, Branch{Entry: true}, func() string { return "" })
		case *ast.IfStmt:
			b := Branch{Past: n != parent.Body, Tests: fieldsIn(parent.Init, parent.Cond)}
			if name := caughtError(parent.Cond); name != "" && !b.Past {
				b.Catches, b.Passes = true, passesOn(function, list, name)
				b.Returns = b.Passes && function.Results != nil && leaves(list)
				b.Call = f.failedCall(name, parent.Init, before[parent])
			}
			add(list[0], list, b, condition(parent))
		}
	}
	for i := 1; i < len(list); i++ {
		if s, ok := list[i-1].(*ast.IfStmt); ok && leaves(s.Body.List) {
			add(list[i], list[i:], Branch{Past: true, Tests: fieldsIn(s.Init, s.Cond)}, condition(s))
		}
	}
}

// enclosing returns the type of the innermost function on a stack, and whether that is a literal.
func enclosing(stack []ast.Node) (_ *ast.FuncType, isLiteral bool) {
	for _, n := range slices.Backward(stack) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return n.Type, false
		case *ast.FuncLit:
			return n.Type, true
		}
	}
	return nil, false
}

// doesSomething reports whether a statement is more than a declaration without a value.
func doesSomething(s ast.Stmt) bool {
	d, declares := s.(*ast.DeclStmt)
	return !declares || slices.ContainsFunc(d.Decl.(*ast.GenDecl).Specs, func(spec ast.Spec) bool {
		v, ok := spec.(*ast.ValueSpec)
		return ok && v.Values != nil && d.Decl.(*ast.GenDecl).Tok == token.VAR
	})
}

// leaves reports whether some statements end in a return or a jump.
func leaves(list []ast.Stmt) bool {
	if len(list) == 0 {
		return false
	}
	switch list[len(list)-1].(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		return true
	}
	return false
}

// returnsError reports whether some statements end in a return whose last result is an error, and is not nil.
func returnsError(function *ast.FuncType, list []ast.Stmt) bool {
	if function == nil || !hasResult(function, "error") || len(list) == 0 {
		return false
	}
	r, ok := list[len(list)-1].(*ast.ReturnStmt)
	listsAll := ok && len(r.Results) == function.Results.NumFields() // else it returns whatever a call does
	return listsAll && !isName(r.Results[len(r.Results)-1], "nil") && !mayLeave(list[:len(list)-1])
}

func (f *file) line(p token.Pos) int { return f.lines.PositionFor(p, false).Line }

// lastOfHead returns the last line of a statement that is outside of its blocks.
func (f *file) lastOfHead(s ast.Stmt) int {
	for n := range ast.Preorder(s) {
		if _, ok := n.(*ast.BlockStmt); ok {
			return f.line(n.Pos())
		}
	}
	return f.line(s.End())
}

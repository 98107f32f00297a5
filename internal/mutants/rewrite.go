package mutants

import (
	"bytes"
	_ "embed"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// A Point is a place in a program that is watched.
type Point struct {
	File string // full name
	Line int
	Lead int // the line that leads to its block; 0: it is not in a block of a statement
	// If says that the place is a condition. It has this point if it is false, and the next one if it
	// is true.
	If   bool
	Part string // text of the condition, if it is a part of one, or a case; or of an operand
	Test bool   // it belongs to the test
	// Library says that it belongs to another module than the test.
	Library bool
}

// A Program is what has been changed so far.
type Program struct {
	Points  []Point // the first stands for none
	Mutants []Mutant
}

//go:embed support.go.txt
var support []byte

// Support returns the file that each changed package needs besides.
func Support(packageName string) []byte {
	return bytes.Replace(support, []byte("PACKAGE"), []byte(packageName), 1)
}

// SupportName is how the name of that file has to begin: Terrella's compiler has the processes of
// nodes share the variables of such files.
const SupportName = "sim_mutants"

// Add returns a file of the program with its points in it, and its mutants if there are to be any,
// and the name of its package. All lines keep their numbers. A file that there is no room for stays
// as it is.
func (p *Program) Add(name string, text []byte, mutate bool) (changed []byte, packageName string, err error) {
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, "", err
	}
	if len(p.Points) == 0 {
		p.Points = append(p.Points, Point{})
	}
	w := &writer{Program: *p, mutate: mutate, file: fset.File(f.Pos()), text: text, imports: f.Imports}
	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Body != nil {
			w.function(fn.Pos(), fn.Type, fn.Body)
		}
	}
	if len(w.Points) > MaxPoints {
		return text, f.Name.Name, nil
	}
	*p = w.Program
	return w.apply(), f.Name.Name, nil
}

type writer struct {
	Program
	mutate  bool
	lead    int            // the line that leads to the present block
	results *ast.FieldList // of the present function
	file    *token.File
	text    []byte
	imports []*ast.ImportSpec
	inserts []insert
}

type insert struct {
	at   int
	text string
}

// insert puts text before a place. What is inserted at the same place comes in the order of the calls.
func (w *writer) insert(at token.Pos, format string, args ...any) {
	w.inserts = append(w.inserts, insert{w.file.Offset(at), fmt.Sprintf(format, args...)})
}

func (w *writer) apply() []byte {
	slices.SortStableFunc(w.inserts, func(a, b insert) int { return a.at - b.at })
	var out bytes.Buffer
	from := 0
	for _, i := range w.inserts {
		out.Write(w.text[from:i.at])
		out.WriteString(i.text)
		from = i.at
	}
	out.Write(w.text[from:])
	return out.Bytes()
}

func (w *writer) point(at token.Pos, isIf bool) uint32 {
	place := w.file.Position(at) // a copy names its original
	p := Point{File: place.Filename, Line: place.Line, Lead: w.lead, If: isIf, Test: !w.mutate}
	w.Points = append(w.Points, p)
	n := uint32(len(w.Points) - 1)
	if isIf {
		p.If = false
		w.Points = append(w.Points, p)
	}
	return n
}

func (w *writer) mutant(point uint32, c Change) {
	w.Mutants = append(w.Mutants, Mutant{Point: point, Change: c})
}

func (w *writer) visit(n ast.Node) {
	ast.Inspect(n, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BlockStmt:
			if len(n.List) > 0 && isClause(n.List[0]) {
				return true
			}
			w.list(n.List, false)
			return false
		case *ast.CaseClause:
			for _, e := range n.List {
				w.visit(e)
			}
			w.block(n.Case, n.Body, false)
			return false
		case *ast.CommClause:
			if n.Comm != nil {
				w.visit(n.Comm)
			}
			w.block(n.Case, n.Body, false)
			return false
		case *ast.IfStmt:
			if n.Init != nil {
				w.visit(n.Init)
			}
			w.condition(n.Cond)
			w.block(n.Cond.Pos(), n.Body.List, n.Else == nil)
			if n.Else != nil {
				w.visit(n.Else)
			}
			return false
		case *ast.FuncLit:
			w.function(n.Pos(), n.Type, n.Body)
			return false
		case *ast.SwitchStmt:
			if n.Tag != nil {
				return true
			}
			if n.Init != nil {
				w.visit(n.Init)
			}
			for _, s := range n.Body.List {
				c := s.(*ast.CaseClause)
				for _, e := range c.List {
					first := len(w.Points)
					if w.condition(e); w.mutate {
						w.isPart(first, e)
					}
				}
				w.block(c.Case, c.Body, false)
			}
			return false
		case *ast.ForStmt:
			if n.Init != nil {
				w.visit(n.Init)
			}
			if n.Cond != nil {
				w.condition(n.Cond)
			}
			if n.Post != nil {
				w.visit(n.Post)
			}
			w.block(n.For, n.Body.List, false)
			return false
		}
		return true
	})
}

func (w *writer) function(at token.Pos, t *ast.FuncType, body *ast.BlockStmt) {
	defer func(outer *ast.FieldList) { w.results = outer }(w.results)
	w.results = t.Results
	outer := w.lead
	w.lead = 0
	if w.mutate && len(body.List) > 1 {
		n := w.point(at, false)
		w.mutant(n, Whole)
		w.insert(body.List[0].Pos(), "defer simEnter(%d)(); ", n)
	}
	w.list(body.List, false)
	w.lead = outer
}

// isClause reports whether a statement is a case of a switch or select statement.
func isClause(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.CaseClause, *ast.CommClause:
		return true
	}
	return false
}

// condition changes what an if, for or switch statement depends on.
func (w *writer) condition(e ast.Expr) {
	if !w.mutate {
		w.visit(e)
		return
	}
	n := w.point(e.Pos(), true)
	if !isError(e) {
		w.mutant(n, Always)
		w.mutant(n, Never)
	}
	w.insert(e.Pos(), "simIf(%d, ", n)
	w.edges(e)
	w.insert(e.End(), ")")
}

// isError reports whether a condition only asks whether there is an error. A program that ignores errors, or
// makes some up and refuses to work, fails fewer tests, but is no better.
func isError(e ast.Expr) bool {
	c, ok := e.(*ast.BinaryExpr)
	if !ok || c.Op != token.NEQ && c.Op != token.EQL {
		return false
	}
	y, ok := c.Y.(*ast.Ident)
	return ok && y.Name == "nil" && namesError(c.X)
}

func namesError(e ast.Expr) bool {
	x, ok := e.(*ast.Ident)
	return ok && strings.HasSuffix(strings.ToLower(x.Name), "err")
}

// others are comparisons that differ for equal values.
var others = map[token.Token]token.Token{token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR}

// edges changes the comparisons in a condition, if they can be written twice.
func (w *writer) edges(e ast.Expr) {
	switch e := e.(type) {
	case *ast.ParenExpr:
		w.edges(e.X)
	case *ast.BinaryExpr:
		other, ok := others[e.Op]
		if e.Op == token.LAND || e.Op == token.LOR {
			w.part(e.X, e.Op)
			w.part(e.Y, e.Op)
			return
		}
		if !ok {
			w.edges(e.X)
			w.edges(e.Y)
			return
		}
		if !plain(e) || w.file.Line(e.Pos()) != w.file.Line(e.End()) {
			w.visit(e)
			return
		}
		n := w.point(e.Pos(), false)
		w.mutant(n, Edge)
		w.insert(e.Pos(), "simEdge(%d, ", n)
		w.insert(e.End(), ", %s %s %s)", w.source(e.X), other, w.source(e.Y))
	default:
		w.visit(e)
	}
}

// part changes an operand of && or ||. If one operand of && is always false, or one of || always
// true, then so is the whole, which is another mutant.
func (w *writer) part(e ast.Expr, of token.Token) {
	n := w.point(e.Pos(), true)
	w.isPart(int(n), e)
	switch {
	case isError(e):
	case of == token.LAND:
		w.mutant(n, Always)
	default:
		w.mutant(n, Never)
	}
	w.insert(e.Pos(), "simIf(%d, ", n)
	w.edges(e)
	w.insert(e.End(), ")")
}

// isPart notes for a condition, whose first point is given, that it is not all that a statement depends on.
func (w *writer) isPart(first int, e ast.Expr) {
	for i := first; i < min(first+2, len(w.Points)); i++ {
		w.Points[i].Part = strings.Join(strings.Fields(string(w.source(e))), " ")
	}
}

func (w *writer) source(n ast.Node) []byte {
	return w.text[w.file.Offset(n.Pos()):w.file.Offset(n.End())]
}

// plain reports whether an expression has no effects.
func plain(e ast.Node) bool {
	ok := true
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			f, name := n.Fun.(*ast.Ident)
			ok = ok && name && (f.Name == "len" || f.Name == "cap")
		case *ast.FuncLit:
			ok = false
		case *ast.UnaryExpr:
			ok = ok && n.Op != token.ARROW
		}
		return ok
	})
	return ok
}

// block is list for what a line leads to.
func (w *writer) block(lead token.Pos, list []ast.Stmt, mayReturn bool) {
	outer := w.lead
	w.lead = w.file.Line(lead)
	w.list(list, mayReturn)
	w.lead = outer
}

// list changes the statements of a block. Those of an if statement without else may return or not:
// the function does not end with them.
func (w *writer) list(list []ast.Stmt, mayReturn bool) {
	for len(list) > 0 {
		n := 0
		for w.mutate && n < len(list) && moves(list[n], n == len(list)-1) {
			n++
		}
		if n < 2 {
			n = max(n, 1)
			for _, s := range list[:n] {
				at := w.point(s.Pos(), false)
				w.statement(s, at, mayReturn)
				w.heed(s, at, list[1:])
			}
			list = list[n:]
			continue
		}
		first := uint32(len(w.Points))
		for _, s := range list[:n] {
			w.point(s.Pos(), false)
		}
		w.insert(list[0].Pos(), "for simI := 0; simI < %d; simI++ { switch simNext(%d, simI) { ", n, first)
		for i, s := range list[:n] {
			at := first + uint32(i)
			if i < n-1 && (calls(s) || calls(list[i+1])) {
				w.mutant(at, Swap)
			}
			w.insert(s.Pos(), "case %d: ", i)
			w.statement(s, at, mayReturn)
			w.heed(s, at, list[i+1:])
		}
		w.insert(list[n-1].End(), " }}")
		list = list[n:]
	}
}

// statement changes one statement, whose point is given.
func (w *writer) statement(s ast.Stmt, at uint32, mayReturn bool) {
	if _, ok := s.(*ast.EmptyStmt); ok {
		return
	}
	skipped := w.mutate && skips(s, mayReturn)
	if skipped {
		w.mutant(at, Skip)
		w.insert(s.Pos(), "if simDo(%d) { ", at)
	} else {
		w.insert(s.Pos(), "simDo(%d); ", at)
	}
	w.before(s, at)
	w.visit(s)
	if skipped {
		w.after(s, at)
		w.insert(s.End(), " }")
	}
}

// sleeps reports whether a statement calls time.Sleep. Without it a program is another one, which does more.
func sleeps(s *ast.ExprStmt) bool {
	call, _ := s.X.(*ast.CallExpr)
	if call == nil {
		return false
	}
	f, _ := call.Fun.(*ast.SelectorExpr)
	if f == nil {
		return false
	}
	pkg, _ := f.X.(*ast.Ident)
	return pkg != nil && pkg.Name == "time" && f.Sel.Name == "Sleep"
}

// skips reports whether a program compiles if a statement stands in an if statement.
func skips(s ast.Stmt, mayReturn bool) bool {
	switch s := s.(type) {
	case *ast.ExprStmt:
		return !ends(s) && !sleeps(s) && !answers(s.X)
	case *ast.AssignStmt:
		notesError := len(s.Lhs) == 1 && namesError(s.Lhs[0]) // see isError
		return s.Tok != token.DEFINE && !isSetting(s) && !answers(s.Rhs[0]) && !notesError
	case *ast.IncDecStmt, *ast.SendStmt, *ast.GoStmt, *ast.DeferStmt:
		return true
	case *ast.ReturnStmt:
		return mayReturn && !(len(s.Results) > 0 && namesError(s.Results[len(s.Results)-1])) // see isError
	case *ast.BranchStmt:
		return mayReturn && s.Label == nil && (s.Tok == token.CONTINUE || s.Tok == token.BREAK)
	}
	return false
}

// answers reports whether an expression writes an answer or an error for somebody. A program that says nothing
// says nothing wrong, and is no better.
func answers(e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return false
	}
	f, ok := call.Fun.(*ast.SelectorExpr)
	writers := []string{"Fprint", "Fprintf", "Fprintln", "Encode", "Error", "WriteHeader"}
	return ok && slices.Contains(writers, f.Sel.Name)
}

// isSetting reports whether a statement copies what a pointer leads to, as programs do with flags.
// That may turn a mistake on or off, and is none.
func isSetting(s *ast.AssignStmt) bool {
	star, ok := s.Rhs[0].(*ast.StarExpr)
	if ok {
		_, ok = star.X.(*ast.Ident)
	}
	return ok
}

// ends reports whether a statement ends the process, or the goroutine by a panic. A program that
// goes on all the same only hides what is wrong.
func ends(s *ast.ExprStmt) bool {
	call, ok := s.X.(*ast.CallExpr)
	if !ok {
		return false
	}
	switch f := call.Fun.(type) {
	case *ast.Ident:
		return f.Name == "panic"
	case *ast.SelectorExpr:
		return strings.HasPrefix(f.Sel.Name, "Fatal") || strings.HasPrefix(f.Sel.Name, "Panic") || f.Sel.Name == "Exit"
	}
	return false
}

// moves reports whether a statement can run before or after its neighbour: it declares nothing, and
// leaves neither a loop nor a switch.
func moves(s ast.Stmt, last bool) bool {
	switch s := s.(type) {
	case *ast.ExprStmt:
		return !ends(s) && !sleeps(s)
	case *ast.AssignStmt:
		return s.Tok != token.DEFINE
	case *ast.IncDecStmt, *ast.SendStmt, *ast.GoStmt:
		return true
	case *ast.IfStmt:
		return !(last && s.Else != nil) && !leaves(s)
	}
	return false
}

// leaves reports whether there is a branch in a statement that may lead out of it.
func leaves(s ast.Stmt) bool {
	found := false
	ast.Inspect(s, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BranchStmt:
			found = true
		case *ast.LabeledStmt:
			found = true
		case *ast.FuncLit:
			return false
		case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
			if n != ast.Node(s) {
				found = true // it may hold a labelled branch, or a continue of a loop outside
			}
		}
		return !found
	})
	return found
}

// calls reports whether a statement calls a function. The order of others hardly matters.
func calls(s ast.Stmt) bool {
	found := false
	ast.Inspect(s, func(n ast.Node) bool {
		_, call := n.(*ast.CallExpr)
		found = found || call
		return !found
	})
	return found
}

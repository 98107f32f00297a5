package catalogue

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"path"
	"path/filepath"
	"runtime"
	"slices"
)

// LeavesNoTrace returns nil if the source in a directory shows that the function of a test's worlds changes
// nothing that outlives them. Otherwise it says how it might.
//
// Each world has its own copy of the program's variables. So only two kinds outlive it: those of the test
// files, and those that the function has captured. The function may read them if they hold plain values, as
// the rows of a table usually do. In doubt the answer is an error.
func LeavesNoTrace(dir string, fn *runtime.Func) error {
	file, line := fn.FileLine(fn.Entry())
	return leavesNoTrace(dir, path.Base(file), line)
}

func leavesNoTrace(dir, file string, line int) error {
	files, err := readTestFiles(dir)
	if err != nil {
		return errUnreadable
	}
	if files.byName[file] == nil {
		return errors.New("the function of its worlds is a method, or is not in its test files")
	}
	t := &tracer{testFiles: files, seen: make(map[ast.Node]bool)}
	found := false
	ast.PreorderStack(files.byName[file], nil, func(n ast.Node, outer []ast.Node) bool {
		if takesWorld(n) && files.positions.Position(n.Pos()).Line == line {
			found = true
			t.function(n, slices.Clone(outer))
		}
		return true
	})
	if !found {
		return errUnreadable
	}
	// These may hand a function to other packages, where worlds find it.
	t.declarations("init")
	t.declarations("_")
	return t.err
}

// takesWorld reports whether a node could be the function of a test's worlds.
func takesWorld(n ast.Node) bool {
	f := signatureOf(n)
	return f != nil && f.Params.NumFields() == 1 && !isTestingT(f.Params.List[0].Type)
}

// A tracer goes through all code of the test files that a world can reach.
type tracer struct {
	*testFiles
	seen map[ast.Node]bool
	err  error
}

// declarations visits the functions, methods and types with a name.
func (t *tracer) declarations(name string) {
	for _, d := range t.declared[name] {
		if _, isVariable := d.(*ast.ValueSpec); !isVariable || name == "_" {
			t.function(d, nil)
		}
	}
}

// function visits the names that some code uses. Outer has the nodes around it.
func (t *tracer) function(code ast.Node, outer []ast.Node) {
	if t.seen[code] {
		return
	}
	t.seen[code] = true
	ast.PreorderStack(code, outer, func(n ast.Node, stack []ast.Node) bool {
		name, ok := n.(*ast.Ident)
		if !ok || name.Name == "_" || t.err != nil || isBeingDeclared(name, stack) {
			return true
		}
		var v *variable
		if selector, ok := stack[len(stack)-1].(*ast.SelectorExpr); ok && selector.Sel == name {
			// An external test may use a variable of the package's own test files.
			if pkg, ok := selector.X.(*ast.Ident); ok && t.lookUp(pkg, stack) == nil {
				v = t.lookUp(name, nil)
			}
		} else {
			v = t.lookUp(name, stack)
		}
		switch {
		case v == nil:
			t.declarations(name.Name)
		case code.Pos() <= v.at && v.at < code.End(): // each call has its own
		case !t.onlyReads(v, name, stack):
			t.shared(v, name)
		}
		return true
	})
}

// shared visits the functions that a variable from outside may hold. Any other such variable is an error.
func (t *tracer) shared(v *variable, name *ast.Ident) {
	closures := t.closuresIn(v, name.Name)
	if closures == nil {
		at := t.positions.Position(name.Pos())
		t.err = fmt.Errorf("its worlds share the variable %s (%s:%d)", name.Name, filepath.Base(at.Filename), at.Line)
	}
	for _, c := range closures {
		t.function(c.code, c.outer)
	}
}

// onlyReads reports whether a use of a variable can't change it, or anything that it points to.
func (t *tracer) onlyReads(v *variable, name *ast.Ident, stack []ast.Node) bool {
	var use ast.Node = name
	typ := t.typeOfVariable(v)
	for _, outer := range slices.Backward(stack) {
		isUse := func(e ast.Expr) bool { return e == use }
		switch o := outer.(type) {
		case *ast.ParenExpr:
		case *ast.SelectorExpr:
			if !isUse(o.Sel) {
				typ = t.fieldOf(typ, o.Sel.Name)
			}
		case *ast.StarExpr:
			typ = t.elementOf(typ)
		case *ast.IndexExpr:
			if !isUse(o.X) {
				return t.isPlain(typ)
			}
			typ = t.elementOf(typ)
		case *ast.RangeStmt:
			return isUse(o.X) && t.isPlain(t.elementOf(typ))
		case *ast.AssignStmt:
			return !slices.ContainsFunc(o.Lhs, isUse) && t.isPlain(typ)
		case *ast.IncDecStmt:
			return false
		case *ast.UnaryExpr:
			return o.Op != token.AND && t.isPlain(typ)
		case *ast.CallExpr:
			called, _ := o.Fun.(*ast.Ident)
			return called != nil && called.Name == "len" || t.isPlain(typ)
		default:
			return t.isPlain(typ)
		}
		use = outer
	}
	return false
}

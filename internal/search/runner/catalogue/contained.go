package catalogue

import (
	"errors"
	"fmt"
	"go/ast"
	"slices"
	"strings"
)

// SelfContained returns nil if the source in a directory shows that the worlds of a test leave nothing behind
// in their process. Otherwise it says why they might. The test must be a single call, after any number of
// conditions that skip it. And nothing that it can reach may name a variable of the test files, since those
// are the only ones that outlive a world.
//
// The tests that run before it must be single calls too, or they may have set up something that a new process lacks.
// The function earlier is given all tests in their usual order, and returns those.
func SelfContained(dir, test string, earlier func(tests []string) []string) error {
	files, err := readTestFiles(dir)
	if err != nil {
		return errUnreadable
	}
	declared := files.declared
	doesMore := func(test string) bool {
		return len(declared[test]) == 0 || slices.ContainsFunc(declared[test], func(n ast.Node) bool { return !isOneCall(n) })
	}
	if doesMore(test) {
		return errors.New("the test is more than one call of sim.Test with a function literal")
	}
	for _, other := range earlier(slices.Clone(files.tests)) {
		if doesMore(other) {
			return fmt.Errorf("%s may have set up something for them", other)
		}
	}
	// An init function or a variable's first value may hand a function to other packages, where worlds find it.
	names := []string{test, "init", "_"}
	for i := 0; i < len(names) && err == nil; i++ {
		for _, decl := range declared[names[i]] {
			if _, is := decl.(*ast.ValueSpec); is && names[i] != "_" {
				return fmt.Errorf("the test can reach the variable %s of its test files", names[i])
			}
			ast.Inspect(decl, func(n ast.Node) bool {
				if name, ok := n.(*ast.Ident); ok && declared[name.Name] != nil && !slices.Contains(names, name.Name) {
					names = append(names, name.Name)
				}
				if isQualified(n, "os", "Create", "OpenFile", "WriteFile", "Stdout", "Stderr") {
					err = fmt.Errorf("%s may write a real file", names[i])
				}
				return true
			})
		}
	}
	return err
}

// isOneCall reports whether a declaration is a test that calls Test of package sim with a function literal,
// and may skip before that.
func isOneCall(decl ast.Node) bool {
	f, ok := decl.(*ast.FuncDecl)
	if !ok || f.Body == nil || len(f.Body.List) == 0 {
		return false
	}
	last := len(f.Body.List) - 1
	for _, s := range f.Body.List[:last] {
		skip, ok := s.(*ast.IfStmt)
		if !ok || skip.Else != nil || len(skip.Body.List) != 1 {
			return false
		}
		if method, _ := called(skip.Body.List[0]); method == nil || !strings.HasPrefix(method.Sel.Name, "Skip") {
			return false
		}
	}
	method, args := called(f.Body.List[last])
	if method == nil || method.Sel.Name != "Test" || len(args) != 2 {
		return false
	}
	config, _ := ast.Unparen(method.X).(*ast.CompositeLit)
	_, literal := args[1].(*ast.FuncLit)
	return literal && (isQualified(method, "sim", "Test") || config != nil && isQualified(config.Type, "sim", "Config"))
}

// called returns the function and the arguments, if a statement is a call such as x.Name(arguments).
func called(s ast.Stmt) (*ast.SelectorExpr, []ast.Expr) {
	if e, ok := s.(*ast.ExprStmt); ok {
		if call, ok := e.X.(*ast.CallExpr); ok {
			if f, ok := call.Fun.(*ast.SelectorExpr); ok {
				return f, call.Args
			}
		}
	}
	return nil, nil
}

func isQualified(n ast.Node, pkg string, names ...string) bool {
	s, ok := n.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	x, ok := s.X.(*ast.Ident)
	return ok && x.Name == pkg && slices.Contains(names, s.Sel.Name)
}

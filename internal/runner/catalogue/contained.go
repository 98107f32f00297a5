package catalogue

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
)

// SelfContained reports whether the source in a directory shows that a test can't see what its worlds leave behind.
// The test must be a single call, after any number of conditions that skip it. And only the functions of worlds may
// name the variables of the test files, since each world has its own copy of all others.
func SelfContained(dir, test string) bool {
	pkg, err := build.ImportDir(dir, 0)
	if err != nil {
		return false
	}
	var decls []ast.Decl
	for _, name := range slices.Concat(pkg.TestGoFiles, pkg.XTestGoFiles, pkg.IgnoredGoFiles) { // tags may bring these in
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return false
		}
		decls = append(decls, file.Decls...)
	}
	variables, found := make(map[string]bool), false
	for _, d := range decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Name.Name == test && d.Recv == nil {
				if found = isOneCall(d.Body); !found {
					return false
				}
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				if v, ok := spec.(*ast.ValueSpec); ok && d.Tok == token.VAR {
					for _, name := range v.Names {
						variables[name.Name] = name.Name != "_"
					}
				}
			}
		}
	}
	return found && !slices.ContainsFunc(decls, func(d ast.Decl) bool {
		f, ok := d.(*ast.FuncDecl)
		return ok && namesOutsideWorlds(f, variables) || writesFiles(d)
	})
}

// isOneCall reports whether the body of a test is a call of Test with a function literal, and may skip before it.
func isOneCall(body *ast.BlockStmt) bool {
	if body == nil || len(body.List) == 0 {
		return false
	}
	last := len(body.List) - 1
	for _, s := range body.List[:last] {
		skip, ok := s.(*ast.IfStmt)
		if !ok || skip.Else != nil || len(skip.Body.List) != 1 {
			return false
		}
		if name, _ := called(skip.Body.List[0]); !strings.HasPrefix(name, "Skip") {
			return false
		}
	}
	name, args := called(body.List[last])
	if name != "Test" || len(args) != 2 {
		return false
	}
	_, literal := args[1].(*ast.FuncLit)
	return literal
}

// called returns the name and the arguments, if a statement is a call such as x.Name(arguments).
func called(s ast.Stmt) (name string, args []ast.Expr) {
	if e, ok := s.(*ast.ExprStmt); ok {
		if call, ok := e.X.(*ast.CallExpr); ok {
			if f, ok := call.Fun.(*ast.SelectorExpr); ok {
				return f.Sel.Name, call.Args
			}
		}
	}
	return "", nil
}

// namesOutsideWorlds reports whether code that may run without a world has one of some names.
func namesOutsideWorlds(f *ast.FuncDecl, names map[string]bool) (yes bool) {
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return !takesWorld(n.Type)
		case *ast.FuncLit:
			return !takesWorld(n.Type)
		case *ast.Ident:
			yes = yes || names[n.Name]
		}
		return true
	})
	return yes
}

func takesWorld(f *ast.FuncType) bool {
	return slices.ContainsFunc(f.Params.List, func(p *ast.Field) bool {
		pointer, ok := p.Type.(*ast.StarExpr)
		return ok && isQualified(pointer.X, "sim", "World")
	})
}

// writesFiles reports whether a declaration may write a real file, which a later test could read.
func writesFiles(d ast.Decl) (yes bool) {
	ast.Inspect(d, func(n ast.Node) bool {
		yes = yes || isQualified(n, "os", "Create", "OpenFile", "WriteFile", "Stdout", "Stderr")
		return !yes
	})
	return yes
}

func isQualified(n ast.Node, pkg string, names ...string) bool {
	s, ok := n.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	x, ok := s.X.(*ast.Ident)
	return ok && x.Name == pkg && slices.Contains(names, s.Sel.Name)
}

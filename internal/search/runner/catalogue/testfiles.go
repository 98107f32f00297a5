package catalogue

import (
	"errors"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// testFiles are the parsed test files of a package.
type testFiles struct {
	positions *token.FileSet
	byName    map[string]*ast.File
	// declared has the functions, types and variables by their names. A method also goes by the name of its
	// type, since any package may call it through an interface.
	declared map[string][]ast.Node
	tests    []string // in the order in which they run
}

var errUnreadable = errors.New("the source of the test can't be read")

// parsed has the test files of each directory that was asked for, since each test of a package asks.
var parsed sync.Map

func readTestFiles(dir string) (*testFiles, error) {
	if files, ok := parsed.Load(dir); ok {
		return files.(*testFiles), nil
	}
	pkg, err := build.ImportDir(dir, 0)
	if _, onlyTagged := err.(*build.NoGoError); err != nil && !onlyTagged {
		return nil, err
	}
	files := &testFiles{
		positions: token.NewFileSet(), byName: make(map[string]*ast.File), declared: make(map[string][]ast.Node),
	}
	var external []string // go test runs the tests of a package p_test last

	names := slices.Concat(pkg.TestGoFiles, pkg.XTestGoFiles, pkg.IgnoredGoFiles) // tags may bring these in
	for _, name := range slices.Sorted(slices.Values(names)) {
		if !strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(files.positions, filepath.Join(dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files.byName[name] = file
		list := &files.tests
		if strings.HasSuffix(file.Name.Name, "_test") {
			list = &external
		}
		for _, decl := range file.Decls {
			declare(files.declared, decl)
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv == nil && strings.HasPrefix(f.Name.Name, "Test") {
				*list = append(*list, f.Name.Name)
			}
		}
	}
	files.tests = append(files.tests, external...)
	parsed.Store(dir, files)
	return files, nil
}

func declare(declared map[string][]ast.Node, decl ast.Decl) {
	add := func(name string, n ast.Node) { declared[name] = append(declared[name], n) }
	switch d := decl.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			add(d.Name.Name, d)
			return
		}
		add(d.Name.Name, d) // its type may be one of the program
		ast.Inspect(d.Recv.List[0].Type, func(n ast.Node) bool {
			if name, ok := n.(*ast.Ident); ok {
				add(name.Name, d)
			}
			return true
		})
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			if t, ok := spec.(*ast.TypeSpec); ok {
				add(t.Name.Name, t)
			} else if v, ok := spec.(*ast.ValueSpec); ok && d.Tok == token.VAR {
				for _, name := range v.Names {
					add(name.Name, v)
				}
			}
		}
	}
}

package firsttest

import (
	"bytes"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// withFreeNames returns a first test in which no name is one that the other files of its package have already, and
// the new names by the old ones.
func withFreeNames(text []byte, file string) ([]byte, map[string]string, error) {
	fset, dir := token.NewFileSet(), filepath.Dir(file)
	test, err := parser.ParseFile(fset, "", text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, nil, err
	}
	declared, imported := make(map[string]bool), make(map[string]bool)
	files, _ := fs.Glob(os.DirFS(dir), "*.go")
	for _, name := range files {
		if name == filepath.Base(file) {
			continue
		}
		f, err := parser.ParseFile(fset, filepath.Join(dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			continue // the compiler will say what is wrong
		}
		for _, name := range topLevelNames(f) {
			// Tests of both packages of a folder are in one binary.
			declared[name] = declared[name] || f.Name.Name == test.Name.Name || strings.HasPrefix(name, "Test")
		}
		for _, spec := range f.Imports {
			imported[importName(spec)] = imported[importName(spec)] || f.Name.Name == test.Name.Name
		}
	}
	renamed := make(map[string]string)
	rename := func(name string) string {
		free := name
		for declared[free] || imported[free] {
			free += "Sim"
		}
		renamed[name] = free
		return free
	}
	for _, name := range topLevelNames(test) {
		rename(name)
	}
	for _, spec := range test.Imports {
		if name := importName(spec); declared[name] {
			spec.Name = &ast.Ident{NamePos: spec.Path.Pos(), Name: rename(name)}
		}
	}
	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			ast.Inspect(n.X, visit)
			return false
		case *ast.Ident:
			if free, ok := renamed[n.Name]; ok {
				n.Name = free
			}
		}
		return true
	}
	for _, d := range test.Decls {
		ast.Inspect(d, visit)
	}
	var out bytes.Buffer
	err = format.Node(&out, fset, test)
	return out.Bytes(), renamed, err
}

func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return path.Base(strings.Trim(spec.Path.Value, "\"`"))
}

func topLevelNames(f *ast.File) (names []string) {
	for _, d := range f.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Recv == nil {
				names = append(names, d.Name.Name)
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					names = append(names, spec.Name.Name)
				case *ast.ValueSpec:
					for _, name := range spec.Names {
						names = append(names, name.Name)
					}
				}
			}
		}
	}
	return names
}

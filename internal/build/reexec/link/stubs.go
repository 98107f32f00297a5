package link

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
)

// Some libraries can be built without cgo, but then have only stubs, whose error says that they need it. Many programs
// import such a library and never use it, as they do with the drivers of several databases. So the program is linked as
// usual, and its stubs tell the world when they are called.

// OnStub is called in a process that has called a stub. It need not return.
var OnStub func()

// StubCalled is what stubs call. They find it by its name.
func StubCalled() { OnStub() }

// stubFile is added to a package with stubs.
const stubFile = "terrella_stubs.go"

func stubSource(name string) []byte {
	return []byte("package " + name + "\n\nimport _ \"unsafe\"\n\n" +
		"//go:linkname terrellaStubCalled " + terrella + "/internal/build/reexec/link.StubCalled\nfunc terrellaStubCalled()\n")
}

// aboutCgo matches a sentence that mentions cgo.
var aboutCgo = regexp.MustCompile(`(?i) cgo|cgo\S* `)

// markStubs has each stub of a file call StubCalled first, and reports whether there is any. The file is one that a
// package has only without cgo. A stub is a function that uses a sentence about cgo, directly or by a variable or a
// constant of the file. The lines keep their numbers.
func markStubs(text []byte) (marked []byte, found bool) {
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, "", text, parser.SkipObjectResolution)
	if err != nil {
		return text, false
	}
	messages := make(map[string]bool)
	mentions := func(n ast.Node) (does bool) {
		ast.Inspect(n, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BasicLit:
				does = does || n.Kind == token.STRING && aboutCgo.MatchString(n.Value)
			case *ast.Ident:
				does = does || messages[n.Name]
			}
			return !does
		})
		return does
	}
	for _, d := range f.Decls {
		if d, ok := d.(*ast.GenDecl); ok {
			for _, spec := range d.Specs {
				if v, ok := spec.(*ast.ValueSpec); ok && len(v.Names) == 1 && mentions(v) {
					messages[v.Names[0].Name] = true
				}
			}
		}
	}
	marked = slices.Clone(text)
	for _, d := range slices.Backward(f.Decls) {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Body != nil && fn.Name.Name != "init" && mentions(fn.Body) {
			marked = slices.Insert(marked, fset.File(fn.Pos()).Offset(fn.Body.Lbrace)+1, []byte(" terrellaStubCalled();")...)
			found = true
		}
	}
	return marked, found
}

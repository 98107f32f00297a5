package toolchain

import (
	"bytes"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

// An edit may call a function of an insert whose build constraint is narrower than that of the edited file. Only a
// build for another system would show that, and those builds take minutes.
func TestInsertsAreThereOnAllSystems(t *testing.T) {
	files, err := patch(found(t))
	if err != nil {
		t.Fatal(err)
	}
	parsed := make(map[string]*ast.File)
	for name, text := range files {
		if path.Ext(name) != ".go" {
			continue
		}
		if parsed[name], err = parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution); err != nil {
			t.Fatal(err)
		}
	}
	for _, system := range []string{"linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64", "windows/amd64"} {
		for _, cgo := range []bool{false, true} {
			c := build.Default
			c.GOOS, c.GOARCH, _ = strings.Cut(system, "/")
			c.CgoEnabled, c.JoinPath = cgo, path.Join
			c.OpenFile = func(name string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files[name])), nil }
			built := maps.Clone(parsed)
			maps.DeleteFunc(built, func(name string, _ *ast.File) bool {
				matches, err := c.MatchFile(path.Split(name))
				return err != nil || !matches
			})
			if missing := missingFunctions(built, parsed); missing != nil {
				t.Errorf("on %s, where cgo is %t, the patch lacks %s", system, cgo, strings.Join(missing, ", "))
			}
		}
	}
}

// missingFunctions returns Terrella's functions that the built files call, but that only other files declare.
func missingFunctions(built, all map[string]*ast.File) (missing []string) {
	ours, there := functionsOf(all), functionsOf(built)
	for name, file := range built {
		for n := range ast.Preorder(file) {
			if call, ok := n.(*ast.CallExpr); ok {
				if id, ok := call.Fun.(*ast.Ident); ok && strings.Contains(id.Name, "sim") {
					if f := path.Dir(name) + "." + id.Name; ours[f] && !there[f] {
						missing = append(missing, f)
					}
				}
			}
		}
	}
	slices.Sort(missing)
	return slices.Compact(missing)
}

// functionsOf returns the functions that some files declare, each after the path of its package.
func functionsOf(files map[string]*ast.File) map[string]bool {
	declared := make(map[string]bool)
	for name, file := range files {
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil {
				declared[path.Dir(name)+"."+f.Name.Name] = true
			}
		}
	}
	return declared
}

package floors

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// A user can't import internal packages, so no type of theirs may be part of the public API.
func TestPublicAPIHasNoInternalTypes(t *testing.T) {
	public := slices.DeleteFunc(strings.Fields(goList(t, "-find", "./...")), func(path string) bool {
		own, ok := strings.CutPrefix(path, module+"/")
		return !ok || isInternal(path) || within(own, "cmd") || within(own, "examples")
	})
	imports := newImporter(t, public...)
	checked := 0
	for _, path := range public {
		pkg, err := imports.Import(path)
		if err != nil {
			t.Errorf("%s: %v", path, err)
			continue
		}
		checked++
		for _, leak := range internalTypes(pkg) {
			t.Error(leak)
		}
	}
	if checked < 7 {
		t.Errorf("only %d packages were checked", checked)
	}
}

// The test must be able to fail: each declaration but the last two shows an internal type.
func TestInternalTypesAreFound(t *testing.T) {
	const source = `package planted

import "github.com/terrella-go/terrella/internal/world/trace"

var V map[string][]trace.Kind
func F(func(...*trace.Log)) {}
type Struct struct { Field trace.Kind }
type Embedding struct { *trace.Log }
type Alias = trace.Log
type Interface interface { Method() <-chan trace.Kind }
type WithMethod struct{}
func (*WithMethod) Method(trace.Kind) {}
type hidden struct{}
func (hidden) Method(trace.Kind) {}
func Returns() (h hidden) { return }
func Generic[T interface { ~int; Method(trace.Kind) }]() {}

type Clean struct { unexported trace.Kind }
func (*Clean) unexported2(trace.Kind) {}
`
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "planted.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	config := types.Config{Importer: newImporter(t, "./internal/world/trace")}
	pkg, err := config.Check(module+"/planted", fset, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, leak := range internalTypes(pkg) {
		got = append(got, strings.TrimPrefix(leak[:strings.Index(leak, ":")], module+"/planted."))
	}
	want := strings.Fields("Alias Embedding F Generic Interface Returns Struct V WithMethod")
	if !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}

// internalTypes returns the exported declarations of a package that show an internal type.
func internalTypes(pkg *types.Package) []string {
	var leaks []string
	for _, name := range pkg.Scope().Names() {
		o := pkg.Scope().Lookup(name)
		if !o.Exported() {
			continue
		}
		s := search{pkg: pkg, seen: make(map[types.Type]bool)}
		if found := s.in(o.Type()); found != "" {
			leaks = append(leaks, fmt.Sprintf("%s.%s: users can't import %s", pkg.Path(), name, found))
		}
	}
	return leaks
}

func isInternal(path string) bool { return slices.Contains(strings.Split(path, "/"), "internal") }

// A search looks for an internal type in all that users of a declaration can see.
type search struct {
	pkg  *types.Package
	seen map[types.Type]bool
}

func (s *search) in(t types.Type) (found string) {
	t = types.Unalias(t)
	if t == nil || s.seen[t] {
		return ""
	}
	s.seen[t] = true
	first := func(n int, at func(i int) types.Type) string {
		for i := range n {
			if found := s.in(at(i)); found != "" {
				return found
			}
		}
		return ""
	}
	switch t := t.(type) {
	case *types.Named:
		pkg := t.Obj().Pkg()
		if pkg == nil || !strings.HasPrefix(pkg.Path(), module+"/") {
			return ""
		}
		if isInternal(pkg.Path()) {
			return t.String()
		}
		if pkg != s.pkg {
			return "" // it is checked with its own package
		}
		return first(t.NumMethods(), func(i int) types.Type {
			if m := t.Method(i); m.Exported() {
				return m.Type()
			}
			return nil
		}) + s.in(t.Underlying())
	case *types.Struct:
		return first(t.NumFields(), func(i int) types.Type {
			if f := t.Field(i); f.Exported() || f.Embedded() {
				return f.Type()
			}
			return nil
		})
	case *types.Interface:
		return first(t.NumMethods(), func(i int) types.Type {
			if m := t.Method(i); m.Exported() {
				return m.Type()
			}
			return nil
		})
	case *types.Signature:
		params := t.TypeParams()
		return first(params.Len(), func(i int) types.Type { return params.At(i).Constraint() }) +
			s.in(t.Params()) + s.in(t.Results())
	case *types.Tuple:
		return first(t.Len(), func(i int) types.Type { return t.At(i).Type() })
	case *types.Map:
		return s.in(t.Key()) + s.in(t.Elem())
	case interface{ Elem() types.Type }: // pointers, slices, arrays, channels
		return s.in(t.Elem())
	}
	return ""
}

// newImporter compiles packages, and returns an importer that reads the result.
func newImporter(t *testing.T, packages ...string) types.Importer {
	t.Helper()
	files := make(map[string]string)
	flags := []string{"-export", "-deps", "-f={{.ImportPath}}\t{{.Export}}"}
	for line := range strings.Lines(goList(t, append(flags, packages...)...)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), "\t")
		files[path] = file
	}
	open := func(path string) (io.ReadCloser, error) { return os.Open(files[path]) }
	return importer.ForCompiler(token.NewFileSet(), "gc", open)
}

func goList(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.Command("go", append([]string{"list"}, args...)...)
	cmd.Dir, cmd.Stderr = "../../..", os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

package floors

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Examples are where users learn an API. So each exported name and method is used in one: in the
// folder examples, or in an Example function, which the documentation shows.
func TestExamplesShowTheWholeAPI(t *testing.T) {
	parse := func(path string) *ast.File {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	packages := make(map[string][]*ast.File) // by folder
	eachFile(t, func(_ *testing.T, path, folder string) {
		if !isInternal(folder) && !within(folder, "cmd") {
			packages[folder] = append(packages[folder], parse(path))
		}
	})
	used := make(uses)
	for folder := range packages {
		tests, err := filepath.Glob(filepath.Join("../../..", folder, "*_test.go"))
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range tests {
			file := parse(path)
			for _, d := range file.Decls {
				if f, ok := d.(*ast.FuncDecl); ok && strings.HasPrefix(f.Name.Name, "Example") {
					used.add(file, "", f)
				}
			}
		}
	}
	err := filepath.WalkDir("../../../examples", func(path string, _ fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(path) == ".go" {
			file := parse(path)
			used.add(file, "", file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(packages) < 7 {
		t.Errorf("only %d packages were checked", len(packages))
	}
	for folder, files := range packages {
		used.addTypes(folder, files)
	}
	for _, folder := range slices.Sorted(maps.Keys(packages)) {
		for _, name := range used.missing(folder, packages[folder]) {
			t.Errorf("no example uses %s", name)
		}
	}
}

// The test must be able to fail.
func TestNamesWithoutExampleAreFound(t *testing.T) {
	parse := func(source string) *ast.File {
		file, err := parser.ParseFile(token.NewFileSet(), "planted.go", source, 0)
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	api := parse(`package planted

const Used, Unused = 1, 2
var UnusedVar int
type UsedType[T any] struct{}
func (*UsedType[T]) UsedMethod() {}
func (UsedType[T]) UnusedMethod() {}
type UnusedType interface{}
type Result struct{}
func UsedFunc() *Result { return nil }
type Kind int
const (
	First Kind = iota
	Second
)
func UnusedFunc() {}
func OfAnotherPackage() {}
type hidden struct{}
func (hidden) Method() {}
func unexported() {}
`)
	example := parse(`package example

import (
	"example.com/other"
	p "` + module + `/planted"
)

func f(x *p.UsedType[int]) {
	x.UsedMethod()
	other.OfAnotherPackage(p.Used, p.UsedFunc(), p.Second)
}
`)
	used := make(uses)
	used.add(example, "", example)
	used.addTypes("planted", []*ast.File{api})
	got := used.missing("planted", []*ast.File{api})
	want := []string{"planted.First", "planted.OfAnotherPackage", "planted.Unused",
		"planted.UnusedFunc", "planted.UnusedType", "planted.UnusedVar", "planted.UsedType.UnusedMethod"}
	if !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}

// uses are names that examples use: "net.LAN" for a name of the package in folder net, and "Dial"
// for a method or field, whatever its type.
type uses map[string]bool

// add adds the names that a part of a file uses. If folder is not empty, names without a package are
// those of the package in it.
func (u uses) add(file *ast.File, folder string, part ast.Node) {
	imports := make(map[string]string) // folders, or paths of other modules, by name in this file
	for _, i := range file.Imports {
		path := strings.TrimPrefix(strings.Trim(i.Path.Value, `"`), module+"/")
		name := path[strings.LastIndex(path, "/")+1:]
		if i.Name != nil {
			name = i.Name.Name
		}
		imports[name] = path
	}
	ast.Inspect(part, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok && imports[x.Name] != "" {
				u[imports[x.Name]+"."+n.Sel.Name] = true
				return false
			}
			u[n.Sel.Name] = true
		case *ast.KeyValueExpr:
			if key, ok := n.Key.(*ast.Ident); ok {
				u[key.Name] = true
			}
		case *ast.Ident:
			if folder != "" {
				u[folder+"."+n.Name] = true
			}
		}
		return true
	})
}

// addTypes adds the types of the names that are used. An example that calls a function uses the type
// of its result, and need not name it.
func (u uses) addTypes(folder string, files []*ast.File) {
	for _, file := range files {
		var last ast.Expr // in a group of constants the first one may name the type of all
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv == nil && u[folder+"."+n.Name.Name] || n.Recv != nil && u[n.Name.Name] {
					u.add(file, folder, n.Type)
				}
				return false
			case *ast.GenDecl:
				last = nil
			case *ast.ValueSpec:
				if n.Type != nil || n.Values != nil {
					last = n.Type
				}
				for _, name := range n.Names {
					if last != nil && u[folder+"."+name.Name] {
						u.add(file, folder, last)
					}
				}
				return false
			case *ast.Field:
				for _, name := range n.Names {
					if u[name.Name] {
						u.add(file, folder, n.Type)
					}
				}
			}
			return true
		})
	}
}

// byPackages are methods that other packages call, such as encoding/json: no example needs to.
var byPackages = []string{"Error", "MarshalText", "String", "UnmarshalText"}

// missing returns the exported names and methods of a package that are not used.
func (u uses) missing(folder string, files []*ast.File) []string {
	var all []string
	check := func(name *ast.Ident) {
		if full := folder + "." + name.Name; name.IsExported() && !u[full] {
			all = append(all, full)
		}
	}
	for _, file := range files {
		for _, d := range file.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				name := d.Name.Name
				if d.Recv == nil {
					check(d.Name)
				} else if t := receiver(d); t.IsExported() && d.Name.IsExported() && !u[name] &&
					!slices.Contains(byPackages, name) {
					all = append(all, fmt.Sprintf("%s.%s.%s", folder, t.Name, name))
				}
			case *ast.GenDecl:
				for _, s := range d.Specs {
					switch s := s.(type) {
					case *ast.TypeSpec:
						check(s.Name)
					case *ast.ValueSpec:
						for _, name := range s.Names {
							check(name)
						}
					}
				}
			}
		}
	}
	slices.Sort(all)
	return all
}

// receiver returns the name of the type that a method belongs to.
func receiver(method *ast.FuncDecl) *ast.Ident {
	for t := method.Recv.List[0].Type; ; {
		switch x := t.(type) {
		case *ast.StarExpr:
			t = x.X
		case *ast.IndexExpr:
			t = x.X
		case *ast.IndexListExpr:
			t = x.X
		case *ast.Ident:
			return x
		}
	}
}

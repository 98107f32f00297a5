package campaign

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/base/subprocess"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A Package has tests that may run worlds.
type Package struct {
	Path   string // import path
	Dir    string
	Binary string // its test binary on the patched runtime
	Race   bool   // that has the race detector
	Once   bool   // the binary is not kept for later builds
	// Variant tells binaries apart that are built by different toolchains.
	Variant string
	Tests   []string // top-level tests, in order
	// Unselected has the other top-level tests, which the user's pattern does not match.
	Unselected []string
	// Library is set for existing tests, and Integration if those get servers.
	Library     worker.Library
	Integration *plan.Integration
}

// Program returns the program that workers of the package are started from.
func (p *Package) Program() worker.Program {
	program := worker.Program{Binary: p.Binary, Dir: p.Dir}
	if p.Integration != nil {
		program.Integration = &worker.Integration{Integration: *p.Integration, Library: p.Library}
	}
	return program
}

// simPath is the package by whose importers tests with worlds are found.
const simPath = "github.com/terrella-go/terrella/sim"

// Discover returns the packages with tests that match accepts and that may run worlds: those that
// can reach code importing sim. The patterns are relative to the folder in which goCommand's
// commands run.
func Discover(
	goCommand func(args ...string) *exec.Cmd, flags, patterns []string, match func(test string) bool,
) ([]*Package, error) {
	tests := func(_ *golist.Package, files []string, reaches map[string]string) ([]string, error) {
		return testsOf(files, reaches)
	}
	return discover(goCommand, flags, patterns, match, tests)
}

// DiscoverExisting returns the packages with tests that match accepts and that know nothing of
// worlds: nothing that their tests are built from imports sim.
func DiscoverExisting(
	goCommand func(args ...string) *exec.Cmd, flags, patterns []string, match func(test string) bool,
) ([]*Package, error) {
	tests := func(l *golist.Package, files []string, reaches map[string]string) ([]string, error) {
		if _, ok := reaches[l.ImportPath+".test"]; ok {
			return nil, nil
		}
		return allTestsOf(files)
	}
	return discover(goCommand, flags, patterns, match, tests)
}

func discover(
	goCommand func(args ...string) *exec.Cmd, flags, patterns []string, match func(test string) bool,
	testsOf func(l *golist.Package, files []string, reaches map[string]string) ([]string, error),
) ([]*Package, error) {
	args := append([]string{"list", "-test", "-deps",
		"-json=ImportPath,Name,Dir,ForTest,DepOnly,Imports,TestGoFiles,XTestGoFiles,Error"}, flags...)
	out, err := subprocess.Output(goCommand(append(args, patterns...)...))
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	all, err := golist.Decode(out)
	if err != nil {
		return nil, err
	}
	reaches := reaching(all)
	var packages []*Package
	for _, l := range all {
		if l.Error != nil {
			return nil, fmt.Errorf("go list: %s", l.Error.Err)
		}
		if l.DepOnly || l.ForTest != "" || strings.HasSuffix(l.ImportPath, ".test") {
			continue
		}
		var files []string
		for _, f := range slices.Concat(l.TestGoFiles, l.XTestGoFiles) {
			files = append(files, filepath.Join(l.Dir, f))
		}
		tests, err := testsOf(l, files, reaches)
		if err != nil {
			return nil, err
		}
		others := slices.DeleteFunc(slices.Clone(tests), match)
		if tests = slices.DeleteFunc(tests, func(t string) bool { return !match(t) }); len(tests) > 0 {
			packages = append(packages, &Package{Path: l.ImportPath, Dir: l.Dir, Tests: tests, Unselected: others})
		}
	}
	return packages, nil
}

// reaching returns the names of the packages that are sim or import it, directly or not, by their
// import paths. A package that is compiled anew for a test counts under its own path.
func reaching(all []*golist.Package) map[string]string {
	importers, names := make(map[string][]string), make(map[string]string)
	for _, l := range all {
		names[l.ImportPath] = l.Name
		for _, imp := range l.Imports {
			importers[imp] = append(importers[imp], l.ImportPath)
		}
	}
	reaches := make(map[string]string)
	seen := make(map[string]bool)
	for queue := []string{simPath}; len(queue) > 0; {
		p := queue[0]
		queue = queue[1:]
		if seen[p] {
			continue
		}
		seen[p] = true
		plain, _, _ := strings.Cut(p, " ")
		reaches[plain] = names[p]
		queue = append(queue, importers[p]...)
	}
	return reaches
}

// allTestsOf returns the top-level tests in the files of a package.
func allTestsOf(files []string) (tests []string, err error) {
	fset := token.NewFileSet()
	for _, name := range files {
		f, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && isTest(fn) {
				tests = append(tests, fn.Name.Name)
			}
		}
	}
	return tests, nil
}

// testsOf returns the top-level tests in the files of a package that can reach a package with
// worlds. It goes by names only, so it may return too many, and never too few.
func testsOf(files []string, reaches map[string]string) ([]string, error) {
	uses := make(map[string][]string) // names that a declaration uses, by the declaration's name
	var tests []string
	world := make(map[string]bool) // declarations that may make worlds
	fset := token.NewFileSet()
	for _, name := range files {
		f, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		imported := make(map[string]bool) // names by which this file knows packages that reach worlds
		dot := false
		for _, imp := range f.Imports {
			path := strings.Trim(imp.Path.Value, `"`)
			if reaches[path] == "" {
				continue
			}
			switch {
			case imp.Name == nil:
				imported[reaches[path]] = true
			case imp.Name.Name == ".":
				dot = true
			default:
				imported[imp.Name.Name] = true
			}
		}
		for _, d := range f.Decls {
			for _, name := range declared(d) {
				if fn, ok := d.(*ast.FuncDecl); ok && isTest(fn) {
					tests = append(tests, name)
				}
				ast.Inspect(d, func(n ast.Node) bool {
					switch n := n.(type) {
					case *ast.Ident:
						uses[name] = append(uses[name], n.Name)
						world[name] = world[name] || imported[n.Name]
					case *ast.AssignStmt: // who uses the variable uses what is put there, by an init function say
						for _, to := range n.Lhs {
							if v := variableOf(to); v != "" && n.Tok == token.ASSIGN {
								uses[v] = append(uses[v], name)
							}
						}
					}
					return true
				})
				world[name] = world[name] || dot
			}
		}
	}
	return slices.DeleteFunc(tests, func(t string) bool { return !reachesWorld(t, uses, world) }), nil
}

// variableOf returns the name of the variable, or of its package, that an assignment changes.
func variableOf(e ast.Expr) string {
	for {
		switch x := e.(type) {
		case *ast.Ident:
			return x.Name
		case *ast.SelectorExpr:
			e = x.X
		case *ast.IndexExpr:
			e = x.X
		case *ast.StarExpr:
			e = x.X
		case *ast.ParenExpr:
			e = x.X
		default:
			return ""
		}
	}
}

func reachesWorld(from string, uses map[string][]string, world map[string]bool) bool {
	seen := make(map[string]bool)
	for queue := []string{from}; len(queue) > 0; {
		name := queue[0]
		queue = queue[1:]
		if seen[name] {
			continue
		}
		seen[name] = true
		if world[name] {
			return true
		}
		queue = append(queue, uses[name]...)
	}
	return false
}

// declared returns the names that a declaration declares. A method goes by its own name, whatever
// its type.
func declared(d ast.Decl) []string {
	switch d := d.(type) {
	case *ast.FuncDecl:
		return []string{d.Name.Name}
	case *ast.GenDecl:
		var names []string
		for _, s := range d.Specs {
			switch s := s.(type) {
			case *ast.ValueSpec:
				for _, n := range s.Names {
					names = append(names, n.Name)
				}
			case *ast.TypeSpec:
				names = append(names, s.Name.Name)
			}
		}
		return names
	}
	return nil
}

// isTest reports whether the go command runs a function as a test.
func isTest(fn *ast.FuncDecl) bool {
	rest, ok := strings.CutPrefix(fn.Name.Name, "Test")
	return ok && fn.Recv == nil && fn.Type.Params.NumFields() == 1 && rest != "Main" &&
		(rest == "" || rest[0] < 'a' || rest[0] > 'z')
}

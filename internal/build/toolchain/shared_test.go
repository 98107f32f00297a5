package toolchain

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// All processes of a world share the unexported variables of most packages of the standard library. That is
// right for a table or a cache, and wrong for a registry or a setting. So each such variable that can change
// needs a line in testdata/shared.txt, which says why no process learns anything of another by it.
func TestSharedVariablesHaveDecisions(t *testing.T) {
	decisions := readDecisions(t, "testdata/shared.txt")
	needed := make(map[string]bool)
	all := eachStandardPackage(t, func(from Installation, pkg string) {
		for _, name := range sharedVariables(from.source(pkg), pkg) {
			i := slices.IndexFunc(decisions, func(pattern string) bool { return decides(pattern, name) })
			if i < 0 {
				t.Errorf("%s: all processes share %s, and testdata/shared.txt does not say why that is right", from.Release, name)
			} else {
				needed[decisions[i]] = true
			}
		}
	})
	for _, pattern := range decisions {
		if all && !needed[pattern] {
			t.Errorf("no supported release needs %s in testdata/shared.txt", pattern)
		}
	}
}

// eachStandardPackage visits the packages that programs can be built from, in each release of Go that the machine
// has, or in one under -short. It reports whether those were all supported releases.
func eachStandardPackage(t *testing.T, visit func(from Installation, pkg string)) (all bool) {
	releases := make(map[int]bool)
	for _, from := range available(t) {
		n, _ := Minor(from.Release)
		if releases[n] || testing.Short() && len(releases) > 0 {
			continue
		}
		releases[n] = true
		packages, err := from.standardPackages()
		if err != nil {
			t.Fatal(err)
		}
		for _, pkg := range packages {
			if !strings.HasPrefix(pkg, "cmd/") && !strings.Contains(pkg, "/_") {
				visit(from, pkg)
			}
		}
	}
	return len(releases) == newest-oldest+1
}

func TestSharedVariablesAreFound(t *testing.T) {
	dir := t.TempDir()
	const source = `package planted

import "sync"

var (
	Exported, assigned, local, constant, atStart int
	registry = map[string]int{}
	cache    sync.Map
	lent     struct{ n int }
	pool     sync.Pool
	mu       sync.Mutex
)

//go:linkname pushed
var pushed int

//go:linkname pulled runtime.counter
var pulled int

func init() { atStart = 1 }

func Change(local int) *int {
	mu.Lock()
	Exported, assigned, local = 1, 2, constant
	registry["a"]++
	cache.Store(1, pool.Get())
	return &lent.n
}
`
	if err := os.WriteFile(filepath.Join(dir, "planted.go"), []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	for pkg, want := range map[string]string{
		"planted":      "planted.assigned planted.cache planted.lent planted.pulled planted.pushed planted.registry",
		"database/sql": "database/sql.pulled", // each process has the others
	} {
		if got := strings.Join(sharedVariables(dir, pkg), " "); got != want {
			t.Errorf("as package %s: got %s, want %s", pkg, got, want)
		}
	}
}

// readDecisions returns the names and patterns of a file. Lines that are not indented are its reasons.
func readDecisions(t *testing.T, file string) (patterns []string) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "\t") {
			patterns = append(patterns, strings.Fields(line)...)
		}
	}
	return patterns
}

// decides reports whether a pattern matches the name, or ends in "/..." and has its package in or below it.
func decides(pattern, name string) bool {
	root, tree := strings.CutSuffix(pattern, "/...")
	matches, _ := path.Match(pattern, name)
	return matches || tree && (strings.HasPrefix(name, root+".") || strings.HasPrefix(name, root+"/"))
}

var linkname = regexp.MustCompile(`^//go:linkname(?:std)? (\w+)(?: (\S+)\.\w+)?$`)

// sharedVariables returns the variables of a package for Linux that all processes share, and that
// its functions may change or other packages may reach by go:linkname.
func sharedVariables(dir, pkg string) []string {
	context := build.Default
	context.GOOS, context.GOARCH, context.CgoEnabled = "linux", "amd64", false
	context.ReleaseTags = append(slices.Clip(context.ReleaseTags), "go1.26", "go1.27", "go1.28")
	listed, _ := context.ImportDir(dir, 0) // after an error it has no files
	fset := token.NewFileSet()
	var files []*ast.File
	for _, name := range listed.GoFiles {
		// A newer release may have syntax that this one can't parse. The rest of the file is still there.
		if f, _ := parser.ParseFile(fset, filepath.Join(dir, name), nil, parser.ParseComments|parser.SkipObjectResolution); f != nil {
			files = append(files, f)
		}
	}
	// Names are resolved without the imports, which would take ten times as long.
	uses := make(map[*ast.Ident]types.Object)
	checked, _ := (&types.Config{Error: func(error) {}}).Check(pkg, fset, files, &types.Info{Uses: uses})
	found := make(map[string]bool)
	shared := func(v types.Object, home string) {
		if _, ok := v.(*types.Var); ok && v.Parent() == checked.Scope() && !ownedByProcess(home, v.Name()) {
			found[pkg+"."+v.Name()] = true
		}
	}
	stateful := statefulVariables(files)
	for _, f := range files {
		for _, group := range f.Comments {
			for _, c := range group.List {
				if m := linkname.FindStringSubmatch(c.Text); m != nil && m[2] != "" {
					shared(checked.Scope().Lookup(m[1]), m[2])
				} else if m != nil {
					shared(checked.Scope().Lookup(m[1]), pkg)
				}
			}
		}
		eachChanged(f, func(name *ast.Ident, byMethod bool) {
			if !byMethod || stateful[name.Name] {
				shared(uses[name], pkg)
			}
		})
	}
	return slices.Sorted(maps.Keys(found))
}

// ownedByProcess is the compiler's rule for a variable of the standard library.
func ownedByProcess(pkg, name string) bool {
	below := func(root string) bool { return strings.HasPrefix(pkg+"/", root+"/") }
	return pkg == "testing" || slices.Contains(initializedAgain, pkg) ||
		token.IsExported(name) && !slices.ContainsFunc(sharedExports, below) && !strings.Contains("/"+pkg+"/", "/internal/")
}

// statefulVariables returns the variables that begin as zeros, which their methods must change to be of any
// use. Locks are left out, and so are pools, which have other contents in each process.
func statefulVariables(files []*ast.File) map[string]bool {
	stateful := make(map[string]bool)
	for _, f := range files {
		for _, decl := range f.Decls {
			d, ok := decl.(*ast.GenDecl)
			for i := 0; ok && d.Tok == token.VAR && i < len(d.Specs); i++ {
				spec := d.Specs[i].(*ast.ValueSpec)
				for _, name := range spec.Names {
					stateful[name.Name] = spec.Values == nil &&
						!slices.Contains([]string{".Mutex", ".RWMutex", ".Once", ".Pool"}, path.Ext(types.ExprString(spec.Type)))
				}
			}
		}
	}
	return stateful
}

// eachChanged calls changed with each name that code outside of init functions assigns to, takes the
// address of, or calls a method on.
func eachChanged(f *ast.File, changed func(name *ast.Ident, byMethod bool)) {
	root := func(x ast.Expr, byMethod bool) {
		for {
			switch e := ast.Unparen(x).(type) {
			case *ast.Ident:
				changed(e, byMethod)
				return
			case *ast.SelectorExpr:
				x = e.X
			case *ast.IndexExpr:
				x = e.X
			case *ast.StarExpr:
				x = e.X
			default:
				return
			}
		}
	}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return n.Name.Name != "init" || n.Recv != nil
		case *ast.AssignStmt:
			for _, x := range n.Lhs {
				root(x, false)
			}
		case *ast.IncDecStmt:
			root(n.X, false)
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				root(n.X, false)
			}
		case *ast.CallExpr:
			if method, ok := n.Fun.(*ast.SelectorExpr); ok {
				root(method.X, true)
			} else if name, ok := n.Fun.(*ast.Ident); ok && n.Args != nil && (name.Name == "delete" || name.Name == "clear") {
				root(n.Args[0], false)
			}
		}
		return true
	})
}

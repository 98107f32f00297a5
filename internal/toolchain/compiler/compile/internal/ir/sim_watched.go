//go:build ignore

package ir

import (
	"path"
	"slices"
	"strings"

	"cmd/compile/internal/types"
	"cmd/internal/obj"
)

// A test that looks at a variable which only nodes have changed sees nothing, since each process has
// its own. So the program tells the runtime when it uses a variable in a place where a test could be
// looking: in a test file, in a getter, in a function that takes a testing.T or the like, or anywhere if
// the package may be a helper of tests.

// Whether a package is a helper of tests. Keep in sync with the runtime's simPackage.
const (
	SimNoHelper      = iota
	SimPartOfProgram // it only has the name of one
	SimMaybeHelper   // its name ends in "test", as both storetest and contest do
	SimHelper        // its name begins as testutil does
)

// SimHelperName returns what the import path of a package says of it.
func SimHelperName(pkg string) int {
	begins := func(prefix string) bool { return strings.HasPrefix(path.Base(pkg), prefix) }
	switch name := path.Base(pkg); {
	case SimKindOf(pkg) != SimProgram || strings.HasSuffix(name, "_test"):
		return SimNoHelper
	case begins("testutil") || begins("testhelp") || begins("testing"):
		return SimHelper
	case strings.HasSuffix(name, "test") && name != "test" && name != "latest":
		return SimMaybeHelper
	}
	return SimNoHelper
}

var (
	// SimImports has what the files of the package import, apart from its test files.
	SimImports []string
	// SimHasTests says that the package is compiled with test files.
	SimHasTests bool
)

// A simUse is the use of a variable in a function.
type simUse struct {
	fn       *Func
	variable *Name
}

// simWatched has the uses that the runtime is told of, each with the runtime's record of the variable.
var simWatched = make(map[simUse]*obj.LSym)

// SimWatchOf returns the record that the runtime is given when fn uses a variable, or nil.
func SimWatchOf(fn *Func, variable *Name) *obj.LSym { return simWatched[simUse{fn, variable}] }

// SimFindWatched finds the uses that the runtime is told of. It runs before the bodies of functions are
// taken apart, and calls record for each use.
func SimFindWatched(funcs []*Func, record func(*Name) *obj.LSym) {
	for _, fn := range funcs {
		test := SimOfTest(fn.Pos())
		if !test && simInitializes(fn) || fn.Pragma&Nosplit != 0 {
			continue
		}
		var visit func(list Nodes, looks bool)
		visit = func(list Nodes, looks bool) {
			var each func(Node) bool
			each = func(n Node) bool {
				switch n := n.(type) {
				case *InlinedCallExpr:
					visit(n.Init(), looks)
					checks := slices.ContainsFunc(n.Init(), func(arg Node) bool { return Any(arg, simIsT) })
					visit(n.Body, looks && (checks || len(n.ReturnVars) > 0 && simOnlyLooks(n.Body)))
					return false
				case *Name:
					if simWorthWatching(n, looks) {
						simWatched[simUse{fn, n}] = record(n)
					}
				}
				return DoChildren(n, each)
			}
			for _, n := range list {
				each(n)
			}
		}
		checks := slices.ContainsFunc(fn.Type().Params(), func(f *types.Field) bool { return simReports(f.Type) })
		visit(fn.Body, test || checks || fn.Type().NumResults() > 0 && simOnlyLooks(fn.Body))
	}
}

// simWorthWatching reports whether the runtime is told of a variable, in code that may or may not be a
// test's way of looking at it. The variables of dependencies, whose directories have versions, are not
// what a test checks.
func simWorthWatching(n *Name, looks bool) bool {
	if n.Op() != ONAME || n.Class != PEXTERN || SimOwnerOf(n) != SimProcess || SimErrors[n] {
		return false
	}
	pkg, name := SimHome(n)
	if SimKindOf(pkg) != SimProgram || name == "_" || strings.HasPrefix(name, ".") {
		return false
	}
	file := simFile(n.Pos())
	return SimHelperName(pkg) != SimNoHelper || looks && !strings.Contains(file, "@v") && !strings.Contains(file, "/vendor/")
}

// simReports reports whether a type is one by which a check fails a test, such as *testing.T.
func simReports(t *types.Type) bool {
	if t.IsPtr() && t.Elem().Sym() != nil {
		s := t.Elem().Sym()
		return s.Pkg.Path == SimTesting || s.Name == "World" && SimKindOf(s.Pkg.Path) == SimHarness
	}
	return t.IsInterface() && slices.ContainsFunc(t.AllMethods(), func(m *types.Field) bool {
		return m.Sym.Name == "Helper" || m.Sym.Name == "FailNow"
	})
}

// simIsT reports whether a node declares a variable of such a type.
func simIsT(n Node) bool { return n.Op() == ODCL && simReports(n.(*Decl).X.Type()) }

// simActing are the packages of the standard library by which a function does more than look.
var simActing = []string{"database", "io", "log", "net", "os", "syscall"}

// simOnlyLooks reports whether the body of a function could be that of a getter: it calls no other
// code of the program, and talks to nobody. A deferred call is taken for an Unlock.
func simOnlyLooks(body Nodes) bool {
	var acts func(Node) bool
	acts = func(n Node) bool {
		switch n.Op() {
		case ODEFER:
			return false
		case OGO, OSEND, ORECV, OSELECT, OCALLINTER:
			return true
		case OCALLFUNC:
			if callee := StaticCalleeName(n.(*CallExpr).Fun); callee != nil {
				if pkg := callee.Sym().Pkg.Path; SimKindOf(pkg) == SimProgram || simBelow(pkg, simActing) {
					return true
				}
			}
		}
		return DoChildren(n, acts)
	}
	return !slices.ContainsFunc(body, acts)
}

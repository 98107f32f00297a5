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
// the package may be a helper of tests. It also tells of each use of a variable that a test may set, since
// a setting may reach no node.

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

// What a function may be doing with a variable, as bits. Keep in sync with the runtime.
const (
	SimUses  = 1 << iota // anything
	SimLooks             // it may read it for a test
	SimSets              // it may set it for a test
)

// A SimWatch is what the runtime is given when a function uses a variable.
type SimWatch struct {
	Record *obj.LSym
	How    uint8
}

// simWatched has the uses that the runtime is told of.
var simWatched = make(map[simUse]SimWatch)

// SimWatchOf returns what the runtime is given when fn uses a variable. It has no record if that is nothing.
func SimWatchOf(fn *Func, variable *Name) SimWatch { return simWatched[simUse{fn, variable}] }

// SimFindWatched finds the uses that the runtime is told of. It runs before the bodies of functions are
// taken apart, and calls record for each use.
func SimFindWatched(funcs []*Func, record func(variable *Name, how uint8) *obj.LSym) {
	var uses []simUse
	settable := make(map[*Name]bool)
	for _, fn := range funcs {
		if !SimOfTest(fn.Pos()) && simInitializes(fn) || fn.Pragma&Nosplit != 0 {
			continue
		}
		simEachUse(fn, func(n *Name, how uint8) {
			use := simUse{fn, n}
			if simWatched[use].How == 0 {
				uses = append(uses, use)
			}
			simWatched[use] = SimWatch{How: simWatched[use].How | how}
			settable[n] = settable[n] || how&SimSets != 0 || types.IsExported(n.Sym().Name) && n.Type() != types.ErrorType
		})
	}
	for _, use := range uses {
		if how := simWatched[use].How; how != SimUses || settable[use.variable] {
			simWatched[use] = SimWatch{record(use.variable, how), how}
		}
	}
}

// simEachUse calls f for each use of a variable that a test may care about.
func simEachUse(fn *Func, f func(variable *Name, how uint8)) {
	note := func(n Node, how uint8) {
		if n, ok := n.(*Name); ok && simWorthWatching(n) {
			if pkg, _ := SimHome(n); SimHelperName(pkg) != SimNoHelper {
				how |= SimLooks
			}
			f(n, how|SimUses)
		}
	}
	// In a setter, even to take the address of a variable may set it, as its method Store does.
	var visit func(list Nodes, may uint8, setter bool)
	visit = func(list Nodes, may uint8, setter bool) {
		var each func(Node) bool
		each = func(n Node) bool {
			switch n := n.(type) {
			case *InlinedCallExpr:
				visit(n.Init(), may, setter)
				checks := slices.ContainsFunc(n.Init(), func(arg Node) bool { return Any(arg, simIsT) })
				visit(n.Body, may&simMay(n.Body, checks, len(n.ReturnVars)), len(n.ReturnVars) == 0)
				return false
			case *AssignStmt:
				note(simRoot(n.X), may&SimSets)
			case *AssignListStmt:
				for _, x := range n.Lhs {
					note(simRoot(x), may&SimSets)
				}
			case *AddrExpr:
				if setter {
					note(simRoot(n.X), may&SimSets)
				}
			case *Name:
				note(n, may&SimLooks)
			}
			return DoChildren(n, each)
		}
		for _, n := range list {
			each(n)
		}
	}
	if SimOfTest(fn.Pos()) {
		visit(fn.Body, SimLooks|SimSets, false)
		return
	}
	checks := slices.ContainsFunc(fn.Type().Params(), func(f *types.Field) bool { return simReports(f.Type) })
	visit(fn.Body, simMay(fn.Body, checks, fn.Type().NumResults()), fn.Type().NumResults() == 0)
}

// simMay returns what a function may do for a test: a getter looks, and so does a check, and a setter sets.
func simMay(body Nodes, checks bool, results int) (may uint8) {
	plain := simIsPlain(body)
	if checks || plain && results > 0 {
		may |= SimLooks
	}
	if plain {
		may |= SimSets
	}
	return may
}

// simRoot returns what an expression such as a.b[i] begins with.
func simRoot(n Node) Node {
	for {
		switch x := n.(type) {
		case *SelectorExpr:
			n = x.X
		case *StarExpr:
			n = x.X
		case *IndexExpr:
			n = x.X
		default:
			return n
		}
	}
}

// simWorthWatching reports whether the runtime may be told of a variable. Those of dependencies, whose
// directories have versions, are not what a test checks.
func simWorthWatching(n *Name) bool {
	if n.Op() != ONAME || n.Class != PEXTERN || SimOwnerOf(n) != SimProcess || SimErrors[n] {
		return false
	}
	pkg, name := SimHome(n)
	if SimKindOf(pkg) != SimProgram || name == "_" || strings.HasPrefix(name, ".") {
		return false
	}
	file := simFile(n.Pos())
	return SimHelperName(pkg) != SimNoHelper || !strings.Contains(file, "@v") && !strings.Contains(file, "/vendor/")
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

// simActing are the packages of the standard library by which a function does more than get or set.
var simActing = []string{"database", "io", "log", "net", "os", "syscall"}

// simIsPlain reports whether the body of a function could be that of a getter or a setter: it calls no
// other code of the program, and talks to nobody. A deferred call is taken for an Unlock.
func simIsPlain(body Nodes) bool {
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

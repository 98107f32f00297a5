//go:build ignore

package ir

import (
	"path"
	"strings"
	"sync"

	"cmd/compile/internal/base"
	"cmd/compile/internal/types"
	"cmd/internal/obj"
	"cmd/internal/src"
)

// A package-level variable belongs to the process, unless a test file declares it. The simulator and
// the caches of the standard library are not part of any process.

// simNames has the variables that NewNameOffsetExpr was called for, by their symbols.
var simNames sync.Map

func simNote(n *Name) { simNames.Store(n.Linksym(), n) }

// A SimOwner says who has a package-level variable.
type SimOwner uint8

const (
	SimShared  SimOwner = iota // all processes have it together
	SimProcess                 // each process has its own
	SimTests                   // only processes that run tests have their own
)

// SimNameOf returns the variable that a symbol stands for, or nil if it stands for something else.
func SimNameOf(s *obj.LSym) *Name {
	n, _ := simNames.Load(s)
	name, _ := n.(*Name)
	return name
}

// SimHome returns the package that a variable belongs to, and its name there. A go:linkname directive
// can make a declaration stand for a variable of another package. For a symbol of C the package is "".
func SimHome(n *Name) (pkg, name string) {
	s := n.Sym()
	if s.Linkname == "" {
		return s.Pkg.Path, s.Name
	}
	slash := strings.LastIndexByte(s.Linkname, '/') + 1
	last, name, ok := strings.Cut(s.Linkname[slash:], ".")
	if !ok {
		return "", s.Linkname
	}
	return s.Linkname[:slash] + strings.ReplaceAll(last, "%2e", "."), name
}

// SimOwnerOf returns who has a variable.
func SimOwnerOf(n *Name) SimOwner {
	switch {
	case n == nil || !SimOwn(n):
		return SimShared
	case SimOfTest(n.Pos()) || n.Sym().Pkg.Path == SimTesting:
		return SimTests
	}
	return SimProcess
}

// SimOwn reports whether there are processes that have a package-level variable of their own.
func SimOwn(n *Name) bool {
	t, s := n.Type(), n.Sym()
	if n.Class != PEXTERN || n.Readonly() || t == nil || s == nil || t.Size() == 0 ||
		strings.HasPrefix(s.Name, ".") && !strings.HasPrefix(s.Name, obj.StaticNamePrefix) || // the compiler's own, like dictionaries of generics
		SimCounter(n) || SimOfToolchain(n.Pos()) {
		return false
	}
	if pkg, name := SimHome(n); !SimOwnPackage(pkg) {
		return simOwnExports(pkg) && types.IsExported(name) && t != types.ErrorType
	}
	// What errors.New makes never changes, and programs compare it, also across nodes.
	return !strings.HasPrefix(s.Name, obj.StaticNamePrefix) || t.Sym() == nil || t.Sym().Pkg.Path != "errors"
}

// SimCounter reports whether the go command or the compiler has added a variable, to measure coverage.
func SimCounter(n *Name) bool {
	return n.CoverageAuxVar() || n.Libfuzzer8BitCounter() || n.Sym() != nil && strings.HasPrefix(n.Sym().Name, "goCover_")
}

// SimOfToolchain reports whether a place is in one of the toolchain's own files.
func SimOfToolchain(pos src.XPos) bool {
	return strings.HasPrefix(path.Base(simFile(pos)), "sim_") && simStd[types.LocalPkg.Path]
}

// SimOfTest reports whether a place is in a test file.
func SimOfTest(pos src.XPos) bool {
	return strings.HasSuffix(simFile(pos), "_test.go")
}

func simFile(pos src.XPos) string {
	if !pos.IsKnown() {
		return ""
	}
	return base.Ctxt.PosTable.Pos(pos).RelFilename()
}

// SimTable returns the symbol that lists the variables of the package that is being compiled.
func SimTable() *obj.LSym { return base.PkgLinksym(types.LocalPkg.Path, ".simvars", obj.ABI0) }

// SimSharing returns the symbol of the word that says whether the processes of a world share the
// variables of a package of the program. It is nil for other packages.
func SimSharing(pkg string) *obj.LSym {
	if SimKindOf(pkg) != SimProgram {
		return nil
	}
	s := base.Linkname("go:sim.sharing."+pkg, obj.ABI0)
	SimSharings.Store(s.Name, s)
	return s
}

// SimSharings has the results of SimSharing, by their names. Each package that uses one defines it, and
// the linker keeps one of the definitions.
var SimSharings sync.Map

// SimTuning returns how a variable may come to a new process with the value that a test has given
// it: 0 not at all, for the package's own code changes it; 1 if the test has changed it; 2 if it
// belongs to the machine; 3 if only processes that run tests have it. Keep in sync with the
// runtime's simVariable.
func SimTuning(n *Name) uint64 {
	switch name := n.Sym().Name; {
	case SimOwnerOf(n) == SimTests:
		return 3
	case !SimOwnPackage(n.Sym().Pkg.Path):
		return 1
	case n.Sym().Pkg.Path == "os" && !SimErrors[n]:
		if types.IsExported(name) {
			return 2
		}
		return 0
	case simChanged[n] || strings.HasPrefix(name, obj.StaticNamePrefix):
		return 0
	}
	return 1
}

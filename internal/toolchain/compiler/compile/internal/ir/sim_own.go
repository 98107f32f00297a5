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

// SimOwnerOfSym is SimOwnerOf for the symbol of a variable, or of anything else.
func SimOwnerOfSym(s *obj.LSym) SimOwner {
	if n, ok := simNames.Load(s); ok {
		return SimOwnerOf(n.(*Name))
	}
	return SimShared
}

// SimOwnerOf returns who has a variable.
func SimOwnerOf(n *Name) SimOwner {
	switch {
	case !SimOwn(n):
		return SimShared
	case SimOfTest(n.Pos()) || n.Sym().Pkg.Path == SimTesting:
		return SimTests
	}
	return SimProcess
}

// SimOwn reports whether there are processes that have a package-level variable of their own.
func SimOwn(n *Name) bool {
	t, s := n.Type(), n.Sym()
	if n.Class != PEXTERN || n.Readonly() || t == nil || s == nil || s.Linkname != "" || t.Size() == 0 ||
		strings.HasPrefix(s.Name, ".") && !strings.HasPrefix(s.Name, obj.StaticNamePrefix) || // the compiler's own, like dictionaries of generics
		SimCounter(n) || SimOfToolchain(n.Pos()) {
		return false
	}
	if !SimOwnPackage(s.Pkg.Path) {
		return simOwnExports(s.Pkg.Path) && types.IsExported(s.Name) && t != types.ErrorType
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

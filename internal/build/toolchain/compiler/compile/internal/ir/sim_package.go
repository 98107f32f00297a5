//go:build ignore

package ir

import (
	"slices"
	"strings"
)

// A SimKind says what a package is to the processes of a world. The lists of packages are
// generated: see packages.go of the toolchain. Keep in sync with the runtime's simCode.
type SimKind uint8

const (
	SimStdShared SimKind = iota // in the standard library, with caches that any process may fill
	SimStdOwn                   // in the standard library, with state that a program changes
	SimHarness                  // the simulator
	SimProgram                  // all else
)

// SimTesting is the package that runs tests. Its variables count as those of a test file.
const SimTesting = "testing"

// SimKeptLocks has a hash of eight bytes for each line of the package that locks a mutex which no other
// goroutine unlocks.
var SimKeptLocks []byte

// SimKindOf returns the kind of a package.
func SimKindOf(path string) SimKind {
	switch {
	case slices.Contains(simOwnStd, path):
		return SimStdOwn
	case path == "" || simStd[path] || strings.HasPrefix(path, "go:"):
		return SimStdShared
	case strings.HasPrefix(path, "type:"):
		// These are the functions that the compiler generates to hash and compare the values of a type. How often
		// they run depends on addresses and on caches, so they are not the program's, whoever has declared the type.
		return SimStdShared
	case strings.HasPrefix(path, "vendor/"): // the simulator, as terrella flaky adds it to the standard library
		return SimHarness
	case path == "main": // what go test generates; a main package under test has its import path
		return SimHarness
	case strings.HasSuffix(path, "_test"):
		return SimProgram
	case simBelow(path, simSimulator) && !simBelow(path, simPrograms):
		return SimHarness
	}
	return SimProgram
}

// simBelow reports whether a package is one of the roots, or below one.
func simBelow(path string, roots []string) bool {
	return slices.ContainsFunc(roots, func(root string) bool {
		rest, ok := strings.CutPrefix(path, root)
		return ok && (rest == "" || rest[0] == '/')
	})
}

// SimOwnPackage reports whether a package is initialized again in each process.
func SimOwnPackage(path string) bool {
	kind := SimKindOf(path)
	return kind == SimProgram || kind == SimStdOwn || path == SimTesting
}

// simOwnExports reports whether each process has a copy of the exported variables of a shared
// package: a program may assign to time.Local.
func simOwnExports(path string) bool {
	return simStd[path] && !simBelow(path, simSharedExports) &&
		!slices.Contains(strings.Split(path, "/"), "internal")
}

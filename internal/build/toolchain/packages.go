package toolchain

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

const module = "github.com/terrella-go/terrella"

// simulator has the packages that worlds are made of, with all below them. They are part of no
// process. Package sim draws values with the generators of rapid, so that is part of the simulator.
var simulator = []string{module, "pgregory.net/rapid"}

// programs are the exceptions: programs under test in Terrella's own module.
var programs = []string{
	module + "/examples", module + "/test/bugs", module + "/test/conform/variables", module + "/sim/testdata/prepared",
}

// initializedAgain are the packages of the standard library that each process initializes for itself: those
// that have registries, defaults or loggers, and those whose init functions register something there.
var initializedAgain = []string{
	"archive/tar", "archive/zip", "crypto/x509", "database/sql", "encoding/gob", "expvar", "flag", "image", "image/gif",
	"image/jpeg", "image/png", "log", "log/internal", "log/slog", "math/rand", "mime", "net", "net/http", "net/http/pprof",
	"net/rpc", "os", "runtime/pprof", "uuid",
}

// Of any other package a process has only the exported variables for itself, unless it is in or below
// sharedExports. Those of the runtime and of package syscall are about the real process, and package unicode
// has hundreds of tables. testdata/shared.txt gives the reason for each variable that stays shared.
var sharedExports = []string{"runtime", "syscall", "unicode", "cmd", "vendor"}

// standardPackages returns the import paths of the standard library and of Go's commands, sorted.
// The compiler and the runtime tell these from a program's packages by this list, for a module may
// have any name.
func (from Installation) standardPackages() ([]string, error) {
	var paths []string
	err := fs.WalkDir(os.DirFS(from.source(".")), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && d.Name() == "testdata":
			return fs.SkipDir
		case path.Ext(name) == ".go":
			paths = append(paths, path.Dir(name))
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("cannot list the standard library of %s: %w", from.Release, err)
	}
	slices.Sort(paths)
	return slices.Compact(paths), nil
}

// packagesForCompiler returns the file that tells the compiler which packages are not the program's.
func packagesForCompiler(std []string) []byte {
	return fmt.Appendf(nil, "package ir\n\nvar simStd = %#v\n\nvar simSimulator, simPrograms = %#v, %#v\n\n"+
		"var simOwnStd, simSharedExports = %#v, %#v\n", setOf(std), simulator, programs, initializedAgain, sharedExports)
}

// packagesForRuntime returns the file that tells the runtime the packages of the standard library.
func packagesForRuntime(std []string) []byte {
	std = slices.DeleteFunc(slices.Clone(std), func(p string) bool { return strings.HasPrefix(p, "cmd/") })
	return fmt.Appendf(nil, "package runtime\n\nvar simStd = %#v\n", std)
}

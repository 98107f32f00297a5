// Package source says whose code a function is, and writes places, numbers and names for people.
package source

import (
	"net/url"
	"reflect"
	"regexp"
	"runtime/debug"
	"strings"
)

// module begins the names of Terrella's own functions.
const module = "github.com/terrella-go/terrella/"

// Library reports whether this copy of Terrella belongs to the standard library of a toolchain. So it
// does in tests that know nothing of it.
func Library() bool { return strings.HasPrefix(reflect.TypeFor[place]().PkgPath(), library) }

type place struct{}

// library begins the import paths of what is vendored in the standard library.
const library = "vendor/"

// Machinery reports whether a function belongs to the simulator, or to the runtime below the program.
// Stacks are printed without them.
func Machinery(fn string) bool {
	if own, ok := strings.CutPrefix(strings.TrimPrefix(fn, library), module); ok {
		return hasPrefix(own, "sim.", "sim/services.", "sim/services/internal/", "sim/compose.", "net.", "disk.", "clock.",
			"internal/world/api.", "internal/world/engine.", "internal/world/control.World[", "internal/world/kernel.",
			"internal/world/node.", "internal/stack/container.", "internal/world/record.", "internal/world/place.",
			"internal/stack/docker.", "internal/serial/scenario.", "internal/serial/overlap.", "internal/stack/image.(*SQL).",
			"internal/world/faults.", "internal/world/machine.", "internal/world/machine/")
	}
	return hasPrefix(fn, "runtime.", "internal/sync.", "sync.runtime_", "syscall.runtime_", "sync.(*WaitGroup).Go",
		"context.(*cancelCtx).propagateCancel")
}

// Simulator reports whether a package is a part of Terrella, or of what worlds are made of.
func Simulator(path string) bool {
	path = strings.TrimPrefix(path, library)
	if own, ok := strings.CutPrefix(path+"/", module); ok {
		return !hasPrefix(own, "examples/", "test/bugs/", "sim/testdata/prepared/")
	}
	return hasPrefix(path+"/", "pgregory.net/rapid/", "github.com/anishathalye/porcupine/", "golang.org/x/exp/rand/",
		"github.com/google/go-cmp/")
}

// Blamed reports whether a failure can be the fault of a function: whether it is neither machinery,
// nor a check, nor the part of the standard library through which checks and locks are called, and
// processes ended.
func Blamed(fn string) bool {
	if own, ok := strings.CutPrefix(strings.TrimPrefix(fn, library), module); ok && hasPrefix(own, "checker.", "sim/prop.", "sim/workload.") {
		return false
	}
	return !Machinery(fn) && !hasPrefix(fn, "internal/", "sync.", "testing.", "syscall.Exit", "os.Exit", "log.Fatal", "log.(*Logger).Fatal")
}

// Standard reports whether a function belongs to Go's standard library. The import path of the tests
// tells a module whose path has no dot from that.
func Standard(fn, tests string) bool {
	pkg := SymbolPrefix(fn)
	hasDot := !strings.Contains(pkg, "/") && strings.Contains(pkg, "%2e")
	return StandardToStorms(fn, tests) && !hasDot && pkg != tests+"_test" && !inProgramModule(pkg)
}

// StandardToStorms is like [Standard], but also takes some of the user's packages for the standard library:
// "shop.example", the external tests of "shop", and "shop" if the test is in another module. Storms draw
// their faults by the stacks that are left, so a seed keeps its world only as long as this stays.
func StandardToStorms(fn, tests string) bool {
	first, _, ok := strings.Cut(fn, "/")
	if !ok {
		first, _, _ = strings.Cut(fn, ".")
	} else if strings.Contains(first, ".") {
		return false
	}
	home, _, _ := strings.Cut(tests, "/")
	return first != home
}

// PackageOf returns the import path of the package that a function belongs to, or "" if its name has none. What the
// standard library has vendored keeps the prefix "vendor/", as in the output of go list.
func PackageOf(fn string) string {
	prefix := SymbolPrefix(fn)
	path, err := url.PathUnescape(prefix)
	if err != nil || prefix == fn {
		return ""
	}
	return path
}

// SymbolPrefix returns the part of a function's name that stands for its package. The linker escapes the dots in the
// last element of an import path, so the prefix of the package gopkg.in/yaml.v3 is "gopkg.in/yaml%2ev3".
func SymbolPrefix(fn string) string {
	fn, _, _ = strings.Cut(fn, "[") // type arguments may have import paths of their own
	last := strings.LastIndexByte(fn, '/') + 1
	if dot := strings.IndexByte(fn[last:], '.'); dot >= 0 {
		return fn[:last+dot]
	}
	return fn
}

func hasPrefix(s string, prefixes ...string) bool {
	for _, p := range prefixes {
		if strings.HasPrefix(s, p) {
			return true
		}
	}
	return false
}

// TestPackage returns the import path of the package whose tests this process runs, or "" if it is
// not known.
func TestPackage() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || strings.HasPrefix(info.Path, "command-line-arguments") {
		return ""
	}
	return strings.TrimSuffix(info.Path, ".test")
}

// ShortFile returns the last two parts of a file's name: the folder and the file.
func ShortFile(name string) string {
	parts := strings.Split(name, "/")
	return strings.Join(parts[max(0, len(parts)-2):], "/")
}

// PackageFile is ShortFile for people. The folder of a downloaded module loses its version, so pq@v1.10.9/conn.go
// becomes pq/conn.go, and pgx/v5@v5.7.5/conn.go becomes pgx/conn.go.
func PackageFile(name string) string { return ShortFile(moduleVersion.ReplaceAllString(name, "$1")) }

var moduleVersion = regexp.MustCompile(`(?:/v\d+)?@v\d[^/]*(/[^/]*)$`)

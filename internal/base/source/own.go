package source

import (
	"cmp"
	"path"
	"runtime/debug"
	"strings"
	_ "unsafe" // for go:linkname
)

// These are read before any world runs, so that no world is the first to ask.
var tests, testModule = TestPackage(), TestModule()

// programModules has the modules of the programs that the test names by their directories, with spaces between them.
// The file that links those programs into the test gives it its value.
//
//go:linkname programModules
var programModules string

// inProgramModule reports whether one of those has a package. A test often has a module to itself, and a repository
// may have one for each service.
func inProgramModule(pkg string) bool {
	for module := range strings.FieldsSeq(programModules) {
		if strings.HasPrefix(pkg+"/", module+"/") {
			return true
		}
	}
	return false
}

// TestModule returns the path of the module whose tests this process runs, or "" if it is not known.
func TestModule() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Path
	}
	return ""
}

// Own reports whether a function belongs to the module of the tests, or to that of one of their programs.
func Own(fn string) bool {
	pkg := PackageOf(fn)
	return pkg != "" && strings.TrimSuffix(pkg, "_test") == tests && !Machinery(fn) ||
		InLibrary(fn) && (testModule != "" && strings.HasPrefix(pkg+"/", testModule+"/") || inProgramModule(pkg))
}

// InLibrary reports whether a function is neither the standard library's nor the simulator's.
func InLibrary(fn string) bool {
	return Blamed(fn) && !Standard(fn, tests) && !Simulator(PackageOf(fn))
}

// OwnPrefixes returns how the names of the functions in those modules begin, for code that can't call [Own].
func OwnPrefixes() []string {
	prefixes := []string{"main."}
	for _, root := range append(strings.Fields(programModules), cmp.Or(testModule, tests)) {
		dir, name := path.Split(root)
		symbol := dir + strings.ReplaceAll(name, ".", "%2e") // as the linker writes it
		prefixes = append(prefixes, root+"/", symbol+".", symbol+"_test.")
	}
	return prefixes
}

package toolchain

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// A large part of Go's compiler is the generated rules that turn code into the instructions of each architecture.
// Terrella's compiler is built on the user's machine, so it leaves out the rules that nobody there will need.

// optionalRules has the name of each such set of rules, with the values of GOARCH that need it.
var optionalRules = map[string][]string{
	"386": {"386"}, "ARM": {"arm"}, "LOONG64": {"loong64"}, "MIPS": {"mips", "mipsle"}, "MIPS64": {"mips64", "mips64le"},
	"PPC64": {"ppc64", "ppc64le"}, "RISCV64": {"riscv64"}, "S390X": {"s390x"}, "Wasm": {"wasm", "wasm32"},
}

// unneededRules returns the rules that are neither for this machine nor for the target that GOARCH names.
func unneededRules() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(optionalRules)), func(name string) bool {
		users := optionalRules[name]
		return slices.Contains(users, runtime.GOARCH) || slices.Contains(users, os.Getenv("GOARCH"))
	})
}

// unneededArchitectures returns the values of GOARCH that the compiler can't compile for.
func unneededArchitectures() (all []string) {
	for _, name := range unneededRules() {
		all = append(all, optionalRules[name]...)
	}
	return all
}

// leaveOutRules adds the files of the unneeded rules to those of the compiler, without the bodies of their functions.
// A file that has moved stays as it is, which only costs time.
func (from Installation) leaveOutRules(files map[string][]byte) {
	const ssa = "cmd/compile/internal/ssa/"
	for _, name := range unneededRules() {
		ownPackage := ssa + "rewrite/" + strings.ReplaceAll(strings.ToLower(name), "386", "i386") + "/" // since Go 1.28
		for _, dir := range []string{ssa, ownPackage} {
			file := dir + "rewrite" + name + ".go"
			if source, err := os.ReadFile(from.source(file)); err == nil {
				files[file] = withoutBodies(source)
			}
		}
	}
}

const missingRules = "Terrella's toolchain was made without this architecture; set GOARCH when you run terrella"

var importLine = regexp.MustCompile(`(?m)^import "(?:.*/)?(\w+)"$`)

func withoutBodies(source []byte) []byte {
	bodies := slices.Concat(slices.Collect(maps.Values(readDeclarations(source)))...)
	slices.SortFunc(bodies, func(a, b span) int { return a.start - b.start })
	var out []byte
	at := 0
	for _, body := range bodies {
		out = fmt.Appendf(out, "%spanic(%q)", source[at:body.start], missingRules)
		at = body.end
	}
	out = append(out, source[at:]...)
	return importLine.ReplaceAllFunc(out, func(line []byte) []byte {
		if bytes.Contains(out, importLine.ReplaceAll(line, []byte("$1."))) {
			return line
		}
		return nil
	})
}

package toolchain

import (
	"encoding/json"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Go's linker lets a program refer to what the standard library marks by go:linkname. Each such name must be in a
// table of bypasses.go, or testdata/reachable.txt must say why it lets nothing of the real machine into a world.
func TestReachableNamesHaveDecisions(t *testing.T) {
	found := make(map[string]string) // by name, where it was seen
	all := eachStandardPackage(t, func(from Installation, pkg string) {
		for _, name := range readLinks(from.source(pkg), pkg).offered {
			found[name] = from.Release
		}
	})
	for _, version := range versionsOfSys() {
		for _, name := range reachedBySys(t, version) {
			found[name] = "golang.org/x/sys" + version
		}
	}

	harmless := readDecisions(t, "testdata/reachable.txt")
	needed := make(map[string]bool)
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if redirected[name] != "" || slices.Contains(unsimulated, name) {
			needed[name] = true
		} else if i := slices.IndexFunc(harmless, func(pattern string) bool { return decides(pattern, name) }); i >= 0 {
			needed[harmless[i]] = true
		} else {
			t.Errorf("%s: a program can reach %s, and neither bypasses.go nor testdata/reachable.txt has it", found[name], name)
		}
	}
	for _, name := range slices.Concat(harmless, unsimulated, slices.Sorted(maps.Keys(redirected))) {
		if all && !needed[name] {
			t.Errorf("no supported release lets a program reach %s", name)
		}
	}
}

func TestReachableNamesAreFound(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"planted.go": `package planted

//go:linkname marked
func marked() {}

//go:linkname pushed other.name
func pushed() {}

//go:linkname variable
var variable int

//go:linkname pulled runtime.clock
func pulled()

//go:linknamestd forStd
func forStd() {}

func hidden() {}
`,
		"planted_windows.go": "package planted\n\n//go:linkname elsewhere\nfunc elsewhere() {}\n",
		"planted_arm64.s":    "TEXT ·trap<ABIInternal>(SB),NOSPLIT,$0\n\tB\tsyscall·raw(SB)\nTEXT local<>(SB),$0\nTEXT a∕b·c(SB),$0\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := readLinks(dir, "planted")
	if want := "a/b.c other.name planted.marked planted.trap planted.variable"; strings.Join(got.offered, " ") != want {
		t.Errorf("offered are %s, want %s", got.offered, want)
	}
	if want := "runtime.clock syscall.raw"; strings.Join(got.taken, " ") != want {
		t.Errorf("taken are %s, want %s", got.taken, want)
	}
}

// versionsOfSys returns the suffixes for go mod download. The empty one stands for the version that the tests
// of system calls use.
func versionsOfSys() []string {
	if testing.Short() {
		return []string{""}
	}
	return []string{"", "@latest"}
}

// reachedBySys returns the assembly functions of golang.org/x/sys, and what it takes from the standard library
// without an import.
func reachedBySys(t *testing.T, version string) (names []string) {
	const path = "golang.org/x/sys"
	cmd := exec.Command("go", "mod", "download", "-json", path+version)
	cmd.Dir = "../../../test/conform/system"
	out, err := cmd.Output()
	var module struct{ Dir string }
	if err != nil || json.Unmarshal(out, &module) != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	err = fs.WalkDir(os.DirFS(module.Dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() {
			links := readLinks(filepath.Join(module.Dir, name), path+"/"+name)
			names = slices.Concat(names, links.offered, links.taken)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// links are the names by which packages reach each other without an import.
type links struct{ offered, taken []string }

var (
	linkDirective = regexp.MustCompile(`(?m)^//go:linkname (\w+)(?: (\S+))?$`)
	assemblyLine  = regexp.MustCompile(`(?m)^\s*(TEXT|CALL|JMP|BL|B)\s+([\w∕]*)·(\w+)(?:<ABIInternal>)?\(SB\)`)
)

// readLinks returns the links of a package for Linux on amd64 and arm64.
func readLinks(dir, pkg string) links {
	var l links
	context := build.Default
	context.GOOS, context.CgoEnabled = "linux", false
	context.ReleaseTags = append(slices.Clip(context.ReleaseTags), "go1.28")
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		matches := func(arch string) bool {
			context.GOARCH = arch
			ok, _ := context.MatchFile(dir, entry.Name())
			return ok && !strings.HasSuffix(entry.Name(), "_test.go")
		}
		if !matches("amd64") && !matches("arm64") {
			continue
		}
		text, _ := os.ReadFile(filepath.Join(dir, entry.Name()))
		switch filepath.Ext(entry.Name()) {
		case ".go":
			l.readDirectives(string(text), pkg)
		case ".s":
			l.readAssembly(string(text), pkg)
		}
	}
	slices.Sort(l.offered)
	slices.Sort(l.taken)
	return links{slices.Compact(l.offered), slices.Compact(l.taken)}
}

func (l *links) readDirectives(text, pkg string) {
	if !strings.Contains(text, "//go:linkname ") {
		return
	}
	// A newer release may have syntax that this one can't parse. The rest of the file is still there.
	file, _ := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	for _, m := range linkDirective.FindAllStringSubmatch(text, -1) {
		declaredOnly := slices.ContainsFunc(file.Decls, func(d ast.Decl) bool {
			f, ok := d.(*ast.FuncDecl)
			return ok && f.Recv == nil && f.Name.Name == m[1] && f.Body == nil
		})
		switch {
		case m[2] == "":
			l.offered = append(l.offered, pkg+"."+m[1])
		case declaredOnly:
			l.taken = append(l.taken, m[2])
		default:
			l.offered = append(l.offered, m[2])
		}
	}
}

func (l *links) readAssembly(text, pkg string) {
	for _, m := range assemblyLine.FindAllStringSubmatch(text, -1) {
		home := strings.ReplaceAll(m[2], "∕", "/")
		switch {
		case m[1] == "TEXT" && home == "":
			l.offered = append(l.offered, pkg+"."+m[3])
		case m[1] == "TEXT":
			l.offered = append(l.offered, home+"."+m[3])
		case home != "":
			l.taken = append(l.taken, home+"."+m[3])
		}
	}
}

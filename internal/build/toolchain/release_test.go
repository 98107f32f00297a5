package toolchain

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// available returns the toolchains on this machine: the one that runs the tests, and those that the
// go command has fetched into the module cache.
func available(t *testing.T) []Installation {
	t.Helper()
	running := found(t)
	list := []Installation{running}
	out, err := exec.Command("go", "env", "GOMODCACHE", "GOHOSTOS", "GOHOSTARCH").Output()
	if err != nil {
		t.Fatal(err)
	}
	env := strings.Fields(string(out))
	prefix := filepath.Join(env[0], "golang.org", "toolchain@v0.0.1-")
	suffix := "." + env[1] + "-" + env[2]
	roots, err := filepath.Glob(prefix + "*" + suffix)
	if err != nil {
		t.Fatal(err)
	}
	for _, root := range roots {
		from := Installation{Release: strings.TrimSuffix(strings.TrimPrefix(root, prefix), suffix), Root: root}
		if _, err := supported(from.Release); err == nil && root != running.Root {
			list = append(list, from)
		}
	}
	return list
}

// This is the test to begin with for a new Go release: run by its go command, it names each place
// that has moved. See CONTRIBUTING.md.
func TestEditsApply(t *testing.T) {
	for _, from := range available(t) {
		t.Run(from.Release, func(t *testing.T) {
			n, ok := Minor(from.Release)
			if !ok {
				t.Fatalf("%s is no release", from.Release)
			}
			files, err := edited(from, n, "", edits)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := supported(from.Release); err != nil {
				t.Errorf("all edits apply, but %v: widen oldest and newest in releases.go", err)
			}
			if len(files) < 10 {
				t.Errorf("%d files of the standard library are changed; the table names more", len(files))
			}
			if files, err := from.compilerFiles(); err != nil || len(files) < 10 {
				t.Errorf("%d files of the compiler and linker are changed; the table names more: %v", len(files), err)
			}
			for name, data := range files {
				source, err := os.ReadFile(from.source(name))
				if err != nil {
					t.Fatal(err)
				}
				if bytes.Equal(data, source) {
					t.Errorf("%s is not changed", name)
				}
				if a, b := bytes.Count(source, []byte("\n")), bytes.Count(data, []byte("\n")); a != b {
					t.Errorf("%s had %d lines and has %d", name, a, b)
				}
			}
		})
	}
}

// An edit that no supported release takes is left over from one that was.
func TestEditsAreOfSupportedReleases(t *testing.T) {
	for _, e := range edits {
		if e.from > newest || e.to != 0 && (e.to < oldest || e.to < e.from) {
			t.Errorf("the edit of %s in %s is for releases 1.%d to 1.%d", e.decl, e.file, e.from, e.to)
		}
		if e.from != 0 && e.from <= oldest || e.to >= newest {
			t.Errorf("the edit of %s in %s bounds releases, 1.%d to 1.%d, where no supported one is", e.decl, e.file, e.from, e.to)
		}
	}
}

// compiles builds the packages that a patched runtime changes, and those that they need.
func compiles(tc *Toolchain, files map[string][]byte) error {
	args := []string{"build"}
	seen := make(map[string]bool)
	for name := range files {
		if dir := filepath.ToSlash(filepath.Dir(name)); !seen[dir] {
			seen[dir] = true
			args = append(args, dir)
		}
	}
	cmd := tc.Go(".", args...)
	cmd.Env = append(cmd.Env, "GOFLAGS=")
	out, err := cmd.CombinedOutput()
	if err != nil {
		return errors.New(strings.TrimSpace(string(out)))
	}
	return nil
}

// What the edits and inserts of the standard library come to is compiled, for one toolchain of each
// release. Whoever uses one of these toolchains later finds the packages in the cache.
func TestPatchedRuntimesCompile(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds a compiler for each Go release")
	}
	done := make(map[int]bool)
	for _, from := range available(t) {
		n, _ := Minor(from.Release)
		if done[n] {
			continue
		}
		done[n] = true
		t.Run(from.Release, func(t *testing.T) {
			tc, err := Make(from)
			if err != nil {
				t.Fatal(err)
			}
			files, err := patch(from)
			if err != nil {
				t.Fatal(err)
			}
			if err := compiles(tc, files); err != nil {
				t.Error(err)
			}
		})
	}
}

// Where processes share their variables, the stock compiler builds the patched runtime.
func TestSharedVariables(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it compiles the standard library once more")
	}
	t.Setenv("TERRELLA_VARIABLES", "shared")
	tc, err := In(".")
	if err != nil {
		t.Fatal(err)
	}
	if out, err := tc.Go("../../..", "run", "./internal/world/kernel/selfcheck/run").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// Distributors add their own number to a version, and experiments show in it.
func TestRelease(t *testing.T) {
	for version, want := range map[string]string{
		"go1.26.8":                               "go1.26.8",
		"go1.26.8 (Red Hat 1.26.8-1.el10)":       "go1.26.8",
		"go1.25.5 X:jsonv2":                      "go1.25.5",
		"go1.26.8-X:jsonv2,nogreenteagc":         "go1.26.8",
		"go1.26.0-custom":                        "go1.26.0-custom",
		"go1.25.5 (Red Hat 1.25.5-1) X:synctest": "go1.25.5",
	} {
		if have := Release(version); have != want {
			t.Errorf("%q: %q; want %q", version, have, want)
		}
	}
}

func TestAdviceNamesAToolchainThatTheModuleAccepts(t *testing.T) {
	_, last := Releases()
	for needed, want := range map[string]string{
		"":           "have worlds like this:\n    GOTOOLCHAIN=" + recommended + " go test",
		"go1.25.0":   "have worlds like this:\n    GOTOOLCHAIN=" + recommended + " go test",
		last + ".99": "GOTOOLCHAIN=" + last + ".99 go test",
		"go1.99.0":   "lower the go line",
	} {
		if got := adviceFor(needed); !strings.Contains(got, want) {
			t.Errorf("for %q, the advice lacks %q:\n%s", needed, want, got)
		}
	}
}

func TestCompilerHasTheRulesOfTheTarget(t *testing.T) {
	t.Setenv("GOARCH", "s390x")
	files := make(map[string][]byte)
	found(t).leaveOutRules(files)
	for name, text := range files {
		if strings.Contains(name, "S390X") || bytes.Contains(text, []byte("return")) {
			t.Errorf("%s is needed, or has kept a body", name)
		}
	}
	if len(files) != len(unneededRules()) {
		t.Errorf("%d files are left out; want one for each of %q", len(files), unneededRules())
	}
}

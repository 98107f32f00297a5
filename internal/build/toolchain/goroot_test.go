package toolchain

import (
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The patched toolchain is a GOROOT like the one that it was made from, but for the patch.
func TestGOROOT(t *testing.T) {
	tc := emptyCache(t)
	files, err := patch(tc.From)
	if err != nil {
		t.Fatal(err)
	}

	// The patched packages are files, with the patch.
	src := filepath.Join(tc.Root, "src")
	for name, want := range files {
		if got, err := os.ReadFile(filepath.Join(src, name)); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s is not patched: %v", name, err)
		}
		entries, err := os.ReadDir(filepath.Dir(filepath.Join(src, name)))
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			if strings.HasSuffix(e.Name(), ".go") && !e.Type().IsRegular() {
				t.Errorf("%s beside %s is a %v", e.Name(), name, e.Type())
			}
		}
	}
	// All else is there, and is the installation's own.
	count := 0
	err = filepath.WalkDir(tc.From.Root, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		rel, _ := filepath.Rel(tc.From.Root, name)
		if inSrc, ok := strings.CutPrefix(filepath.ToSlash(rel), "src/"); ok && files[inSrc] != nil {
			return nil
		}
		count++
		want, err := os.Stat(name)
		if err != nil {
			return err
		}
		got, err := os.Stat(filepath.Join(tc.Root, rel))
		if err != nil {
			return err
		}
		if got.Size() != want.Size() {
			t.Errorf("%s has %d bytes; want %d", rel, got.Size(), want.Size())
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if count < 1000 {
		t.Errorf("looked at %d files of GOROOT; it has more", count)
	}
	if info, err := os.Lstat(filepath.Join(src, "sort")); err != nil || info.Mode().Type() != fs.ModeSymlink {
		t.Errorf("src/sort is not a link: %v", err)
	}
}

// named returns the environment of a go command that uses the toolchain by its name.
func (t *Toolchain) named() []string {
	return append(os.Environ(), "GOTOOLCHAIN="+t.Name,
		"PATH="+t.Path+string(filepath.ListSeparator)+os.Getenv("PATH"))
}

// The go command finds the toolchain by its name.
func TestNamedToolchain(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it prepares another toolchain")
	}
	tc := emptyCache(t)
	cmd := exec.Command("go", "env", "GOROOT", "GOVERSION")
	cmd.Env = tc.named()
	out, err := cmd.CombinedOutput()
	if want := tc.Root + "\n" + tc.From.Release + "\n"; err != nil || string(out) != want {
		t.Errorf("go env says %q, %v; want %q", out, err, want)
	}
	// Its own go command knows where it is, without a variable.
	cmd = exec.Command(tc.Command, "env", "GOROOT")
	cmd.Env = append(os.Environ(), "GOROOT=", "GOTOOLCHAIN=local")
	if out, err := cmd.CombinedOutput(); err != nil || string(out) != tc.Root+"\n" {
		t.Errorf("its own go command says %q, %v; want %q", out, err, tc.Root)
	}

	// Whoever runs under it finds the same again, not a toolchain made from it.
	for _, v := range append(tc.Env(), tc.named()[len(os.Environ()):]...) {
		name, value, _ := strings.Cut(v, "=")
		t.Setenv(name, value)
	}
	if again, err := In("."); err != nil || again.Fresh || again.Dir != tc.Dir {
		t.Errorf("under the toolchain another is made: %+v, %v", again, err)
	}
	// The name without the program means the release.
	t.Setenv("GOROOT", "")
	t.Setenv("PATH", strings.TrimPrefix(os.Getenv("PATH"), tc.Path+string(filepath.ListSeparator)))
	if again, err := In("."); err != nil || again.Fresh || again.Dir != tc.Dir {
		t.Errorf("with a PATH without the toolchain: %+v, %v", again, err)
	}
}

// A toolchain whose installation was replaced by another release does not run with half of each.
func TestReplacedInstallation(t *testing.T) {
	newCache(t)
	from := found(t)
	root := t.TempDir()
	entries, err := os.ReadDir(from.Root)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if err := os.Symlink(filepath.Join(from.Root, e.Name()), filepath.Join(root, e.Name())); err != nil {
			t.Fatal(err)
		}
	}
	tc, err := Make(Installation{Release: from.Release, Root: root})
	if err != nil {
		t.Fatal(err)
	}
	version := filepath.Join(root, "VERSION")
	run := func() (string, error) {
		cmd := exec.Command("go", "version")
		cmd.Env = tc.named()
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	if out, err := run(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if err := os.Remove(version); err != nil {
		t.Fatal(err)
	}
	if out, err := run(); err == nil || !strings.Contains(out, "which is now not there: run eval") {
		t.Errorf("without the installation it says %q, %v", out, err)
	}
	if err := os.WriteFile(version, []byte("go1.99.1\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	if out, err := run(); err == nil || !strings.Contains(out, "which is now go1.99.1: run eval") {
		t.Errorf("with another release in its place it says %q, %v", out, err)
	}
}

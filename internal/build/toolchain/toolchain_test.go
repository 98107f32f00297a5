package toolchain

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/base/cache"
)

func found(t *testing.T) Installation {
	t.Helper()
	from, err := Find(".")
	if err != nil {
		t.Fatal(err)
	}
	return from
}

// newCache has the test use a cache of its own, and returns its folder. Toolchains there have the
// stock compiler, as another takes a minute to build.
func newCache(t *testing.T) string {
	t.Helper()
	cache := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", cache)
	t.Setenv("TERRELLA_VARIABLES", "shared")
	return cache
}

// emptyCache makes the toolchain in a cache of its own.
func emptyCache(t *testing.T) *Toolchain {
	t.Helper()
	newCache(t)
	tc, err := In(".")
	if err != nil {
		t.Fatal(err)
	}
	if !tc.Fresh {
		t.Error("made in an empty cache, and not fresh")
	}
	return tc
}

func TestMakeAtOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("long: makes the toolchain four times at once")
	}
	cache := newCache(t)
	from := found(t)
	var wg sync.WaitGroup
	dirs := make([]string, 4)
	for i := range dirs {
		wg.Go(func() {
			tc, err := Make(from)
			if err != nil {
				t.Error(err)
				return
			}
			dirs[i] = tc.Dir
			if !tc.whole() {
				t.Errorf("%s is not whole", tc.Dir)
			}
		})
	}
	wg.Wait()
	left, err := os.ReadDir(filepath.Join(cache, "terrella", "toolchains"))
	if err != nil {
		t.Fatal(err)
	}
	if len(left) != 1 || filepath.Base(dirs[0]) != left[0].Name() {
		t.Errorf("%d folders are left; want the one that all got", len(left))
	}
}

// What a power failure, a full disk or a copied cache has left damaged is made again.
func TestDamageIsMended(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it makes a toolchain a dozen times")
	}
	tc := emptyCache(t)
	patched := tc.Patched
	for name, damage := range map[string]func(file string) error{
		"goroot/src/runtime/proc.go":    func(f string) error { return os.Truncate(f, 1000) },
		"goroot/src/runtime/sim_run.go": os.Remove,
		"goroot/src/runtime/chan.go":    func(f string) error { return os.WriteFile(f, []byte("package runtime\n"), 0o666) },
		"goroot/src/runtime/cpuprof.go": func(f string) error { return os.Truncate(f, 0) }, // a copy
		"goroot/bin/go" + exeSuffix:     func(f string) error { return os.Truncate(f, 1<<20) },
		"bin/" + tc.Name + scriptSuffix: func(f string) error { return os.Chmod(f, 0o600) },
		"goroot/src/runtime/chan_test.go": func(f string) error { // a copy, of the same size
			data, err := os.ReadFile(f)
			if err == nil {
				data[len(data)/2] ^= 1
				err = os.WriteFile(f, data, 0o666)
			}
			return err
		},
		"goroot/src/runtime/proc_test.go": func(f string) error { return os.Chmod(f, 0o666) }, // others can change it
		"goroot/src/runtime/HACKING.md":   func(f string) error { return os.WriteFile(filepath.Join(filepath.Dir(f), "more.go"), nil, 0o600) },
		"goroot/VERSION":                  os.Remove, // a link
		manifestFile:                      func(f string) error { return os.Truncate(f, 5000) },
	} {
		file := filepath.Join(tc.Dir, filepath.FromSlash(name))
		before, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := damage(file); err != nil {
			t.Fatal(err)
		}
		if tc.whole() {
			t.Errorf("%s is damaged, and that was not noticed", name)
		}
		if again, err := Make(tc.From); err != nil || again.Fresh || again.Patched != patched {
			t.Errorf("%s: %+v, %v", name, again, err)
		}
		if after, err := os.ReadFile(file); err != nil || string(after) != string(before) {
			t.Errorf("%s was not mended: %v", name, err)
		}
	}
}

// A toolchain that this process uses stays in the cache, even above the limit. Another one goes.
func TestUnusedToolchainsAreRemoved(t *testing.T) {
	unused := filepath.Join(newCache(t), "terrella", "toolchains", "go1.25.0-0123456789abcdef")
	t.Setenv("TERRELLA_CACHE_SIZE", "1MiB")
	if err := os.MkdirAll(unused, 0o755); err != nil {
		t.Fatal(err)
	}
	tc, err := Make(found(t))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(unused); err == nil {
		t.Error("a toolchain that nobody uses is still there")
	}
	if _, err := os.Stat(tc.Dir); err != nil {
		t.Error(err)
	}
}

func TestUnsupportedReleaseIsRefused(t *testing.T) {
	from := found(t)
	for _, release := range []string{"go1.99.1", "go1.20", "devel go1.27-abcdef", "gccgo"} {
		from.Release = release
		_, err := Make(from)
		var unsupported *UnsupportedError
		if !errors.As(err, &unsupported) || !strings.Contains(err.Error(), release+" is not supported") ||
			!strings.Contains(err.Error(), "GOTOOLCHAIN") {
			t.Errorf("%s: %v", release, err)
		}
	}
}

// Some distributions have the sources of the standard library in a package of their own.
func TestNoSources(t *testing.T) {
	from := found(t)
	from.Root = t.TempDir()
	if _, err := Make(from); err == nil || !strings.Contains(err.Error(), "has no sources of the standard library") {
		t.Errorf("got %v", err)
	}
}

// Nothing half made is left where the toolchain can't be written, or not to its end.
func TestCacheThatCantBeWritten(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	t.Setenv("XDG_CACHE_HOME", file)
	from := found(t)
	_, err := Make(from)
	if err == nil || !strings.Contains(err.Error(), "no place for Terrella's Go toolchain") || !strings.Contains(err.Error(), "XDG_CACHE_HOME") {
		t.Errorf("got %v", err)
	}

	tc := &Toolchain{From: from, Name: "go1.26.8" + suffix, Dir: filepath.Join(newCache(t), "terrella", "toolchains", "x")}
	if err := os.MkdirAll(filepath.Dir(tc.Dir), 0o755); err != nil {
		t.Fatal(err)
	}
	// A file and a folder of one name: the second can't be made.
	err = tc.write(cache.Entry{Dir: tc.Dir}, map[string][]byte{"runtime/a": nil, "runtime/a/b": nil})
	if err == nil {
		t.Error("no error for a file in a file")
	}
	if left, err := os.ReadDir(filepath.Dir(tc.Dir)); err != nil || len(left) != 0 {
		t.Errorf("%v, %v is left", left, err)
	}
}

func TestNoGoCommand(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := Find(".")
	if !errors.Is(err, ErrNoGo) || !strings.Contains(err.Error(), "PATH") {
		t.Errorf("got %v", err)
	}
}

// A GOTOOLCHAIN that is not on the path any more stands for its release. Other variables may end like
// one.
func TestToolchainThatIsGone(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	env := []string{"PWD=/src/my-terrella", "GOTOOLCHAIN=go1.26.8-terrella"}
	if got := withoutMissing(env); !slices.Equal(got, []string{"PWD=/src/my-terrella", "GOTOOLCHAIN=go1.26.8"}) {
		t.Errorf("got %q", got)
	}
}

package reexec

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/orphans"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/build/launcher"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// rebuild builds the test with the patched runtime and some programs, and returns where it is: in the cache, under a
// name that depends on the package and the flags. Tests that start their own binary again, by
// os.Args, find it there as long as they run.
func (o *origin) rebuild(name string, programs []link.Program) (string, error) {
	progress := toolchain.NewProgress(o.notices())
	from, err := toolchain.FindBy(o.command, o.dir, o.env, progress)
	if err != nil {
		return "", err
	}
	if built := toolchain.Release(runtime.Version()); from.Release != built {
		return "", fmt.Errorf("this test was built by %s, and the go command in %s is now %s\n%s",
			built, o.dir, from.Release, remedy)
	}
	tc := toolchain.MadeIn(from, libraryToolchain)
	if libraryToolchain == "" {
		if tc, err = toolchain.Make(from); err != nil {
			return "", err
		}
	}
	folder, err := o.folder(tc)
	var tmp string
	if err == nil {
		tmp, err = os.MkdirTemp(folder, "new-")
	}
	if err != nil {
		return "", fmt.Errorf("no place for the test binary: %w; "+
			"make the cache writable, or set XDG_CACHE_HOME to a directory that is", err)
	}
	defer os.RemoveAll(tmp)
	if o.by == nil && !o.ordered && patched.Version() == "" {
		if err := o.verify(filepath.Join(tmp, "stock")); err != nil {
			return "", err
		}
	}
	built, final := filepath.Join(tmp, name), filepath.Join(folder, name)
	if _, err := os.Stat(final); err != nil || !slices.Equal(programs, link.Wanted(began.dir)) {
		defer leadOrWait(tc)()
	}
	cache.Reuse(final, built)
	start := time.Now()
	overlay, err := o.overlay(tc, programs, tmp)
	if err != nil {
		return "", err
	}
	cmd := o.build(tc.Command, built, append(overlay, o.built.tagsWithEngine())...)
	cmd.Env = toolchain.ForCompilers(append(cmd.Env, tc.Env()...))
	cmd.Env = append(cmd.Env, o.linkerEnv()...)
	if out, err := progress.Run(cmd); err != nil && programs != nil {
		return "", fmt.Errorf("cannot build the test's programs: %w\n%s", err, bytes.TrimSpace(out))
	} else if err != nil {
		return "", fmt.Errorf("cannot build this package with the patched runtime: %w\n%s",
			err, bytes.TrimSpace(out))
	}
	if time.Since(start) > long && programs == nil && !o.ordered {
		fmt.Fprintln(o.notices(), "terrella: go test has all packages compiled twice; `terrella test` compiles them once")
	}
	if err := cache.Keep(built, final); err != nil {
		return "", fmt.Errorf("cannot keep the test binary: %w", err)
	}
	return final, nil
}

// leadOrWait is called before a test's first build. Go test starts the tests of several packages at once, and go
// commands that run at the same time each compile what the cache lacks. So one build of a module goes ahead, and the
// others wait for it and then run side by side. To take turns would keep them from linking in parallel.
func leadOrWait(tc *toolchain.Toolchain) (done func()) {
	entry, err := cache.Use("tests", "lead-"+hashOf(strings.NewReader(tc.Dir+project.ModuleRoot(began.dir))))
	if err != nil {
		return func() {}
	}
	if unlock, err := wholefile.Lock(entry.Dir, 0); err == nil {
		return unlock
	}
	if unlock, err := wholefile.Lock(entry.Dir, maxWait); err == nil {
		unlock()
	}
	return func() {}
}

// maxWait is how long a build waits for another, which may have been suspended.
const maxWait = 5 * time.Minute

// long is how long a build takes before it is worth saying how to do with one.
const long = time.Minute

func (o *origin) build(goCommand, file string, flags ...string) *exec.Cmd {
	args := slices.Concat([]string{"test", "-c", "-vet=off", "-o=" + file}, o.flags, flags)
	cmd := exec.Command(goCommand, append(args, o.what...)...)
	cmd.Dir, cmd.Env = o.dir, o.env
	cmd.Env = cmd.Environ()
	return cmd
}

// linkerEnv leaves out the information for debuggers if go test runs the binary, as go test itself does.
func (o *origin) linkerEnv() []string {
	if o.by == nil && !o.ordered {
		return nil
	}
	return []string{toolchain.NoDWARF}
}

// folder returns the folder of the cache for this test's binary.
func (o *origin) folder(tc *toolchain.Toolchain) (string, error) {
	key := slices.Concat([]string{tc.Dir, o.dir}, o.flags, o.what, o.linkerEnv())
	entry, err := cache.Use("tests", hashOf(strings.NewReader(strings.Join(key, "\n"))))
	if err != nil {
		return "", err
	}
	return entry.Dir, os.MkdirAll(entry.Dir, 0o777)
}

func hashOf(r io.Reader) string {
	sum := sha256.New()
	_, _ = io.Copy(sum, r) // another hash is another name, or another file
	return hex.EncodeToString(sum.Sum(nil)[:8])
}

// verify builds the test as it was built, without the patch, and returns an error if that is not
// the binary that runs here. The go command's output depends on nothing but sources and flags.
func (o *origin) verify(file string) error {
	cmd := o.build(o.command, file)
	defer orphans.Tie(cmd)()
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("this test binary was built without the patched runtime, "+
			"and its package %s can't be built again in %s:\n%s\n%s",
			o.what[0], o.dir, bytes.TrimSpace(out), remedyBinary)
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if was := cache.Sum(self); was == "" || cache.Sum(file) != was {
		return fmt.Errorf("this test binary was built without the patched runtime, "+
			"and from another source than %s has now, or with flags that it does not tell\n%s", o.what[0], remedyBinary)
	}
	return nil
}

// remedyBinary is what helps if verify fails.
const remedyBinary = `Build it with the patched runtime, and it runs everywhere: terrella test -c`

// notices returns where to say what takes long: the go command's own standard error, if there is
// one. What this process prints is the test's, which the go command holds back, and repeats from
// its cache. Into a file, nothing is said: the go command would write over it.
func (o *origin) notices() io.Writer {
	if outside := launcher.Notices(); outside != nil {
		return outside
	}
	if o.by == nil {
		return os.Stderr
	}
	f, err := o.by.Stderr()
	if err != nil {
		return io.Discard
	}
	if info, err := f.Stat(); err != nil || info.Mode().IsRegular() {
		return io.Discard
	}
	return f
}

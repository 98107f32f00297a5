package toolchain

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
)

// An Installation is a Go toolchain as its makers released it.
type Installation struct {
	Release string // "go1.26.8"
	Root    string // GOROOT
}

// A Toolchain is one with the patch.
type Toolchain struct {
	From    Installation
	Name    string // "go1.26.8-terrella", a value for GOTOOLCHAIN
	Dir     string // in the cache; everything below is in it
	Path    string // folder for PATH, with the program called Name
	Root    string // GOROOT
	Command string // the go command; it needs the variables of Env
	Patched int    // files of the standard library that were changed or added
	Fresh   bool   // it was made just now

	compiler string // folder of the patched one, in another place of the cache
}

// suffix is what sets a toolchain's name apart from its release's.
const suffix = "-terrella"

// Env returns the variables that Command needs, as "NAME=value".
func (t *Toolchain) Env() []string { return []string{"GOROOT=" + t.Root, "GOTOOLCHAIN=local"} }

// Go returns a go command of this toolchain to be run in dir, with the environment of this process. The tests that it
// builds have the engine, or each of their processes would build itself again. They get no tags from GOFLAGS.
func (t *Toolchain) Go(dir string, args ...string) *exec.Cmd {
	if len(args) > 0 && args[0] == "test" {
		args = append([]string{"test"}, gotest.WithEngine(args[1:], "")...)
	}
	cmd := exec.Command(t.Command, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), t.Env()...)
	return cmd
}

// ForCompilers returns the environment for a go command that only builds. Compilers are faster if they collect
// garbage less often. The user's own settings come later, and so they win.
func ForCompilers(env []string) []string {
	// Without this, go list -export of Go 1.28 only writes type information, and compiles nothing in advance.
	const listCompiles = "TESTGO_EXPORT_ARCHIVE=1"
	return append([]string{"GOGC=600", "GOMEMLIMIT=768MiB", listCompiles}, env...)
}

// In returns the toolchain for the packages in dir. It makes it if the cache does not hold it.
func In(dir string) (*Toolchain, error) {
	from, err := Find(dir)
	if err != nil {
		return nil, err
	}
	return Make(from)
}

// ErrNoGo is wrapped by Find's error where there is no go command.
var ErrNoGo = errors.New("no go command")

// Find returns the installation that the go command on the path uses in dir. For a go command that
// uses a patched toolchain that is the installation from which it was made.
func Find(dir string) (Installation, error) {
	command, err := exec.LookPath("go")
	if err != nil {
		return Installation{}, fmt.Errorf("%w on the path: install Go 1.%d or newer, or set PATH", ErrNoGo, oldest)
	}
	return FindBy(command, dir, nil, NewProgress(Notices))
}

// FindBy is Find for a certain go command and the environment that it runs in; nil is that of this
// process. The go command may have to download the toolchain that dir asks for.
func FindBy(command, dir string, env []string, progress *Progress) (Installation, error) {
	cmd := exec.Command(command, "env", "-json", "GOROOT", "GOVERSION")
	cmd.Dir, cmd.Env = dir, env
	cmd.Env = withoutMissing(cmd.Environ())
	stderr := &downloads{progress: progress}
	cmd.Stderr = stderr
	out, err := cmd.Output()
	if err != nil {
		return Installation{}, fmt.Errorf("go env: %w: %s", err, bytes.TrimSpace(stderr.rest.Bytes()))
	}
	var answer struct{ GOROOT, GOVERSION string }
	if err := json.Unmarshal(out, &answer); err != nil {
		return Installation{}, fmt.Errorf("go env: %w", err)
	}
	from := Installation{Release: Release(answer.GOVERSION), Root: answer.GOROOT}
	if original, err := os.ReadFile(filepath.Join(from.Root, originFile)); err == nil {
		from.Root = string(original)
	}
	return from, nil
}

// withoutMissing returns env without a GOTOOLCHAIN that names a patched toolchain which is not on
// the path any more: the installation of that release is meant.
func withoutMissing(env []string) []string {
	for i, v := range env {
		value, set := strings.CutPrefix(v, "GOTOOLCHAIN=")
		name, ours := strings.CutSuffix(value, suffix)
		if !set || !ours {
			continue
		}
		if _, err := exec.LookPath(name + suffix); err != nil {
			env[i] = "GOTOOLCHAIN=" + name
		}
	}
	return env
}

// MadeIn returns the toolchain that has been made in a directory.
func MadeIn(from Installation, dir string) *Toolchain {
	return &Toolchain{
		From:    from,
		Name:    from.Release + suffix,
		Dir:     dir,
		Path:    filepath.Join(dir, "bin"),
		Root:    filepath.Join(dir, "goroot"),
		Command: filepath.Join(dir, "goroot", "bin", "go"+exeSuffix),
	}
}

// Make returns the patched toolchain for an installation. It makes it if the cache does not hold
// it, and mends it if it is damaged there.
func Make(from Installation) (*Toolchain, error) { return MakeWith(from, nil) }

// MakeWith is Make for a toolchain whose standard library has more files, by their names below
// GOROOT/src. Only its own go command uses it.
func MakeWith(from Installation, more map[string][]byte) (*Toolchain, error) {
	if err := from.usable(); err != nil {
		return nil, err
	}
	name := from.Release + "-" + from.fingerprint()
	if more != nil {
		name += "-" + hashOfFiles(more)
	}
	entry, err := cache.Use("toolchains", name)
	if err != nil {
		return nil, fmt.Errorf("no place for Terrella's Go toolchain: %w", err)
	}
	t := MadeIn(from, entry.Dir)
	if t.whole() {
		_, _ = from.compilerEntry() // the next toolchain needs it, so it counts as used
		return t, nil
	}
	files, err := patch(from)
	if err != nil {
		return nil, err
	}
	maps.Copy(files, more)
	t.Patched = len(files)
	if t.compiler, err = from.compiler(NewProgress(Notices)); err != nil {
		return nil, err
	}
	if err := t.write(entry, files); err != nil {
		return nil, fmt.Errorf("cannot write Terrella's Go toolchain: %w; "+
			"make the cache writable, or set XDG_CACHE_HOME to a directory that is", err)
	}
	return t, nil
}

func (from Installation) usable() error {
	if _, err := supported(from.Release); err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(from.Root, "src", "runtime", "proc.go")); err != nil {
		return fmt.Errorf("%s in %s has no sources of the standard library, from which Terrella's toolchain "+
			"is made: install them (the package is called golang-src in many distributions), "+
			"or install Go from https://go.dev/dl", from.Release, from.Root)
	}
	return nil
}

// write puts the toolchain into the cache. What is damaged there is made again, file by file, for
// others may be building with it. A new one gets its name when it is whole.
func (t *Toolchain) write(entry cache.Entry, files map[string][]byte) error {
	parts, err := t.parts(files)
	if err != nil {
		return err
	}
	if _, err := os.Stat(t.Dir); err == nil {
		return ensure(t.Dir, parts)
	}
	defer cache.Trim()
	tmp, err := entry.Temp()
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	if err := ensure(tmp, parts); err != nil {
		return err
	}
	if err := os.Rename(tmp, t.Dir); err != nil {
		if _, there := os.Stat(t.Dir); there == nil {
			return nil // another process was quicker
		}
		return err
	}
	t.Fresh = true
	return nil
}

// At returns the toolchain with this GOROOT, for its go command.
func At(root string) *Toolchain {
	return &Toolchain{Dir: filepath.Dir(root), Root: root, Command: filepath.Join(root, "bin", "go"+exeSuffix)}
}

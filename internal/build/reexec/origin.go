package reexec

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/processes"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// An origin is how the go command has built this test binary.
type origin struct {
	command string             // the go command
	dir     string             // where it ran
	env     []string           // its environment; nil is that of this process
	flags   []string           // its flags that say what the binary is made of
	what    []string           // the package, or its files, as arguments
	built   buildRecord        // what it has noted in the binary
	by      *processes.Process // the go command, if it runs this test; nil if somebody else does
	userDir string             // where the user has typed go test -C; "" without that flag
	ordered bool               // a test outside of this container has told all that
}

// trace finds out how this binary came to be.
func trace(args []string) (*origin, error) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil, errors.New("this test binary does not tell of which package it is")
	}
	o := &origin{what: []string{strings.TrimSuffix(info.Path, ".test")}, built: thisBuild()}
	var err error
	switch p, ok := goTest(args); {
	case ok:
		err = o.readParent(p)
	case ownOrder() != nil:
		return ownOrder().origin(), nil
	case patched.Version() == "" && inWorkDir.MatchString(filepath.ToSlash(args[0])):
		err = errors.New("this test was built without the patched runtime, " +
			"and the go command that runs it can't be seen from here, to build it the same way again")
	default:
		err = o.readBinary(info)
	}
	if err != nil {
		return nil, err
	}
	// A patched go command is not on the path, where there may be another release.
	if o.by != nil && slices.Contains(o.env, "GOROOT="+filepath.Dir(filepath.Dir(o.by.Args[0]))) {
		o.command = o.by.Args[0]
		return o, nil
	}
	o.command, err = o.lookUp("go")
	return o, err
}

// inWorkDir matches the names that the go command gives to the test binaries that it runs itself.
var inWorkDir = regexp.MustCompile(`/go-build\d+/b\d+/[^/]+$`)

// goTest returns the go command that runs a test with these arguments, if one does. What -exec has put
// in between does not matter. The go command gives a certain flag to all tests. Editors do so too, for
// binaries of go test -c, and an editor may itself have been started by some other test.
func goTest(args []string) (processes.Process, bool) {
	if !slices.Contains(args, "-test.paniconexit0") {
		return processes.Process{}, false
	}
	isSelf := func(arg string) bool { return filepath.Base(arg) == filepath.Base(args[0]) }
	for child := (processes.Process{ID: os.Getpid(), Args: args}); ; {
		p, ok := processes.Parent(child.ID)
		if !ok || testArgs(p.Args) != nil {
			return p, ok && slices.ContainsFunc(child.Args, isSelf)
		}
		child = p
	}
}

func byGo(args []string) bool {
	_, ok := goTest(args)
	return ok
}

// filesPath is the import path of a package that is named by its files.
const filesPath = "command-line-arguments"

// readParent takes all that the binary is made of from the go command that runs it.
func (o *origin) readParent(p processes.Process) error {
	args, err := gotest.Parse(testArgs(p.Args)[1:])
	if err != nil {
		return fmt.Errorf("cannot make sense of %q: %w", p.Args, err)
	}
	if _, ok := args.Values["ldflags"]; ok && p.Split && args.On("trimpath") {
		return errors.New("the value of -ldflags can't be read on this system if -trimpath is set")
	}
	if o.dir, err = p.Dir(); err != nil {
		return fmt.Errorf("cannot tell in which directory go test runs: %w", err)
	}
	// A go command that another one has switched to still shows what that one told it.
	o.by, o.env = &p, slices.DeleteFunc(p.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "GOTOOLCHAIN_INTERNAL_SWITCH_")
	})
	for _, v := range o.env {
		if dir, ok := strings.CutPrefix(v, "PWD="); ok && args.Chdir != "" { // the go command has left that directory
			o.userDir = dir
		}
	}
	if home := os.Getenv("HOME"); o.env != nil && !slices.Contains(o.env, "HOME="+home) {
		// Another user, by sudo perhaps, must not leave files in the cache of the first. Where there is no
		// cache, making the toolchain says so.
		if cache, err := os.UserCacheDir(); err == nil {
			o.env = append(o.env, "GOCACHE="+filepath.Join(cache, "go-build"))
		}
	}
	for _, f := range args.Build {
		if name, _, _ := strings.Cut(f, "="); name != "-a" && name != "-work" {
			o.flags = append(o.flags, f)
		}
	}
	if o.what[0] == filesPath {
		o.what = args.Packages
	}
	return nil
}

// testArgs returns the command line of a go test from "test" on, and nil for any other. Only -C may
// stand before that, and the go command has changed its directory by then.
func testArgs(args []string) []string {
	if len(args) < 2 || strings.TrimSuffix(filepath.Base(args[0]), ".exe") != "go" {
		return nil
	}
	args = args[1:]
	if name, _, joined := strings.Cut(args[0], "="); name == "-C" || name == "--C" {
		if args = args[1:]; !joined && len(args) > 0 {
			args = args[1:]
		}
	}
	if len(args) == 0 || args[0] != "test" {
		return nil
	}
	return args
}

// readBinary takes from the binary what it tells of its flags. That is not all: verify shows
// whether it is enough.
func (o *origin) readBinary(info *debug.BuildInfo) error {
	if o.what[0] == filesPath {
		return errors.New("this test binary was built without the patched runtime, " +
			"and from files that it does not name")
	}
	var err error
	if o.dir, err = os.Getwd(); err != nil {
		return err
	}
	if dir := os.Getenv("PWD"); dir != "" {
		o.dir = dir // where it was started, wherever an init function has gone since
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "-race", "-msan", "-asan", "-cover", "-trimpath", "-tags", "-gcflags", "-asmflags", "-ldflags":
			o.flags = append(o.flags, s.Key+"="+s.Value)
		}
	}
	return nil
}

// lookUp finds a program on the path of the go command's environment.
func (o *origin) lookUp(name string) (string, error) {
	for _, v := range o.env {
		path, ok := strings.CutPrefix(v, "PATH=")
		if !ok {
			continue
		}
		for _, dir := range filepath.SplitList(path) {
			if found, err := exec.LookPath(filepath.Join(dir, name)); err == nil {
				return found, nil
			}
		}
	}
	found, err := exec.LookPath(name)
	if err != nil {
		return "", fmt.Errorf("no go command on the path, to build this test with the patched runtime: %w", err)
	}
	return found, nil
}

package build

import (
	"encoding/json"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/subprocess"
	patched "github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A Toolchain is Terrella's Go toolchain as it is used in a folder.
type Toolchain struct {
	*patched.Toolchain
	dir   string
	Flags GoFlags // from the environment or go env -w
	work  string  // go.work file in use
	alone bool    // there is one above, but it does not list the module
	// library is set if its standard library holds Terrella.
	library worker.Library
}

func init() { patched.Notices = console.Screen }

// Toolchains holds what was prepared, by folder.
type Toolchains map[string]*Toolchain

// in returns the toolchain of a folder, and prepares it if that was not done before.
func (ts Toolchains) in(dir string) (*Toolchain, error) {
	if ts[dir] == nil {
		t, err := Prepare(dir)
		if err != nil {
			return nil, err
		}
		ts[dir] = t
	}
	return ts[dir], nil
}

// plan distributes packages over the modules that they are in, as planRuns does.
func (ts Toolchains) plan(home string, packages []string) ([]testRun, error) {
	return planRuns(home, packages, func() ([]string, error) {
		t, err := ts.in(home)
		if err != nil {
			return nil, err
		}
		return t.members()
	})
}

// Prepare returns the toolchain for the packages in dir, and makes it if need be.
func Prepare(dir string) (*Toolchain, error) {
	if info, err := os.Stat(dir); err != nil {
		return nil, console.Usage("%w", err)
	} else if !info.IsDir() {
		return nil, console.Usage("%s is not a directory", dir)
	}
	tc, err := patched.In(dir)
	if err != nil {
		return nil, console.Environment(err)
	}
	if warning := olderThanModule(dir, tc.From.Release); warning != "" {
		warnedOfAge.Do(func() { fmt.Fprintln(console.Screen, warning) })
	}
	t := &Toolchain{Toolchain: tc, dir: dir}
	if err := t.readEnv(); err != nil {
		return nil, err
	}
	return t, t.leaveWorkspace()
}

var warnedOfAge sync.Once

// olderThanModule returns a warning if the module of a directory may use syntax that this command can't parse.
func olderThanModule(dir, release string) string {
	dir, _ = filepath.Abs(dir)
	own, needed := patched.Release(runtime.Version()), version.Lang(project.GoVersion(project.ModuleRoot(dir)))
	if version.Compare(own, needed) >= 0 {
		return ""
	}
	return fmt.Sprintf("terrella: this command was built by %s, so it can't read source files that use the new syntax "+
		"of %s. Install it again with GOTOOLCHAIN=%s.", own, needed, release)
}

// leaveWorkspace has a module built by itself if the workspace above it does not list it. The module
// of the current folder stays as it is for the go command, since patterns may name any member from there.
func (t *Toolchain) leaveWorkspace() error {
	home, _ := os.Getwd()
	dir, _ := filepath.Abs(t.dir)
	root := project.ModuleRoot(dir)
	if t.work == "" || root == "" || root == project.ModuleRoot(home) {
		return nil
	}
	members, err := t.members()
	if err == nil && !slices.Contains(members, root) {
		t.work, t.alone = "", true
	}
	return err
}

func (t *Toolchain) readEnv() error {
	out, err := subprocess.Output(t.GoCommand("env", "-json", "GOFLAGS", "GOWORK"))
	if err != nil {
		return console.Environment(err)
	}
	var env struct{ GOFLAGS, GOWORK string }
	if err := json.Unmarshal(out, &env); err != nil {
		return console.Environment(fmt.Errorf("go env: %w", err))
	}
	if t.Flags, err = parseGoFlags(env.GOFLAGS); err != nil {
		return console.Environment(err)
	}
	if env.GOWORK != "off" {
		t.work = env.GOWORK
	}
	return nil
}

// GoCommand returns a go command that runs in the toolchain's directory. The tests that it builds or lists have the
// engine.
func (t *Toolchain) GoCommand(args ...string) *exec.Cmd {
	if args[0] == "test" || args[0] == "list" {
		inherited, _ := t.Flags.value("tags")
		args = append([]string{args[0]}, gotest.WithEngine(args[1:], inherited)...)
	}
	cmd := t.Go(t.dir, args...)
	if t.alone {
		cmd.Env = append(cmd.Env, "GOWORK=off")
	}
	return cmd
}

// GoTest is GoCommand for a go test whose reports the user reads. The commands in those reports work from the current
// directory, even if the toolchain's is in another module.
func (t *Toolchain) GoTest(args ...string) *exec.Cmd {
	cmd := t.GoCommand(append([]string{"test"}, args...)...)
	here, _ := os.Getwd() // without it, the commands are for the toolchain's directory
	if dir, _ := filepath.Abs(t.dir); dir == here {
		here = ""
	}
	cmd.Env = append(cmd.Environ(), shell.DirVariable+"="+here)
	return cmd
}

// Build runs a go command that builds, and returns what it printed. What takes long is said, unless something
// that this is a part of is watched.
func (t *Toolchain) Build(args ...string) ([]byte, error) {
	cmd := t.GoCommand(args...)
	cmd.Env = patched.ForCompilers(cmd.Env)
	forDebugger := slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-gcflags=") })
	if !forDebugger {
		cmd.Env = append(cmd.Env, patched.NoDWARF)
	}
	if console.Screen.Watching() {
		return cmd.CombinedOutput()
	}
	p := patched.NewProgress(console.Screen)
	p.Ordinary = true
	return p.Run(cmd)
}

// members returns the folders of the modules of the workspace in use, if there is one.
func (t *Toolchain) members() ([]string, error) {
	if t.work == "" {
		return nil, nil
	}
	out, err := subprocess.Output(t.GoCommand("list", "-m", "-f", "{{.Dir}}"))
	if err != nil {
		return nil, console.Environment(fmt.Errorf("cannot read the workspace %s: %w", t.work, err))
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n"), nil
}

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	patched "github.com/terrella-go/terrella/internal/toolchain"
)

// A toolchain is Terrella's Go toolchain as it is used in a folder.
type toolchain struct {
	*patched.Toolchain
	dir   string
	flags goFlags // from the environment or go env -w
	work  string  // go.work file in use
	alone bool    // there is one above, but it does not list the module
}

// toolchains holds what was prepared, by folder.
type toolchains map[string]*toolchain

// in returns the toolchain of a folder, and prepares it if that was not done before.
func (ts toolchains) in(dir string) (*toolchain, error) {
	if ts[dir] == nil {
		t, err := prepare(dir)
		if err != nil {
			return nil, err
		}
		ts[dir] = t
	}
	return ts[dir], nil
}

// plan distributes packages over the modules that they are in, as planRuns does.
func (ts toolchains) plan(home string, packages []string) ([]testRun, error) {
	return planRuns(home, packages, func() ([]string, error) {
		t, err := ts.in(home)
		if err != nil {
			return nil, err
		}
		return t.members()
	})
}

// prepare returns the toolchain for the packages in dir, and makes it if need be.
func prepare(dir string) (*toolchain, error) {
	if info, err := os.Stat(dir); err != nil {
		return nil, usage("%w", err)
	} else if !info.IsDir() {
		return nil, usage("%s is not a folder", dir)
	}
	tc, err := patched.In(dir)
	if err != nil {
		return nil, environment(err)
	}
	t := &toolchain{Toolchain: tc, dir: dir}
	if err := t.readEnv(); err != nil {
		return nil, err
	}
	return t, t.leaveWorkspace()
}

// leaveWorkspace has a module built by itself if the workspace above it does not list it. The module
// of the current folder stays as it is for the go command, since patterns may name any member from there.
func (t *toolchain) leaveWorkspace() error {
	home, _ := os.Getwd()
	dir, _ := filepath.Abs(t.dir)
	root := moduleRoot(dir)
	if t.work == "" || root == "" || root == moduleRoot(home) {
		return nil
	}
	members, err := t.members()
	if err == nil && !slices.Contains(members, root) {
		t.work, t.alone = "", true
	}
	return err
}

func (t *toolchain) readEnv() error {
	out, err := output(t.command("env", "-json", "GOFLAGS", "GOWORK"))
	if err != nil {
		return environment(err)
	}
	var env struct{ GOFLAGS, GOWORK string }
	if err := json.Unmarshal(out, &env); err != nil {
		return environment(fmt.Errorf("go env: %w", err))
	}
	if t.flags, err = parseGoFlags(env.GOFLAGS); err != nil {
		return environment(err)
	}
	if env.GOWORK != "off" {
		t.work = env.GOWORK
	}
	return nil
}

func (t *toolchain) command(args ...string) *exec.Cmd {
	cmd := t.Go(t.dir, args...)
	if t.alone {
		cmd.Env = append(cmd.Env, "GOWORK=off")
	}
	return cmd
}

// build runs a go command that builds, and returns what it printed. What takes long is said, unless something
// that this is a part of is watched.
func (t *toolchain) build(args ...string) ([]byte, error) {
	cmd := t.command(args...)
	if screen.watching() {
		return cmd.CombinedOutput()
	}
	p := patched.NewProgress(screen)
	p.Ordinary = true
	return p.Run(cmd)
}

// output runs a command and returns what it printed to its standard output; what it printed to
// its standard error is in the error.
func output(cmd *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return out, fmt.Errorf("%w\n%s", err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}

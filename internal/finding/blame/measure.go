package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/toolchain"
)

// A module is what a user would have: tests, and a go.mod that requires Terrella.
type module struct {
	name     string
	requires string // a library with its version, or nothing
	files    map[string][]byte

	dir    string
	binary string // empty until it is built
}

const terrella = "github.com/terrella-go/terrella"

// build writes the module below a folder, and builds its tests.
func (m *module) build(work string) error {
	root, err := os.Getwd()
	if err != nil {
		return err
	}
	m.dir = filepath.Join(work, "modules", m.name)
	if err := os.MkdirAll(m.dir, 0o777); err != nil {
		return err
	}
	m.files["go.mod"] = fmt.Appendf(nil,
		"module example.com/worlds\n\ngo 1.25.0\n\nrequire %s v0.0.0\n\nreplace %[1]s => %q\n", terrella, root)
	if m.requires != "" {
		// Without the replacement, another module's requirement could raise the version.
		path, version, _ := strings.Cut(m.requires, "@")
		m.files["go.mod"] = fmt.Appendf(m.files["go.mod"],
			"\nrequire %s %s\n\nreplace %[1]s => %[1]s %[2]s\n", path, version)
	}
	for name, text := range m.files {
		if err := os.WriteFile(filepath.Join(m.dir, name), text, 0o666); err != nil {
			return err
		}
	}
	tc, err := toolchain.In(root)
	if err != nil {
		return err
	}
	binary := filepath.Join(m.dir, "worlds.test")
	cmd := tc.Go(m.dir, "test", "-c", "-mod=mod", "-vet=off", "-o", binary, ".")
	cmd.Env = append(cmd.Environ(), "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w:\n%s", err, out)
	}
	m.binary = binary
	return nil
}

// measure runs the test of a bug, unless the folder has its result. It returns the failure file, which is nil if no
// world has failed, and the CPU time of the test with the processes that it has waited for.
func (b *bug) measure(ctx context.Context, work string) (f *plan.File, took string, err error) {
	dir := filepath.Join(work, "results", b.name)
	done := filepath.Join(dir, "took")
	if _, err := os.Stat(done); err != nil {
		cpu, err := b.runTest(ctx, work, dir)
		if err != nil {
			return nil, "", err
		}
		if err := os.WriteFile(done, fmt.Appendf(nil, "%.0f s", cpu.Seconds()), 0o666); err != nil {
			return nil, "", err
		}
	}
	text, err := os.ReadFile(done)
	if err != nil {
		return nil, "", err
	}
	err = filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(name) == ".json" {
			f, err = plan.ReadFile(name)
		}
		return err
	})
	return f, string(text), err
}

// runTest leaves the test's output and its failure file in a folder. It returns its CPU time.
func (b *bug) runTest(ctx context.Context, work, dir string) (time.Duration, error) {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o777)); err != nil {
		return 0, err
	}
	if b.module.binary == "" {
		if err := b.module.build(work); err != nil {
			return 0, err
		}
	}
	cmd := exec.CommandContext(ctx, b.module.binary, "-test.run="+b.test, "-sim.runs=1000", "-sim.dir="+dir)
	cmd.Dir, cmd.Env = b.module.dir, append(os.Environ(), "GOWORK=off")
	out, err := cmd.CombinedOutput()
	if left, _ := os.ReadDir(dir); ctx.Err() != nil || err != nil && len(left) == 0 {
		return 0, fmt.Errorf("the test leaves no failure file: %w\n%s", errors.Join(ctx.Err(), err), out)
	}
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return cpu, os.WriteFile(filepath.Join(dir, "report.txt"), out, 0o666)
}

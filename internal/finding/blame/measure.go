package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/terrella-go/terrella/internal/ci/measure"
	"github.com/terrella-go/terrella/internal/finding/corpus"
	"github.com/terrella-go/terrella/internal/plan"
)

// failureOf runs the test of a bug, unless the folder has its result. It returns the failure file, which is nil if no
// world has failed, and the CPU time of the test with the processes that it has waited for.
func failureOf(ctx context.Context, b *corpus.Bug, work string) (f *plan.File, took string, err error) {
	dir := filepath.Join(work, "results", b.Name)
	took, err = measure.Once(filepath.Join(dir, "took"), func() (string, error) {
		cpu, err := runTest(ctx, b, work, dir)
		return fmt.Sprintf("%.0f s", cpu.Seconds()), err
	})
	if err != nil {
		return nil, "", err
	}
	err = filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(name) == ".json" {
			f, err = plan.ReadFile(name)
		}
		return err
	})
	return f, took, err
}

// runTest leaves the test's output and its failure file in a folder. It returns its CPU time.
func runTest(ctx context.Context, b *corpus.Bug, work, dir string) (time.Duration, error) {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o777)); err != nil {
		return 0, err
	}
	program, err := b.Build(work)
	if err != nil {
		return 0, err
	}
	cmd := exec.CommandContext(ctx, program.Binary, "-test.run="+b.Test, fmt.Sprint("-sim.runs=", b.Worlds),
		"-sim.suspects", "-sim.dir="+dir)
	cmd.Dir, cmd.Env = program.Dir, append(os.Environ(), "GOWORK=off")
	out, err := cmd.CombinedOutput()
	if left, _ := os.ReadDir(dir); ctx.Err() != nil || err != nil && len(left) == 0 {
		return 0, fmt.Errorf("the test leaves no failure file: %w\n%s", errors.Join(ctx.Err(), err), out)
	}
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return cpu, os.WriteFile(filepath.Join(dir, "report.txt"), out, 0o666)
}

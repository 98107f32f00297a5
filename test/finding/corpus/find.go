package corpus

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/test/measure"
)

// A Find is the first world in which a bug shows.
type Find struct {
	Test string
	measure.Failure
}

// ResultFile returns the file below dir that keeps a result for the bug.
func (b *Bug) ResultFile(dir, name string) string { return filepath.Join(dir, "results", b.Name, name) }

// Find searches for the bug, unless dir has the result. Each base gives other worlds.
func (b *Bug) Find(ctx context.Context, dir string, base int) (Find, error) {
	file := b.ResultFile(dir, fmt.Sprint("found-", base))
	return measure.Once(file, func() (Find, error) { return b.search(ctx, dir, base) })
}

func (b *Bug) search(ctx context.Context, dir string, base int) (f Find, err error) {
	p, err := b.Build(dir)
	if err != nil {
		return f, err
	}
	calls, err := measure.Calls(ctx, p, b.Test)
	if err != nil {
		return f, err
	} else if len(calls) != 1 {
		return f, fmt.Errorf("%s matches %d calls of sim.Test; want one", b.Test, len(calls))
	}
	w := &measure.Worker{Program: p, Test: calls[0].Test}
	defer w.Stop()
	f.Test = w.Test
	seeds := measure.Seeds{First: uint64(base) << 32, Count: b.Worlds}
	f.Failure, err = w.FirstFailure(ctx, seeds, func(o *results.Outcome) bool {
		return o.Failure != nil && b.Shows(o.Failure.Property, o.Failure.Message)
	})
	return f, err
}

// Minimize returns the failure file of a find, after as much minimizing as go test allows.
func (b *Bug) Minimize(ctx context.Context, dir string, f Find) (*plan.File, error) {
	p, err := b.Build(dir)
	if err != nil {
		return nil, err
	}
	out, cleanup, err := measure.Dir("")
	if err != nil {
		return nil, err
	}
	defer cleanup()
	work := options.ForMinimizing(options.ShrinkTime)
	keep := &worker.Keep{Case: *worker.SeedCase(uint64(f.Seed)), Dir: out, Work: work, Brief: true}
	a, err := p.Ask(ctx, f.Test, worker.Request{Keep: keep}, nil)
	if err != nil {
		return nil, err
	} else if a.Kept.File == "" {
		return nil, fmt.Errorf("the failure does not repeat, or can't be saved: %+v", *a.Kept)
	}
	return migrate.ReadFailure(filepath.Join(out, a.Kept.File))
}

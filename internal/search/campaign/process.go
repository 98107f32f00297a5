package campaign

import (
	"context"
	"fmt"
	"runtime"
	"strings"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
)

func (c *Campaign) program(r *root) worker.Program {
	return worker.Program{
		Binary: r.pkg.Binary,
		Dir:    r.pkg.Dir,
		Args:   c.config.Args,
		Memory: c.config.Memory,
		// A collector that used all cores would take them from other workers.
		Cores:   max(1, runtime.NumCPU()/c.config.Workers),
		OnStart: c.started,
		Config:  worker.Config{Base: plan.Number(c.config.Seed)},
	}
}

func (c *Campaign) pattern(r *root) string {
	if c.config.Pattern != nil {
		return c.config.Pattern(r.test)
	}
	return "^" + r.test + "$"
}

// start starts a worker that will come to each target of a root.
func (c *Campaign) start(r *root) (*worker.Process, error) {
	p := c.program(r)
	return p.Start(c.pattern(r))
}

// testOf returns what package pool needs in order to run the worlds of a target.
func (c *Campaign) testOf(t *target) pool.Test {
	return pool.Test{
		Name: t.Test, Call: t.Call, Pattern: c.pattern(t.root), Timeout: c.config.Patience, Retries: MaxDeaths - 1,
		Program: func() worker.Program { return c.program(t.root) },
	}
}

// inNewProcesses returns a pool that runs each world in a process of its own, until a context is done.
func (c *Campaign) inNewProcesses(ctx context.Context, t *target) pool.Serial {
	return func(task pool.Task) *pool.Outcome {
		run, end := c.inOneProcess(ctx, t)
		defer end()
		return run(task)
	}
}

// inOneProcess returns a pool that runs worlds in a new process, which starts with the first of them.
func (c *Campaign) inOneProcess(ctx context.Context, t *target) (run pool.Serial, end func()) {
	w := pool.NewWorker(ctx, c.testOf(t), nil)
	return func(task pool.Task) *pool.Outcome {
		_, done := c.announce(t, new(worker.Request))
		defer done()
		return runIn(ctx, w, task)
	}, w.Kill
}

// runIn runs a world, and returns nil if a context ends it. A world on which workers die has failed.
func runIn(ctx context.Context, w *pool.Worker, task pool.Task) *pool.Outcome {
	o := w.Run(context.Background(), task) // the worker itself ends with the context
	if !o.Died {
		return o
	}
	if ctx.Err() != nil {
		return nil
	}
	f := o.Failure
	f.Message, f.Ended, f.Machine = deaths(f.Message), plan.ByPanic, true
	return o
}

// deaths returns the message of a world on which workers have died, given what is known of the last one.
func deaths(last string) string {
	text := fmt.Sprintf("%d workers died on this world. The last: %s", MaxDeaths, strings.TrimSpace(last))
	return new(secrets.Set).Mask(text)
}

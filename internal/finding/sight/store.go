package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/terrella-go/terrella/internal/ci/measure"
	"github.com/terrella-go/terrella/internal/finding/corpus"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/cause"
	runs "github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/worker"
)

// A store keeps the result of each costly step: the seed that fails, the minimized failure, and the recording.
type store struct {
	dir     string
	asFound bool // failures are not minimized
	again   bool // recordings are made anew
}

// A find is the first world in which a bug shows.
type find struct {
	Test string
	measure.Failure
}

// recording returns that of a bug's failure, or nil if no world has failed.
func (s *store) recording(ctx context.Context, b *corpus.Bug) (*recording, error) {
	file := func(name string) string { return filepath.Join(s.dir, "results", b.Name, name) }
	f, err := measure.Once(file("found"), func() (find, error) { return s.find(ctx, b) })
	if err != nil || f.After == 0 {
		return nil, err
	}
	failure, kept := *worker.SeedCase(uint64(f.Seed)), file("recorded-as-found")
	if !s.asFound {
		kept = file("recorded")
		failure, err = measure.Once(file("minimized"), func() (plan.Plan, error) { return s.minimize(ctx, b, f) })
		if err != nil {
			return nil, err
		}
	}
	if s.again {
		if err := os.RemoveAll(kept); err != nil {
			return nil, err
		}
	}
	return measure.Once(kept, func() (*recording, error) { return s.record(ctx, b, f.Test, failure) })
}

func (s *store) find(ctx context.Context, b *corpus.Bug) (f find, err error) {
	p, err := b.Build(s.dir)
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
	f.Failure, err = w.FirstFailure(ctx, measure.Seeds{Count: b.Worlds}, func(o *worker.Outcome) bool {
		return o.Failure != nil && b.Shows(o.Failure.Property, o.Failure.Message)
	})
	return f, err
}

// minimize gives a failure the budget that it has under go test.
func (s *store) minimize(ctx context.Context, b *corpus.Bug, f find) (smallest plan.Plan, err error) {
	p, err := b.Build(s.dir)
	if err != nil {
		return smallest, err
	}
	dir, cleanup, err := measure.Dir("")
	if err != nil {
		return smallest, err
	}
	defer cleanup()
	keep := &worker.Keep{Case: *worker.SeedCase(uint64(f.Seed)), Dir: dir, Work: runs.ShrinkTime, Brief: true}
	a, err := p.Ask(ctx, f.Test, worker.Request{Keep: keep}, nil)
	if err != nil {
		return smallest, err
	} else if a.Kept.File == "" {
		return smallest, fmt.Errorf("the failure does not repeat, or can't be saved: %+v", *a.Kept)
	}
	file, err := plan.ReadFile(filepath.Join(dir, a.Kept.File))
	if err != nil {
		return smallest, err
	}
	return file.Plan, nil
}

// record runs a failure and its twin, as the runner does for a report.
func (s *store) record(ctx context.Context, b *corpus.Bug, test string, failure plan.Plan) (r *recording, err error) {
	p, err := b.Build(s.dir)
	if err != nil {
		return nil, err
	}
	run := func(c plan.Case) (*worker.Answer, error) {
		return p.Ask(ctx, test, worker.Request{Run: &worker.Run{Case: &c, Record: true}}, nil)
	}
	r = new(recording)
	if r.Case, err = failure.Case(); err != nil {
		return nil, err
	}
	if r.Failing, err = run(r.Case); err != nil {
		return nil, err
	} else if r.Failing.Failure == nil {
		return nil, errors.New("its world passes now; delete its results, so that it is searched for again")
	}
	cause.TwinSearch{}.Find(r.Failing.Detail, r.Failing.Failure, func(c plan.Case) bool {
		twin, trouble := run(c)
		if err = errors.Join(err, trouble); err != nil || !twin.Passed() {
			return false
		}
		r.Twin = twin.Trace
		return true
	})
	return r, err
}

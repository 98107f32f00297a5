package sight

import (
	"bytes"
	"context"
	"errors"
	"os"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/runner/cause"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/test/finding/corpus"
	"github.com/terrella-go/terrella/test/measure"
)

// A store keeps the result of each costly step: the seed that fails, the minimized failure, and the recording.
type store struct {
	dir   string
	again bool // recordings are made anew
}

// recording returns that of a bug's failure, or nil if no world has failed.
func (s *store) recording(ctx context.Context, b *corpus.Bug) (*recording, error) {
	file := func(name string) string { return b.ResultFile(s.dir, name) }
	f, err := b.Find(ctx, s.dir, 0)
	if err != nil || f.After == 0 {
		return nil, err
	}
	failure, err := measure.Once(file("minimized"), func() (smallest plan.Plan, err error) {
		file, err := b.Minimize(ctx, s.dir, f)
		if err != nil {
			return smallest, err
		}
		return file.Plan, nil
	})
	if err != nil {
		return nil, err
	}
	kept := file("recorded")
	if s.again {
		if err := os.RemoveAll(kept); err != nil {
			return nil, err
		}
	}
	return measure.Once(kept, func() (*recording, error) { return s.record(ctx, b, f.Test, failure) })
}

// record runs a failure and its twin, as the runner does for a report.
func (s *store) record(ctx context.Context, b *corpus.Bug, test string, failure plan.Plan) (r *recording, err error) {
	p, err := b.Build(s.dir)
	if err != nil {
		return nil, err
	}
	options := worker.Options{Record: true}
	run := func(c plan.Case) (*worker.Answer, error) {
		return p.Ask(ctx, test, worker.Request{Run: &worker.Run{Case: &c, Options: options}}, nil)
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
	failing, err := trace.ReadRun(bytes.NewReader(r.Failing.Trace))
	if err != nil {
		return nil, err
	}
	options.Focus = failing.Focus()
	if given := r.Case.Preemptions(); given != nil {
		twin, err := run(r.Case.WithPreemptions(given.WithoutLast()))
		if err != nil {
			return nil, err
		}
		r.Unpreempted = twin.Trace
		if len(r.Case.Faults) == 0 {
			return r, nil
		}
	}
	passingOf := func(cases ...plan.Case) (traces [][]byte) {
		for _, c := range cases {
			twin, trouble := run(c)
			if err = errors.Join(err, trouble); err == nil && twin.Passed() {
				traces = append(traces, twin.Trace)
			}
		}
		return traces
	}
	own := cause.TwinSearch{}.Find(r.Failing.Detail, r.Failing.Failure, func(c plan.Case) bool {
		traces := passingOf(c)
		if traces != nil {
			r.Twin = traces[0]
		}
		return traces != nil
	})
	chain := cause.ChainOf(r.Failing.Detail, r.Failing.Failure)
	if r.Chain = passingOf(chain.Twins(own)...); r.Chain != nil {
		r.Controls = passingOf(chain.Controls()...)
	}
	return r, err
}

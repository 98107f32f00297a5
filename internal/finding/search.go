package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/worker"
)

// A search runs worlds of one test until some fail.
type search struct {
	program *worker.Program
	test    worker.Hello
	name    string        // package and test
	worlds  atomic.Uint64 // that have been run
}

// lookFor finds a bug from each base seed.
func (t *table) lookFor(ctx context.Context, s *search) error {
	ranges := make([]seeds, t.starts)
	for i := range ranges {
		ranges[i] = seeds{uint64(i) << 32, t.within}
	}
	found, err := s.each(ctx, ranges)
	if err != nil {
		return err
	}
	b := &bug{name: s.name}
	for _, f := range found {
		if f.after == 0 {
			b.needed = append(b.needed, t.within+1)
			continue
		}
		b.needed = append(b.needed, f.after)
		b.seeds = append(b.seeds, f.seed)
	}
	t.add(b)
	return nil
}

// pass runs the worlds of a test without a bug.
func (t *table) pass(ctx context.Context, s *search) error {
	const portion = 100
	var ranges []seeds
	for first := 0; first < t.repaired; first += portion {
		ranges = append(ranges, seeds{uint64(first), min(portion, t.repaired-first)})
	}
	found, err := s.each(ctx, ranges)
	if err != nil {
		return err
	}
	before := len(t.broken)
	for _, f := range found {
		if f.after > 0 {
			t.broken = append(t.broken, fmt.Sprintf("%s: seed 0x%x", s.name, f.seed))
			fmt.Printf("%-64s has no bug, and fails at seed 0x%x\n", s.name, f.seed)
		}
	}
	if len(t.broken) > before {
		return nil
	}
	t.passed++
	fmt.Printf("%-64s has no bug, and passes %d worlds\n", s.name, t.repaired)
	return nil
}

// seeds are the numbers of worlds: count of them, from first.
type seeds struct {
	first uint64
	count int
}

// A failure is the first of a range: how many worlds it took, and its seed.
type failure struct {
	after int // 0 if none failed
	seed  uint64
}

// each looks for the first failure in each range, with a process for each core.
func (s *search) each(ctx context.Context, ranges []seeds) ([]failure, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	found := make([]failure, len(ranges))
	var next, done atomic.Int64
	var wait sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), len(ranges)) {
		wait.Go(func() {
			p := &process{search: s}
			defer p.end()
			for ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= len(ranges) {
					return
				}
				var err error
				if found[i], err = p.find(ctx, ranges[i]); err != nil {
					cancel(err)
				}
				done.Add(1)
			}
		})
	}
	over := make(chan struct{})
	go func() { wait.Wait(); close(over) }()
	tick := time.NewTicker(time.Minute)
	defer tick.Stop()
	for began := time.Now(); ; {
		select {
		case <-over:
			return found, context.Cause(ctx)
		case <-tick.C:
			fmt.Fprintf(os.Stderr, "%s: %d of %d ranges of seeds and %d worlds in %v\n",
				s.name, done.Load(), len(ranges), s.worlds.Load(), time.Since(began).Round(time.Second))
		}
	}
}

// A process runs worlds of a search. It is started when it is needed.
type process struct {
	*search
	w *worker.Process
}

func (p *process) end() {
	if p.w != nil {
		p.w.Kill("it is over")
		p.w = nil
	}
}

// start starts a worker and has it come to the test.
func (p *process) start(ctx context.Context) error {
	w, err := p.program.Start(shell.RunPattern(p.test.Test))
	if err != nil {
		return err
	}
	p.w = w
	for {
		a, ok := w.Receive(ctx, patience)
		switch {
		case !ok:
			return p.ended(ctx)
		case a.Hello != nil && *a.Hello == p.test:
			return nil
		case a.Hello != nil:
			w.Send(worker.Request{Leave: true})
		}
	}
}

// ended says why there is no answer.
func (p *process) ended(ctx context.Context) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	p.w.Wait()
	return errors.New("the process has ended: " + p.w.How() + "\n" + p.w.Said())
}

// patience is how long a world may take.
const patience = 10 * time.Minute

// find runs worlds until one fails.
func (p *process) find(ctx context.Context, s seeds) (failure, error) {
	portion := 1
	for n := 0; n < s.count; portion = min(2*portion, 32) {
		if p.w == nil {
			if err := p.start(ctx); err != nil {
				return failure{}, err
			}
		}
		count := min(portion, s.count-n)
		p.w.Send(worker.Request{Run: &worker.Run{First: s.first + uint64(n), Stride: 1, Count: uint64(count)}})
		var first failure
		for range count {
			a, ok := p.w.Receive(ctx, patience)
			if !ok {
				return failure{}, p.ended(ctx)
			}
			p.worlds.Add(1)
			n++
			if a.Failure != nil && first.after == 0 && (!p.test.Planted || a.Failure.Expected(p.test.Expect)) {
				first = failure{n, uint64(a.Seed)}
			}
			if a.Spent {
				p.end() // another one goes on behind this world
				break
			}
		}
		if first.after > 0 {
			return first, nil
		}
	}
	return failure{}, nil
}

package planted

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/test/measure"
)

// A search runs worlds of one test until some fail.
type search struct {
	program *worker.Program
	test    worker.Hello
	name    string        // package and test
	dir     string        // for the results of this program
	worlds  atomic.Uint64 // that have been run
}

// lookFor finds a bug from each base seed.
func (t *table) lookFor(ctx context.Context, s *search) error {
	ranges := make([]measure.Seeds, t.starts)
	for i := range ranges {
		ranges[i] = measure.Seeds{First: uint64(i) << 32, Count: t.within}
	}
	found, err := s.resume(ctx, ranges)
	if err != nil {
		return err
	}
	b := &bug{name: s.name}
	for _, f := range found {
		if f.After == 0 {
			b.needed = append(b.needed, t.within+1)
			continue
		}
		b.needed = append(b.needed, f.After)
		b.seeds = append(b.seeds, f.Seed)
	}
	t.add(b)
	return nil
}

// pass runs the worlds of a test without a bug.
func (t *table) pass(ctx context.Context, s *search) error {
	const portion = 100
	var ranges []measure.Seeds
	for first := 0; first < t.repaired; first += portion {
		ranges = append(ranges, measure.Seeds{First: uint64(first), Count: min(portion, t.repaired-first)})
	}
	found, err := s.resume(ctx, ranges)
	if err != nil {
		return err
	}
	before := len(t.broken)
	for _, f := range found {
		if f.After > 0 {
			t.broken = append(t.broken, fmt.Sprintf("%s: seed 0x%x", s.name, uint64(f.Seed)))
			fmt.Printf("%-64s has no bug, and fails at seed 0x%x\n", s.name, uint64(f.Seed))
		}
	}
	if len(t.broken) > before {
		return nil
	}
	t.passed++
	fmt.Printf("%-64s has no bug, and passes %d worlds\n", s.name, t.repaired)
	return nil
}

// resume is each, unless an earlier run has stored the result.
func (s *search) resume(ctx context.Context, ranges []measure.Seeds) ([]measure.Failure, error) {
	file := filepath.Join(s.dir, fmt.Sprintf("%.8x.json", sha256.Sum256(fmt.Append(nil, s.test, ranges))))
	return measure.Once(file, func() ([]measure.Failure, error) { return s.each(ctx, ranges) })
}

// each looks for the first failure in each range, with a process for each core.
func (s *search) each(ctx context.Context, ranges []measure.Seeds) ([]measure.Failure, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	found := make([]measure.Failure, len(ranges))
	var next, done atomic.Int64
	var wait sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), len(ranges)) {
		wait.Go(func() {
			w := &measure.Worker{Program: s.program, Test: s.test.Test, Call: s.test.Call}
			defer w.Stop()
			for ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= len(ranges) {
					return
				}
				var err error
				if found[i], err = w.FirstFailure(ctx, ranges[i], s.failed); err != nil {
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

// failed counts a world, and reports whether it has the failure that the search is for.
func (s *search) failed(o *results.Outcome) bool {
	s.worlds.Add(1)
	return o.Failure != nil && (!s.test.Planted || o.Failure.Expected(s.test.Expect))
}

package runner

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/explain/story"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/cause"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/report"
	"github.com/terrella-go/terrella/internal/runner/shrink"
	"github.com/terrella-go/terrella/internal/worker"
)

// inquiry returns what looks for the cause of a failure, as far as that is minimized.
func (s *search) inquiry(f *failure) *cause.Inquiry {
	r := s.runner
	left := r.options.Shrink
	if f.search != nil { // its last world may have gone beyond its share
		left = max(left-time.Duration(f.search.Work()), left-r.minimizing())
	}
	return &cause.Inquiry{
		First: f.first, Smallest: f.smallest,
		Test: r.test(), Seed: r.config.Seed, Workers: r.searchers(), Budget: left,
		Costly: s.lean, Turns: source.Library(),
		Each: s.run, Do: r.do, Late: r.late,
	}
}

// minimizing returns how much of the work on a failure may go into making it smaller. Explaining it gets the rest.
func (r *Runner) minimizing() time.Duration {
	if r.brief {
		return r.options.Shrink
	}
	return r.options.Shrink / 4 * 3
}

// late reports whether what is known has to be told: the time of the test binary is nearly over, or somebody
// has interrupted it.
func (r *Runner) late() bool {
	if r.interrupt.Load() != nil {
		return true
	}
	at, ok := r.t.Deadline()
	return ok && time.Until(at) < at.Sub(started)/10+lateWorlds*time.Duration(r.longest.Load())
}

// lateWorlds is how many worlds a report may take at the end.
const lateWorlds = 8

var started = time.Now()

// doUnless runs a world, and ends it when the context is done.
func (r *Runner) doUnless(ctx context.Context, t pool.Task) *pool.Outcome {
	if r.config.Fresh && !r.owned {
		return r.test().RunFresh(ctx, t)
	}
	t.Stop = new(atomic.Bool)
	defer context.AfterFunc(ctx, func() { t.Stop.Store(true) })()
	return r.do(t)
}

// A search runs the worlds that minimize and weigh one failure. At first they run one at a time, in
// this process. Other processes join in when they have started: what they run ahead of the world that
// the search waits for is a guess, which is used, and counted, only if the search comes to it. So the
// result does not depend on their number.
type search struct {
	pool.Workers
	runner *Runner
	want   *worker.Failure
	within bool
	ext4   bool // all cases are tried with ext4
	// lean says that the budget allows few runs. Trial runs then end early, and only some are confirmed.
	lean      bool
	haste     plan.Haste
	cause     *story.Cause  // of the first failure, if the search has read its story
	confirmed *pool.Outcome // the last full run that has shown the bug
	alone     bool          // no other process ran worlds beside the last one
	// broken says that a failure did not occur in a second run.
	broken atomic.Bool
}

const (
	// maxShrinkRuns limits a search of the usual budget, options.ShrinkTime, by its worlds.
	maxShrinkRuns = 10_000

	// maxSearchers limits the worlds at a time: more would wait for what comes next.
	maxSearchers = 8
)

// searchers returns how many worlds run at a time for one failure.
func (r *Runner) searchers() int {
	return cmp.Or(r.config.Parallel, min(runtime.GOMAXPROCS(0), maxSearchers))
}

func (s *search) join() {
	n := s.runner.searchers()
	if testing.Verbose() && n > 1 {
		fmt.Fprintf(s.runner.t.Output(), "sim: %s: minimizing with %d worlds at a time\n", s.runner.t.Name(), n)
	}
	s.Workers.Join(s.runner.test(), n-1)
}

// run yields what came of tasks, in their order.
func (s *search) run(tasks []pool.Task) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		for s.alone = s.Len() == 1; s.alone && len(tasks) > 0; s.alone = s.Len() == 1 {
			if !yield(s.runner.do(tasks[0])) {
				return
			}
			tasks = tasks[1:]
		}
		if len(tasks) > 0 {
			s.Each(tasks)(yield)
		}
	}
}

// try runs cases and yields their results. A failure counts if a second run fails in the same way.
// Where several worlds run at a time the search goes on meanwhile, and is done again if it does not.
func (s *search) try(cases []plan.Case) iter.Seq[shrink.Result] {
	tasks := make([]pool.Task, len(cases))
	for i, c := range cases {
		// What has not failed some time after the failure was seen is as good as passing.
		if c.Haste = s.haste; c.Until == 0 || s.lean && s.haste.Part < hastePart {
			c.Until = max(c.Until, s.want.At+s.want.At/4+time.Second)
		}
		if s.ext4 {
			c = onExt4(c)
		}
		tasks[i] = pool.Task{Case: c, How: pool.How{Within: s.within}, Brief: true}
	}
	return func(yield func(shrink.Result) bool) {
		i := 0
		for o := range s.run(tasks) {
			res := shrink.Result{Runs: 1, Work: s.runner.test().Cost(o)}
			if s.same(o.Failure) && s.lean {
				res.Fails, res.At = true, int64(o.Failure.At)
			} else if s.same(o.Failure) {
				res = shrink.Result{Fails: true, At: int64(o.Failure.At), Runs: 2, Work: 2 * res.Work}
				if s.alone {
					res.Fails = pool.SameRun(o, s.runner.do(tasks[i]))
				}
			}
			if s.broken.Load() || s.runner.late() {
				res.Work = s.runner.options.Shrink.Nanoseconds() // the search is in vain, or has to end
			}
			if !yield(res) {
				return
			}
			i++
		}
	}
}

func (s *search) repeat(again pool.Func, t pool.Task, o *pool.Outcome) {
	if !s.lean && s.same(o.Failure) && !pool.SameRun(o, again(context.Background(), t)) {
		s.broken.Store(true)
	}
}

// minimize looks for a smaller case that fails in the same way.
func (s *search) minimize(f *failure, start plan.Case) {
	if s.lean = s.runner.costly(f.first); s.lean {
		s.haste = plan.Haste{Property: s.want.Property, Part: hastePart}
	}
	fails := func(c plan.Case) bool {
		for r := range s.try([]plan.Case{c}) {
			return r.Fails
		}
		return false
	}
	switch {
	case s.runner.late():
		return
	case f.witness != nil: // it has replayed the plan, and has checked its limits
		s.within = !f.witness.Fit.Exceeded
	case !fails(start):
		if !s.runner.late() && s.want.Property != pool.DataRace { // a process reports a race once
			f.notes = append(f.notes, "The failure is not minimized: it does not occur when its faults and operations are replayed from a plan.")
		}
		return
	default:
		s.within = true
		s.within = fails(start) // unless a file, written by hand, is more than a storm to begin with
	}
	s.shrink(f, start)
	if f.strict = s.needsStrictDisk(f.smallest); f.strict == 0 {
		return
	}
	if s.ext4 = true; fails(start) { // the first failure does not need one, so the search has slipped to another bug
		f.smallest, f.strict = f.first, 0
		s.shrink(f, start)
	}
	s.ext4 = false
}

// shrink runs one search.
func (s *search) shrink(f *failure, start plan.Case) {
	s.Then = s.repeat
	defer func() { s.Then = nil }()
	for {
		f.search, s.confirmed = s.newSearch(f), nil
		best, finished := f.search.Run(start)
		s.Wait()
		best.Until = 0
		if s.ext4 {
			best = onExt4(best)
		}
		o := s.confirmed
		switch {
		case !s.lean:
			o = s.runner.do(pool.Task{Case: best, How: pool.How{Within: s.within}})
		case o == nil: // nothing smaller was found
			if f.finished = finished; !finished && !s.runner.late() {
				f.notes = append(f.notes, "The failure is not minimized: the budget ran out before a smaller plan had failed in a full run.\n"+
					"To go on, give its file to terrella replay --smaller.")
			}
			return
		}
		switch {
		case !s.broken.Load() && s.same(o.Failure):
			f.smallest, f.finished, f.late = o, finished, s.runner.late()
			f.interrupted = s.runner.interrupt.Load() != nil
			return
		case s.Len() == 1:
			f.notes = append(f.notes, "The failure is not minimized: a smaller plan has failed in one run, and not in the next.")
			return
		}
		// Worlds of another process are not those of this one: something outlives them.
		s.KeepFirst()
		s.broken.Store(false)
	}
}

func (s *search) newSearch(f *failure) *shrink.Search {
	r := s.runner
	out := &shrink.Search{
		MaxRuns: maxShrinkRuns * max(1, int(r.options.Shrink/options.ShrinkTime)),
		MaxWork: int64(r.budget(f.first)),
		RunWork: r.test().Cost(f.first),
		Until:   int64(s.want.At),
		Values: func(best plan.Case, try func(plan.Case) bool) {
			if len(best.Ops) == 0 {
				return
			}
			r.program.Simplify(best, &r.here, try)
		},
	}
	if s.lean {
		out.Clues = func() shrink.Clues { return s.clues(f) }
		out.Confirm = func(c plan.Case) shrink.Result { return s.confirm(f, c) }
	}
	stage, size := "", f.before
	tell := func() {
		done := min(float64(out.Work())/float64(max(out.MaxWork, 1)), 1)
		r.progress(report.Minimizing(stage, size, done), func(at *worker.Progress) {
			*at = worker.Progress{Stage: stage, Runs: out.Runs(), Faults: size[0], Operations: size[1], Done: done}
		})
	}
	out.Progress = func(now string, best plan.Case) {
		stage, size = now, [2]int{len(best.Faults), len(best.Ops)}
		tell()
	}
	out.Try = func(cases []plan.Case) iter.Seq[shrink.Result] {
		tell()
		return s.try(cases)
	}
	return out
}

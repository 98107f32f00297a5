package runner

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"os"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/shrink"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/trace/story"
	"github.com/terrella-go/terrella/internal/worker"
)

// A failure is what a report and a failure file are made of.
type failure struct {
	first    *Outcome // as it was found
	smallest *Outcome // as it was minimized; the first if nothing smaller was found
	repeats  bool     // a second run failed in the same way
	search   *shrink.Search
	finished bool   // the search has ended before its budget
	late     bool   // it had to end before the tests' time was over
	before   [2]int // faults and operations of the first
	weight   Weight
	turn     string           // see Program.Turn
	parts    []plan.Part      // the lines that are to blame
	took     [2]time.Duration // minimizing it, and looking for the line that is to blame
	run      *trace.Run       // the events of the smallest; nil if it was not recorded
	story    *story.Story     // what they tell; it may be nil

	rarity   []plan.Rate
	seedOnly bool     // the file has no faults: the seed gives them
	replayed *Outcome // from the bytes of the file; nil if they can't be read
	mismatch string   // how that differs from the recorded run; empty if it does not
	notes    []string // what else the user has to know about the file

	file    *plan.File
	name    string // of the file, as -sim.replay wants it; empty if none was written
	trouble error  // why there is no file
}

// investigate minimizes a failure, weighs it, and writes its file. It took so many worlds to find
// the failure; 0 means that this is not known.
func (r *Runner) investigate(o *Outcome, worlds int) *failure {
	f := &failure{first: o, smallest: o}
	if worlds > 0 {
		f.rarity = []plan.Rate{{In: plan.Seeds, Fails: 1, Of: worlds}}
	}
	start := o.Detail().Case
	if o.Case.Chosen {
		start.Ops = o.Case.Ops
	}
	f.before = [2]int{len(start.Faults), len(start.Ops)}
	s := &search{runner: r, want: o.Failure}
	s.add(r.doUnless)
	// A world that ended by real time would end each run of a search by it, or none.
	minimize := r.options.Shrink > 0 && start.Given && !o.Failure.Machine
	if minimize {
		s.join()
		defer func() { go s.kill() }() // one may be about to start
	}
	if f.repeats = r.confirmFirst(f); !f.repeats {
		return f
	}
	if minimize {
		r.keep(f) // in case that the search does not come to its end
		defer r.announce(f)()
		began := time.Now()
		s.minimize(f, start)
		r.confirmSmallest(f)
		q := s.inquiry(f)
		if f.finished && !r.brief {
			f.weight = q.weigh()
		}
		f.rarity = append(f.rarity, q.measure(f.replayed, f.weight)...)
		s.wait()
		if source.Library() && len(f.weight.Odds) > 0 {
			f.turn = r.program.Turn(f.smallest.Case, f.weight.Siblings(f.smallest.Case))
		}
		f.took[0] = time.Since(began)
	}
	if r.keep(f); r.brief {
		return f
	}
	if minimize {
		began := time.Now()
		if f.finished {
			f.parts = s.inquiry(f).explain()
		}
		if f.parts != nil {
			r.keep(f)
		}
		f.took[1] = time.Since(began)
	}
	f.run, f.story = r.tell(f.smallest, f.name, known(f.file))
	return f
}

// inquiry returns what looks for the cause of a failure, as far as that is minimized.
func (s *search) inquiry(f *failure) *Inquiry {
	r := s.runner
	return &Inquiry{
		First: f.first, Smallest: f.smallest,
		Test: r.test(), Seed: r.config.Seed, Workers: r.searchers(), Budget: r.options.Shrink,
		Each: s.run, Do: r.do, Late: r.late,
	}
}

// announce has a failure told while a smaller one is looked for, if that takes a while or the tests have
// little time: it must not be lost if somebody ends them.
func (r *Runner) announce(f *failure) (stop func() bool) {
	if r.server != nil {
		return func() bool { return true }
	}
	after := announceAfter
	if at, ok := r.t.Deadline(); ok && time.Until(at) < time.Minute {
		after = 0
	}
	text := fmt.Sprintf("sim: %s fails at seed %s: %s\nsim: a smaller failure is looked for; until it is found, to see this one again:\n%s\n",
		r.t.Name(), FormatSeed(uint64(f.first.Seed)), title(f.first.Failure), r.again(uint64(f.first.Seed), f.name))
	if after == 0 {
		fmt.Fprint(os.Stderr, text)
		return func() bool { return true }
	}
	return time.AfterFunc(after, func() { fmt.Fprint(os.Stderr, text) }).Stop
}

// announceAfter is how long a search lasts before the failure is told.
const announceAfter = 5 * time.Second

// late reports whether the time of the test binary is nearly over, so that what is known has to be told.
func (r *Runner) late() bool {
	at, ok := r.t.Deadline()
	return ok && time.Until(at) < at.Sub(started)/10+lateWorlds*time.Duration(r.longest.Load())
}

// lateWorlds is how many worlds a report may take at the end.
const lateWorlds = 8

var started = time.Now()

// doUnless runs a world, and ends it when the context is done.
func (r *Runner) doUnless(ctx context.Context, t task) *Outcome {
	if r.config.Fresh && !r.owned {
		return r.test().fresh(ctx, t)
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
	workers
	runner *Runner
	want   *worker.Failure
	within bool
	alone  bool // no other process ran worlds beside the last one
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
		fmt.Fprintf(s.runner.t.Output(), "sim: %s: shrinking: %d worlds at a time\n", s.runner.t.Name(), n)
	}
	s.workers.join(s.runner.test(), n-1)
}

// run yields what came of tasks, in their order.
func (s *search) run(tasks []task) iter.Seq[*Outcome] {
	return func(yield func(*Outcome) bool) {
		for s.alone = s.Len() == 1; s.alone && len(tasks) > 0; s.alone = s.Len() == 1 {
			if !yield(s.runner.do(tasks[0])) {
				return
			}
			tasks = tasks[1:]
		}
		if len(tasks) > 0 {
			s.each(tasks)(yield)
		}
	}
}

// try runs cases and yields their results. A failure counts if a second run fails in the same way.
// Where several worlds run at a time the search goes on meanwhile, and is done again if it does not.
func (s *search) try(cases []plan.Case) iter.Seq[shrink.Result] {
	tasks := make([]task, len(cases))
	for i, c := range cases {
		if c.Until == 0 {
			// What has not failed some time after the failure was seen is as good as passing.
			c.Until = s.want.At + s.want.At/4 + time.Second
		}
		tasks[i] = task{Case: c, How: How{Within: s.within}, brief: true}
	}
	return func(yield func(shrink.Result) bool) {
		i := 0
		for o := range s.run(tasks) {
			res := shrink.Result{Runs: 1, Work: s.runner.test().cost(o)}
			if sameFailure(s.want, o.Failure) {
				res = shrink.Result{Fails: true, At: int64(o.Failure.At), Runs: 2, Work: 2 * res.Work}
				if s.alone {
					res.Fails = sameRun(o, s.runner.do(tasks[i]))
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

func (s *search) repeat(again Func, t task, o *Outcome) {
	if sameFailure(s.want, o.Failure) && !sameRun(o, again(context.Background(), t)) {
		s.broken.Store(true)
	}
}

// minimize looks for a smaller case that fails in the same way.
func (s *search) minimize(f *failure, start plan.Case) {
	fails := func(c plan.Case) bool {
		for r := range s.try([]plan.Case{c}) {
			return r.Fails
		}
		return false
	}
	if s.runner.late() || !fails(start) {
		if !s.runner.late() && s.want.Property != dataRace { // a process reports a race once
			f.notes = append(f.notes, "The failure is not minimized: it does not occur when all that was drawn is given.")
		}
		return
	}
	s.within = true
	s.within = fails(start) // unless a file, written by hand, is more than a storm to begin with
	s.then = s.repeat
	defer func() { s.then = nil }()
	for {
		f.search = s.newSearch()
		best, finished := f.search.Run(start)
		s.wait()
		best.Until = 0
		o := s.runner.do(task{Case: best, How: How{Within: s.within}})
		switch {
		case !s.broken.Load() && sameFailure(s.want, o.Failure):
			f.smallest, f.finished, f.late = o, finished, s.runner.late()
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

func (s *search) newSearch() *shrink.Search {
	r := s.runner
	out := &shrink.Search{
		Try:     s.try,
		MaxRuns: maxShrinkRuns * max(1, int(r.options.Shrink/shrinkTime)),
		MaxWork: int64(r.options.Shrink),
		Until:   int64(s.want.At),
		Values: func(best plan.Case, try func(plan.Case) bool) {
			if len(best.Ops) == 0 {
				return
			}
			r.program.Simplify(best, &r.here, try)
		},
	}
	switch {
	case r.server != nil:
		var at worker.Progress
		tell := func() {
			at.Runs, at.Done = out.Runs(), float64(out.Work())/float64(max(out.MaxWork, 1))
			r.server.Answer(&worker.Answer{Progress: &at})
		}
		out.Progress = func(best plan.Case, _ int) {
			at.Faults, at.Operations = len(best.Faults), len(best.Ops)
			tell()
		}
		out.Try = func(cases []plan.Case) iter.Seq[shrink.Result] {
			tell()
			return s.try(cases)
		}
	case testing.Verbose():
		out.Progress = func(best plan.Case, runs int) {
			fmt.Fprintf(r.t.Output(), "sim: %s: shrinking: %s, %s after %s of the world\n",
				r.t.Name(), source.Count(len(best.Faults), "fault"), source.Count(len(best.Ops), "operation"), source.Count(runs, "run"))
		}
	}
	return out
}

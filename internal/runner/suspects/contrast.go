package suspects

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/variations"
	"github.com/terrella-go/terrella/internal/runner/watched"
	"github.com/terrella-go/terrella/internal/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

const (
	contrastRuns   = 8   // schedules for each set of faults
	contrastMost   = 400 // schedules for the smallest plan, if it fails in few of them
	contrastShare  = 6   // the part of the budget that these may take
	contrastOthers = 16  // worlds with other faults, at least
	contrastCheap  = 64  // and at most, if they cost little
	contrastCalm   = 4   // of them once more, without any
	contrastFewest = 48  // runs that the budget has to allow, if there are no worlds of other seeds
	contrastUsual  = 150 // runs that it takes to compare worlds, and then to try edits
	othersShare    = 60  // the part of the budget for more than the least
)

// A comparison runs worlds like one that fails, and notes where the program comes to in them.
type comparison struct {
	pool.Workers
	inquiry *search
	program *watched.Program
	// confined says that the worlds' processes can do no harm on the real machine, so that mutants
	// may run there.
	confined bool
	points   []place

	failing []*pool.Outcome // the one that is to be explained, and others like it
	alike   []*pool.Outcome // of other seeds, that fail in the same way
	near    []*pool.Outcome // much like the failing ones, that pass
	escaped []*pool.Outcome // those of them that have the smallest plan, in other schedules
	passing []*pool.Outcome // of other seeds
	writers []string        // lines that write to disks in the failing ones

	mended []*mending // the best first
}

// A place is a point of the program, with the numbers of worlds that came to it.
type place struct {
	point        int
	fails        int // failing and alike
	near, others int // that pass
	count        int // how often the worlds that fail came to it
	// where and text are set if it is a line that writes to a disk, which has no point.
	where, text string
}

// start starts the processes that run the worlds. What they may write to is a folder, if they are confined.
func (e *comparison) start(dir string) {
	test, program := e.inquiry.Test, e.inquiry.Test.Program()
	program.Binary, program.Memory = e.program.Binary, mendMemory
	if e.confined {
		program.Confined = dir
	}
	test.Program = func() worker.Program { return program }
	for range e.inquiry.Workers {
		e.AddLazily(test)
	}
}

// task returns a world of the watched program.
func (e *comparison) task(c plan.Case) pool.Task {
	return pool.Task{Case: c, Options: worker.Options{Brief: true, Points: len(e.program.Points)}}
}

// compare runs the smallest plan in other schedules, without each of its faults, and with them at
// other times; and some worlds of other seeds.
func (e *comparison) compare() {
	defer e.count()
	q := e.inquiry
	c := q.Smallest.Case.Clone()
	c.Until = soonAfter(q.Smallest)
	if e.reschedule(c); len(e.failing) < mendFewest { // in other schedules it may come later
		whole := c
		whole.Until = 0
		e.failing, e.near, e.escaped = nil, nil, nil
		e.reschedule(whole)
	}
	var near []plan.Case
	for i := range c.Faults {
		without := c.Clone()
		without.Faults = slices.Delete(without.Faults, i, i+1)
		for i := range contrastRuns {
			near = append(near, withLuck(without, i))
		}
	}
	for i := range uint64(contrastRuns) {
		if len(c.Faults) > 0 {
			near = append(near, elsewhen(q.Smallest.Case, i, q.Smallest.Failure.At))
		}
	}
	if e.run(near, e.sortNear); q.affordsOthers() {
		e.otherSeeds()
	}
}

// soonAfter returns when a world like one that fails has had its chance.
func soonAfter(o *pool.Outcome) time.Duration { return o.Failure.At + o.Failure.At/4 }

// withLuck returns a case with its own schedule, or with the i-th other one.
func withLuck(c plan.Case, i int) plan.Case {
	if i > 0 {
		c.Luck = variations.FirstSeed + uint64(i)
	}
	return c
}

// reschedule runs a case in other schedules, until enough of them have failed.
func (e *comparison) reschedule(c plan.Case) {
	left := e.inquiry.Budget.Nanoseconds() / contrastShare
	for n := 0; len(e.failing) < contrastRuns && n < contrastMost && left > 0 && !e.inquiry.Late(); {
		var same []plan.Case
		for range contrastRuns {
			same = append(same, withLuck(c, n))
			n++
		}
		left -= e.run(same, func(o *pool.Outcome) {
			if o.Passed() {
				e.escaped = append(e.escaped, o)
			} else if o.Failure != nil && c.Until == 0 {
				o.Case.Until = soonAfter(o) // for mutants
			}
			e.sortNear(o)
		})
	}
}

// otherSeeds runs worlds that have nothing to do with the failing one.
func (e *comparison) otherSeeds() {
	q := e.inquiry
	key := prng.Worlds(q.Seed, q.Test.Name)
	left := q.Budget.Nanoseconds() / othersShare
	for n := uint64(0); n < contrastOthers || n < contrastCheap && left > 0; {
		var others []plan.Case
		for range contrastRuns {
			seed := key.Num(n).Uint64()
			if n++; n <= contrastCalm {
				others = append(others, plan.Case{Seed: seed, Given: true})
			}
			others = append(others, plan.Case{Seed: seed})
		}
		left -= e.run(others, func(o *pool.Outcome) {
			if o.Passed() {
				e.passing = append(e.passing, o)
			} else if samebug.Of(q.Smallest.Failure).ReproducedBy(o.Failure) {
				e.alike = append(e.alike, o)
			}
		})
	}
}

// run hands what comes of worlds to a function, and returns what they have cost.
func (e *comparison) run(cases []plan.Case, each func(*pool.Outcome)) (cost int64) {
	if e.inquiry.Late() {
		return 0
	}
	var tasks []pool.Task
	for _, c := range cases {
		tasks = append(tasks, e.task(c))
	}
	for o := range e.Each(tasks) {
		if e.inquiry.Late() {
			break
		}
		cost += e.inquiry.Test.Cost(o)
		each(o)
	}
	return cost
}

// sortNear notes a world that is much like the one that fails.
func (e *comparison) sortNear(o *pool.Outcome) {
	switch {
	case o.Passed():
		e.near = append(e.near, o)
	case samebug.Of(e.inquiry.Smallest.Failure).ReproducedBy(o.Failure):
		e.failing = append(e.failing, o)
		e.writers = append(e.writers, o.Writers...)
	}
}

// elsewhen returns a case whose faults come earlier or later, all by the same, up to a time.
func elsewhen(c plan.Case, number uint64, until time.Duration) plan.Case {
	c = c.Clone()
	first := until
	for _, f := range c.Faults {
		first = min(first, f.When.At)
	}
	to := time.Duration(prng.Seed(c.Seed).Name("elsewhen").Num(number).Uint64() % uint64(until+1))
	for i := range c.Faults {
		c.Faults[i].When.At += to - first
	}
	return c
}

// count notes for each place how many worlds came to it.
func (e *comparison) count() {
	e.points = make([]place, len(e.program.Points))
	for i := range e.points {
		e.points[i] = place{
			point: i, fails: reach(e.failing, i) + reach(e.alike, i),
			near: reach(e.near, i), others: reach(e.passing, i),
		}
		for _, o := range e.failing {
			if came(o, i) {
				e.points[i].count += int(o.Seen[i])
			}
		}
	}
}

// came reports whether a world came to a point.
func came(o *pool.Outcome, point int) bool { return point < len(o.Seen) && o.Seen[point] > 0 }

// reach returns how many worlds came to a point.
func reach(worlds []*pool.Outcome, point int) (n int) {
	for _, o := range worlds {
		if came(o, point) {
			n++
		}
	}
	return n
}

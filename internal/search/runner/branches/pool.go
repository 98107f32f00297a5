package branches

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/search/pool"
)

// A Host is the test's own process.
type Host interface {
	// No world runs in this process while the lock is held.
	sync.Locker
	// Run runs a world from the start, since it gets no task that shares its beginning.
	Run(pool.Task) *pool.Outcome
	// Obstacle returns why no copy of this process can stand in for it, or nil.
	Obstacle() error
	// BeforeFork is called before the base of a stack is forked, and EnterCopy is the first call in that base.
	BeforeFork()
	EnterCopy()
	// Busy tells the client of a worker that it is alive, until done is called.
	Busy() (done func())
	// Late reports whether the test is about to time out.
	Late() bool
	// Warn prints a line, and Verbose does so under -v.
	Warn(text string)
	Verbose(text string)
}

// A Pool runs the worlds of one test in branches, as far as that is sound and pays off. One goroutine at a time may
// use it, except for Observe.
type Pool struct {
	Program Program
	Host    Host
	// MaxMemory limits each copy of the process, unless it is 0.
	MaxMemory uint64
	// Disabled has all worlds run from the start.
	Disabled bool
	// CompareAll has each world run from the start too.
	CompareAll bool

	idle []*stack // the one that was used last is at the end
	off  bool
	record
	references References

	mu      sync.Mutex
	efforts []time.Duration // of the latest worlds that have run from the start
	longest time.Duration   // the real time of any such world
	escape  string          // how the first of them has reached beyond itself, or ""
}

const (
	// minEffort is what a world must take for snapshots to be tried.
	minEffort = 50 * time.Millisecond
	// minSaving is what a snapshot must save each of its branches.
	minSaving = 25 * time.Millisecond
	// minTasksPerStack keeps a short sweep on many cores from running its beginning once for each world.
	minTasksPerStack = 4
)

// Observe is given each world that has run in the test's own process, with the real time that it took.
func (p *Pool) Observe(o *pool.Outcome, took time.Duration) {
	const kept = 2 // a single world may have been slowed down by the collector, or by filling a cache
	p.allowFor(took)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.efforts = append(p.efforts[max(len(p.efforts)+1-kept, 0):], o.Effort)
	p.escape = cmp.Or(p.escape, o.Escape())
}

// allowFor lengthens the timeout for worlds that take so long.
func (p *Pool) allowFor(took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.longest = max(p.longest, took)
}

// timeout returns how long a copy may be silent. It is generous, since the watchdog of a branch sees to its world. The
// timeout is for a copy that hangs elsewhere.
func (p *Pool) timeout() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Minute + 20*p.longest
}

// Takes reports whether a task would run in a branch.
func (p *Pool) Takes(t pool.Task) bool {
	if !t.SharesBeginning || p.Disabled || p.off {
		return false
	}
	p.mu.Lock()
	cheap := len(p.efforts) > 0 && slices.Min(p.efforts) < minEffort
	unknown := len(p.efforts) == 0
	escape := p.escape
	p.mu.Unlock()
	if cheap {
		return false
	}
	if escape != "" {
		p.turnOff(escape)
	} else if err := p.Host.Obstacle(); err != nil {
		p.turnOff(err.Error())
	}
	return !p.off && !unknown && !p.Host.Late()
}

func (p *Pool) turnOff(why string) {
	switch {
	case p.off:
	case p.resumed > 0:
		p.Host.Verbose("each remaining world runs from the start, because " + why)
	default:
		p.Host.Verbose("each world runs from the start, because " + why)
	}
	p.off = true
	p.Close()
}

// Run runs one world.
func (p *Pool) Run(t pool.Task) *pool.Outcome {
	for o := range p.Each([]pool.Task{t}, 1, pool.Serial(p.Host.Run).Each) {
		return o
	}
	return nil
}

// Each yields the outcomes of some tasks in their order, and uses up to the given number of cores. The tasks that it
// does not take go to fallback.
func (p *Pool) Each(tasks []pool.Task, cores int, fallback pool.Batch) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		for len(tasks) > 0 && p.Takes(tasks[0]) {
			for o := range p.round(tasks, min(cores, max(len(tasks)/minTasksPerStack, 1))) {
				tasks = tasks[1:]
				if !yield(o) {
					return
				}
			}
		}
		if len(tasks) == 0 {
			return
		}
		for i := range tasks {
			tasks[i].SharesBeginning = false
		}
		fallback(tasks)(yield)
	}
}

// round yields outcomes for as long as one set of stacks can be used.
func (p *Pool) round(tasks []pool.Task, cores int) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		stacks, err := p.acquire(tasks[0], cores)
		if err != nil {
			p.turnOff(err.Error())
			return
		}
		before := p.restarts
		outdated := func() bool { return p.off || p.restarts != before }
		defer func() {
			p.release(stacks)
			if outdated() {
				p.Close()
			}
			if p.distrusted {
				p.distrustReferences()
			}
		}()
		attempts, next := make([]*attempt, len(tasks)), 0
		for i, a := range runAhead(stacks, tasks, order(tasks, p.tried)) {
			attempts[i] = a
			for ; next < len(tasks) && attempts[next] != nil; next++ {
				o := p.settle(tasks[next], attempts[next])
				attempts[next] = nil
				if !yield(o) || outdated() {
					return
				}
			}
			if p.Host.Late() {
				return
			}
		}
	}
}

// runAhead runs tasks on some stacks, in the order of their indexes. It yields what has come of each with its index, as
// soon as that is known.
func runAhead(stacks []*stack, tasks []pool.Task, indexes []int) iter.Seq2[int, *attempt] {
	const ahead = 4 // worlds of each stack, while the test's own process is busy
	type done struct {
		index int
		*attempt
	}
	return func(yield func(int, *attempt) bool) {
		waiting := make(chan int, len(tasks))
		for _, i := range indexes {
			waiting <- i
		}
		close(waiting)
		var running sync.WaitGroup
		defer running.Wait()
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		finished := make(chan done, ahead*len(stacks))
		for _, s := range stacks {
			running.Go(func() {
				for i := range waiting {
					select {
					case finished <- done{i, s.run(ctx, tasks[i])}:
					case <-ctx.Done():
						return
					}
				}
			})
		}
		for range tasks {
			if d := <-finished; !yield(d.index, d.attempt) {
				return
			}
		}
	}
}

package campaign

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/findings"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
)

const (
	maxFailedStarts = 5  // workers in a row that can't be started
	maxSilent       = 10 // workers of one root in a row that die before they have said anything
)

// session has a worker do a job for a while: run worlds of a target, or find the targets of a root
// and run the first worlds of new ones.
func (c *Campaign) session(ctx context.Context, j *job) {
	began := time.Now()
	var elsewhere time.Duration // at targets, which have it counted
	defer func() { c.endSession(j, began, elsewhere) }()
	p, err := c.begin(ctx, j.root)
	if p == nil {
		if err != nil {
			c.stop(err)
		}
		return
	}
	defer p.Kill("the session is over")
	hellos := 0
	for {
		a, ok := p.Receive(ctx, c.untilHello(j))
		if !ok {
			break
		}
		if a.Hello == nil {
			continue // of no request
		}
		hellos++
		c.came(j)
		if c.wanted(a.Hello) {
			t, first := c.meet(j, a.Hello)
			switch {
			case t == j.target:
				// A new process has to warm up, which may take as long as a whole slice.
				for first := began; c.serve(ctx, t, p, c.stay) && time.Since(first) < longestStay; began = time.Now() {
					if !c.staysAt(j, time.Since(began)) {
						began = time.Now()
						break
					}
				}
				return
			case j.target == nil && first:
				// Not for long, so that each test is reached early.
				at := time.Now()
				alive := c.serve(ctx, t, p, c.stay/4)
				c.spend(t.job, time.Since(at))
				elsewhere += time.Since(at)
				if !alive {
					return // the next session goes on from here
				}
			}
		}
		p.Send(worker.Request{Leave: true})
	}
	if ctx.Err() == nil {
		p.Wait()
		c.unserved(j, p, hellos)
	}
}

// unserved handles a session that did not reach its target, or has reached the last one of its
// root.
func (c *Campaign) unserved(j *job, p *worker.Process, hellos int) {
	exited := p.Exited()
	switch {
	case p.Killed():
		c.postpone(j, p.How()+" before its next world", p.Said())
	case !exited || j.target != nil:
		c.missed(j, p)
	case hellos > 0 || p.Passed():
		c.setWhy(j, "it was skipped, or has none", true)
		c.leave(j, "") // it has no more worlds, or none at all
	default:
		c.setWhy(j, "it ended before it came to one: "+p.How(), false)
		c.leave(j, fmt.Sprintf("it ended before it had a world: %s\n%s", p.How(), p.Said()))
	}
}

// came records that a worker has come to a world.
func (c *Campaign) came(j *job) {
	c.mu.Lock()
	defer c.mu.Unlock()
	j.came = true
}

// setWhy records why a worker has come to no world, and whether it passed all the same.
func (c *Campaign) setWhy(j *job, why string, inOrder bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	j.why, j.inOrder = why, inOrder
}

// endSession records the end of a session, some of whose time was spent at other jobs.
func (c *Campaign) endSession(j *job, began time.Time, elsewhere time.Duration) {
	c.spend(j, time.Since(began)-elsewhere)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.schedule.left(j)
}

func (c *Campaign) spend(j *job, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.schedule.spend(j, took)
	if j.target != nil {
		c.used.Worlds += took
	} else {
		c.used.Searching += took
	}
}

// longestStay limits how long a worker serves a target, since its program may leak.
const longestStay = time.Minute

// staysAt counts some time of a session, and reports whether its worker would be sent to the same job
// again.
func (c *Campaign) staysAt(j *job, took time.Duration) bool {
	c.spend(j, took)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.schedule.left(j)
	defer func() { j.sessions++ }()
	next := c.schedule.next()
	if next != nil {
		c.schedule.left(next)
	}
	return next == j && c.mostUrgent(false, false) == nil
}

// firstHello is how long a test may take to reach its first world in the first session.
const firstHello = 3 * time.Second

// untilHello returns how long to wait for a test to reach its next world. Slow tests may have none
// at all, and must not use up the campaign's time, so they get little of it at first.
func (c *Campaign) untilHello(j *job) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if j.target != nil || c.config.For == 0 {
		return c.config.Patience
	}
	return min(c.config.Patience, max(firstHello, c.config.For/20)<<(2*j.tries))
}

// postpone handles a test that has not reached a world in time. It is tried again later, for
// longer, and dropped after a few attempts.
func (c *Campaign) postpone(j *job, why, said string) {
	c.mu.Lock()
	j.tries++
	j.why, j.inOrder = why, false
	c.schedule.reweigh(j)
	c.schedule.delay(j, c.config.For/4)
	last := j.tries == MaxDeaths
	c.mu.Unlock()
	if last {
		c.leave(j, why+", several times: "+said)
	}
}

// begin starts a worker for a session. It returns nil if that should be tried again, and an error
// if there is no use in that.
func (c *Campaign) begin(ctx context.Context, r *root) (*worker.Process, error) {
	p, err := c.start(r)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil {
		c.failed = 0
		return p, nil
	}
	if c.failed++; c.failed > maxFailedStarts || errors.Is(ctx.Err(), context.Canceled) {
		return nil, err
	}
	return nil, nil
}

// missed handles a worker that ended before it reached its target.
func (c *Campaign) missed(j *job, p *worker.Process) {
	c.mu.Lock()
	if !p.Exited() {
		c.sums.Deaths++
	}
	j.silent++
	j.why, j.inOrder = "workers ended before they came to it: "+p.How(), false
	last := j.silent >= maxSilent
	c.mu.Unlock()
	if last {
		c.leave(j, fmt.Sprintf("%d workers ended before its next world. The last: %s\n%s",
			maxSilent, p.How(), p.Said()))
	}
}

func (c *Campaign) wanted(h *worker.Hello) bool {
	return c.config.Wanted == nil || c.config.Wanted(h.Test, h.Planted)
}

// meet returns the target of a call that a worker has reached, and whether it is new.
func (c *Campaign) meet(j *job, h *worker.Hello) (t *target, first bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	id := Target{Package: j.root.pkg.Path, Test: h.Test, Call: h.Call}
	t = c.targets[id]
	if first = t == nil; first {
		t = &target{Target: id, root: j.root, size: 1, open: make(map[uint64]uint64)}
		t.planted, t.expect = h.Planted, h.Expect
		t.known = h.Known
		t.job = &job{root: j.root, target: t}
		t.sweeps.Key = prng.Worlds(c.config.Seed, h.Test).Name("sweep")
		c.targets[id] = t
		c.schedule.add(t.job)
	}
	if j.target == nil || j.target == t {
		j.silent = 0
	}
	return t, first
}

// serve runs chunks of a target for a while. It reports whether the worker can go on.
func (c *Campaign) serve(ctx context.Context, t *target, p *worker.Process, stay time.Duration) (alive bool) {
	for began := time.Now(); time.Since(began) < stay; {
		chunk, err := c.config.Queue.Lease(ctx, t.Target, c.sizeOf(t))
		switch {
		case errors.Is(err, ErrDrained):
			c.leave(t.job, "")
			return true
		case err != nil:
			c.stop(fmt.Errorf("the queue does not work: %w", err))
			return false
		case chunk == nil:
			c.mu.Lock()
			c.schedule.delay(t.job, 10*tick) // others have what there is
			c.mu.Unlock()
			return true
		}
		c.opened(t, chunk)
		if !c.runChunk(ctx, t, p, chunk) {
			return false
		}
		if c.hasBadNews() {
			break
		}
	}
	return true
}

// hasBadNews reports whether a new symptom is waiting, and may be investigated now.
func (c *Campaign) hasBadNews() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	a := c.mostUrgent(false, false)
	return a != nil && a.novelty == search.NewSymptom
}

// slice is how long a session stays at a target.
const slice = 2 * time.Second

// chunkTime is how long a chunk should take: short enough that little is lost with a worker, and
// long enough that leasing it costs nothing.
const chunkTime = 300 * time.Millisecond

func (c *Campaign) sizeOf(t *target) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return t.size
}

func (c *Campaign) learn(t *target, took time.Duration, worlds uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case took < chunkTime/2 && worlds >= t.size:
		t.size = min(2*t.size, 1000)
	case took > 2*chunkTime:
		t.size = max(t.size/2, 1)
	}
}

// runChunk runs a chunk and settles it. It reports whether the worker can go on.
func (c *Campaign) runChunk(ctx context.Context, t *target, p *worker.Process, chunk *Chunk) (alive bool) {
	began := time.Now()
	run := &worker.Run{First: chunk.First, Stride: chunk.Stride, Count: chunk.Count, Mixed: c.config.Mixed}
	run.Cover = c.config.Cover
	p.Send(worker.Request{Run: run})
	var answers []worker.Answer
	alive = true
	spent := false
	for uint64(len(answers)) < chunk.Count && !spent {
		a, ok := p.Receive(ctx, c.config.Patience)
		if !ok {
			alive = false
			break
		}
		answers, spent = append(answers, *a), a.Spent || c.config.First && a.Failure != nil
	}
	died := false
	if !alive && ctx.Err() == nil {
		p.Wait()
		died = p.Died()
	}
	usable := p
	if !alive || spent {
		usable = nil
	}
	swept, goesOn := c.sweep(ctx, t, usable, answers)
	// What was run counts, even when the time is up.
	counted, err := c.config.Queue.Settle(context.WithoutCancel(ctx), chunk, answers, died)
	if err != nil {
		c.stop(fmt.Errorf("the queue does not work: %w", err))
		return false
	}
	if !counted {
		answers, swept = nil, nil
	}
	c.count(t, chunk, answers, swept)
	if counted {
		c.learn(t, time.Since(began), uint64(len(answers)))
		if !alive && ctx.Err() == nil {
			c.countDeath()
		}
		if died {
			c.blame(t, p, chunk.After(uint64(len(answers))))
		}
	}
	return goesOn
}

func (c *Campaign) countDeath() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sums.Deaths++
}

// deadly reports a world on which workers die.
func (c *Campaign) deadly(t *target, p *worker.Process, w *world) {
	c.mu.Lock()
	w.place = c.countFailure(t)
	c.mu.Unlock()
	found := findingOf(t, w, deaths(p.How()+"\n"+p.Said()))
	found.Kind, found.Property = findings.Crash, pool.Lives
	if c.store.add(found) {
		c.mu.Lock()
		c.schedule.learn(t.job, w.place)
		c.mu.Unlock()
	}
	c.config.Note(fmt.Sprintf("%s: %d workers died on the world of seed 0x%x: %s",
		t, MaxDeaths, w.Case.Seed, p.How()))
}

// blame handles a worker that has died on the first world of a chunk. The world is reported once
// several workers have died on it.
func (c *Campaign) blame(t *target, p *worker.Process, rest Chunk) {
	if rest.Count == 0 || rest.Deaths+1 < MaxDeaths {
		return
	}
	seeds := search.Seeds{Key: prng.Worlds(c.config.Seed, t.Test), Mixed: c.config.Mixed}
	seed := plan.Number(seeds.Case(rest.First).Seed)
	c.mu.Lock()
	t.counted++
	c.sums.Seeds++
	c.mu.Unlock()
	c.deadly(t, p, worldOf(&worker.Answer{Outcome: results.Outcome{Seed: seed}}))
}

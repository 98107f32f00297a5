package runner

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/branches"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/races"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A host runs the worlds of a test in this process, one at a time. It implements [pipeline.Host].
type host struct {
	console *console
	program Program
	test    pool.Test
	command func(seed uint64, file string) string
	fresh   bool // each world is sent to a new process instead
	cold    bool // no world needs a run that warms the process up

	mu      sync.Mutex // held while a world runs
	around  surroundings
	failed  bool         // the test had failed when the last world began
	longest atomic.Int64 // nanoseconds that a world has taken
	second  secondRuns

	branching sync.Mutex // held while a single task uses branches
	branches  *branches.Pool
}

// begin notes the state of the process, to which it returns after each world.
func (h *host) begin() {
	h.around.save()
	h.failed = h.console.t.Failed()
}

// warm runs the first world of a process once more than it counts, and returns that run or nil. It fills
// what a process makes once and keeps, such as the caches of package reflect, so that this can't move the
// schedule of any world that counts. A data race that it finds counts for the next run.
func (h *host) warm(c plan.Case) *pool.Outcome { return h.warmBy(pool.Task{Case: c}) }

func (h *host) warmBy(t pool.Task) *pool.Outcome {
	if h.cold {
		return nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.once(t)
}

func (h *host) Run(t pool.Task) *pool.Outcome {
	if t.SharesBeginning {
		return h.runShared(t)
	}
	began := time.Now()
	o := h.run(t)
	if took := int64(time.Since(began) - o.InReferences); took > h.longest.Load() {
		h.longest.Store(took)
	}
	return o
}

func (h *host) run(t pool.Task) *pool.Outcome {
	if h.fresh {
		return h.test.RunFresh(context.Background(), t)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	run := h.once
	if t.Verify {
		run = h.twice
	}
	o := h.judge(search.Decide(pool.Serial(h.once), t, run(t)))
	if o.Divergence != "" { // it quotes events
		o.Divergence = o.Trace(trace.Meta{}).Secrets.Mask(o.Divergence)
	}
	return o
}

// judge fails a world that passed, if the test has failed meanwhile.
func (h *host) judge(o *pool.Outcome) *pool.Outcome {
	reports, failed := races.Read(), h.console.t.Failed()
	switch {
	case o.Failure != nil || !failed || h.failed:
	case options.Versions().Race:
		o.Failure = raceFailure(reports)
	default:
		o.Failure = &results.Failure{Message: "a goroutine outside of the world has failed the test", Machine: true}
	}
	h.failed = failed
	return o
}

// once runs a world in this process.
func (h *host) once(t pool.Task) *pool.Outcome {
	defer h.around.restore()
	defer races.Collect()()
	t.References = cmp.Or(t.References, h.test.References)
	began := time.Now()
	o := h.program.Run(t.Case, t.Options)
	if t.Stop == nil || !t.Stop.Load() {
		h.branches.Observe(o, time.Since(began)-o.InReferences)
	}
	return o
}

// confirms is [Program.Confirms], which may have to run references.
func (h *host) confirms(c plan.Case, transcript []byte) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	defer h.around.restore()
	return h.program.Confirms(c, transcript)
}

func (h *host) RunUntil(ctx context.Context, t pool.Task) *pool.Outcome {
	if h.fresh {
		return h.test.RunFresh(ctx, t)
	}
	t.Stop = new(atomic.Bool)
	defer context.AfterFunc(ctx, func() { t.Stop.Store(true) })()
	return h.Run(t)
}

func (h *host) Simplify(c plan.Case, fails func(plan.Case) bool) { h.program.Simplify(c, &h.mu, fails) }
func (h *host) Turn(c plan.Case, others []plan.Case) string      { return h.program.Turn(c, others) }
func (h *host) Interrupted() bool                                { return h.console.interrupted.Load() }

// lateWorlds is how many worlds a report may take at the end.
const lateWorlds = 8

// started is about when the timeout of the test binary began to run.
var started = time.Now()

func (h *host) Late() bool { return h.Interrupted() || h.lateFor(time.Duration(h.longest.Load())) }

// outOfTime reports whether the test would time out during its next worlds. A search that stops for that has no
// verdict, so it leaves itself less time than the work on a failure does.
func (h *host) outOfTime() bool {
	at := h.test.Deadline
	reserve := at.Sub(started)/50 + 2*time.Duration(h.longest.Load())
	return h.Interrupted() || !at.IsZero() && time.Until(at) < reserve
}

// lateFor reports whether the test's time may be over before a report is made, if each world takes so long.
func (h *host) lateFor(world time.Duration) bool {
	at := h.test.Deadline
	reserve := at.Sub(started)/10 + lateWorlds*world
	return !at.IsZero() && time.Until(at) < reserve
}

// timeoutElsewhere limits a world in a new process, which may wait for something that this one holds, such
// as a port.
func (h *host) timeoutElsewhere() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), 20*time.Second+10*time.Duration(h.longest.Load()))
}

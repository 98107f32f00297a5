package runner

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/pipeline"
	"github.com/terrella-go/terrella/internal/search/runner/reuse"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/snapshot"
)

// A Runner runs the worlds of one call of sim.Config.Test.
type Runner struct {
	t       *testing.T
	config  Config
	options options.Options
	test    pool.Test
	cores   int // how many branches may run at a time

	scenarioSeed *uint64        // of the sweep of workload.Serial, or nil
	baseline     *baseline.File // may be nil
	added        []string       // the failure files that this run has listed in the baseline
	neededSeeds  int            // see search.FurtherSeeds.Needed

	searches bool         // it runs the test's own worlds, and no replay
	cache    *reuse.Cache // may be nil

	console  *console
	host     *host
	pipeline *pipeline.Pipeline
}

// New returns a runner.
func New(t *testing.T, p Program, c Config, o options.Options) *Runner {
	t.Helper()
	if c.Sweep && !o.SweepSet && o.Seed == nil {
		o.Sweep = 1
	}
	r := &Runner{t: t, config: c, options: o, console: &console{t: t, print: tellNow}}
	r.test = pool.Test{Name: t.Name(), Call: countCall(t), Fresh: c.Fresh}
	r.test.Program = func() worker.Program { return ownProgram(t) }
	if served == nil { // the directory is made only if a world needs it
		r.test.References = filepath.Join(os.TempDir(), "terrella-references-"+rand.Text())
		t.Cleanup(func() { os.RemoveAll(r.test.References) })
	} else if served.Scratch != "" && o.Snapshots {
		r.test.References = filepath.Join(served.Scratch, rand.Text())
	}
	r.cores = max(cmp.Or(c.Parallel, runtime.GOMAXPROCS(0)), 1)
	r.test.Deadline, _ = t.Deadline()
	r.host = &host{console: r.console, program: newWithoutKnown(p, r.limitOf), test: r.test, command: r.command}
	r.host.fresh, r.host.cold = c.Fresh, c.Fresh || c.Cold
	r.host.branches = r.newBranches()
	t.Cleanup(r.host.closeSnapshots)
	r.pipeline = &pipeline.Pipeline{
		Test: r.test, Host: r.host, Observer: r.console, Seed: c.Seed, AcceptsNothing: c.Planted, Command: r.command,
	}
	r.readBaseline()
	if o.Replay != nil {
		r.want(o.Replay)
	}
	return r
}

// served is this process's side of the conversation with its client, or nil if it is no worker.
var served = func() *worker.Server {
	s, err := worker.Serve(snapshot.CloseAll)
	if err != nil {
		options.Usage(err)
	}
	return s
}()

var calls struct {
	sync.Mutex
	of map[*testing.T]int
}

func countCall(t *testing.T) int {
	calls.Lock()
	defer calls.Unlock()
	if calls.of == nil {
		calls.of = make(map[*testing.T]int)
	}
	if calls.of[t] == 0 {
		t.Cleanup(func() {
			calls.Lock()
			defer calls.Unlock()
			delete(calls.of, t)
		})
	}
	calls.of[t]++
	return calls.of[t]
}

// Test does what the flags of the process ask for: it runs the worlds until one fails, or replays a
// failure, or serves a client.
func (r *Runner) Test() {
	r.t.Helper()
	defer paceCollector()()
	defer r.host.closeSnapshots()
	r.host.begin()
	o := &r.options
	switch {
	case served != nil:
		(&server{Runner: r}).serve()
	case o.Stop > 0 || o.Debug > 0:
		r.look()
	case o.Replay != nil:
		r.replay(o.Replay)
	default:
		r.searches = true
		defer func() { r.cache.Close(false) }()
		for isDone := false; !isDone; {
			isDone = r.newSearch().run()
		}
	}
}

// Asked reports whether Test is to replay a failure, or to serve a client.
func (r *Runner) Asked() bool { return served != nil || r.options.Replay != nil }

// Case runs the world of one case, and reports its failure.
func (r *Runner) Case(c plan.Case) {
	r.t.Helper()
	r.host.around.save()
	s := &testSearch{Runner: r}
	if o := r.host.Run(pool.Task{Case: c}); o.Failure != nil {
		s.investigate(search.World{Outcome: o, Source: search.One(c)})
		s.reportBugs()
	}
}

// Known runs the world of a case that has failed, and returns that run if the test knows all its failures. Otherwise it
// returns nil. An update of the baseline first adds them.
func (r *Runner) Known(c plan.Case) *pool.Outcome {
	r.t.Helper()
	r.host.around.save()
	if r.UpdatesBaseline() {
		(&testSearch{Runner: r}).learn(c, "")
	}
	o := r.host.Run(pool.Task{Case: c})
	if o.Failure != nil || !slices.ContainsFunc(o.Accepted, func(a results.Accepted) bool { return a.Occurred }) {
		return nil
	}
	return o
}

// Warn tells the user something, also where the output of tests that pass is dropped.
func (r *Runner) Warn(text string) { r.console.warn(text) }

// TellSlow says how far the virtual time of a world has come that has run for long. It is called
// outside of that world. A worker tells its client, since what it prints is seen only at its end.
func (r *Runner) TellSlow(seed uint64, virtual, real time.Duration) {
	line := report.Slow(r.t.Name(), seed, virtual, real)
	if served != nil {
		served.Answer(&worker.Answer{Slow: line})
	} else {
		fmt.Fprintln(r.t.Output(), line)
	}
}

// command returns the command that runs a world of this test again.
func (r *Runner) command(seed uint64, file string) string {
	return r.commandWith(r.options, seed, file)
}

func (r *Runner) commandWith(o options.Options, seed uint64, file string) string {
	if r.scenarioSeed != nil && *r.scenarioSeed == seed {
		o.SweepOnly = true
	}
	return report.Command(r.t.Name(), &o, seed, file)
}

// request returns what the flags want done about a failing world.
func (r *Runner) request(o *pool.Outcome) pipeline.Request {
	return pipeline.Request{
		First: o, Budget: r.options.Shrink, Workers: r.config.Parallel,
		Dir: r.options.Folder(),
	}
}

// runPipeline takes a failure through the pipeline, and keeps the user informed meanwhile.
func (r *Runner) runPipeline(q pipeline.Request) *pipeline.Result {
	defer r.console.endStages()
	defer r.host.closeSnapshots()
	return r.pipeline.Investigate(q)
}

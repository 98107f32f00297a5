package runner

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"sync"

	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/branches"
	"github.com/terrella-go/terrella/internal/search/sweep"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A snapshotHost is a runner as package branches sees it.
type snapshotHost struct {
	*host
	sync.Locker
	runner *Runner
}

func (r *Runner) newBranches() *branches.Pool {
	p := &branches.Pool{Program: r.host.program, Host: snapshotHost{r.host, &r.host.mu, r}, CompareAll: r.options.Verify}
	p.Disabled = !r.options.Snapshots
	if served != nil {
		p.MaxMemory = served.Memory
	}
	return p
}

func (h snapshotHost) Obstacle() error {
	switch r := h.runner; {
	case r.config.Fresh:
		return errors.New("Config.Fresh gives each a new process")
	case sharesVariables():
		return errors.New("the worlds share the program's variables")
	case measured():
		return errMeasured
	}
	return nil
}

func (h snapshotHost) BeforeFork() {
	if served != nil {
		served.Answer(&worker.Answer{Forks: true})
	}
}

// EnterCopy keeps a copy from speaking for the test.
func (h snapshotHost) EnterCopy() { served = nil }

func (h snapshotHost) Busy() (done func()) { return Busy() }
func (h snapshotHost) Verbose(text string) { h.console.verbosef("%s", text) }

func (h snapshotHost) Warn(text string) {
	if served == nil {
		h.console.warn(text)
		return
	}
	served.Answer(&worker.Answer{Warning: fmt.Sprintf("sim: %s: %s", h.test.Name, text)})
}

// runShared runs a task that shares its beginning with others.
func (h *host) runShared(t pool.Task) *pool.Outcome {
	h.branching.Lock()
	defer h.branching.Unlock()
	t.References = cmp.Or(t.References, h.test.References)
	return h.branches.Run(t)
}

// closeSnapshots frees the processes of the snapshots so far.
func (h *host) closeSnapshots() {
	h.branching.Lock()
	defer h.branching.Unlock()
	h.branches.Close()
	h.branches.References().Close()
}

// References returns what runs the references of workload.Serial in branches.
func (r *Runner) References() *branches.References { return r.host.branches.References() }

// eachShared runs tasks in branches on all cores, or else by fallback.
func (r *Runner) eachShared(tasks []pool.Task, fallback pool.Batch) iter.Seq[*pool.Outcome] {
	for i := range tasks {
		tasks[i].References = r.host.test.References
	}
	return r.host.branches.Each(tasks, r.cores, fallback)
}

// A recheck is the last source of a search. If a branch has turned out wrong, it runs all worlds from the start
// that have passed only in branches, also the worlds that have verified a fix, and yields the failing ones.
type recheck struct{ branches *branches.Pool }

func (s *recheck) Planned() int        { return 0 }
func (s *recheck) Position(int) string { return "in the sweep" }

func (s *recheck) Worlds(p pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		for o := range sweep.Repeat(p, s.branches.Doubtful()) {
			if (o.Failure != nil || o.Divergence != "") && !yield(o) {
				return
			}
		}
	}
}

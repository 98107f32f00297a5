package flaky

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// perProcess is how many tests a process may run. Those that come later get another, with nothing left over.
const perProcess = 100

// A Worker judges tests of a package in their order, in one process as long as that lasts.
type Worker struct {
	*Judge
	// Tell, unless it is nil, is told what is being done for the present test.
	Tell func(doing string)

	process *worker.Process
	servers *worker.Integration // that it gives to tests; nil for none
	at      string              // the test that it has reached
	// uncontrolled is the first thing that any world of the present test could not simulate.
	uncontrolled string
	differences  []string // of its servers
}

// use has the next worlds run with some servers, or with none.
func (w *Worker) use(servers *worker.Integration) {
	if servers != w.servers {
		w.End()
		w.servers = servers
	}
}

// patience returns how much real time a world may take. One with servers has to start them, at first without a cache.
func (w *Worker) patience() time.Duration {
	if w.servers != nil && !w.servers.Probe {
		return 5 * w.Patience
	}
	return w.Patience
}

func (w *Worker) tell(doing string) {
	if w.Tell != nil {
		w.Tell(doing)
	}
}

// A tally is what came of some worlds of a test.
type tally struct {
	count, failed int
	skips         int
	first         *worker.Answer // that failed
	// Of the worlds in which all was simulated, the first that failed, and how many passed.
	firstSimulated  *worker.Answer
	passedSimulated int
	skipped         string          // why, in one of them
	differs         string          // where two runs of a seed differ
	docker, stack   bool            // whether one has asked for these
	unreached       []string        // see results.Servers
	unset           []string        // the same
	optional        []string        // its UnsetForLibraries
	failedAt        map[string]int  // how many failing worlds have tried each address in vain
	harmless        map[string]bool // addresses that a world has opened, or has passed without
	ran             time.Duration
	err             error // why there are no worlds, or no more
}

// passed reports whether there were worlds, and all have run the test to its end.
func (t *tally) passed() bool { return t.count > 0 && t.failed+t.skips == 0 }

// ending says how the first world has failed, or else why one was skipped.
func (t *tally) ending() string {
	if t.first != nil {
		return fmt.Sprint(t.first.Failure.Site, t.first.Failure.Title())
	}
	return t.skipped
}

// fatal returns the addresses that a test has tried in vain in just those worlds in which it fails. If some world
// has opened one, that is the test's own server, and dialling it too early is a true race. One failure is too little to
// go by, since the test may draw its port.
func (t *tally) fatal() []string {
	return slices.DeleteFunc(slices.Clone(t.unreached), func(address string) bool {
		return t.failed < 2 || t.failedAt[address] < t.failed || t.harmless[address]
	})
}

func (t *tally) took() time.Duration { return t.ran / time.Duration(max(t.count, 1)) }

// reach has a process that is at a test: the one that has run the tests before it, if that is still there.
func (w *Worker) reach(ctx context.Context, test string) error {
	for w.process != nil && w.at != test {
		w.process.Send(worker.Request{Leave: true})
		if !w.hello(ctx) {
			w.End() // its tests are over
		}
	}
	if w.process != nil {
		return nil
	}
	next := w.Package.Tests[max(slices.Index(w.Package.Tests, test), 0):]
	program := w.program()
	p, err := program.Start("^(" + strings.Join(next[:min(len(next), perProcess)], "|") + ")$")
	if err != nil {
		return err
	}
	if w.process = p; !w.hello(ctx) || w.at != test {
		w.End()
		return fmt.Errorf("the tests ended before the first world: %s: %s", p.How(), firstFailure(p.Said()))
	}
	return nil
}

// hello waits until the process has reached the next test.
func (w *Worker) hello(ctx context.Context) bool {
	a, ok := w.process.Receive(ctx, w.Patience)
	if !ok || a.Hello == nil {
		return false
	}
	w.at = a.Hello.Test
	return true
}

// End ends the process.
func (w *Worker) End() {
	if w.process != nil {
		w.process.Kill("the worlds are over")
		w.process = nil
	}
}

// worlds runs worlds of a test: that of a plan, or so many of new seeds. In exact ones, work takes no time.
func (w *Worker) worlds(ctx context.Context, test string, exact bool, n int, one *plan.Plan) *tally {
	t := new(tally)
	if t.err = w.reach(ctx, test); t.err != nil {
		return t
	}
	p := w.process
	began := time.Now()
	defer func(first time.Time) { t.ran = time.Since(first) }(began)
	for size := 1; t.count < n && (t.failed == 0 || t.count < enough) && (t.count == 0 || time.Since(began) < w.Limit); size = min(2*size, 16) {
		q := &worker.Run{First: uint64(t.count), Stride: 1, Count: uint64(min(size, n-t.count))}
		if one != nil {
			q = &worker.Run{Cases: []plan.Plan{*one}}
		}
		q.Exact = exact
		p.Send(worker.Request{Run: q})
		for range max(q.Count, uint64(len(q.Cases))) {
			a, ok := p.Receive(ctx, w.patience())
			if !ok {
				p.Wait()
				w.process = nil
				t.err = errors.New("the process ended: " + p.How())
				if text := strings.TrimSpace(p.Said()); text != "" && !p.Killed() {
					t.err = fmt.Errorf("%w: %s", t.err, firstFailure(text))
				}
				return t
			}
			if a.Refused != "" {
				w.End()
				t.err = worker.Refusal(a.Refused)
				return t
			}
			if t.add(a); one == nil {
				w.tell(fmt.Sprintf("%d of %d worlds, %d failed", t.count, n, t.failed))
			}
			w.uncontrolled = cmp.Or(w.uncontrolled, uncontrolled(a))
			if w.differences == nil {
				w.differences = a.Servers.Differences
			}
			if a.Spent {
				w.End()
				return t
			}
		}
		if w.servers != nil && w.uncontrolled != "" { // further worlds are costly, and can't change the verdict
			break
		}
		if w.servers != nil && t.count == 1 { // that one has filled caches, and may have linked programs
			began = time.Now()
		}
	}
	return t
}

func (t *tally) add(a *worker.Answer) {
	t.count++
	t.docker, t.stack = t.docker || a.Servers.Docker, t.stack || a.Servers.Stack
	t.unreached, t.unset = union(t.unreached, a.Servers.Unreached), union(t.unset, a.Servers.Unset)
	t.optional = union(t.optional, a.Servers.UnsetForLibraries)
	if a.Divergence != "" && t.differs == "" {
		t.differs = a.Divergence
	}
	if a.Skipped != "" {
		t.skips, t.skipped = t.skips+1, a.Skipped
	}
	if t.harmless == nil {
		t.failedAt, t.harmless = make(map[string]int), make(map[string]bool)
	}
	for _, address := range a.Servers.Listened {
		t.harmless[address] = true
	}
	for _, address := range a.Servers.Unreached {
		if a.Failure != nil {
			t.failedAt[address]++
		} else if a.Skipped == "" {
			t.harmless[address] = true
		}
	}
	switch {
	case uncontrolled(a) != "", a.Skipped != "":
	case a.Failure == nil:
		t.passedSimulated++
	case t.firstSimulated == nil:
		t.firstSimulated = a
	}
	if a.Failure == nil {
		return
	}
	t.failed++
	if t.first == nil {
		t.first = a
	}
}

// uncontrolled returns what a world could not simulate, or which limit of the real machine has ended
// it. It is empty if neither has happened.
func uncontrolled(a *worker.Answer) string {
	switch f := a.Failure; {
	case a.Uncontrolled != "":
		return a.Uncontrolled
	case f != nil && f.Machine && f.Ended == plan.ByLimit:
		return "a world has reached a limit that depends on the machine: " + f.Title()
	}
	return ""
}

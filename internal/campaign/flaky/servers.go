package flaky

import (
	"context"
	"sync"

	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/worker"
)

// Only a test can say whether it needs servers, by running. So each first runs in a probe: a world in which none
// starts, and which notes what the test asks for. A test that asks for nothing is then judged without any.

// Servers are those that the tests of a package may get.
type Servers struct {
	plan.Integration
	// Named says that the user has named the compose file. It then starts for a test that uses Docker too.
	Named bool
}

// A survey finds out which tests of a package need which servers. It runs ahead of those who judge them.
type survey struct {
	begin sync.Once
	tests map[string]*need
	done  chan struct{}
}

// A need is known once its channel is closed.
type need struct {
	known   chan struct{}
	servers *worker.Integration // nil for none
	unsure  bool                // its probe has ended with an error, perhaps before it could ask for any
}

// serversOf returns what the worlds of a test have, or nil if it needs no servers.
func (j *Judge) serversOf(ctx context.Context, test string) *worker.Integration {
	s := &j.survey
	s.begin.Do(func() {
		s.tests, s.done = make(map[string]*need), make(chan struct{})
		for _, test := range j.Package.Tests {
			s.tests[test] = &need{known: make(chan struct{})}
		}
		go j.probe(ctx)
	})
	<-s.tests[test].known
	return s.tests[test].servers
}

// Wait returns when the judge has no process of its own any more. Its context has to be done, or its tests judged.
func (j *Judge) Wait() {
	if j.survey.begin.Do(func() {}); j.survey.done != nil {
		<-j.survey.done
	}
}

// probe runs the probes of all tests. A test that starts its own containers may be misled by the variables of a compose
// file, so the first probe goes without that.
func (j *Judge) probe(ctx context.Context) {
	defer close(j.survey.done)
	withStack := worker.Integration{Integration: j.Servers.Integration, Library: j.Package.Library}
	alone := withStack
	alone.Compose, alone.Skip = nil, nil
	candidates := []*worker.Integration{&alone, &withStack}
	if withStack.Compose == nil {
		candidates = candidates[:1]
	} else if j.Servers.Named {
		candidates = candidates[1:]
	}
	var probes []*Worker
	for _, c := range candidates {
		w := &Worker{Judge: j, servers: &worker.Integration{Integration: c.Integration, Library: c.Library, Probe: true}}
		defer w.End()
		probes = append(probes, w)
	}
	for _, test := range j.Package.Tests {
		n := j.survey.tests[test]
		for i := 0; i < len(probes) && n.servers == nil && ctx.Err() == nil; i++ {
			// A test that passes although nobody answers may be about just that.
			if t := probes[i].worlds(ctx, test, false, 1, &plan.Plan{}); t.docker || t.stack && t.failed+t.skips > 0 {
				n.servers = candidates[i]
			} else if t.err != nil { // the test's own worlds will say what is wrong
				n.unsure = true
				break
			}
		}
		close(n.known)
	}
}

// withServers returns the tests that need some, and if asked those that may. Go test must not run them, since it would
// need the real ones.
func (j *Judge) withServers(ctx context.Context, orUnsure bool) (tests []string) {
	for _, test := range j.Package.Tests {
		if j.serversOf(ctx, test) != nil || orUnsure && j.survey.tests[test].unsure {
			tests = append(tests, test)
		}
	}
	return tests
}

// afterOthers judges a test with servers that fails in all worlds. It may need what earlier tests leave in a database.
func (w *Worker) afterOthers(ctx context.Context, test string) (v Verdict, why string) {
	servers := *w.servers
	servers.AfterOthers = true
	other := &Worker{Judge: w.Judge, servers: &servers}
	defer other.End()
	w.tell("running it after the other tests")
	if t := other.worlds(ctx, test, true, 1, &fifo); t.count == 1 && t.failed == 0 && t.skips == 0 {
		return Dependent, "it passes after the other tests of its package, and fails alone"
	}
	return Failing, "it needs servers, so it is not compared with go test"
}

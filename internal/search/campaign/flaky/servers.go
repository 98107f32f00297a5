package flaky

import (
	"context"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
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
	later sync.Map // has the tests that have looked for a server only after their probes
}

// A need is known once its channel is closed.
type need struct {
	known   chan struct{}
	servers *worker.Integration // nil for none
	unsure  bool                // its probe has ended with an error, perhaps before it could ask for any

	// What follows is for a test without servers.
	unreached []string // see results.Servers
	unset     []string // the variables that it has looked for, if it fails or skips itself
	depends   bool     // it ends in another way if they are set
}

func (n *need) staysInWorlds() bool {
	return n.servers != nil || n.unsure || n.unreached != nil || n.depends
}

// needOf waits for the probes of a test.
func (j *Judge) needOf(ctx context.Context, test string) *need {
	s := &j.survey
	s.begin.Do(func() {
		s.tests, s.done = make(map[string]*need), make(chan struct{})
		for _, test := range j.Package.Tests {
			s.tests[test] = &need{known: make(chan struct{})}
		}
		go j.probe(ctx)
	})
	<-s.tests[test].known
	return s.tests[test]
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
		w := j.newProbe(c.Integration)
		defer w.End()
		probes = append(probes, w)
	}
	bare := &Worker{Judge: j}
	defer bare.End()
	asInShell := &Worker{Judge: j, servers: &worker.Integration{
		Library: alone.Library, Probe: true, Variables: shellVariables(),
	}}
	defer asInShell.End()
	for _, test := range j.Package.Tests {
		n, last := j.survey.tests[test], new(tally)
		for i := 0; i < len(probes) && n.servers == nil && !n.unsure && ctx.Err() == nil; i++ {
			last = probes[i].once(ctx, test)
			if last.needsServers() {
				n.servers = candidates[i]
			}
			n.unsure = n.servers == nil && last.err != nil // the test's own worlds will say what is wrong
			n.unreached = union(n.unreached, last.unreached)
		}
		switch {
		case n.servers != nil || n.unsure || last.count == 0:
		case !last.passed():
			n.unset, n.depends = probes[len(probes)-1].tryVariables(ctx, test, last)
		case alone.EnvFiles != nil && !bare.once(ctx, test).passed(): // it needs only the user's variables
			n.servers = &alone
		}
		if !n.staysInWorlds() && ctx.Err() == nil { // go test has the shell's variables, which may lead it to a server
			last = asInShell.once(ctx, test)
			n.unreached, n.depends = last.unreached, last.docker
		}
		close(n.known)
	}
}

// ServersOfPackage returns the servers for worlds that may run any test of the package. They have the compose file if
// the first test that asks for any server asks for one of its services. If no test does, each one has to be probed, so
// progress is told how many have been.
func (j *Judge) ServersOfPackage(ctx context.Context, progress func(probed int)) plan.Integration {
	withStack := j.Servers.Integration
	if withStack.Compose == nil || j.Servers.Named {
		return withStack
	}
	alone := withStack
	alone.Compose, alone.Skip = nil, nil
	stackProbe, bareProbe := j.newProbe(withStack), j.newProbe(alone)
	defer stackProbe.End()
	defer bareProbe.End()
	for i := 0; i < len(j.Package.Tests) && ctx.Err() == nil; i++ {
		progress(i)
		test := j.Package.Tests[i]
		if !stackProbe.once(ctx, test).needsServers() {
			continue
		}
		if bareProbe.once(ctx, test).needsServers() { // it starts its own containers
			return alone
		}
		return withStack
	}
	return alone
}

// newProbe returns a worker whose worlds start none of the given servers, and note what a test asks for.
func (j *Judge) newProbe(servers plan.Integration) *Worker {
	probe := &worker.Integration{Integration: servers, Library: j.Package.Library, Probe: true}
	return &Worker{Judge: j, servers: probe}
}

// needsServers judges a probe. A test that passes although nobody answers may be about just that.
func (t *tally) needsServers() bool { return t.docker || t.stack && !t.passed() }

// once runs a test in one world, which is the same each time.
func (w *Worker) once(ctx context.Context, test string) *tally {
	return w.worlds(ctx, test, false, 1, &plan.Plan{})
}

func union(a, b []string) []string {
	for _, text := range b {
		if !slices.Contains(a, text) {
			a = append(a, text)
		}
	}
	return a
}

// staysInWorlds reports whether go test must not run a test, because it would or might reach real servers.
func (j *Judge) staysInWorlds(ctx context.Context, test string) bool {
	n := j.needOf(ctx, test)
	_, later := j.survey.later.Load(test)
	return n.staysInWorlds() || later
}

// onlyInWorlds returns all tests that stay in worlds.
func (j *Judge) onlyInWorlds(ctx context.Context) []string {
	return slices.DeleteFunc(slices.Clone(j.Package.Tests), func(test string) bool { return !j.staysInWorlds(ctx, test) })
}

// othersOnlyInWorlds does the same for the tests that the user has not selected. It probes them when it is first called.
func (j *Judge) othersOnlyInWorlds(ctx context.Context) []string {
	j.others.Do(func() {
		rest := *j.Package
		rest.Tests = j.Package.Unselected
		other := &Judge{Package: &rest, Patience: j.Patience, Seed: j.Seed, Servers: j.Servers}
		j.others.tests = other.onlyInWorlds(ctx)
		other.Wait()
	})
	return j.others.tests
}

// afterOthers judges a test with servers that fails in all worlds. It may need what earlier tests leave in a database.
func (w *Worker) afterOthers(ctx context.Context, test string) (v Verdict, why string) {
	servers := *w.servers
	servers.AfterOthers = true
	other := &Worker{Judge: w.Judge, servers: &servers}
	defer other.End()
	w.tell("running it after the other tests")
	if t := other.worlds(ctx, test, true, 1, &fifo); t.passed() {
		return Dependent, "it passes after the other tests of its package, and fails alone"
	}
	return Failing, "it needs servers, so it is not compared with go test"
}

package compose

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/docker"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// An Integration gives servers to a test that knows nothing of Terrella, as `terrella flaky` does. Its worlds
// serve the part of Docker's API that testcontainers-go and dockertest use, so each container becomes a node. They
// can also have the services of a compose file. See
// https://github.com/terrella-go/terrella/blob/main/docs/flaky.md.
type Integration struct {
	Config sim.Config
	// Path names a compose file as for [Up], or is empty. The test reaches its published ports at localhost, and gets
	// the variables of its .env.
	Path string
	// Options are those of Up. The test gets the variables of [EnvFile] and [Variable] even without a Path, and
	// [Images] without arguments applies to its own containers too.
	Options []Option
	// Faults are further kinds of faults for the servers, such as "kill". Such a test expects no errors, so by default
	// it only meets delays of less than 100 ms.
	Faults []string
}

// Existing runs another test of the package in worlds, as [sim.Config.Existing] does. The disk of its node has all
// files of the repository, apart from the Go files of other packages.
func (i Integration) Existing(t *testing.T, test func(*testing.T)) {
	t.Helper()
	o := optionsOf(i.Path, i.Options)
	if i.Path == "" && len(o.files)+len(o.named)+len(o.profiles)+len(o.programs) > 1 {
		t.Fatal("compose: an option is about a compose file, but Integration.Path names none")
	}
	extra, err := sortFaults(i.Faults)
	if err != nil {
		t.Fatalf("compose: Integration.Faults: %v", err)
	}
	if i.Path != "" && i.Config.MaxTime == 0 { // a service that never comes up has to be named before the time is over
		i.Config.MaxTime = 2*patience + time.Minute
	}
	variables := sync.OnceValues(o.testVariables)
	control.Integration(t, api.Public.Config(i.Config), test, o.probe, o.earlier, func(w any) control.Servers {
		return &servers{Integration: i, world: w.(*sim.World), options: o, variables: variables, extra: extra}
	})
}

// servers are those of an integration test in one world. They implement [control.Servers].
type servers struct {
	Integration
	world     *sim.World
	options   *options
	variables func() ([]string, error)
	extra     extraFaults
	calm      bool // they get no faults

	stack    *Stack // nil unless a compose file runs
	test     *sim.Node
	delaying sync.Once
}

func (s *servers) Start() (env []string) {
	w := control.OfWorld(s.world)
	var err error
	if w.Outside(func() { env, err = s.variables() }); err != nil && !s.options.probe {
		w.Refuse(fmt.Sprintf("compose: the variables of the test can't be read: %v", err))
	}
	w.AddSettings(env...)
	if s.Path != "" && !s.options.probe {
		// A developer starts a service again that has come up before its database, and only then runs the tests.
		s.stack = Up(s.world, s.Path, append(slices.Clip(s.Options), Restart())...)
		s.awaitJobs()
		for _, note := range s.stack.choice.notes {
			w.NoteDifference(note)
		}
		for _, r := range s.stack.running {
			if r.server != nil {
				w.NoteDifference(r.Name + ": " + r.server.Caveat())
			}
		}
	}
	return env
}

// awaitJobs gives the services without ports some time to end. Nothing may depend on a migration, but the test does.
// The time is short because a worker looks the same, and never ends.
func (s *servers) awaitJobs() {
	const jobsEndWithin = 30 * time.Second
	isAtWork := func(r *running) bool {
		return r.server == nil && len(r.Served) == 0 && (r.real == nil || r.real.Ports == nil) &&
			slices.ContainsFunc(r.nodes, func(n *sim.Node) bool { return !control.OfNode(n).Succeeded() })
	}
	for began := s.world.Elapsed(); s.world.Elapsed()-began < jobsEndWithin; time.Sleep(time.Second / 4) {
		if !slices.ContainsFunc(s.stack.running, isAtWork) {
			return
		}
	}
}

func (s *servers) Attach(node any) {
	s.test = node.(*sim.Node)
	docker.Listen(s.test, containers{s}, func() {
		if control.OfWorld(s.world).NoteServers(true, false); s.options.probe {
			kernel.Stop()
		}
	})
}

func (s *servers) Run() {
	if s.stack != nil {
		s.strike(slices.DeleteFunc(s.stack.Nodes(), func(n *sim.Node) bool { return !n.Running() })...)
	}
}

// End notes whether a probe has looked for a service of the compose file: at a port that the file publishes, or by
// its name. A port is the test's own if the test has ever listened there.
func (s *servers) End(unknown []string) {
	if !s.options.probe || s.Path == "" || s.test == nil {
		return
	}
	missed := hooks.OfHost(s.test.Net()).Ports().Missed
	if len(missed)+len(unknown) == 0 {
		return
	}
	var p *project
	control.OfWorld(s.world).Outside(func() { p = s.options.project() })
	isWanted := p.err != nil // Up will say what is wrong with the file
	for _, one := range p.services {
		isDialled := func(m stack.Mapping) bool { return slices.Contains(missed, m.Published) }
		isAsked := func(name string) bool { return slices.Contains(unknown, name) }
		isWanted = isWanted || slices.ContainsFunc(one.Mappings, isDialled) || isAsked(one.Name) ||
			slices.ContainsFunc(one.Aliases, isAsked)
	}
	control.OfWorld(s.world).NoteServers(false, isWanted)
}

package compose

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// A Stack has the services of a compose file that run in a world.
type Stack struct {
	world   *sim.World
	path    string
	options *options
	project *project
	choice  *choice
	running []*running  // each after those that it depends on
	sides   []*running  // the stand-ins for side services
	retired []*sim.Node // those that an upgrade has stopped for good
	mail    mailbox
	up      chan struct{} // closed when Up returns
	// isForDeploy says that workload.Serial deploys it. isRetargeted says that the test has upgraded it to a revision.
	isForDeploy, isRetargeted bool
}

// A running service is one of a world.
type running struct {
	*service
	start          image.Start // of its server
	nodes          []*sim.Node
	replicas       int              // how many it is to have
	primary        func() *sim.Node // nil unless the option Configure names it
	job            bool             // another service waits for its end
	started, ready chan struct{}    // closed when that is so
}

// Up starts the services of a compose file in the order of their dependencies. It returns when they are healthy, and
// when the jobs that others wait for are done. The path names the file, or its directory.
//
// What a world can't run fails it with one error. That names each thing, and the [Option] that removes it. A service
// that should listen and never does fails the world when the test returns, whether or not it calls [Stack.Healthy].
func Up(w *sim.World, path string, options ...Option) *Stack {
	s := &Stack{world: w, path: path, options: optionsOf(path, options), up: make(chan struct{})}
	s.options.digestOf = control.OfWorld(w).ImageDigest
	var tell func()
	var err error
	control.OfWorld(w).Outside(func() { tell, err = s.load() })
	if err == nil {
		err = s.assemble()
	}
	programs, old := s.programs(), control.OfWorld(w).OldRelease()
	if err == nil && old != "" {
		s, err = s.release(s.nameOf(old), true)
	} else if err == nil && s.options.version != "" {
		s, err = s.release(s.options.version, false)
	}
	if err != nil {
		control.OfWorld(w).Refuse(fmt.Sprintf("compose: %s: %v", path, err))
	}
	if s.options.revision.name != "" {
		programs = append(s.programs(), programs...)
	}
	kernel.Unmarked(0, func() { kernel.OnRealMachine(tell) }) // a note may explain why a program does not compile
	control.OfWorld(w).Need(programs...)
	for _, one := range s.leftOut() {
		control.OfWorld(w).NoteLeftOut(one.Name, one.LeftOut)
	}
	for _, r := range s.sides {
		s.startSideService(r)
	}
	var all sync.WaitGroup
	for _, r := range s.running {
		all.Go(func() { s.start(r) })
	}
	all.Wait()
	kernel.Unmarked(0, func() { // a scheduling point would change saved worlds
		control.OfWorld(w).AddStack(deployable{s})
		close(s.up)
	})
	return s
}

// assemble lists the services that have been chosen. It starts none.
func (s *Stack) assemble() error {
	for _, one := range s.choice.chosen {
		r := &running{service: one, replicas: one.Replicas, started: make(chan struct{}), ready: make(chan struct{})}
		if s.choice.sides[one] != nil {
			s.sides = append(s.sides, r)
			continue
		}
		if s.isForDeploy && one.StartsFirst && one.server == nil && one.Replicas == 1 { // its releases meet
			r.replicas = 2
		}
		r.job = s.isAwaited(r, completed)
		s.running = append(s.running, r)
	}
	return s.formClusters()
}

// programs returns the Go programs that the services need.
func (s *Stack) programs() (all []control.Program) {
	for _, r := range s.running {
		if s.options.replaced[r.Name] == nil {
			all = append(all, r.programs()...)
		}
	}
	return all
}

// formClusters decides how each server starts. Some do so as a part of a cluster, with others that run in this world.
func (s *Stack) formClusters() error {
	var members []image.Member
	var of []*running
	for _, r := range s.running {
		if r.server == nil {
			continue
		}
		if r.start = r.server.Start; r.server.Member != nil && s.options.replaced[r.Name] == nil && r.Replicas > 0 {
			members, of = append(members, r.server.Member), append(of, r)
		}
	}
	if members == nil {
		return nil
	}
	starts, err := members[0].Form(members)
	for i, start := range starts {
		of[i].start = start
	}
	return err
}

// isAwaited reports whether a service depends on r under a condition.
func (s *Stack) isAwaited(r *running, condition string) bool {
	return slices.ContainsFunc(s.choice.chosen, func(other *service) bool {
		return (!other.OnHost || r.OnHost) && slices.Contains(other.DependsOn, stack.Dependency{Service: r.Name, Condition: condition})
	})
}

// The conditions of depends_on.
const started, healthy, completed = "service_started", "service_healthy", "service_completed_successfully"

// load chooses the services that start. Tell prints the notes on them, once in a process.
func (s *Stack) load() (tell func(), err error) {
	reexec.KeepFromCache()
	p := s.options.project()
	s.project = p
	if p.err != nil {
		return nil, p.err
	}
	control.OfWorld(s.world).AddSettings(p.settings...)
	s.choice, err = s.options.choose(p.services)
	notes := slices.Concat(p.notes, s.choice.notes)
	var note worker.Note
	if r := new(refusal); errors.As(err, &r) {
		if notes != nil { // one may explain a problem
			r.lines = append(r.lines, "also note:\n    "+strings.Join(notes, "\n    "))
		}
		note.Refused = r.Error()
	}
	if _, told := p.told.LoadOrStore(note.Refused, true); !told && note.Refused != "" {
		worker.Leave(note)
	}
	return func() {
		for _, note := range notes {
			if _, told := p.told.LoadOrStore(note, true); !told {
				reexec.NotifyOnce("compose: " + note + "\n")
			}
		}
	}, err
}

// startSideService adds the node that stands in for one. It listens before any service starts.
func (s *Stack) startSideService(r *running) {
	kind := s.choice.sides[r.service]
	n := control.OfWorld(s.world).StartContainer(s.standIn(r, kind))
	s.publish(r, n)
	if ports := slices.Concat(kind.ports, r.Served); !kind.hasOnlyName() && ports != nil {
		last := hooks.Port{Number: slices.Max(ports)}
		for !slices.Contains(hooks.OfHost(n.Net()).Ports().Open, last) && n.Running() {
			time.Sleep(time.Millisecond)
		}
	}
}

// publish lets the host's ports lead to the first node of a service.
func (s *Stack) publish(r *running, n *sim.Node) {
	kernel.Unmarked(0, func() {
		for _, m := range r.Mappings {
			hooks.OfHost(n.Net()).Publish(uint16(m.Published), uint16(m.Port))
		}
		if r.OnHost {
			hooks.OfHost(n.Net()).Publish(0, 0)
		}
	})
}

// start starts a service when those that it depends on allow it, and waits until it is ready.
func (s *Stack) start(r *running) {
	w := s.world
	for _, d := range r.DependsOn {
		if other := s.find(d.Service); other != nil {
			<-other.reaches(d.Condition)
		}
	}
	defer close(r.ready)
	if start := s.options.replaced[r.Name]; start != nil {
		r.nodes = []*sim.Node{s.replace(r, start)}
		control.OfNode(r.nodes[0]).NoteService("compose.Replace")
		s.publish(r, r.nodes[0])
		close(r.started)
		return
	}
	replicas := s.replicasOf(r)
	for i, replica := range replicas {
		if s.options.configured[r.Name] != nil {
			s.startConfigured(r, replica)
			continue
		}
		// A server takes time to answer, and those that depend on it don't wait for that.
		replica.Started = func(node any) {
			if r.nodes = append(r.nodes, node.(*sim.Node)); i == 0 {
				s.publish(r, r.nodes[0])
			}
			if i == len(replicas)-1 {
				close(r.started)
			}
		}
		if r.server != nil {
			control.OfNode(r.start(w, replica)).NoteService(r.Image)
		} else if n := control.OfWorld(w).StartContainer(replica); r.real != nil {
			control.OfNode(n).NoteService(r.Image)
		} else {
			control.OfNode(n).NoteService()
		}
	}
	if replicas == nil {
		close(r.started)
	}
	for _, n := range r.nodes {
		if err := s.await(r, n, false); err != nil {
			var states string
			kernel.Unmarked(0, func() { states = s.states(r) })
			control.OfNode(n).Fail(strings.TrimSpace(err.Error() + "\n" + states))
		}
	}
}

// replicasOf returns the containers of a service.
func (s *Stack) replicasOf(r *running) []control.Container {
	replicas := s.container(r).Replicas(r.replicas)
	for i, c := range replicas {
		if !r.OnHost && c.Image == nil {
			replicas[i].Env = append([]string{"HOSTNAME=" + cmp.Or(c.Hostname, c.Name)}, c.Env...)
		}
	}
	return replicas
}

// container returns that of a service, as the options have it.
func (s *Stack) container(r *running) control.Container {
	c := r.container
	c.Steps, c.Listen = s.steps(r), s.listen(r)
	c.Advice = func() string { return s.advice(r) }
	c.Daemon, c.Sharing = c.Daemon && !r.job, s.choice.shares[r.Name]
	if r.real != nil && !r.job {
		if c.Storage = r.login.Storage; c.Storage.Open == nil {
			c.Storage = r.real.Storage
		}
	}
	if s.options.restart && c.Restart == api.RestartNever {
		c.Restart = api.RestartOnFailure
	}
	for _, v := range r.Inherited {
		job := s.find(v.Service)
		if job != nil && job.nodes != nil && !slices.Contains(s.options.ignored[r.Name], "volumes") {
			c.Inherited = append(c.Inherited, control.Inherited{Node: job.nodes[0].Name(), From: v.From, To: v.To})
		}
	}
	return c
}

// steps returns those of a service, with the arguments that the option Program gives it.
func (s *Stack) steps(r *running) []control.Step {
	steps := slices.Clone(r.container.Steps)
	if i := slices.Index(s.project.services, r.service) - len(s.project.services) + len(s.options.args); r.isProgram() {
		steps[0].Args = slices.Concat(steps[0].Args, s.options.args[i])
	}
	return steps
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// replace adds the node that stands in for a service.
func (s *Stack) replace(r *running, start func(string) *sim.Node) *sim.Node {
	n := start(r.Name)
	if n == nil {
		s.world.Fatalf("compose: the function that replaces %s returns no node", r.Name)
	}
	for _, name := range append([]string{r.Name}, r.Aliases...) {
		if err := hooks.OfHost(n.Net()).AddName(name); err != nil {
			s.world.Fatalf("compose: %s: %v", r.Name, err)
		}
	}
	return n
}

// await returns when a node of a service is ready.
func (s *Stack) await(r *running, n *sim.Node, patient bool) (err error) {
	// A restart policy does nothing for an unhealthy container. But Docker gives up on one only if others wait for it.
	waitsOn := patient || r.container.Restart != api.RestartNever && !s.isAwaited(r, healthy)
	switch {
	case r.job:
		err = awaitEnd(s.world, n)
	case r.real != nil:
		if err = r.real.Await(s.world, n, s.wanted(r, r.Promised), s.checks(r), waitsOn); err == nil {
			control.OfNode(n).ForgetLines() // a start that has worked explains no failure
		}
	case s.checks(r):
		err = r.awaitHealth(s.world, n, waitsOn)
	case r.server == nil:
		err = r.awaitStart(s.world, n)
	}
	if err == nil && patient && !r.job {
		err = awaitPorts(s.world, n)
	}
	if err != nil {
		return fmt.Errorf("compose: %w", err)
	}
	return nil
}

func (s *Stack) find(service string) *running {
	for _, r := range s.running {
		if r.Name == service {
			return r
		}
	}
	return nil
}

// named returns some services, in the order in which they start. Without names it returns all.
func (s *Stack) named(services []string) []*running {
	for _, name := range services {
		if s.find(name) == nil {
			var all []string
			for _, r := range s.running {
				all = append(all, r.Name)
			}
			s.world.Fatalf("compose: no service %q of %s runs; these do: %s", name, s.path, strings.Join(all, ", "))
		}
	}
	return slices.DeleteFunc(slices.Clone(s.running), func(r *running) bool {
		return len(services) > 0 && !slices.Contains(services, r.Name)
	})
}

// Nodes returns the nodes of some services, or without arguments those of all. Replicas are called api-1, api-2
// and so on.
func (s *Stack) Nodes(services ...string) (nodes []*sim.Node) {
	for _, r := range s.named(services) {
		nodes = append(nodes, r.nodes...)
	}
	return slices.DeleteFunc(nodes, s.isRetired)
}

// Healthy runs each health check once, and returns the first error. A service without a check has to run, or to have
// exited with code 0. No service may be in a crash loop, and one that publishes or exposes ports has to listen on one
// of them. Give Healthy to [sim.World.Eventually].
func (s *Stack) Healthy() error {
	for _, r := range s.running {
		for _, n := range s.Nodes(r.Name) {
			var err error
			if s.checks(r) && !r.job {
				err = r.checkHealth(n)
			}
			if err == nil && !(r.job && control.OfNode(n).Succeeded()) {
				is := control.OfNode(n).Condition()
				if err = is.Err(); is.Elsewhere {
					s.offerOtherPorts(r)
				}
			}
			if err != nil {
				return fmt.Errorf("node %s is unhealthy: %w", n.Name(), err)
			}
		}
	}
	return nil
}

// checks reports whether the health check of a service runs.
func (s *Stack) checks(r *running) bool {
	return r.health != nil && s.options.replaced[r.Name] == nil &&
		!slices.Contains(s.options.ignored[r.Name], "healthcheck")
}

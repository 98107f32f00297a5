// Package server starts a server on a node, and waits until it answers. What differs between servers is a [Kind],
// which the package of each server implements.
package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/internal/control"
	"github.com/terrella-go/terrella/sim/internal/image"
)

// An Instance is one server of a world.
type Instance struct {
	Node      *sim.Node
	Name      string
	Alias     string // what clients call it, if that is not its name
	Options   Options
	Kind      Described
	Container control.Container

	test                     string // the name of the world's test
	ready, promote, promoted *Event
}

// Described is what users see of a kind of server.
type Described interface {
	// Takes returns what the server is called, and the names of the options that it has.
	Takes() (title string, options []string)
	Port(s *Instance) string
	URL(s *Instance) string
}

// A Kind is what differs between the servers that Start starts. Each is also a RealKind or a GoKind.
type Kind interface {
	Described
	// Prepare reads the options, and returns what a new disk has, or nil. It uses the real machine. It may
	// change the server's container.
	Prepare(s *Instance) (*hooks.Image, error)
	// Answers reports whether the server is ready. It is asked until it is.
	Answers(ctx context.Context, s *Instance) bool
}

// A RealKind is an installed program. Its methods with a context run on the server's node.
type RealKind interface {
	// Serve runs the server until it ends.
	Serve(ctx context.Context, s *Instance, n *sim.Node) error
}

// A GoKind is a Go program. Its process has no variables of this package, so the goroutine that starts the
// server calls Answers, which can use Instance.Listens.
type GoKind interface {
	// Step returns the program and its arguments.
	Step(s *Instance) control.Step
}

// A ReplicaKind is a RealKind that has the option ReplicaOf.
type ReplicaKind interface {
	// Lead asks a replica to be a primary, and reports whether it is one.
	Lead(ctx context.Context, s *Instance) bool
}

// An Event happens once.
type Event struct {
	done  chan struct{}
	Occur func()
}

// NewEvent returns an event that has not occurred yet.
func NewEvent() *Event {
	done := make(chan struct{})
	return &Event{done, sync.OnceFunc(func() { close(done) })}
}

func (e *Event) occurred() bool {
	select {
	case <-e.done:
		return true
	default:
		return false
	}
}

// Patience is how much virtual time a server gets to start, or to become a primary.
const Patience = 10 * time.Minute

// Await reports whether an event occurs in time.
func (e *Event) Await() bool {
	late := time.NewTimer(Patience)
	defer late.Stop()
	select {
	case <-e.done:
		return true
	case <-late.C:
		return false
	}
}

// Start adds a server's node, and returns when the server answers. It fills in the container's steps
// and its disk.
func Start(w *sim.World, c control.Container, k Kind, list ...Option) *Instance {
	s := &Instance{
		Name: c.Name, Kind: k, Container: c, test: w.Name(),
		ready: NewEvent(), promote: NewEvent(), promoted: NewEvent(),
	}
	var files *hooks.Image
	var err error
	kernel.Unmarked(0, func() { kernel.OnRealMachine(func() { files, err = s.Prepare(list) }) })
	for _, set := range s.Options.Settings {
		control.OfWorld(w).AddSettings(set.Name + "=" + set.Value)
	}
	if errors.Is(err, installed.ErrMissing) {
		control.OfWorld(w).Refuse(fmt.Sprintf("services: node %s: %v", s.Name, err))
	} else if err != nil {
		w.Fatalf("services: node %s: %v", s.Name, err)
	}
	boot := func(ctx context.Context) error { return s.boot(ctx, control.OfWorld(w).CurrentNode()) }
	step, ready := control.Step{Func: boot}, s.ready.Await
	if g, ok := k.(GoKind); ok {
		step, ready = g.Step(s), s.askFromOutside
	}
	s.Container.Steps, s.Container.Files, s.Container.Server = []control.Step{step}, files, true
	s.Node = control.OfWorld(w).StartContainer(s.Container)
	if !ready() && c.OnEnd == nil {
		w.Fatalf("services: the server of node %s does not answer after %v; its log may say why", s.Name, Patience)
	}
	control.OfNode(s.Node).ForgetLines() // a start that has worked explains no failure
	return s
}

// Prepare takes the options, and returns what a new disk of the server has.
func (s *Instance) Prepare(list []Option) (*hooks.Image, error) {
	if _, ok := s.Kind.(RealKind); ok {
		if err := image.CanRun(); err != nil {
			return nil, err
		}
	}
	if err := s.Options.Apply(s.Kind, list); err != nil {
		return nil, err
	}
	if p := s.Options.Primary; p != nil {
		if reflect.TypeOf(p.Kind) != reflect.TypeOf(s.Kind) {
			return nil, fmt.Errorf("its primary %s is another kind of server", p.Name)
		}
		// A promoted replica would wait for itself.
		waits := func(s Setting) bool { return s.Name == "synchronous_standby_names" }
		s.Options.Settings = append(slices.DeleteFunc(slices.Clone(p.Options.Settings), waits), s.Options.Settings...)
	}
	return s.Kind.(Kind).Prepare(s)
}

// boot is the process of a real program's node. It does what an init system and an operator do.
func (s *Instance) boot(ctx context.Context, n *sim.Node) error {
	watching, stop := context.WithCancel(ctx)
	defer stop()
	go s.watch(watching)
	return s.Kind.(RealKind).Serve(ctx, s, n)
}

// watch notes when the server first answers, and promotes it when it is told to.
func (s *Instance) watch(ctx context.Context) {
	s.retry(ctx, s.ready, s.Kind.(Kind).Answers)
	select {
	case <-s.promote.done:
		s.retry(ctx, s.promoted, s.Kind.(ReplicaKind).Lead)
	case <-ctx.Done():
	}
}

// retry has an event occur once a function reports true. It gives up when the context ends.
func (s *Instance) retry(ctx context.Context, until *Event, done func(context.Context, *Instance) bool) {
	for pause := time.Millisecond; !until.occurred() && ctx.Err() == nil; pause = min(2*pause, 100*time.Millisecond) {
		if time.Sleep(pause); done(ctx, s) {
			until.Occur()
		}
	}
}

// askFromOutside reports whether the server answers in time.
func (s *Instance) askFromOutside() bool {
	ctx, stop := context.WithTimeout(context.Background(), Patience)
	defer stop()
	s.retry(ctx, s.ready, s.Kind.(Kind).Answers)
	return s.ready.occurred()
}

// CountAsReady ends the wait for a server that can't be asked.
func (s *Instance) CountAsReady() { s.ready.Occur() }

// HasAnswered reports whether the server has been ready at some time.
func (s *Instance) HasAnswered() bool { return s.ready.occurred() }

// Follows reports whether the server is to start as a replica.
func (s *Instance) Follows() bool { return s.Options.Primary != nil && !s.promote.occurred() }

// Addr returns the node's name and the server's port.
func (s *Instance) Addr() string { return net.JoinHostPort(cmp.Or(s.Alias, s.Name), s.Kind.Port(s)) }

// Promote makes a replica a primary, and waits until it is one.
func (s *Instance) Promote() {
	if s.Options.Primary == nil {
		s.Node.World().Fatalf("services: node %s can't be promoted: it is no replica", s.Name)
	}
	if s.promote.Occur(); !s.promoted.Await() {
		s.Node.World().Fatalf("services: node %s is no primary %v after Promote; is it down?", s.Name, Patience)
	}
	s.Node.World().Logf("services: node %s is promoted", s.Name)
}

// Listens reports whether the server accepts connections at a port. It connects from the server's own node, where
// no fault of the network is in the way, and is for goroutines outside the server's process.
func (s *Instance) Listens(ctx context.Context, port string) bool {
	conn, err := s.Node.Net().DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", port))
	if err == nil {
		conn.Close()
	}
	return err == nil
}

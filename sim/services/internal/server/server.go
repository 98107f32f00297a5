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
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
)

// An Instance is one server of a world.
type Instance struct {
	Node      *sim.Node
	Name      string
	Alias     string // what clients call it, if that is not its name
	Options   Options
	Kind      Described
	Container control.Container
	IsQuiet   bool // see control.Inside

	// Admit may be nil. It runs on the node before each start of a real program, waits for as long as that must not
	// run, and returns further arguments for it.
	Admit func(context.Context) (args []string, err error)
	// Changes, unless it is nil, takes the place of the server's own; see control.Container.
	Changes func(files *hooks.Image) []trace.ChangeLog
	// Observers are the audits that cover this server.
	Observers []Observer

	test                     string // the name of the world's test
	ready, promote, promoted *Event
	succession               succession
}

// An Observer is told where the data of a server goes.
type Observer interface {
	// AddReplica is called when the server has got a replica by ReplicaOf.
	AddReplica(replica *Instance)
	// GetsCopy is called before a snapshot of another server's disk replaces the disk of a server.
	GetsCopy(s, from *Instance)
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

// A Followed kind is told before one of its servers gets a replica.
type Followed interface {
	Followed(ctx context.Context, s *Instance)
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
	s := New(w, c, k, list...)
	s.Start(w)
	return s
}

// New is the first half of Start. It takes the options, and fills in the container's disk.
func New(w *sim.World, c control.Container, k Kind, list ...Option) *Instance {
	s := &Instance{
		Name: c.Name, Kind: k, Container: c, IsQuiet: control.OfWorld(w).IsQuiet(), test: w.Name(),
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
	if p := s.Options.Primary; p != nil {
		if k, ok := p.Kind.(Followed); ok {
			ctx, stop := context.WithTimeout(context.Background(), time.Second)
			defer stop()
			k.Followed(ctx, p)
		}
	}
	s.Container.Files = files
	return s
}

// Start is the second half of the function Start.
func (s *Instance) Start(w *sim.World) {
	boot := func(ctx context.Context) error { return s.boot(ctx, control.OfWorld(w).CurrentNode()) }
	step, ready := control.Step{Func: boot}, s.ready.Await
	if g, ok := s.Kind.(GoKind); ok {
		step, ready = g.Step(s), s.askFromOutside
	}
	s.Container.Steps, s.Container.Server = []control.Step{step}, true
	s.Container.Storage.Server = cmp.Or(s.Container.Storage.Server, s.firstName())
	if own := s.Container.Changes; own != nil || s.Changes != nil {
		s.Container.Changes = func(files *hooks.Image) []trace.ChangeLog {
			if s.Changes != nil {
				return s.Changes(files)
			}
			return own(cmp.Or(s.succession.files, files))
		}
	}
	s.Node = control.OfWorld(w).StartContainer(s.Container)
	if !ready() && s.Container.OnEnd == nil {
		w.Fatalf("services: the server of node %s does not answer after %v; its log may say why", s.Name, Patience)
	}
	control.OfNode(s.Node).ForgetLines() // a start that has worked explains no failure
}

// firstName returns the name that a server has in common with its standbys and replicas.
func (s *Instance) firstName() string {
	if p := s.Options.Primary; p != nil {
		return p.firstName()
	}
	return cmp.Or(s.Alias, s.Name)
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

// Listens reports whether the server accepts connections at a port. It connects from the server's own node, where
// no fault of the network is in the way, and is for goroutines outside the server's process.
func (s *Instance) Listens(ctx context.Context, port string) bool {
	conn, err := s.Dial(ctx, port)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// AwaitListening returns when the server listens, or the context ends.
func (s *Instance) AwaitListening(ctx context.Context) {
	s.retry(ctx, NewEvent(), func(ctx context.Context, s *Instance) bool { return s.Listens(ctx, s.Kind.Port(s)) })
}

// Dial connects to a port of the server as Listens does. The connection has the context's deadline.
func (s *Instance) Dial(ctx context.Context, port string) (net.Conn, error) {
	conn, err := s.Node.Net().DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", port))
	if deadline, ok := ctx.Deadline(); ok && err == nil {
		conn.SetDeadline(deadline)
	}
	return conn, err
}

package services

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/sim"
)

// A Server is a database server, and the node that it runs on.
type Server struct {
	*sim.Node
	name    string
	options options
	kind    kind

	ready, promote, promoted *event
}

// A kind is what differs between PostgreSQL and Redis. Its methods with a context run on the server's node.
type kind interface {
	// prepare checks the options, and returns what a new disk has. It uses the real machine.
	prepare(s *Server) (*hooks.Image, error)
	port(s *Server) string
	url(s *Server) string
	// serve runs the server until it ends.
	serve(ctx context.Context, s *Server, n *sim.Node) error
	answers(ctx context.Context, s *Server) bool
	// lead asks a replica to be a primary, and reports whether it is one.
	lead(ctx context.Context, s *Server) bool
}

// An event happens once.
type event struct {
	done  chan struct{}
	occur func()
}

func newEvent() *event {
	done := make(chan struct{})
	return &event{done, sync.OnceFunc(func() { close(done) })}
}

func (e *event) occurred() bool {
	select {
	case <-e.done:
		return true
	default:
		return false
	}
}

// patience is how much virtual time a server gets to start, or to become a primary.
const patience = 10 * time.Minute

// await reports whether an event occurs in time.
func (e *event) await() bool {
	late := time.NewTimer(patience)
	defer late.Stop()
	select {
	case <-e.done:
		return true
	case <-late.C:
		return false
	}
}

func start(w *sim.World, name string, k kind, list []Option) *Server {
	s := &Server{name: name, kind: k, ready: newEvent(), promote: newEvent(), promoted: newEvent()}
	var files *hooks.Image
	var err error
	kernel.Unmarked(0, func() { kernel.OnRealMachine(func() { files, err = s.prepare(list) }) })
	if err != nil {
		w.Fatalf("services: node %s: %v", name, err)
	}
	s.Node = hooks.NewNode(w, name, files, s.boot).(*sim.Node)
	if !s.ready.await() {
		w.Fatalf("services: the server of node %s does not answer after %v; its log may say why", name, patience)
	}
	hooks.ForgetLines(s.Node) // a start that has worked explains no failure
	return s
}

func (s *Server) prepare(list []Option) (*hooks.Image, error) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		return nil, errors.New("terrella: this system can't run real programs in a world: they need linux/amd64")
	}
	for _, o := range list {
		if o.apply == nil {
			return nil, errors.New("an option is empty")
		}
		if err := o.apply(&s.options); err != nil {
			return nil, err
		}
	}
	if p := s.options.primary; p != nil {
		if reflect.TypeOf(p.kind) != reflect.TypeOf(s.kind) {
			return nil, fmt.Errorf("its primary %s is another kind of server", p.name)
		}
		// A promoted replica would wait for itself.
		waits := func(s setting) bool { return s.name == "synchronous_standby_names" }
		s.options.settings = append(slices.DeleteFunc(slices.Clone(p.options.settings), waits), s.options.settings...)
	}
	return s.kind.prepare(s)
}

// boot is the node's process. It does what an init system and an operator do.
func (s *Server) boot(ctx context.Context, n *sim.Node) error {
	watching, stop := context.WithCancel(ctx)
	defer stop()
	go s.watch(watching)
	return s.kind.serve(ctx, s, n)
}

// watch notes when the server first answers, and promotes it when it is told to.
func (s *Server) watch(ctx context.Context) {
	retry := func(until *event, done func(context.Context, *Server) bool) {
		for pause := time.Millisecond; !until.occurred() && ctx.Err() == nil; pause = min(2*pause, 100*time.Millisecond) {
			if time.Sleep(pause); done(ctx, s) {
				until.occur()
			}
		}
	}
	retry(s.ready, s.kind.answers)
	select {
	case <-s.promote.done:
		retry(s.promoted, s.kind.lead)
	case <-ctx.Done():
	}
}

// follows reports whether the server is to start as a replica.
func (s *Server) follows() bool { return s.options.primary != nil && !s.promote.occurred() }

// run runs a program on the node, with the node's log as its output. The end of the context sends it a signal.
func run(ctx context.Context, stop os.Signal, program string, args ...string) error {
	cmd := exec.CommandContext(ctx, program, args...)
	log := os.NewFile(1, "log") // the test may have replaced os.Stdout
	cmd.Stdout, cmd.Stderr, cmd.Env = log, log, environment
	cmd.Cancel = func() error { return cmd.Process.Signal(stop) }
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", filepath.Base(program), err)
	}
	return nil
}

// environment is that of all programs. Variables that the test has set, such as PGPORT, are not for them.
var environment = []string{"PATH=/usr/bin:/bin", "HOME=/home", "TZ=UTC", "LC_ALL=C"}

// Addr returns the node's name and the server's port, such as "db:5432".
func (s *Server) Addr() string { return net.JoinHostPort(s.name, s.kind.port(s)) }

// URL returns what clients connect to, such as "postgres://postgres@db:5432/postgres?sslmode=disable" or
// "redis://cache:6379".
func (s *Server) URL() string { return s.kind.url(s) }

// Promote makes a replica a primary, for good, and returns when it takes writes. It does not stop the old
// primary. A replica that is down is promoted when it is back. If that takes ten minutes of virtual time,
// the world fails.
func (s *Server) Promote() {
	if s.options.primary == nil {
		s.World().Fatalf("services: node %s can't be promoted: it is no replica", s.name)
	}
	if s.promote.occur(); !s.promoted.await() {
		s.World().Fatalf("services: node %s is no primary %v after Promote; is it down?", s.name, patience)
	}
	s.World().Logf("services: node %s is promoted", s.name)
}
